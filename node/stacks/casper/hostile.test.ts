// Tests with a peer that proves its identity and then breaks the rules.
// @module-tag gate
import { randomBytes } from 'node:crypto'
import * as fc from 'fast-check'
import { afterEach, expect, test } from 'vitest'
import { anyMessage } from '../../../test/fixtures/node/casper-messages.ts'
import { GENESIS_HASH, startNode, type TestNode, testConfig, until } from '../../../test/fixtures/node/stacks.ts'
import type { Lane } from '../../gossip/outbox.ts'
import type { Channel } from './channel.ts'
import { Endpoint } from './endpoint.ts'
import type { CasperStackOptions } from './index.ts'
import { itemKinds } from './items.ts'
import { laneLimits, laneLimitsOf, MAX_SERVED } from './limits.ts'
import type { Message } from './messages.ts'
import { SYMMETRY_DEADLINE_MS } from './peers.ts'

const closers: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of closers.splice(0)) await close()
})

let nextIndex = 4_200
async function victim(stack: { now?: () => number } = {}): Promise<TestNode> {
  const node = await startNode({ index: nextIndex++, kind: 'casper', stack })
  closers.push(() => node.stack.stop())
  return node
}

interface Stranger {
  readonly id: string
  /** The stranger's connection to the victim. */
  readonly channel: Channel
  /** Messages that the victim sent on its own connection. */
  readonly received: Message[]
}

/** Connects like any node. With `unreachable` it cannot be dialled back. */
async function stranger(node: TestNode, { unreachable = false } = {}): Promise<Stranger> {
  const { stack } = await startNode({ index: nextIndex, kind: 'casper' })
  await stack.stop()
  const config = testConfig({ index: nextIndex++, kind: 'casper' }) as CasperStackOptions['config']
  // Higher limits than the rules allow, so that it can send messages that break them.
  const channel = { maxBytes: laneLimits(4_194_304), room: laneLimitsOf(4_194_304), onTraffic: () => undefined }
  const options = { config, genesisHash: GENESIS_HASH }
  const endpoint = await Endpoint.create({ stack: options, self: stack.id, channel })
  closers.push(() => endpoint.close())
  const received: Message[] = []
  await endpoint.listen(({ channel }) => channel.listen(message => received.push(message)))
  if (unreachable) await endpoint.close()
  const introduced = await endpoint.dial(node.address, AbortSignal.timeout(10_000))
  introduced.channel.listen(() => undefined)
  closers.push(async () => introduced.channel.close('the test is over'))
  return { id: stack.id, channel: introduced.channel, received }
}

const connected = (node: TestNode) =>
  until(
    () => node.connected.length === 1,
    () => node.connected,
  )
const reported = (node: TestNode, offence: string) =>
  until(
    () => node.offences.some(({ offence: found }) => found === offence),
    () => node.offences,
  )

test('a peer that cannot be dialled back is dropped at the deadline and never reported as connected', async () => {
  let skewMs = 0
  const node = await victim({ now: () => Date.now() + skewMs })
  const { channel } = await stranger(node, { unreachable: true })
  await new Promise(resolve => setTimeout(resolve, 1_500))
  expect(channel.closed.aborted).toBe(false)
  skewMs = SYMMETRY_DEADLINE_MS
  await until(
    () => channel.closed.aborted,
    () => node.stack.peers(),
  )
  expect([node.connected, node.disconnected, node.stack.peers()]).toEqual([[], [], []])
})

test('a peer that sends nothing for four seconds is dropped, but not reported', async () => {
  const node = await victim()
  await stranger(node)
  await connected(node)
  const since = Date.now()
  await until(
    () => node.disconnected.length === 1,
    () => node.stack.peers(),
  )
  expect(Date.now() - since).toBeGreaterThan(3_000)
  expect([node.disconnected[0]!.reason, node.offences]).toEqual(['dead link', []])
})

const content = randomBytes(100)
const hash = randomBytes(32)
const transaction = itemKinds.indexOf('transaction')

