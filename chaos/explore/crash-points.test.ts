// Which crash points a search learns, the runs that it makes of them, and what it then reports.
// @module-tag gate
import { expect, test } from 'vitest'
import type { CountedCall } from '../../api/experiment/failpoints.ts'
import {
  action,
  all,
  type RecordChange,
  restarted,
  runWith,
  silent,
  withoutBlocksOf,
} from '../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { cometbft, searchOf } from '../../test/fixtures/search.ts'
import { historyOf } from '../faults/history-of.ts'
import { judge } from '../verdict/judge.ts'
import { type CrashPoint, crashPointText, noteCrashPoints } from './crash-points.ts'
import { reportOf } from './summary.ts'

const wal = { during: 'run', call: 'sync', file: 'wal' } as const
const pointOf = (fields: Partial<CrashPoint> = {}): CrashPoint => ({
  ...wal,
  group: 'miner',
  occurrence: 1,
  misses: 0,
  doubts: 0,
  ...fields,
})

function pointsAfter(points: CrashPoint[], ...changes: RecordChange[]): CrashPoint[] {
  const run = runWith(...changes)
  for (const node of run.testnet.nodes) node.group = 'miner'
  noteCrashPoints(points, historyOf(run), judge(run))
  return points
}

test('a call is a point for each time that it comes in a block or a start, unless it came only once', () => {
  const calls: CountedCall[] = [
    { ...wal, count: 100, visits: 50 },
    { during: 'start', call: 'rename', file: 'CURRENT', count: 3, visits: 3 },
    { during: 'start', call: 'write', file: 'genesis', count: 9, visits: 1 },
    { ...wal, file: 'tables/*', count: 2, visits: 2 },
  ]
  const counted: RecordChange = run => void Object.assign(run, { diskCalls: [{ node: 'a', calls }] })
  expect(pointsAfter(pointsAfter([], counted), counted).map(crashPointText)).toEqual([
    'miner before sync of wal',
    'miner before sync number 2 of wal',
    'miner before rename of CURRENT during its start',
    'miner before sync of tables/*[0-9]*',
  ])
})

test('calls that come in a few bursts are no step of a block', () => {
  const calls: CountedCall[] = [
    { ...wal, count: 30, visits: 30 },
    { ...wal, file: 'table', count: 30, visits: 2 },
  ]
  const points = pointsAfter([], run => void Object.assign(run, { diskCalls: [{ node: 'a', calls }] }))
  expect(points.map(({ isRare }) => isRare)).toEqual([undefined, true])
})

test('a running node also crashes right after a rename', () => {
  const calls: CountedCall[] = [{ during: 'run', call: 'rename', file: 'vote', count: 30, visits: 30 }]
  const { plan, state } = searchOf(cometbft(4), { crashPoints: true })
  state.crashPoints = pointsAfter([], run => void Object.assign(run, { diskCalls: [{ node: 'a', calls }] }))
  expect(state.crashPoints.map(crashPointText)).toEqual(['miner before rename of vote', 'miner after rename of vote'])
  expect(plan.draw(1)!.faults[1]!.fault.when).toMatchObject({ file: 'vote', hold: 'after' })
  expect(state.crashPoints.map(({ run }) => run)).toEqual([1, 1])
})

/** Kills `b` this long after it has reached the point. */
const crashed = (laterMs = 20) =>
  all(action('kill', ['b']), silent(times.injected, times.lifted, ['b']), restarted(['b'], times.lifted), run => {
    const when = { event: 'disk', ...wal, nodes: { names: ['b'] }, delayMs: 0 } as const
    run.experiment = { ...run.experiment, faults: [{ ...run.experiment.faults[0]!, when }] }
    run.windows[0]!.hits = [{ node: 'b', at: times.injected, until: times.lifted, pid: 7 }]
    run.starts = [{ fault: 'cut', cause: { at: times.injected - laterMs, node: 'b', height: 19 } }]
    withoutBlocksOf('b', times.injected, times.lifted)(run)
  })

test.each<[string, Partial<CrashPoint>, ...RecordChange[]]>([
  ['the node comes back from a mere kill', { outcome: 'survived', lacksPowerLoss: true }, crashed()],
  ['it does not', { outcome: 'failed' }, crashed(), silent(times.lifted, Infinity, ['b'])],
  ['the kill came after the hold', { doubts: 1 }, crashed(6_000)],
])('the outcome of a point when %s', (_, fields, ...changes) => {
  expect(pointsAfter([pointOf()], ...changes)).toEqual([pointOf(fields)])
})

