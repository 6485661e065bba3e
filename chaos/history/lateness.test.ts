import { expect, test } from 'vitest'
import {
  all,
  anotherFault,
  forked,
  heal,
  historyWith,
  lastWindow,
  lateTimers,
  type RecordChange,
  runnerStalled,
  unsampled,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../test/fixtures/chaos/verdict-tables.ts'
import { lateMs } from './lateness.ts'

/** Timers that are as late as their period lose half of the time. */
const late = (from: number, to: number, nodes = names) => lateTimers(from, to, 500, nodes)
/** The node spends this share of the time from 40 s to 50 s in this way. */
const spends =
  (node: string, counter: 'waitMs' | 'cpuMs', share: number): RecordChange =>
  ({ usage }) => {
    for (let at = 0; at <= times.done; at += 2_000) {
      const ms = share * Math.min(10_000, Math.max(0, at - 40_000))
      usage.push({ node, at, memoryBytes: 0, diskBytes: 0, cpuMs: 0, waitMs: 0, [counter]: ms })
    }
  }
const cpuLimit = (nodes: string[], to = 50_000) => anotherFault({ kind: 'cpu', milliCores: 50 }, nodes, 25_000, to)
const slowDisks = anotherFault({ kind: 'disk', full: false, delayMs: 900, errors: 0 }, names, 25_000, 50_000)
const before = (kind: 'pause' | 'restart', nodes = names) => anotherFault({ kind }, nodes, 30_000, 40_000)
/** Node a starts from 40 s to 48 s, while the runner waits for a CPU for this share of its time. */
const startsBeside =
  (share: number): RecordChange =>
  run => {
    anotherFault({ kind: 'kill' }, ['a'], 30_000, 40_000)(run)
    for (const sample of run.samples.filter(({ node, at }) => node === 'a' && at > 30_000))
      sample.status = sample.at < 48_000 ? null : { ...sample.status!, startedAt: 40_000 }
    run.contention = [42_000, 44_000, 46_000].map(at => ({ at, share }))
  }
/** No node answers from 40 s to 48 s, while the runner waits for a CPU for this share of its time. */
const nobodyAnswers =
  (share: number): RecordChange =>
  run => {
    for (const sample of run.samples) if (sample.at > 40_000 && sample.at <= 48_000) sample.status = null
    run.contention = [42_000, 44_000, 46_000, 48_000].map(at => ({ at, share }))
  }
const countersBegin: RecordChange = ({ usage }) => {
  for (const entry of usage) if (entry.at < 42_000) entry.waitMs = 1e6
}

test.each<[string, number, ...RecordChange[]]>([
  ['timers are on time', 0],
  ['they are as late as on a quiet machine', 0, lateTimers(0, Infinity, 50)],
  ['they are late all the time', 5_000, late(0, Infinity)],
  ['they are late in a part of it', 1_000, late(42_000, 44_000)],
  ['they are late before and after it', 0, late(0, 40_000), late(50_500, Infinity)],
  ['no node answers, and the runner waits for a CPU too', 6_000, nobodyAnswers(0.75)],
  ['no node answers on a quiet machine', 0, nobodyAnswers(0.05)],
  ['only one node has late timers', 0, late(0, Infinity, ['a'])],
  ['all are late under their CPU limit', 0, late(0, Infinity), cpuLimit(names)],
  ['all are late on slow disks', 0, late(0, Infinity), slowDisks],
  ['they are still late long after it', 2_000, late(0, Infinity), cpuLimit(names, 40_000)],
  ['only the nodes without a limit are late', 5_000, late(0, Infinity, ['d']), cpuLimit(['a', 'b', 'c'])],
  ['timers are late just after a pause', 0, late(40_500, 46_000), before('pause')],
  ['the same after a pause of one node', 2_750, late(40_500, 46_000), before('pause', ['b'])],
  ['the same after a restart', 2_750, late(40_500, 46_000), before('restart')],
  ['nobody was looking', 7_500, unsampled(42_000, 49_000)],
  ['a round waited for a silent node', 0, unsampled(42_000, 45_000)],
  [
    'the runner stood still in between, while the nodes went on',
    0,
    unsampled(42_000, 45_000),
    runnerStalled(42_000, 45_000),
  ],
  ['it stood still at the beginning', 2_000, runnerStalled(39_000, 42_000)],
  ['it stood still at the end', 3_000, runnerStalled(47_000, 50_000)],
  ['it stood still while nobody was looking', 7_500, unsampled(42_000, 49_000), runnerStalled(42_000, 49_000)],
  ['the node waits for a CPU', 4_000, spends('a', 'waitMs', 0.4)],
  ['it waits as on a quiet machine', 0, spends('a', 'waitMs', 0.1)],
  ['its threads wait longer than the time lasts', 10_000, spends('a', 'waitMs', 3)],
  ['a new process counts from zero', 4_000, spends('a', 'waitMs', 0.4), countersBegin],
  ['it waits under its CPU limit', 0, spends('a', 'waitMs', 0.4), cpuLimit(['a'])],
  ['another node waits', 0, spends('b', 'waitMs', 0.4)],
  ['it works', 0, spends('a', 'cpuMs', 0.1)],
])('when %s, node a loses %i ms of ten seconds', (_, ms, ...changes) => {
  const history = historyWith(lateTimers(0, Infinity, 5), ...changes)
  expect(lateMs(history, { from: 40_000, to: 50_000 }, 'a')).toBeCloseTo(ms)
})

test('a node that starts loses the same share of its time as the runner', () => {
  const lostMs = (share: number) => lateMs(historyWith(startsBeside(share)), { from: 40_000, to: 50_000 }, 'a')
  expect([0, 0.75].map(share => Math.round(lostMs(share) / 1_000))).toEqual([0, 6])
})

/** The heal takes 8 s, which is 4 s too long. */
const slowHeal = all(forked(40_000, 48_000), heal({ withinMs: 4_000 }))

testFinding('healed', [
  ['a slow heal', 'promise', 'healed only', slowHeal],
  ['timers are late in it', 'late-machine', 'the machine was late by', slowHeal, lateTimers(40_000, 48_000)],
  ['they are not late enough', 'promise', '', slowHeal, lateTimers(40_000, 48_000, 260)],
  ['they are late at other times', 'promise', '', slowHeal, lateTimers(0, 40_000), lateTimers(49_000, Infinity)],
  ['one of the nodes waits for a CPU', 'late-machine', '', slowHeal, spends('b', 'waitMs', 0.8)],
])

/** The cut was to end at 40.1 s, and the runner saw its end at 43 s. The nodes have one head 5 s after that. */
const seenLate = (withinMs: number) => all(lastWindow({ endedAt: 43_000 }), forked(40_000, 48_000), heal({ withinMs }))
const stalledAtTheEnd = runnerStalled(40_200, 43_000)

testFinding('healed', [
  ['a heal in time after a fault that took long to end', 'passed', '', seenLate(6_000)],
  [
    'a stall of the runner may hide that it was late',
    'late-machine',
    'stood still for 2.8 s',
    seenLate(6_000),
    stalledAtTheEnd,
  ],
  ['it was in time even with the stall', 'passed', '', seenLate(9_000), stalledAtTheEnd],
  ['an earlier stall hides nothing', 'passed', '', seenLate(6_000), runnerStalled(35_000, 38_000)],
])
