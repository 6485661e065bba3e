// Compact relay over the connections of both stacks that have it.
import { expect, onTestFinished, test } from 'vitest'
import { ForeignClient } from '../../test/fixtures/node/gossipsub-peers.ts'
import { blockOn, distinctTransactions } from '../../test/fixtures/node/stack-chain.ts'
import { GENESIS_HASH, startNode, type TestNode, until } from '../../test/fixtures/node/stacks.ts'
import { encodeBlock, type SignedTransaction } from '../chain/index.ts'
import { protocolNames } from './gossipsub/options.ts'

const WITHIN_MS = 60_000
const all = distinctTransactions(350, 128)
const block = encodeBlock(blockOn([GENESIS_HASH], 1, all))

let nextIndex = 30_001
async function nodeWith(kind: 'gossipsub' | 'websocket', pool: readonly SignedTransaction[]): Promise<TestNode> {
  const node = await startNode({ index: nextIndex++, kind, stackView: { pooled: () => pool } })
  onTestFinished(() => node.stack.stop())
  return node
}

const meshed = ({ stack }: TestNode, peer: string) =>
  until(
    () => stack.mesh('block').includes(peer),
    () => stack.peers(),
    WITHIN_MS,
  )
const receivedShare = ({ stack }: TestNode) =>
  stack.traffic!().find(({ protocol }) => protocol === 'gossip')!.in / block.length

test.each(['gossipsub', 'websocket'] as const)('%s: each node of a line receives only what it lacks', async kind => {
  const line = await Promise.all([[], all, all.slice(100), []].map(pool => nodeWith(kind, pool)))
  const receivers = line.slice(1)
  for (const [index, node] of receivers.entries()) {
    await node.stack.connect(line[index]!.address, { timeoutMs: WITHIN_MS })
    await meshed(line[index]!, node.stack.id)
  }
  await line[0]!.stack.publish('block', block)
  await until(
    () => receivers.every(({ received }) => received.length > 0),
    () => line.map(({ offences, disconnected }) => [offences, disconnected]),
    WITHIN_MS,
  )
  const text = new TextDecoder().decode(block)
  expect(receivers.map(({ received }) => received.map(message => message.text === text))).toEqual([
    [true],
    [true],
    [true],
  ])
  expect(receivedShare(receivers[0]!)).toBeLessThan(0.05)
  expect(receivedShare(receivers[1]!)).toBeLessThan(0.5)
  expect(line.flatMap(({ offences }) => offences)).toEqual([])
})

test('gossipsub: a client that does not subscribe to compact blocks receives whole ones', async () => {
  const node = await nodeWith('gossipsub', all)
  const client = await ForeignClient.create()
  onTestFinished(() => client.stop())
  const topic = protocolNames(GENESIS_HASH).topic('block')
  await client.send(await client.dial(node.address), { subscriptions: [{ subscribe: true, topic }] })
  await until(
    () => client.count('subscriptions') > 0,
    () => node.disconnected,
    WITHIN_MS,
  )
  await meshed(node, client.id)
  await node.stack.publish('block', block)
  await until(
    () => client.count('messages') > 0,
    () => node.disconnected,
    WITHIN_MS,
  )
  const [message] = client.received.flatMap(({ messages }) => messages)
  expect([message?.topic, message?.data?.length]).toEqual([topic, block.length])
})
