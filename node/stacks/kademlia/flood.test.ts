// Every flood of calls is reported as an offence of the caller, also when the calls are refused.
// @module-tag gate
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { afterEach, expect, test } from 'vitest'
import { Wire } from '../../../runtime/wire/wire.ts'
import { GENESIS_HASH, startNode, type TestNode } from '../../../test/fixtures/node/stacks.ts'
import { newCredentials } from '../../tls/certificate.ts'
import { Handshakes } from '../../tls/handshake.ts'
import { NodeIdentity } from './identity.ts'
import { gossipService, kademliaService } from './protocol/services.ts'
import { Channel } from './rpc/channel.ts'

let stop: (() => unknown)[] = []
afterEach(async () => {
  for (const end of stop.reverse()) await end()
  stop = []
})

interface Client {
  readonly node: TestNode
  readonly id: string
  readonly channel: Channel
  readonly identity: NodeIdentity
}

let nextIndex = 5_950
/** A client that has proved its identity. The node's clock is stopped, so that no rate limit refills during a test. */
async function met(): Promise<Client> {
  const now = Date.now()
  const node = await startNode({ index: nextIndex++, kind: 'kademlia', stack: { now: () => now } })
  const seed = Buffer.alloc(32, 9)
  const id = peerIdFromPrivateKey(await generateKeyPairFromSeed('Ed25519', seed)).toString()
  const credentials = await newCredentials('p256')
  const identity = new NodeIdentity(credentials, id, seed.toString('hex'), GENESIS_HASH, '127.0.0.1')
  const raw = await new Wire({ listen: { host: '127.0.0.1', p2p: 0 } }).dial(
    node.address.addresses[0]!,
    AbortSignal.timeout(10_000),
  )
  const { socket } = await new Handshakes('p256', credentials, 'h2').secure(raw.stream, 'client')
  const channel = new Channel(socket, () => undefined)
  stop.push(
    () => node.stack.stop(),
    () => channel.close(),
  )
  await channel.call(kademliaService.Ping, identity.greeting(0), options)
  return { node, id, channel, identity }
}

const options = { timeoutMs: 10_000, maxBytes: 100_000 }
const hash = Buffer.alloc(32)

/** Refusals are expected. */
async function repeat(times: number, call: () => Promise<unknown>): Promise<void> {
  for (let made = 0; made < times; made += 50) await Promise.allSettled(Array.from({ length: 50 }, call))
}

test.each<[string, number, (client: Client) => Promise<unknown>]>([
  ['pings', 250, ({ channel, identity }) => channel.call(kademliaService.Ping, identity.greeting(0), options)],
  [
    'lookups',
    250,
    ({ channel, identity: { sender } }) => channel.call(kademliaService.Lookup, { sender, id: hash }, options),
  ],
  [
    'requests for tips',
    250,
    ({ channel, identity: { sender } }) => channel.call(gossipService.StreamDagTipBlockSummaries, { sender }, options),
  ],
  [
    'empty announcements',
    550,
    ({ channel, identity: { sender } }) => channel.call(gossipService.NewBlocks, { sender, blockHashes: [] }, options),
  ],
])('a flood of %s is reported', async (_, times, call) => {
  const client = await met()
  await repeat(times, () => call(client))
  expect(client.node.offences.slice(0, 1)).toEqual([{ peer: client.id, offence: 'message-flood' }])
})
