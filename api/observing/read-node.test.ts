import { expect, test } from 'vitest'
import type { NodeStatus } from './observation.ts'
import { isNodeEvent, readNodeEvent, readNodeStatus, readPeers } from './read-node.ts'

const ref = { hash: 'a1', height: 7 }
const status: NodeStatus = {
  name: 'miner-0',
  testnet: 'net',
  role: 'miner',
  group: 'miner',
  region: 'default',
  version: '0',
  stack: 'gossipsub',
  peerId: 'p',
  pid: 1,
  startedAt: 0,
  now: 0,
  genesis: 'g',
  head: { ...ref, timestamp: 0, producer: '00', work: '7' },
  justified: ref,
  finalized: ref,
  recent: [ref],
  sync: { state: 'idle', target: 0 },
  peers: { inbound: 1, outbound: 1 },
  mesh: { blocks: 3 },
  pool: { count: 0, bytes: 0 },
  reorgs: { count: 0, deepest: 0 },
  lagMs: 3,
  partitionSuspected: false,
  dialFailure: 'no connection in 5000 ms',
  storeFailure: 'the disk is full',
}

test('a status keeps every known field and drops unknown ones', () => {
  expect(readNodeStatus(JSON.stringify({ ...status, more: 'x' }))).toEqual(status)
})

test.each([
  ['text that is not JSON', 'hello', 'its status is not JSON'],
  ['another object', '{"name":"miner-0"}', 'its status is invalid: testnet: '],
  ['a long version', JSON.stringify({ ...status, version: 'x'.repeat(300) }), 'version'],
])('a status is refused: %s', (_, body, message) => expect(() => readNodeStatus(body)).toThrow(message))

test('topics of a mesh are bounded', () => {
  const mesh = Object.fromEntries(Array.from({ length: 1_000 }, (_, index) => [`t${index}`, 1]))
  expect(Object.keys(readNodeStatus(JSON.stringify({ ...status, mesh })).mesh)).toHaveLength(16)
})

test('peers are read from their list only', () => {
  const peer = { id: 'p', name: 'miner-1', address: '', direction: 'inbound', score: 1, latencyMs: null }
  const whole = { ...peer, connectedAt: 0, head: null }
  expect(readPeers(JSON.stringify({ peers: [whole] }))).toEqual([whole])
  expect(() => readPeers('')).toThrow('its answer is not JSON')
  for (const body of ['[]', JSON.stringify({ peers: [peer] })])
    expect(() => readPeers(body)).toThrow('its answer is not a list of peers')
})

test.each([
  ['a complete event', { at: 1, kind: 'finalized', hash: 'a1', height: 7 }, true],
  ['a kind of a newer version', { at: 1, kind: 'eclipse' }, true],
  ['a kind that is a name of every object', { at: 1, kind: 'toString' }, true],
  ['an event without its height', { at: 1, kind: 'finalized', hash: 'a1' }, false],
  ['a reorg to no block', { at: 1, kind: 'reorg', depth: 2, to: {}, returned: 0, dropped: 0 }, false],
  ['an event without a time', { kind: 'eclipse' }, false],
  ['null', null, false],
])('events: %s', (_, event, expected) => {
  expect(isNodeEvent(event)).toBe(expected)
  expect(readNodeEvent(JSON.stringify(event))).toEqual(expected ? event : undefined)
})
