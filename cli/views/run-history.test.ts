import { expect, test } from 'vitest'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { historyRows } from '../../sdk/model/run-history.ts'
import { experiment, iso, T0 } from '../../test/fixtures/operator/chaos-worlds.ts'
import { healSummary, historyTable } from './run-history.ts'

const run = (number: number, status: ExperimentStatus, spec: object = {}) =>
  experiment(`nightly-${number}`, {
    spec: { seed: `nightly/${number}`, ...spec },
    status,
    creationTimestamp: iso(T0 + number * 86_400_000),
  })
const healed = (healTime: string) => ({ phase: 'Passed', reason: 'Healed', healTime, deepestReorg: 3 }) as const

test('shows heal times as bars, marks a changed spec, and does not count a run without a heal as zero', () => {
  const stricter = { heal: { within: '10s' } }
  const runs = [
    run(1, healed('2.0s')),
    run(2, { ...healed('4.0s'), phase: 'Inconclusive', cause: { finding: 'halt', kind: 'late-machine' } }),
    run(3, { phase: 'Failed', reason: 'ExpectationsNotMet' }),
    run(4, healed('10.0s'), stricter),
    run(5, { phase: 'Inconclusive', reason: 'Busy' }, stricter),
  ]
  const rows = historyRows(runs, T0)
  expect(historyTable(rows, { wide: false, columns: 100 }).split('\n')).toEqual([
    'NAME       CREATED (UTC)     PHASE         REORG   HEAL              NOTE',
    'nightly-1  2026-05-02 12:00  Passed            3   2.0s  ██',
    'nightly-2  2026-05-03 12:00  Inconclusive      3   4.0s  ████        halt: late-machine',
    'nightly-3  2026-05-04 12:00  Failed            -      -              ExpectationsNotMet',
    'nightly-4  2026-05-05 12:00  Passed            3  10.0s  ██████████  spec changed',
    'nightly-5  2026-05-06 12:00  Inconclusive      -      -              Busy',
  ])
  expect(healSummary(rows)).toEqual(['heal time in 3 of 5 runs: median 4.0s, from 2.0s to 10.0s'])
  expect(healSummary(rows.slice(4))).toEqual([])
})
