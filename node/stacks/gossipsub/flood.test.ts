// Every kind of flood is reported as an offence of its sender, and the behaviour of honest peers is not.
// @module-tag gate
import { randomBytes } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import type { Connection } from '@libp2p/interface'
import { afterEach, expect, test } from 'vitest'
import { ForeignClient, MESHSUB, type PartialRpc } from '../../../test/fixtures/node/gossipsub-peers.ts'
import { GENESIS_HASH, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { PeerScores } from '../../peers/score.ts'
import { protocolNames } from './options.ts'
import { messageId } from './router.ts'

const names = protocolNames(GENESIS_HASH)
const block = names.topic('block')
const vote = names.topic('vote')
const repeated = <Item>(count: number, item: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, i) => item(i))

let stop: (() => Promise<void>)[] = []
afterEach(async () => {
  await Promise.all(stop.map(end => end()))
  stop = []
})

let nextIndex = 8_000
/** A node whose clock is stopped, so that no rate limit refills during a test. */
async function victim(): Promise<TestNode> {
  const now = Date.now()
  const discovery = { dht: true, exchange: false }
  const node = await startNode({ index: nextIndex++, discovery, stack: { now: () => now } })
  stop.push(() => node.stack.stop())
  return node
}
async function stranger(): Promise<ForeignClient> {
  const client = await ForeignClient.create()
  stop.push(() => client.stop())
  return client
}

const sending =
  (times: number, rpc: (round: number) => PartialRpc) =>
  async (client: ForeignClient, connection: Connection): Promise<void> => {
    for (let round = 0; round < times; round++) await client.send(connection, rpc(round))
  }

/** Sends the same bytes repeatedly on one stream. */
const writing =
  (times: number, protocol: string, data: Uint8Array) =>
  async (_: ForeignClient, connection: Connection): Promise<void> => {
    const stream = await connection.newStream(protocol)
    for (let sent = 0; sent < times; sent++) {
      stream.send(data)
      await setImmediate()
    }
  }

/** Opens streams of a protocol that answers without a request. */
async function openStreams(connection: Connection, times: number): Promise<void> {
  const streams = repeated(times, () => connection.newStream('/ipfs/id/1.0.0'))
  for (const opened of await Promise.allSettled(streams))
    if (opened.status === 'fulfilled') opened.value.abort(new Error('enough'))
}

/** FIND_NODE for a key, as kad-dht frames it. */
const lookup = Buffer.concat([Uint8Array.of(36, 8, 4, 18, 32), randomBytes(32)])

const id = randomBytes(20)
const topicsOf = (round: number) => repeated(50, i => ({ subscribe: true, topic: `topic ${round} ${i}` }))
test.each<[string, (client: ForeignClient, connection: Connection) => Promise<void>]>([
  ['subscriptions to topics that do not exist', sending(12, round => ({ subscriptions: topicsOf(round) }))],
  [
    'alternating subscriptions and unsubscriptions',
    sending(600, round => ({ subscriptions: [{ subscribe: round % 2 === 0, topic: block }] })),
  ],
  ['messages of other topics', sending(600, () => ({ messages: [{ topic: 'other', data: id }] }))],
  ['duplicates', sending(600, () => ({ messages: [{ topic: block, data: id }] }))],
  ['grafts', sending(600, () => ({ control: { graft: [{ topicID: vote }] } }))],
  ['prunes', sending(600, () => ({ control: { prune: [{ topicID: 'other', peers: [] }] } }))],
  ['IHAVE', sending(21, () => ({ control: { ihave: repeated(500, () => ({ topicID: 'other', messageIDs: [id] })) } }))],
  ['IWANT', sending(21, () => ({ control: { iwant: repeated(500, () => ({ messageIDs: [id] })) } }))],
  ['IDONTWANT', sending(21, () => ({ control: { idontwant: repeated(500, () => ({ messageIDs: [id] })) } }))],
  ['empty RPCs', writing(11, MESHSUB, new Uint8Array(1_000))],
  ['streams', (_, connection) => openStreams(connection, 300)],
  ['pings', writing(200, '/ipfs/ping/1.0.0', new Uint8Array(16_384))],
  ['lookups', writing(3, names.kad, Buffer.concat(repeated(100, () => lookup)))],
])('a flood of %s is reported', async (_, flood) => {
  const node = await victim()
  const client = await stranger()
  const connection = await client.dial(node.address)
  await until(
    () => node.connected.length === 1,
    () => node.stack.peers(),
  )
  const flooding = flood(client, connection).catch(() => undefined)
  await until(
    () => node.offences.length > 0,
    () => [node.received.length, node.disconnected],
  )
  expect(node.offences[0]).toEqual({ peer: client.id, offence: 'message-flood' })
  connection.abort(new Error('enough'))
  await flooding
})

test('thousands of subscriptions lead to a ban', async () => {
  const node = await victim()
  const client = await stranger()
  const connection = await client.dial(node.address)
  await sending(160, round => ({ subscriptions: topicsOf(round) }))(client, connection)
  const scores = new PeerScores()
  await until(
    () => node.offences.splice(0).some(({ peer, offence }) => scores.offend(peer, offence, 0) === 'ban'),
    () => scores.score(client.id, 0),
  )
})

test.each<[string, Uint8Array, string]>([
  ['invalid RPCs', Uint8Array.of(3, 255, 255, 255), 'malformed-frame'],
  ['an endless length prefix', new Uint8Array(20).fill(255), 'malformed-frame'],
  ['a length above the limit', Uint8Array.of(255, 255, 255, 127), 'oversized-frame'],
])('a peer that sends %s is reported and disconnected', async (_, bytes, offence) => {
  const node = await victim()
  const client = await stranger()
  const stream = await (await client.dial(node.address)).newStream(MESHSUB)
  stream.send(bytes)
  await until(
    () => node.disconnected.length === 1,
    () => node.offences,
  )
  expect(node.offences).toEqual([{ peer: client.id, offence }])
})

test('a peer that reconnects and changes its subscriptions often is not reported', async () => {
  const node = await victim()
  const client = await stranger()
  const subscriptions = [block, vote, names.topic('transaction')].map(topic => ({ subscribe: true, topic }))
  for (let round = 1; round <= 15; round++) {
    const connection = await client.dial(node.address)
    await client.send(connection, { subscriptions })
    await client.send(connection, { subscriptions: subscriptions.map(({ topic }) => ({ subscribe: false, topic })) })
    await client.send(connection, { subscriptions })
    await until(
      () => node.stack.mesh('vote').includes(client.id),
      () => [round, node.stack.peers(), node.disconnected],
    )
    connection.abort(new Error('for now'))
    await until(
      () => node.disconnected.length === round,
      () => [round, node.disconnected],
    )
  }
  expect(node.offences).toEqual([])
})

test('an IWANT for several blocks is answered with one RPC for each block', async () => {
  const node = await victim()
  const client = await stranger()
  const connection = await client.dial(node.address)
  await until(
    () => client.count('subscriptions') === 4,
    () => client.received,
  )
  const blocks = repeated(4, () => randomBytes(1_000_000))
  for (const bytes of blocks) await node.stack.publish('block', bytes)
  await client.send(connection, { control: { iwant: [{ messageIDs: blocks.map(bytes => messageId(block, bytes)) }] } })
  await until(
    () => client.count('messages') === blocks.length,
    () => client.count('messages'),
  )
  expect(client.received.map(({ messages }) => messages.length).filter(Boolean)).toEqual([1, 1, 1, 1])
})
