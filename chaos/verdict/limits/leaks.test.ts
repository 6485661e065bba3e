import { expect, test } from 'vitest'
import type { NodeUsage } from '../../../api/observing/usage.ts'
import { hung, paused } from '../../../test/fixtures/chaos/growing-runs.ts'
import { anotherFault, type RecordChange, runWith, slightDelay } from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import type { Limit } from '../../model/limits.ts'
import { judge } from '../judge.ts'

const MIB = 2 ** 20
const starts = [21_000, 24_000, 27_000, 30_000, 33_000, 36_000]

/** Repeats a fault on b, and gives a the usage that follows from the number of repetitions so far. */
const churn =
  (usageAt: (count: number, at: number) => Partial<NodeUsage>): RecordChange =>
  run => {
    for (const [index, at] of starts.entries()) {
      anotherFault(slightDelay, ['b'], at, at + 1_000)(run)
      const repetition = { of: 'churn', number: index + 1, times: starts.length, hasSameTargets: true }
      Object.assign(run.experiment.faults.at(-1)!, { repetition })
    }
    for (let at = 14_500; at < 60_000; at += 2_000) {
      const count = starts.filter(start => start < at).length
      run.usage.push({ node: 'a', at, memoryBytes: 1, cpuMs: 1, diskBytes: 1, ...usageAt(count, at) })
    }
  }
const files = churn(count => ({ openFiles: 30 + 8 * count }))
const queue = churn(count => ({ metrics: { queue: count - 10 } }))
const manyGauges = churn(count => ({ metrics: Object.fromEntries([...'abcdefgh'].map(name => [name, count])) }))

test.each<[string, RecordChange, string[]]>([
  ['files that stay open', files, ['open files of a grew with the repetitions of churn, from 30 to 78']],
  ['a gauge', queue, ['queue of a']],
  ['a pool that fills up', churn(count => ({ threads: Math.min(count, 3) })), []],
  ['sockets that come and go', churn(count => ({ sockets: count % 3 })), []],
  ['a gauge that also grows without faults', churn((_, at) => ({ metrics: { blocks: at } })), []],
  ['the height of a chain', churn(count => ({ metrics: { consensus_height: count } })), []],
  ['a gauge of memory', churn(count => ({ metrics: { process_resident_memory_bytes: count } })), []],
  ['memory that keeps growing', churn(count => ({ memoryBytes: (80 + 20 * count) * MIB })), ['from 80 to 200 MiB']],
  ['the heap of a young process', churn(count => ({ memoryBytes: (160 - 80 / (count + 1)) * MIB })), []],
  ['many gauges', manyGauges, Array(5).fill('of a')],
])('the remarks on %s', (_, change, texts) => {
  const remarks = judge(runWith(change)).remarks.filter(({ text }) => text.startsWith('possible leak'))
  expect(remarks.map(({ text }) => text)).toEqual(texts.map(text => expect.stringContaining(text)))
})

const limit =
  (fields: Omit<Limit, 'during'>): RecordChange =>
  run =>
    void Object.assign(run, { experiment: { ...run.experiment, limits: [{ during: 'recovery', ...fields }] } })
const onMetric = (metric: string) => limit({ figure: 'metric', metric, atMost: 5 })

testFinding('limits', [
  [
    'too many files',
    'promise',
    'of a: 78, expected at most 45',
    files,
    limit({ figure: 'openFiles', atMostTimes: 1.5 }),
  ],
  ['a figure that no node reports', 'missing-data', 'not measured', files, limit({ figure: 'sockets', atMost: 9 })],
  ['a metric that is too high', 'promise', 'c of a: 6, expected at most 5', manyGauges, onMetric('c')],
  ['a misspelled one', 'missing-data', 'no series quue', queue, onMetric('quue')],
  [
    'the memory of a wrapper',
    'missing-data',
    'a ran outside',
    churn(() => ({ isOutOfReach: true })),
    limit({ figure: 'memory', atMost: 9 }),
  ],
])

/** All nodes serve these metrics every two seconds. The recovery begins at 40 s. */
const serving =
  (metricsAt: (seconds: number, node: string) => NodeUsage['metrics']): RecordChange =>
  run => {
    for (let seconds = 3; seconds < 60; seconds += 2)
      for (const node of names) {
        const metrics = metricsAt(seconds, node)
        run.usage.push({ node, at: seconds * 1_000, memoryBytes: 1, cpuMs: 1, diskBytes: 1, metrics })
      }
  }
const onM = (fields: Partial<Limit>) => limit({ figure: 'metric', metric: 'm', ...fields })
const noUsageOf =
  (name: string): RecordChange =>
  run => {
    run.usage = run.usage.filter(({ node }) => node !== name)
  }
