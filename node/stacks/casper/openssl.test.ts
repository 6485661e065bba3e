// Tests the rules for TLS and for the first message with OpenSSL's client and server.
// @module-tag gate
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { PIECE_BYTES } from './pieces.ts'

const isThere = spawnSync('openssl', ['version']).status === 0
const folder = mkdtempSync(join(tmpdir(), 'casper-openssl-'))
const curve = (name: string) => ['-newkey', 'ec', '-pkeyopt', `ec_paramgen_curve:${name}`]

const certificates = {
  right: [...curve('P-521'), '-sha512'],
  'another curve': [...curve('P-256'), '-sha512'],
  'another digest': [...curve('P-521'), '-sha256'],
  'another algorithm': ['-newkey', 'rsa:2048', '-sha512'],
} as const
type Certificate = keyof typeof certificates
const fileOf = (certificate: Certificate, part: 'key' | 'cert') => join(folder, `${certificate}.${part}`)
const identity = (certificate: Certificate) => [
  '-key',
  fileOf(certificate, 'key'),
  '-cert',
  fileOf(certificate, 'cert'),
]

let node: TestNode
beforeAll(async () => {
  if (!isThere) return
  for (const [name, options] of Object.entries(certificates)) {
    const files = ['-keyout', fileOf(name as Certificate, 'key'), '-out', fileOf(name as Certificate, 'cert')]
    execFileSync('openssl', ['req', '-x509', '-nodes', '-subj', '/CN=foreign', ...options, ...files], { stdio: 'pipe' })
  }
  node = await startNode({ index: 4_100, kind: 'casper' })
})
afterAll(async () => {
  await node?.stack.stop()
  rmSync(folder, { recursive: true })
})

const hostAndPort = (address: string) => {
  const [, , host, , port] = address.split('/')
  return `${host}:${port}`
}

interface Talk {
  /** Decrypted data from the node. */
  readonly received: string
  /** Error output of OpenSSL. */
  readonly errors: string
}

/** Connects and sends the input. Resolves when the node closes the connection or, without input, sends something. */
async function talk(options: readonly string[], input?: Iterable<Uint8Array>): Promise<Talk> {
  const target = hostAndPort(node.stack.addresses()[0]!)
  const client = spawn('openssl', ['s_client', '-quiet', '-connect', target, ...options])
  const closed = once(client, 'close')
  const spoken = once(client.stdout, 'data')
  const talk = { received: '', errors: '' }
  client.stdout.on('data', bytes => (talk.received += bytes.toString('latin1')))
  client.stderr.on('data', bytes => (talk.errors += bytes.toString('latin1')))
  client.stdin.on('error', () => undefined)
  for (const bytes of input ?? []) {
    if (client.stdin.destroyed) break
    if (!client.stdin.write(bytes)) await Promise.race([once(client.stdin, 'drain').catch(() => undefined), closed])
  }
  await (input === undefined ? Promise.race([spoken, closed]) : closed)
  client.kill()
  return talk
}

/** Checks that the node still accepts an honest peer and its messages. */
async function expectHealthy(): Promise<void> {
  const peer = await startNode({ index: 4_101, kind: 'casper' })
  try {
    await peer.stack.connect(node.address, { timeoutMs: 10_000 })
    const text = randomBytes(8).toString('hex')
    await peer.stack.publish('transaction', new TextEncoder().encode(text))
    await until(
      () => node.received.some(message => message.text === text),
      () => node.received,
    )
  } finally {
    await peer.stack.stop()
  }
}

describe.skipIf(!isThere)('a foreign client', () => {
  test('with a valid certificate receives the handshake of the node', async () => {
    expect((await talk(identity('right'))).received).toContain('stack-tests')
  })

  test.each<[string, string[], RegExp]>([
    // The node checks the client's certificate after TLS, so the client has already received the node's own.
    ['no certificate', [], /CN ?= ?trellis/],
    ['a certificate on another curve', identity('another curve'), /CN ?= ?trellis/],
    ['a certificate with another digest', identity('another digest'), /CN ?= ?trellis/],
    ['a certificate of another algorithm', identity('another algorithm'), /CN ?= ?trellis/],
    ['TLS 1.2', ['-tls1_2', ...identity('right')], /alert protocol version/],
    ['another cipher suite', ['-ciphersuites', 'TLS_AES_128_GCM_SHA256', ...identity('right')], /handshake failure/],
    ['another group', ['-groups', 'P-256', ...identity('right')], /handshake failure/],
  ])('with %s receives nothing', async (_, options, reason) => {
    const { received, errors } = await talk(options)
    expect(received).toBe('')
    expect(errors).toMatch(reason)
  })

  test.each<[string, () => Iterable<Uint8Array>]>([
    ['garbage', () => [randomBytes(5_000)]],
    ['a piece with an invalid length', () => [Uint8Array.of(0x80, 0xff, 0xff)]],
    ['another message before the handshake', () => [Uint8Array.of(0x80, 0, 5, 1, 0, 0, 0, 0)]],
    [
      'an endless message',
      function* () {
        const piece = Buffer.concat([
          Uint8Array.of(0, PIECE_BYTES >> 8, PIECE_BYTES & 255),
          new Uint8Array(PIECE_BYTES),
        ])
        for (;;) yield piece
      },
    ],
  ])('that sends %s is disconnected', async (_, input) => {
    await talk(identity('right'), input())
    expect(node.connected).toEqual([])
  })

  test('does not harm the node', async () => {
    await expectHealthy()
  })
})

describe.skipIf(!isThere)('a foreign server', () => {
  test.each<[string, string[], RegExp]>([
    ['a certificate on another curve', identity('another curve'), /handshake|certificate/i],
    ['a certificate with another digest', identity('another digest'), /certificate/i],
    ['TLS 1.2', ['-tls1_2', ...identity('right')], /version|alert/i],
    ['another cipher suite', ['-ciphersuites', 'TLS_AES_128_GCM_SHA256', ...identity('right')], /handshake|alert/i],
    ['no handshake', identity('right'), /2000 ms/],
  ])('with %s does not become a peer', async (_, options, reason) => {
    const server = spawn('openssl', ['s_server', '-accept', '127.0.0.1:0', '-Verify', '1', ...options])
    let output = ''
    for (const stream of [server.stdout, server.stderr]) stream.on('data', text => (output += text))
    const accepting = /ACCEPT 127\.0\.0\.1:(\d+)/
    await until(
      () => accepting.test(output),
      () => output,
    )
    const addresses = [`/ip4/127.0.0.1/tcp/${accepting.exec(output)![1]}`]
    const dialled = node.stack.connect({ id: node.stack.id, addresses }, { timeoutMs: 2_000 })
    await expect(dialled).rejects.toThrow(reason)
    server.kill()
  })
})