test('a fault without a trigger that did not begin says nothing about a point', () => {
  const failed: RecordChange = run => void Object.assign(run, { starts: [{ fault: 'cut', failure: 'no target' }] })
  expect(pointsAfter([pointOf()], failed)).toEqual([pointOf()])
})

test('one run learns the points, and the search passes only when each is survived', () => {
  const { plan, state, goals } = searchOf(cometbft(4), { crashPoints: true })
  const faultsOf = (number: number) => plan.draw(number)!.candidate.experiment.spec.faults
  expect(faultsOf(0).some(({ when }) => when)).toBe(false)

  state.crashPoints = [pointOf(), pointOf({ during: 'start', call: 'write' })]
  expect(faultsOf(1)).toMatchObject([
    { when: wal, powerLoss: {} },
    { stage: 2, kill: {} },
    { stage: 2, when: { during: 'start' }, kill: {} },
    { stage: 3, kill: {} },
  ])
  state.runs.passed = 2
  const report = () => reportOf(state, { testnet: 'net', goals, cutShort: undefined, placeOf: () => expect.fail() })
  state.crashPoints[0]!.outcome = 'survived'
  expect(report()).toMatchObject({ result: 'inconclusive', reason: expect.stringMatching(/^1 of 2 crash points/) })
  expect(report().reason).toContain(`not tested: ${crashPointText(state.crashPoints[1]!)};`)
  state.crashPoints[1]!.outcome = 'survived'
  expect(report()).toMatchObject({ result: 'passed', reason: '2 of 2 crash points survived' })
  state.crashPoints[0]!.lacksPowerLoss = true
  expect(report().reason).toBe('2 of 2 crash points survived (1 sync only with a kill, not a power loss)')
  expect(plan.runs).toBe(state.next)
})

test('a group that has shown no point is tried again, and prevents a pass', () => {
  const groups = [...cometbft(4).groups, { name: 'full', role: 'full' }]
  const { plan, state, goals } = searchOf({ ...cometbft(4), groups }, { crashPoints: true })
  state.crashPoints = [pointOf({ outcome: 'survived' })]
  state.runs.passed = 2
  expect(new Set(plan.draw(1)!.faults.flatMap(({ targets }) => targets))).toEqual(new Set(['full-0']))
  expect(reportOf(state, { testnet: 'net', goals, cutShort: undefined, placeOf: () => expect.fail() })).toMatchObject({
    result: 'inconclusive',
    reason: expect.stringMatching(/^no run has shown a crash point of full;/),
  })
})

test('a client that is slow to start gets that time to reach its point', () => {
  const { plan, state } = searchOf(cometbft(4), { crashPoints: true })
  state.crashPoints = [pointOf({ during: 'start', startMs: 30_000 })]
  expect(plan.draw(1)!.faults[1]!.fault.when!.withinMs).toBeGreaterThan(30_000)
})

test.each([
  ['run', 'failed'],
  ['stop', 'inconclusive'],
] as const)('a node stays silent after a missed point of its %s, and the run is %s', (during, result) => {
  const run = runWith(crashed(), silent(30_000, Infinity, ['c']), run => {
    const [first] = run.experiment.faults
    const when = { ...first!.when!, during, nodes: { names: ['c'] } }
    run.experiment = { ...run.experiment, faults: [first!, { ...first!, name: 'missed', when }] }
    run.starts!.push({ fault: 'missed', failure: 'c never reached the failpoint' })
    run.exits = [{ node: 'c', at: 30_000, code: 0, reason: 'exited with code 0', askedBy: 'trellis' }]
  })
  const verdict = judge(run)
  expect(verdict.result, verdict.reason).toBe(result)
})

test('a failpoint in a shutdown may wait at only one node', () => {
  const { check, candidateWith } = searchOf(cometbft(4))
  const when = { event: 'disk', ...wal, during: 'stop' } as const
  expect(check(candidateWith([{ when, duration: '1s', kill: {} }]))).toMatch(/name one node in `when.nodes`/)
})
