// Tests node/stacks/writing-a-peer.md with a plain libp2p host.
// @module-tag gate
import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Connection } from '@libp2p/interface'
import { afterEach, expect, test } from 'vitest'
import { DATA, END, ERROR, ForeignClient } from '../../../test/fixtures/node/gossipsub-peers.ts'
import { GENESIS_HASH, type NodeOptions, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { RequestRefused } from '../../port/stack.ts'
import { DEAD_AFTER_TICKS, PING_INTERVAL_MS } from '../keep-alive.ts'

const prefix = `/trellis/${GENESIS_HASH.slice(0, 16)}`
const votes = `${prefix}/gossip/vote/1`
const bytes = (text: string) => new TextEncoder().encode(text)

let stop: (() => Promise<void>)[] = []
afterEach(async () => {
  await Promise.all(stop.map(end => end()))
  stop = []
})

let nextIndex = 8_100
async function met(
  options: Pick<NodeOptions, 'stack'> = {},
): Promise<{ node: TestNode; client: ForeignClient; connection: Connection }> {
  const node = await startNode({ index: nextIndex++, ...options })
  const client = await ForeignClient.create()
  stop.push(
    () => node.stack.stop(),
    () => client.stop(),
  )
  return { node, client, connection: await client.dial(node.address) }
}

test('a client receives what the node publishes, and the node receives its messages', async () => {
  const { node, client, connection } = await met()
  await client.send(connection, { subscriptions: [{ subscribe: true, topic: votes }] })
  await until(
    () => node.stack.mesh('vote').includes(client.id),
    () => node.stack.peers(),
  )
  await node.stack.publish('vote', bytes('from the node'))
  await until(
    () => client.count('messages') === 1,
    () => client.received,
  )
  await client.send(connection, { messages: [{ topic: votes, data: bytes('from the client') }] })
  await until(
    () => node.received.length === 1,
    () => [node.disconnected, node.offences],
  )
  expect(node.received).toEqual([{ topic: 'vote', text: 'from the client', from: client.id }])
})

test('messages with an author are dropped and reported', async () => {
  const { node, client, connection } = await met()
  const from = client.libp2p.peerId.toMultihash().bytes
  const seqno = new Uint8Array(8)
  const signature = new Uint8Array(64)
  for (let sent = 0; sent < 12; sent++)
    await client.send(connection, { messages: [{ topic: votes, data: bytes(`${sent}`), from, seqno, signature }] })
  await until(
    () => node.offences.length > 0,
    () => node.disconnected,
  )
  expect(node.offences[0]).toEqual({ peer: client.id, offence: 'gossip-graylisted' })
  expect(node.received).toEqual([])
})

test('the id of a message is the first 20 bytes of SHA-256 over topic and data', async () => {
  const { node, client, connection } = await met()
  await until(
    () => client.count('subscriptions') === 4,
    () => client.received,
  )
  await node.stack.publish('vote', bytes('vote'))
  const id = createHash('sha256').update(votes).update('vote').digest().subarray(0, 20)
  await client.send(connection, { control: { iwant: [{ messageIDs: [id] }] } })
  await until(
    () => client.count('messages') === 1,
    () => client.received,
  )
})

test('an answer consists of data frames and then an end or error frame', async () => {
  const { node, client, connection } = await met()
  node.onRequest = async function* (method, request) {
    yield bytes(`${method} ${new TextDecoder().decode(request)}`)
    if (method === 'pool') throw new RequestRefused('busy', 'later')
  }
  expect(await client.ask(connection, `${prefix}/status/1`, bytes('q'))).toEqual([
    { kind: DATA, payload: Buffer.from('status q') },
    { kind: END, payload: Buffer.alloc(0) },
  ])
  const refused = await client.ask(connection, `${prefix}/pool/1`, bytes('q'))
  expect(refused[1]).toEqual({ kind: ERROR, payload: Buffer.from('\x03later') })
})

test('a silent client that answers pings of Yamux stays connected', async () => {
  const { node, client, connection } = await met()
  await client.send(connection, {})
  await delay(2 * DEAD_AFTER_TICKS * PING_INTERVAL_MS)
  expect([node.stack.peers().length, node.disconnected]).toEqual([1, []])
})

test('a client without a gossip stream is disconnected after 15 seconds', async () => {
  let skewMs = 0
  const { node } = await met({ stack: { now: () => Date.now() + skewMs } })
  await until(
    () => node.connected.length === 1,
    () => node.stack.peers(),
  )
  skewMs = 15_000
  await until(
    () => node.disconnected.length === 1,
    () => node.stack.peers(),
  )
  expect(node.disconnected[0]!.reason).toBe('no gossip stream')
  expect(node.offences).toEqual([])
})

test('a client outside the mesh hears of a block once, and of a vote at several heartbeats', async () => {
  const { node, client, connection } = await met()
  const blocks = `${prefix}/gossip/block/1`
  await client.send(connection, { subscriptions: [blocks, votes].map(topic => ({ subscribe: true, topic })) })
  await expect.poll(() => node.stack.mesh('block')).toContain(client.id)
  const prune = [blocks, votes].map(topicID => ({ topicID, peers: [], backoff: 60 }))
  await client.send(connection, { control: { prune } })
  await expect.poll(() => node.stack.mesh('block')).toEqual([])
  const source = await ForeignClient.create()
  stop.push(() => source.stop())
  const messages = [blocks, votes].map(topic => ({ topic, data: bytes('relayed') }))
  await source.send(await source.dial(node.address), { messages })
  const heard = (topic: string) =>
    client.received.flatMap(({ control }) => control?.ihave ?? []).filter(({ topicID }) => topicID === topic).length
  await expect.poll(() => heard(votes), { timeout: 10_000 }).toBe(3)
  expect(heard(blocks)).toBe(1)
})
