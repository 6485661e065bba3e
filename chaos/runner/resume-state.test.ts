// A resume state contains enough for the same verdict on faults that are over.

import { expect, test } from 'vitest'
import { healthyRun, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { RunRecord } from '../journal/record.ts'
import { judge } from '../verdict/judge.ts'
import { Recorder } from './recorder.ts'
import { resumeStateOf, resumeStateSchema } from './resume-state.ts'

/** The complete record of a runner up to `at`. */
const upTo = (record: RunRecord, at: number): RunRecord => ({
  ...record,
  samples: record.samples.filter(sample => sample.at < at),
  events: record.events.filter(({ event }) => event.at < at),
  phases: record.phases.filter(phase => phase.at < at),
})
/** The record of the next runner at the end: nodes send their events again, but earlier samples are missing. */
function takenOver(record: RunRecord, at: number): RunRecord {
  const resumeState = resumeStateSchema.parse(JSON.parse(JSON.stringify(resumeStateOf(upTo(record, at)))))
  const { record: next } = new Recorder(record, () => at, resumeState)
  const first = 1 + Math.max(...next.samples.map(({ round }) => round))
  const seen = record.samples.filter(sample => sample.at >= at)
  const later = record.phases.filter(phase => phase.at >= at)
  return {
    ...next,
    phases: [...next.phases, ...later],
    samples: [...next.samples, ...seen.map(sample => ({ ...sample, round: first + sample.round }))],
    events: record.events,
  }
}

test.each([
  ['when the cut was just lifted', times.gone + 100],
  ['while the network heals', times.merged + 2_000],
])('a runner that takes over %s gives the same finding about the fault', (_name, at) => {
  const record = healthyRun()
  const of = (each: RunRecord) => judge(each).findings.find(({ id }) => id === 'effect')
  expect(of(record)?.passed).toBe(true)
  const { passed, figures } = of(takenOver(record, at))!
  expect({ passed, figures }).toEqual({ passed: true, figures: of(record)?.figures })
})

test('keeps the last round of a fault that is still in force', () => {
  const record = healthyRun()
  const middle = (times.injected + times.lifted) / 2
  const [window] = record.windows
  const lasting = { ...upTo(record, middle), windows: [{ ...window!, liftedAt: null, endedAt: null, counters: [] }] }
  const { during } = resumeStateOf(lasting)
  const last = Math.max(...lasting.samples.map(({ round }) => round))
  expect(during.map(({ node, at }) => [node, at])).toEqual(
    lasting.samples.filter(({ round }) => round === last).map(({ node, at }) => [node, at]),
  )
  expect(during.every(({ round, status }) => round === 1 && (status?.recent?.length ?? 0) > 0)).toBe(true)
})

test('keeps the counters of all windows, however many they are', () => {
  const record = healthyRun()
  const [window] = record.windows
  const link = window!.counters[0]!.links[0]!
  const full = { ...window!, counters: [{ node: 'a', links: Array.from({ length: 1_500 }, () => link) }] }
  const { windows } = resumeStateOf({ ...record, windows: [full, full] })
  expect(windows.map(({ counters }) => counters.length)).toEqual([1, 1])
})
