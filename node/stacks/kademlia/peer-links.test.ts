// Inbound connections of callers that are unknown, banned, or too many.
import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import { status } from '@grpc/grpc-js'
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import type { Wire } from '../../../runtime/wire/wire.ts'
import { GENESIS_HASH } from '../../../test/fixtures/node/stacks.ts'
import { newCredentials } from '../../tls/certificate.ts'
import { Handshakes } from '../../tls/handshake.ts'
import type { Caller } from './callers.ts'
import { NodeIdentity } from './identity.ts'
import { PeerLinks } from './peer-links.ts'
import { RpcServer } from './rpc/server.ts'

const NAMED = '10.9.9.9'
const PORT = 4_001

async function identityOf(index: number) {
  const seed = Buffer.alloc(32, index)
  const peer = peerIdFromPrivateKey(await generateKeyPairFromSeed('Ed25519', seed)).toString()
  const credentials = await newCredentials('p256')
  return { credentials, peer, identity: new NodeIdentity(credentials, peer, seed.toString('hex'), GENESIS_HASH, NAMED) }
}
let own: Awaited<ReturnType<typeof identityOf>>
let other: Awaited<ReturnType<typeof identityOf>>
beforeAll(async () => {
  own = await identityOf(1)
  other = await identityOf(2)
})

/** Links whose dials all fail, and a caller from `host`. */
function called(host: string, perHost: number) {
  const dialled: string[] = []
  const banned = new Set<string>()
  const dial = async (address: string) => {
    dialled.push(address)
    throw new Error('connection refused')
  }
  const links = new PeerLinks({
    wire: { dial } as unknown as Wire,
    handshakes: new Handshakes('p256', own.credentials, 'h2'),
    identity: own.identity,
    server: new RpcServer<Caller>(
      1_000,
      () => undefined,
      () => true,
    ),
    limits: { outbound: 8, inbound: 8, perHost },
    configured: new Map(),
    deny: peer => banned.has(peer),
    meter: () => undefined,
    now: Date.now,
  })
  const { publicKey } = other.credentials
  const raw = { host, address: '', direction: 'inbound' as const, stream: new PassThrough(), identify: () => undefined }
  const socket = new PassThrough() as unknown as TLSSocket
  const caller: Caller = { id: other.identity.id, publicKey, raw, socket, contact: null }
  links.callers.add(caller, () => undefined)
  return { links, caller, dialled, banned, closed: once(socket, 'close') }
}

test('a caller without room receives the reason, and its connection is closed', async () => {
  const { links, caller, closed } = called('10.0.0.1', 0)
  const greeting = links.greet(other.identity.greeting(PORT), caller)
  await expect(greeting).rejects.toMatchObject({ status: status.RESOURCE_EXHAUSTED })
  expect(caller.socket.destroyed).toBe(false)
  expect(() => links.callers.senderOf(other.identity, caller)).toThrow('must be a Ping')
  await closed
})

test('a caller that sends no Ping is disconnected after ten seconds', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { caller } = called('10.0.0.1', 8)
  vi.advanceTimersByTime(9_999)
  expect(caller.socket.destroyed).toBe(false)
  vi.advanceTimersByTime(1)
  expect(caller.socket.destroyed).toBe(true)
})

test('a caller is called back at the host it calls from, not at the one it claims', async () => {
  const { links, caller, dialled, closed } = called('10.0.0.1', 8)
  const greeting = links.greet(other.identity.greeting(PORT), caller)
  await expect(greeting).rejects.toMatchObject({ status: status.UNAVAILABLE })
  expect(dialled).toEqual([`/ip4/10.0.0.1/tcp/${PORT}`])
  await closed
})

test('the limit per host does not apply to a host that all nodes of a machine share', async () => {
  const { links, caller } = called('127.0.0.1', 0)
  const greeting = links.greet(other.identity.greeting(PORT), caller)
  await expect(greeting).rejects.toMatchObject({ status: status.UNAVAILABLE })
})

test('a banned client is no longer served', async () => {
  const { links, caller, banned, closed } = called('10.0.0.1', 8)
  await links.greet(other.identity.greeting(0), caller)
  expect(links.callers.senderOf(other.identity, caller)).toBe(other.peer)
  banned.add(other.peer)
  expect(() => links.callers.senderOf(other.identity, caller)).toThrow('banned')
  await closed
})
