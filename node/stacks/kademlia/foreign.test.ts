// Tests the services with a node in another language, Python's grpcio with the same proto files: valid calls work, invalid ones
// are refused, and the node keeps working.
// @module-tag full
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { randomBytes, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface, type Interface } from 'node:readline'
import { connect } from 'node:tls'
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { blockOn, TestChain, transaction } from '../../../test/fixtures/node/stack-chain.ts'
import { GENESIS_HASH, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { pythonWith } from '../../../test/support/python-library.ts'
import { encodeHeader, type Hash } from '../../chain/index.ts'
import { type Credentials, type KeyAlgorithm, newCredentials } from '../../tls/certificate.ts'
import { endorse } from '../../tls/endorsement.ts'
import { NodeIdentity, nodeIdOf } from './identity.ts'
import { gossipService, kademliaService } from './protocol/services.ts'

const python = await pythonWith('grpcio-tools')
if ('missing' in python) console.error(`the tests of the kademlia stack with Python are skipped: ${python.missing}`)

const HOST = '127.0.0.1'
const base64 = (bytes: Uint8Array | string) => Buffer.from(bytes as Uint8Array).toString('base64')
const hex = (hash: Hash) => base64(Buffer.from(hash, 'hex'))

interface Answer {
  readonly status: string
  readonly details?: string
  readonly messages: readonly Record<string, unknown>[]
}

/** A node in Python. */
class ForeignNode {
  readonly #process: ChildProcessWithoutNullStreams
  readonly #lines: Interface

  constructor(folder: string, target: string) {
    const parts = [join(import.meta.dirname, 'foreign-node.py'), join(import.meta.dirname, 'protocol'), folder]
    this.#process = spawn((python as { program: string }).program, [...parts, target])
    // Discards grpcio's messages about refused handshakes.
    this.#process.stderr.resume()
    this.#process.stdin.on('error', () => undefined)
    this.#lines = createInterface({ input: this.#process.stdout })
  }

  async order<Reply = Answer>(order: object): Promise<Reply> {
    const line = once(this.#lines, 'line')
    this.#process.stdin.write(`${JSON.stringify(order)}\n`)
    return JSON.parse(String((await line)[0]))
  }

  call(method: string, request: object): Promise<Answer> {
    return this.order({ method, request })
  }

  stop(): void {
    this.#process.kill('SIGKILL')
  }
}

describe.skipIf('missing' in python)('a node in Python', () => {
  const chain = new TestChain()
  const hashes = chain.grow(5, height => [transaction(height, 100)])
  let node: TestNode
  /** Host and port of the node. */
  let target = ''
  let callee = ''
  const folders: string[] = []
  const programs: ForeignNode[] = []

  beforeAll(async () => {
    node = await startNode({ index: 5_900, kind: 'kademlia', stackView: chain.stackView })
    // The node's certificate is new at every start, so the client has to fetch it before it can trust it.
    const [, , host, , listening] = node.stack.addresses()[0]!.split('/')
    const socket = connect({ host: host!, port: Number(listening), rejectUnauthorized: false, ALPNProtocols: ['h2'] })
    socket.on('error', () => undefined)
    await once(socket, 'secureConnect')
    callee = new X509Certificate(socket.getPeerCertificate().raw).toString()
    socket.destroy()
    target = `${host}:${listening}`
  })
  afterEach(async () => {
    for (const program of programs.splice(0)) program.stop()
    await Promise.all(folders.splice(0).map(folder => rm(folder, { recursive: true })))
  })
  afterAll(() => node?.stack.stop())

  /** A node with a certificate of this algorithm, or without one. */
  async function foreign(algorithm: KeyAlgorithm | null = 'p256') {
    const folder = await mkdtemp(join(tmpdir(), 'trellis-foreign-'))
    folders.push(folder)
    const credentials = await newCredentials(algorithm ?? 'p256')
    await writeFile(join(folder, 'callee.pem'), callee)
    if (algorithm !== null) {
      await writeFile(join(folder, 'key.pem'), credentials.key)
      await writeFile(join(folder, 'certificate.pem'), credentials.certificate)
    }
    const program = new ForeignNode(folder, target)
    programs.push(program)
    return { program, ...(await greetingOf(credentials)) }
  }
  async function greetingOf(credentials: Credentials) {
    const seed = randomBytes(32)
    const peerId = peerIdFromPrivateKey(await generateKeyPairFromSeed('Ed25519', seed)).toString()
    const sender = { id: hex(nodeIdOf(credentials.publicKey)), host: HOST, chainId: GENESIS_HASH, peerId }
    const endorsement = base64(endorse(seed.toString('hex'), GENESIS_HASH, credentials.publicKey))
    return { credentials, seed: seed.toString('hex'), peerId, greeting: { sender, endorsement } }
  }

  test('can call every method', async () => {
    const { program, greeting } = await foreign()
    const { sender } = greeting
    const ping = await program.call('KademliaService/Ping', greeting)
    expect(ping).toMatchObject({
      status: 'OK',
      messages: [{ callee: { peerId: node.stack.id, protocolPort: Number(target.split(':')[1]) } }],
    })
    expect(await program.call('KademliaService/Lookup', { sender, id: sender.id })).toEqual({
      status: 'OK',
      messages: [{}],
    })
    const tips = await program.call('GossipService/StreamDagTipBlockSummaries', { sender })
    const headers = hashes.map(hash => ({ header: base64(encodeHeader(chain.stackView.header(hash)!)) }))
    expect(tips.messages).toEqual(headers.slice(-1))
    const request = { sender, targetBlockHashes: [hex(hashes[4]!)], knownBlockHashes: [hex(hashes[1]!)], maxDepth: 9 }
    const ancestors = await program.call('GossipService/StreamAncestorBlockSummaries', request)
    expect(ancestors.messages).toEqual(headers.slice(2).reverse())
    const slice = await program.call('GossipService/StreamDagSliceBlockSummaries', { sender, startRank: 2, endRank: 3 })
    expect(slice.messages).toEqual(headers.slice(1, 3))
    const block = await program.call('GossipService/GetBlockChunked', { sender, blockHash: hex(hashes[0]!) })
    const bytes = (await chain.block(hashes[0]!))!
    expect(block.messages).toEqual([
      { header: { contentLength: bytes.length, originalContentLength: bytes.length }, data: base64(bytes) },
    ])
    const known = await program.call('GossipService/NewBlocks', { sender, blockHashes: [hex(hashes[0]!)] })
    const fresh = await program.call('GossipService/NewBlocks', { sender, blockHashes: [hex('ab'.repeat(32))] })
    expect([known.messages, fresh.messages]).toEqual([[{}], [{ isNew: true }]])
    const vote = await program.call('GossipService/NewVotes', { sender, votes: [base64('a vote')] })
    expect(vote.messages).toEqual([{ isNew: true }])
    node.onRequest = async function* () {
      yield Buffer.from('answer')
    }
    const asked = await program.call('GossipService/Ask', { sender, method: 'status', body: base64('q') })
    expect(asked.messages).toEqual([{ body: base64('answer') }])
  })

  test.each<[string, KeyAlgorithm | null]>([
    ['no certificate', null],
    ['a certificate of another algorithm', 'p521'],
  ])('with %s cannot connect', async (_, algorithm) => {
    const { program, greeting } = await foreign(algorithm)
    expect((await program.call('KademliaService/Ping', greeting)).status).toBe('UNAVAILABLE')
  })

  test('that cannot prove its identity is refused', async () => {
    const { program, greeting } = await foreign()
    const { sender, endorsement } = greeting
    const other = (await greetingOf(await newCredentials('p256'))).greeting
    const tips = (request: object) => program.call('GossipService/StreamDagTipBlockSummaries', request)
    for (const [wrong, details] of [
      [{ endorsement }, /name itself/],
      [{ endorsement, sender: { ...sender, id: other.sender.id } }, /certificate/],
      [{ endorsement, sender: { ...sender, chainId: 'f'.repeat(64) } }, /another chain/],
      [{ endorsement, sender: { ...sender, peerId: other.sender.peerId } }, /endorse/],
      [{ endorsement: other.endorsement, sender }, /endorse/],
    ] as const)
      expect(await program.call('KademliaService/Ping', wrong)).toMatchObject({
        status: 'UNAUTHENTICATED',
        details: expect.stringMatching(details),
      })
    expect(await tips({ sender })).toMatchObject({ status: 'UNAUTHENTICATED', details: /must be a Ping/ })
    expect((await program.call('KademliaService/Ping', greeting)).status).toBe('OK')
    expect((await tips({ sender })).status).toBe('OK')
    for (const wrong of [{}, { sender: other.sender }, { sender: { ...sender, chainId: '' } }])
      expect((await tips(wrong)).status).toBe('UNAUTHENTICATED')
  })

  test('that sends oversized, endless or invalid requests is refused, and can make valid calls afterwards', async () => {
    const { program, greeting } = await foreign()
    const { sender } = greeting
    expect((await program.call('KademliaService/Ping', greeting)).status).toBe('OK')
    const order = (raw: Uint8Array, times?: number) =>
      program.order({ method: 'GossipService/NewBlocks', raw: base64(raw), ...(times && { times }) })
    expect((await order(new Uint8Array(3_000_000))).status).toBe('RESOURCE_EXHAUSTED')
    expect((await order(Buffer.from('garbage'))).status).not.toBe('OK')
    expect((await order(new Uint8Array(100_000), 10_000)).status).not.toBe('OK')
    const many = Array.from({ length: 257 }, () => hex('ab'.repeat(32)))
    for (const blockHashes of [[], many, [base64('short')]])
      expect((await program.call('GossipService/NewBlocks', { sender, blockHashes })).status).toBe('INVALID_ARGUMENT')
    const slice = await program.call('GossipService/StreamDagSliceBlockSummaries', { sender, startRank: 9, endRank: 3 })
    expect(slice.status).toBe('INVALID_ARGUMENT')
    expect((await program.call('GossipService/StreamDagTipBlockSummaries', { sender })).status).toBe('OK')
  })

  test('that is a peer and sends an endless answer is reported', async () => {
    const { program, greeting, credentials, peerId, seed } = await foreign()
    const own = new NodeIdentity(credentials, peerId, seed, GENESIS_HASH, HOST)
    const free = createServer().listen(0, HOST)
    await once(free, 'listening')
    const { port: ownPort } = free.address() as { port: number }
    free.close()
    const { sender, endorsement } = own.greeting(ownPort)
    const summary = (block: ReturnType<typeof blockOn>) =>
      base64(
        gossipService.StreamDagTipBlockSummaries.responseSerialize({ header: Buffer.from(encodeHeader(block.header)) }),
      )
    const far = blockOn(['cd'.repeat(32)], 50)
    await program.order({
      host: HOST,
      port: ownPort,
      serve: {
        'KademliaService/Ping': {
          messages: [base64(kademliaService.Ping.responseSerialize({ callee: sender, endorsement }))],
        },
        'GossipService/StreamDagTipBlockSummaries': { messages: [summary(far)] },
        // Repeats the same block.
        'GossipService/StreamAncestorBlockSummaries': { messages: [summary(far)], endless: true },
      },
    })
    const ping = { ...greeting, sender: { ...greeting.sender, protocolPort: ownPort, discoveryPort: ownPort } }
    expect((await program.call('KademliaService/Ping', ping)).status).toBe('OK')
    expect(node.stack.peers().map(({ id }) => id)).toEqual([peerId])
    await until(
      () => node.offences.some(({ peer }) => peer === peerId),
      () => node.offences,
    )
    expect(node.offences.find(({ peer }) => peer === peerId)!.offence).toBe('sync-unlinked-headers')
  })
})
