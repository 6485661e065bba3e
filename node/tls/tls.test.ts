import { randomBytes } from 'node:crypto'
import { type ConnectionOptions, connect } from 'node:tls'
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { afterEach, describe, expect, test } from 'vitest'
import { LinkRows } from '../../runtime/links/link-rows.ts'
import { linkTransport } from '../../runtime/links/transport.ts'
import { MAX_PENDING_INBOUND_PER_HOST } from '../../runtime/wire/handshakes.ts'
import { type RawConnection, Wire } from '../../runtime/wire/wire.ts'
import { type Credentials, credentialsOfSeed, type KeyAlgorithm, newCredentials } from './certificate.ts'
import { endorse, isEndorsed } from './endorsement.ts'
import { Handshakes, type SecureConnection } from './handshake.ts'
import { CIPHER_SUITE, tlsOptions } from './rules.ts'

const closers: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

let nextHost = 1
function wire() {
  const host = process.platform === 'linux' ? `127.78.0.${nextHost++}` : '127.0.0.1'
  const links = new LinkRows({ ownHost: host, standing: [], onRow: () => undefined })
  const transport = linkTransport(links)
  const made = new Wire({ listen: { host, p2p: 0 }, wrapTransport: factory => transport.wrap(factory) })
  closers.push(() => made.close())
  return { host, links, wire: made }
}

/** A server that answers every byte, and the result of each handshake. */
async function echo(algorithm: KeyAlgorithm) {
  const { host, wire: made } = wire()
  const handshakes = new Handshakes(algorithm, await newCredentials(algorithm))
  const outcomes: (SecureConnection | Error)[] = []
  const from: RawConnection[] = []
  const port = await made.listen(raw => {
    from.push(raw)
    handshakes.secure(raw.stream, 'server').then(
      secured => {
        outcomes.push(secured)
        secured.socket.pipe(secured.socket)
      },
      error => outcomes.push(error),
    )
  })
  return { host, port, outcomes, from, address: `/ip4/${host}/tcp/${port}` }
}

async function dial(address: string, algorithm: KeyAlgorithm, credentials: Credentials) {
  const { host, links, wire: made } = wire()
  const signal = AbortSignal.timeout(5_000)
  const raw = await made.dial(address, signal)
  return { host, links, secured: await new Handshakes(algorithm, credentials).secure(raw.stream, 'client', signal) }
}

async function answer(socket: SecureConnection['socket'], bytes: number): Promise<Buffer> {
  const parts: Buffer[] = []
  let length = 0
  for await (const part of socket.iterator({ destroyOnReturn: false })) {
    parts.push(part)
    length += part.length
    if (length >= bytes) break
  }
  return Buffer.concat(parts)
}

describe.each(['ed25519', 'p256', 'p521'] as const)('a connection with %s certificates', algorithm => {
  test('carries bytes both ways, from the dialler’s own address, and proves both keys', async () => {
    const server = await echo(algorithm)
    const credentials = await newCredentials(algorithm)
    const { host, secured } = await dial(server.address, algorithm, credentials)
    const sent = randomBytes(3_000_000)
    secured.socket.write(sent)
    expect((await answer(secured.socket, sent.length)).equals(sent)).toBe(true)
    expect(server.from[0]?.host).toBe(host)
    expect(secured.socket.getCipher().standardName).toBe(CIPHER_SUITE)
    const [seen] = server.outcomes as SecureConnection[]
    expect(Buffer.from(seen!.publicKey)).toEqual(Buffer.from(credentials.publicKey))
    secured.socket.destroy()
  })

  test.each<[string, (own: Credentials, other: Credentials) => ConnectionOptions, RegExp]>([
    ['no certificate', () => ({}), /no certificate/],
    ['a key of the other algorithm', (_own, other) => ({ key: other.key, cert: other.certificate }), /./],
    ['TLS 1.2', own => ({ key: own.key, cert: own.certificate, maxVersion: 'TLSv1.2' }), /protocol/],
    [
      'another cipher suite',
      own => ({ key: own.key, cert: own.certificate, ciphers: 'TLS_CHACHA20_POLY1305_SHA256' }),
      /cipher/,
    ],
  ])('refuses %s', async (_what, options, reason) => {
    const server = await echo(algorithm)
    const own = await newCredentials(algorithm)
    const other = await newCredentials(algorithm === 'p521' ? 'ed25519' : 'p521')
    const socket = connect({ host: server.host, port: server.port, rejectUnauthorized: false, ...options(own, other) })
    socket.on('error', () => undefined)
    await new Promise(resolve => socket.once('close', resolve))
    await expect.poll(() => server.outcomes.length).toBe(1)
    expect(String(server.outcomes[0])).toMatch(reason)
  })
})

