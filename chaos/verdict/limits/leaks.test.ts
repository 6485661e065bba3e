import { expect, test } from 'vitest'
import type { NodeUsage } from '../../../api/usage.ts'
import { anotherFault, type RecordChange, runWith, slightDelay } from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import type { Limit } from '../../model/limits.ts'
import { judge } from '../judge.ts'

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
  ['memory', churn(count => ({ metrics: { process_resident_memory_bytes: count } })), []],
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
  ['a negative one', 'passed', 'queue of a: -4', queue, onMetric('queue')],
  ['a misspelled one', 'missing-data', 'no such series', queue, onMetric('quue')],
  [
    'the memory of a wrapper',
    'missing-data',
    'a ran outside',
    churn(() => ({ isOutOfReach: true })),
    limit({ figure: 'memory', atMost: 9 }),
  ],
])