test.each<[string, string, Message[], string]>([
  [
    'a message longer than the limit of its lane',
    'oversized-frame',
    [{ kind: 'Broadcast', item: 2, content: new Uint8Array(300_000) }],
    'ends',
  ],
  ['a second handshake', 'malformed-frame', [handshake()], 'stays'],
  ['an item of an unknown kind', 'malformed-frame', [{ kind: 'Gossip', item: 9, hash }], 'stays'],
  [
    'a request for an unknown method',
    'malformed-frame',
    [{ kind: 'Request', request: 1, method: 99, content }],
    'stays',
  ],
  [
    'a request that is too long',
    'oversized-frame',
    [{ kind: 'Request', request: 1, method: 0, content: new Uint8Array(5_000) }],
    'stays',
  ],
  ['a broadcast of a transaction', 'malformed-frame', [{ kind: 'Broadcast', item: transaction, content }], 'stays'],
  [
    'a vote that is too long',
    'oversized-message',
    [{ kind: 'Broadcast', item: 2, content: new Uint8Array(5_000) }],
    'stays',
  ],
  [
    'an item that does not match its offer',
    'false-item',
    [
      { kind: 'Gossip', item: transaction, hash },
      { kind: 'Item', item: transaction, hash, content },
    ],
    'stays',
  ],
  [
    'a block item that cannot be decoded',
    'false-item',
    [
      { kind: 'Gossip', item: 0, hash },
      { kind: 'Item', item: 0, hash, content },
    ],
    'stays',
  ],
  [
    'a flood of requests for items',
    'message-flood',
    Array.from({ length: 4_000 }, () => ({ kind: 'GetItem', item: transaction, hash })),
    'stays',
  ],
  ['a flood of pings', 'ping-flood', Array.from({ length: 100 }, (_, nonce) => ({ kind: 'Ping', nonce })), 'stays'],
])('%s is reported as an offence of the sender', async (_, offence, messages, connection) => {
  const node = await victim()
  const { id, channel } = await stranger(node)
  await connected(node)
  for (const message of messages) channel.send('consensus', message)
  await reported(node, offence)
  expect(new Set(node.offences.map(({ peer }) => peer))).toEqual(new Set([id]))
  expect(node.received).toEqual([])
  expect(node.disconnected.length).toBe(connection === 'ends' ? 1 : 0)
})

const answer = { kind: 'Answer', request: 7, method: 0, part: 0, content: randomBytes(10_000) } as const
test.each<[string, number, Lane, Message]>([
  ['items that were not requested', 10_010, 'transaction', { kind: 'Item', item: transaction, hash, content }],
  ['answers without a request', 6_600, 'answer', answer],
  ['answers without an offer', 40_010, 'consensus', { kind: 'GossipResponse', item: 0, hash, isAlreadyHeld: true }],
  ['offers of one item', 40_010, 'consensus', { kind: 'Gossip', item: 0, hash }],
  ['pongs', 2_010, 'consensus', { kind: 'Pong', nonce: 1 }],
])('a flood of %s is reported', async (_, times, lane, message) => {
  const now = Date.now()
  const node = await victim({ now: () => now })
  const { id, channel } = await stranger(node)
  await connected(node)
  for (let sent = 0; sent < times; sent++) await channel.sendInTurn(lane, message, channel.closed)
  await reported(node, 'message-flood')
  expect(new Set(node.offences.map(({ peer }) => peer))).toEqual(new Set([id]))
})

test('unrequested items and answers are dropped', async () => {
  const node = await victim()
  const { channel } = await stranger(node)
  await connected(node)
  channel.send('transaction', { kind: 'Item', item: transaction, hash, content })
  channel.send('consensus', { kind: 'Answer', request: 7, method: 0, part: 0, content })
  channel.send('consensus', { kind: 'Credit', request: 7, bytes: 1 })
  channel.send('consensus', { kind: 'GossipResponse', item: transaction, hash, isAlreadyHeld: false })
  await until(
    () => node.duplicates.length === 1,
    () => node.duplicates,
  )
  expect([node.received, node.offences]).toEqual([[], []])
})

test('a peer that never reads answers can open a limited number of requests', async () => {
  const node = await victim()
  let served = 0
  node.onRequest = async function* () {
    served++
    for (;;) yield new Uint8Array(100_000)
  }
  const { channel, received } = await stranger(node)
  await connected(node)
  const bodies = 2
  for (let request = 0; request < 3 * MAX_SERVED; request++)
    channel.send('consensus', { kind: 'Request', request, method: bodies, content })
  const refusals = () => received.filter(message => message.kind === 'Answer' && message.part === 2).length
  await until(
    () => refusals() === 2 * MAX_SERVED,
    () => [served, refusals()],
  )
  expect(served).toBe(MAX_SERVED)
})

test('random messages of one peer do not affect others', async () => {
  const node = await victim()
  const { channel } = await stranger(node)
  await connected(node)
  const messages = await fc.sample(anyMessage, { numRuns: 5_000 })
  for (const message of messages) await channel.sendInTurn('consensus', message, channel.closed)
  await until(
    () => node.offences.length > 0,
    () => node.offences,
  )
  const honest = await startNode({ index: nextIndex++, kind: 'casper' })
  closers.push(() => honest.stack.stop())
  await honest.stack.connect(node.address, { timeoutMs: 10_000 })
  await honest.stack.publish('transaction', new TextEncoder().encode('honest'))
  await until(
    () => node.received.some(({ text }) => text === 'honest'),
    () => node.received.length,
  )
  expect(node.offences.every(({ peer }) => peer !== honest.stack.id)).toBe(true)
})

function handshake(): Message {
  const empty = new Uint8Array(0)
  const identity = { network: empty, genesis: hash, address: empty, peer: empty, endorsement: new Uint8Array(64) }
  return { kind: 'Handshake', protocolVersion: 1, ...identity }
}
