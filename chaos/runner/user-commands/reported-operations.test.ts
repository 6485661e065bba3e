import { expect, test } from 'vitest'
import { ReportedOperations } from './reported-operations.ts'

const T = 1_767_225_600_000
const urls = new Map([
  ['a', ['http://u:p@10.0.0.1:80/rpc', 'https://proxy/a']],
  ['b', ['http://10.0.0.2:8545', 'https://proxy/b']],
])
function reader(delayMs = 0) {
  const operations = new ReportedOperations({ urls, node: 'a', launchedAt: T - 60_000, delayMs })
  return (line: object | string, at = T) => operations.read(typeof line === 'string' ? line : JSON.stringify(line), at)
}
const send = { kind: 'send', id: 7 }

test.each(['starting', '{ 3 workers }', '{"level":"info"}', '{"kind":"stats"}', 'null'])('ignores %s', line => {
  expect(reader()(line)).toBeUndefined()
})

test.each<[object, object]>([
  [{}, { node: 'a', outcome: 'ok', id: '7', changes: [], end: T }],
  [
    { reason: 'timeout', node: 'b' },
    { node: 'b', outcome: 'unknown' },
  ],
  [
    { reason: null, height: null, key: null, value: null },
    { outcome: 'ok', changes: [] },
  ],
  [{ id: null, reason: 'timeout' }, { outcome: 'unknown' }],
  [{ node: 'ws://10.0.0.2:8545/' }, { node: 'b' }],
  [{ node: 'https://proxy/b' }, { node: 'b' }],
  [{ key: 'k', value: 1 }, { changes: [{ key: 'own/k', set: '1' }] }],
  [{ start: T / 1_000 - 0.5 }, { start: T - 500 }],
  [{ start: new Date(T - 5).toISOString() }, { start: T - 5 }],
])('completes %j', (fields, expected) => {
  expect(reader()({ ...send, ...fields })).toMatchObject(expected)
})

test.each<[object | string, RegExp]>([
  ['{"kind":"send","id":', /no JSON/],
  [{ ...send, outcom: 'failed' }, /outcom.*`outcome`/],
  [{ kind: 'write', outcome: 'ok' }, /`kind`.*send/],
  [{ ...send, outcome: null }, /`outcome`/],
  [{ kind: 'send' }, /`id` is missing/],
  [{ kind: 'read', value: 'v' }, /`key`/],
  [{ ...send, node: 'https://proxy' }, /`node` is unknown.*a, b/],
  [{ ...send, changes: [{ key: 'k', add: 1e18 }] }, /below 2\^53/],
])('refuses %j', (line, message) => {
  expect(() => reader()(line)).toThrow(message)
})

test('lets a read count only when a send has said what changes its key', () => {
  const read = reader()
  const line = { kind: 'read', key: 'k', value: 5 }
  expect(read(line)?.outcome).toBe('unknown')
  read({ ...send, changes: [{ key: 'k', add: -1 }] })
  expect(read(line)).toMatchObject({ outcome: 'ok', key: 'own/k', value: '5' })
})

test.each([-30_000, -200, 0, 200, 30_000])('contains a buffered operation whose clock is off by %i ms', skew => {
  const read = reader(500)
  read({ ...send, start: T + 1 + skew, end: T + 11 + skew }, T + 300)
  const { start, end } = read({ ...send, start: T + 1_001 + skew, end: T + 1_011 + skew }, T + 9_000)!
  expect(start).toBeLessThanOrEqual(T + 1_001)
  expect(end).toBeGreaterThanOrEqual(T + 1_011)
  if (Math.abs(skew) < 1_000) expect(end - start).toBeLessThan(1_000)
})

test('dates lines without times from before the previous output, because they may have waited in a buffer', () => {
  const read = reader()
  const [, ...buffered] = [T, T + 9_000, T + 9_001].map(at => read(send, at)!.start)
  expect(buffered).toEqual([T - 1_000, T - 1_000])
})