test('a link row with a drop holds the sent bytes, and they arrive afterwards', async () => {
  const server = await echo('ed25519')
  const { links, secured } = await dial(server.address, 'ed25519', await newCredentials('ed25519'))
  const peer = { name: 'peer', host: server.host, peerId: 'peer' }
  const classes = (['in', 'out'] as const).map(direction => ({ direction, link: { drop: true }, peers: [peer] }))
  links.apply({ id: 'cut', endsAt: Date.now() + 1_000, classes })
  const sentAt = performance.now()
  secured.socket.write('over the cut')
  expect((await answer(secured.socket, 12)).toString()).toBe('over the cut')
  expect(performance.now() - sentAt).toBeGreaterThan(500)
  secured.socket.destroy()
})

test.runIf(process.platform === 'linux')('a host with many silent connections does not block others', async () => {
  const { host, wire: listening } = wire()
  const from: RawConnection[] = []
  const address = `/ip4/${host}/tcp/${await listening.listen(raw => from.push(raw))}`
  const silent = wire()
  const other = wire()
  // A refused connection may fail during the dial already.
  const dialFrom = ({ wire: made }: typeof silent) =>
    made.dial(address, AbortSignal.timeout(30_000)).then(
      raw => void raw.stream.on('error', () => undefined),
      () => undefined,
    )
  const others = () => from.filter(raw => raw.host === other.host).length
  for (let i = 0; i < MAX_PENDING_INBOUND_PER_HOST + 4; i++) await dialFrom(silent)
  await dialFrom(other)
  await expect.poll(others).toBe(1)
  expect(from.length).toBe(MAX_PENDING_INBOUND_PER_HOST + 1)
  // Identified and closed connections free their places.
  from[0]!.identify('peer')
  from[1]!.stream.destroy()
  await expect.poll(() => from[1]!.stream.closed).toBe(true)
  for (let i = 0; i < 4; i++) await dialFrom(silent)
  await dialFrom(other)
  await expect.poll(others).toBe(2)
  expect(from.length).toBe(MAX_PENDING_INBOUND_PER_HOST + 4)
})

test('a connection outlives the signal it was dialled with', async () => {
  const server = await echo('ed25519')
  const given = new AbortController()
  const raw = await wire().wire.dial(server.address, given.signal)
  const handshakes = new Handshakes('ed25519', await newCredentials('ed25519'))
  const { socket } = await handshakes.secure(raw.stream, 'client', given.signal)
  given.abort()
  socket.write('still there')
  expect((await answer(socket, 11)).toString()).toBe('still there')
  socket.destroy()
})

test('an identity follows from its seed, and endorses one certificate on one chain', async () => {
  const peerIdOf = async (seed: string) =>
    peerIdFromPrivateKey(await generateKeyPairFromSeed('Ed25519', Buffer.from(seed, 'hex'))).toString()
  const seed = 'a1'.repeat(32)
  const peerId = await peerIdOf(seed)
  const credentials = await credentialsOfSeed(seed)
  expect((await credentialsOfSeed(seed)).publicKey).toEqual(credentials.publicKey)
  expect(tlsOptions('ed25519', credentials).minVersion).toBe('TLSv1.3')
  const other = await newCredentials('p521')
  const endorsement = endorse(seed, 'ab', other.publicKey)
  expect(isEndorsed(peerId, 'ab', other.publicKey, endorsement)).toBe(true)
  expect(isEndorsed(peerId, 'cd', other.publicKey, endorsement)).toBe(false)
  expect(isEndorsed(peerId, 'ab', credentials.publicKey, endorsement)).toBe(false)
  expect(isEndorsed(await peerIdOf('b2'.repeat(32)), 'ab', other.publicKey, endorsement)).toBe(false)
  expect(isEndorsed('no peer id', 'ab', other.publicKey, endorsement)).toBe(false)
})
