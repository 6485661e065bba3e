import { expect, test } from 'vitest'
import { presentWait, trafficSchema } from '../../../api/results/traffic.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { busyRun } from '../../../test/fixtures/chaos/busy-run.ts'
import { times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../../faults/history-of.ts'
import { trafficIn, trafficSeriesOf } from './traffic.ts'

/** Returns a run with 8 transfers a block, which wait from 200 to 900 ms, and with these sends that no block has. */
function runWith(...absent: Partial<OperationOf<'send'>>[]) {
  const run = busyRun(480)
  for (const [index, { start = 5_000, ...rest }] of absent.entries())
    run.operations.push({ kind: 'send', outcome: 'ok', node: 'a', id: `x${index}`, start, end: start + 5, ...rest })
  return run
}
const early = (run = runWith()) => trafficIn(historyOf(run), [{ from: 4_000, to: 8_000 }])
const usual = { medianMs: 500, p99Ms: 900 }

test('measures from the sending to the block, and to the checkpoint above it', () => {
  expect(early()).toEqual({ sent: 32, errors: 0, inclusion: usual, finality: { medianMs: 3_900, p99Ms: 5_900 } })
})

test('a transaction that never arrives counts until the end, and leaves the percentile open', () => {
  expect(early(runWith({})).inclusion).toEqual({ medianMs: 600, p99Ms: 55_000, isP99Open: true })
})

test('it counts only until a block that nobody has read', () => {
  const run = runWith({})
  run.blockReadings = run.blockReadings.filter(({ height }) => height !== 10)
  expect(early(run).inclusion).toMatchObject({ p99Ms: 5_000, isP99Open: true })
})

test('refusals and timeouts are errors, and nobody waits for them', () => {
  const run = runWith({ outcome: 'failed' }, { outcome: 'unknown' })
  expect(early(run)).toMatchObject({ sent: 34, errors: 2, inclusion: usual })
})

test('the loser of a conflict does not count, unlike a transaction that was replaced', () => {
  const run = runWith({ spends: 'coin' }, { follows: 'x0' })
  const winner = run.operations.find(({ kind, start }) => kind === 'send' && start > 5_000)!
  Object.assign(winner, { spends: 'coin' })
  expect(early(run)).toEqual(early())
  Object.assign(winner, { isReplacement: true })
  expect(early(run).inclusion).toMatchObject({ isP99Open: true })
})

test('what is on its way at the end of the run leaves a percentile open only when it is overdue', () => {
  const late = (start: number) => trafficIn(historyOf(runWith({ start })), [{ from: 55_000, to: times.done }]).inclusion
  expect(late(59_900)).toEqual(usual)
  expect(late(57_000)).toMatchObject({ p99Ms: 3_000, isP99Open: true })
})

test('the series marks the fault, and its present value is not that of the youngest transactions', () => {
  const series = trafficSchema.parse(trafficSeriesOf(historyOf(runWith()), 6))
  expect(series.intervals.map(({ hasFault }) => hasFault)).toEqual([false, true, true, true, false])
  expect(series.intervals.map(({ included }) => included)).toEqual([72, 80, 40, 40, 80])
  const present = (...waited: number[]) => {
    const open = waited.map(p99Ms => ({ ...series.intervals[0]!, inclusion: { medianMs: 0, p99Ms, isP99Open: true } }))
    return presentWait({ ...series, intervals: [...series.intervals, ...open] }, 'inclusion', 'p99')?.ms
  }
  expect([present(100), present(7_000, 3_000)]).toEqual([900, 7_000])
})

test('the figures before the faults have no wait that the faults caused', () => {
  // The blocks from 13 on become final only after the cut, at 50 s.
  const { finality } = trafficIn(historyOf(runWith()), [{ from: times.steady, to: times.inject }])
  expect(finality?.p99Ms).toBeLessThan(8_000)
})