const firstError = serving((seconds, node) => ({ all: seconds, ...(node === 'b' && seconds > 50 && { m: 1 }) }))
const dipOfB = serving((seconds, node) => ({ m: node === 'b' && seconds === 45 ? 1 : 3 }))
const backToZero = serving(seconds => ({ m: seconds < 45 ? 1 : 0 }))
/** The counter m gains 2 in a second, and begins again at zero after 49 s. */
const counters = serving(seconds => ({ m: 2 * (seconds > 49 ? seconds - 49 : seconds), all: 1_000 + 20 * seconds }))

testFinding('limits', [
  [
    'a metric that falls below its bound once',
    'promise',
    'm of b: 1, expected at least 2',
    dipOfB,
    onM({ atLeast: 2 }),
  ],
  ['the same with both bounds', 'promise', 'm of b: 1, expected at least 2', dipOfB, onM({ atLeast: 2, atMost: 3 })],
  ['the same beside its earlier value', 'promise', 'at least 1.5', dipOfB, onM({ atLeastTimes: 0.5 })],
  ['a peak at the start of the recovery', 'promise', 'm of a: 1', backToZero, onM({ atMost: 0 })],
  ['the same when only the end counts', 'passed', 'the last m of a: 0', backToZero, onM({ atMost: 0, measure: 'end' })],
  [
    'one node with a wrong last value',
    'promise',
    'the last m of b: 1',
    serving((seconds, node) => ({ m: Number(node === 'b' && seconds > 50) })),
    onM({ atMost: 0, measure: 'end' }),
  ],
  [
    'a node that no longer serves the metric',
    'missing-data',
    'b served no value at the end',
    serving((seconds, node) => (node === 'b' && seconds > 50 ? undefined : { m: 0 })),
    onM({ atMost: 0, measure: 'end' }),
  ],
  [
    'a node that serves no value in the whole phase',
    'missing-data',
    'b served no value in that time',
    serving((_, node) => (node === 'b' ? undefined : { m: 0 })),
    onM({ atMost: 0 }),
  ],
  [
    'a rate in a fault that is shorter than two samples',
    'missing-data',
    'metrics are read every 2.0 s, so the phase must last more than 4.0 s',
    counters,
    anotherFault(slightDelay, ['c'], 24_100, 24_900),
    onM({ atMost: 9, measure: 'rate', during: 'fault-1' }),
  ],
  [
    'a node whose usage was never read',
    'missing-data',
    'c served no value',
    backToZero,
    noUsageOf('c'),
    onM({ atMost: 1 }),
  ],
  [
    'a node with one sample, which gives no rate',
    'missing-data',
    'b served no value',
    serving((seconds, node) => (node === 'b' && seconds !== 45 ? undefined : { m: 0 })),
    onM({ atMost: 1, measure: 'rate' }),
  ],
  [
    'a node that is back too briefly for a sample',
    'passed',
    '',
    serving((seconds, node) => (node === 'b' && seconds > 20 ? undefined : { m: 0 })),
    paused(['b']),
    hung(20_000, 57_000, ['b']),
    onM({ atMost: 0 }),
  ],
  [
    'a counter that appears on one node',
    'passed',
    'm / all of b: 0',
    firstError,
    onM({ atMost: 1, measure: 'rate', dividedBy: 'all' }),
  ],
  ['the same as a ratio of values', 'passed', 'm / all of b: 0', firstError, onM({ atMost: 1, dividedBy: 'all' })],
  ['its first event counts', 'promise', 'the rate of m of b', firstError, onM({ atMost: 0, measure: 'rate' })],
  ['a negative value', 'passed', 'm of a: -4', serving(() => ({ m: -4 })), onM({ atMost: 5 })],
  ['a rate across a restart', 'passed', 'the rate of m of a: 2', counters, onM({ atLeast: 2, measure: 'rate' })],
  ['a rate that is too high', 'promise', 'the rate of m of a: 2,', counters, onM({ atMost: 1, measure: 'rate' })],
  [
    'a ratio of two rates',
    'promise',
    'the rate of m / all of a: 0.1,',
    counters,
    onM({ atMost: 0.05, measure: 'rate', dividedBy: 'all' }),
  ],
  ['a ratio of two values', 'passed', 'm / all of a: 0.04', counters, onM({ atMost: 0.05, dividedBy: 'all' })],
  ['a misspelled divisor', 'missing-data', 'no series al', counters, onM({ atMost: 1, dividedBy: 'al' })],
])
