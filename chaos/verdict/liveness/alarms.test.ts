import { expect, test } from 'vitest'
import {
  anotherFault,
  ends,
  judgeWith,
  type RecordChange,
  restarted,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'

const raises = (name: string, at: number, text = 'boom', lines = [text]) =>
  withEvent('b', { kind: 'alarm', at, name, text, lines })
const failingDisk = (node: string) =>
  anotherFault({ kind: 'disk', full: true, delayMs: 0, errors: 0 }, [node], 25_000, 30_000)
const started = withEvent('a', { kind: 'start', at: 0, launchedAt: 0, data: 'none', heldMs: 0, ranOut: false })
const withGenerator: RecordChange = run => Object.assign(run, { generator: { node: 'a', types: [] } })
const runsSince = (startedAt: number) => restarted(['b'], startedAt)

testFinding('alarms', [
  ['our own nodes have none', 'absent', ''],
  ['clients without one', 'passed', 'no client raised an alarm', started],
  ['a race', 'proof', /^b reported a race .*after the first fault.*: boom/, raises('race', 26_000)],
  ["a user's pattern", 'proof', 'b raised the alarm `corrupt`', raises('corrupt', 26_000)],
  ['a panic', 'proof', 'b logged a panic', raises('panic', 26_000)],
  [
    'a panic in a transaction',
    'passed',
    'no client raised an alarm',
    started,
    withGenerator,
    raises('transaction-panic', 26_000),
  ],
  ['the same without generated ones', 'proof', 'transaction-panic', raises('transaction-panic', 26_000)],
  [
    'one of an earlier run',
    'passed',
    'no client raised an alarm',
    started,
    runsSince(-9_000),
    raises('transaction-panic', -5_000),
  ],
  [
    'a panic beside that',
    'proof',
    'b logged a panic',
    withGenerator,
    raises('transaction-panic', 26_000),
    raises('panic', 26_001),
  ],
  ['a panic while its disk fails', 'passed', 'does not count', failingDisk('b'), raises('panic', 26_000)],
  ['a panic after that', 'proof', 'b logged', failingDisk('b'), raises('panic', 26_000), raises('panic', 34_000)],
  ['a panic while another disk fails', 'proof', 'b logged', failingDisk('a'), raises('panic', 26_000)],
  ['a race while its disk fails', 'proof', 'b reported', failingDisk('b'), raises('race', 26_000)],
  ['an assertion while its disk fails', 'proof', 'b violated', failingDisk('b'), raises('assertion', 26_000)],
  ['a race before the run', 'proof', 'before the run', runsSince(-9_000), raises('race', -5_000)],
  ['one of an earlier process', 'passed', 'had ended before the run', runsSince(-1_000), raises('race', -5_000)],
  ['a panic before the run', 'passed', 'b logged a panic before the run', runsSince(-9_000), raises('panic', -5_000)],
  [
    'a panic before the first run',
    'proof',
    'b logged a panic before the run',
    runsSince(-9_000),
    withEvent('b', { kind: 'alarm', at: -5_000, name: 'panic', text: 'boom', lines: ['boom'], isUnprovoked: true }),
  ],
])

test('the finding has the node, the moment and the lines of the report', () => {
  const verdict = judgeWith(
    raises('race', 26_000, 'DATA RACE (a.go:1)', ['DATA RACE', 'Write by 7:', '  add()', '\ta.go:1 +0x1']),
  )
  expect(verdict.findings.find(({ id }) => id === 'alarms')).toMatchObject({
    at: 26_000,
    nodes: ['b'],
    evidence: ['Write by 7:', '  add() a.go:1'],
  })
})

test('a panic that ends its process is only a crash, which has its stack', () => {
  const { findings } = judgeWith(
    raises('panic', 26_000, 'panic: x', ['panic: x', 'a.go:1']),
    ends(['b'], 26_010, 2, 'panic: x'),
  )
  expect(findings.filter(({ passed }) => passed === false)).toMatchObject([{ id: 'crash', evidence: ['a.go:1'] }])
})

test('the verdict lists which assertions were reached, and they decide nothing', () => {
  const says = (node: string, message: string, isReached: boolean) =>
    withEvent(node, { kind: 'assertion', at: 9_000, message, isReached })
  const verdict = judgeWith(started, says('a', 'full', false), says('a', 'banned', false), says('c', 'full', true))
  expect(verdict.result).toBe('passed')
  expect(verdict.assertions).toEqual([
    { message: 'banned', isReached: false },
    { message: 'full', isReached: true, node: 'c', at: 9_000 },
  ])
  expect(verdict.remarks).toContainEqual(
    expect.objectContaining({ text: `the clients' own assertions, reached: "full"; not reached: "banned"` }),
  )
})

test('a panic in a transaction gives one remark, however often it is logged', () => {
  const verdict = judgeWith(
    started,
    withGenerator,
    ...[26_000, 27_000].map(at => raises('transaction-panic', at, `${at} is negative`)),
  )
  expect(verdict.result).toBe('passed')
  expect(verdict.remarks.filter(({ id }) => id === 'alarms').map(({ text }) => text)).toEqual([
    'b recovered from a panic in a transaction, which is no failure: 26000 is negative',
  ])
})
