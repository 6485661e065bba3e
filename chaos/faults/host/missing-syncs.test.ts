import { expect, test } from 'vitest'
import type { Finding } from '../../../api/results/verdict.ts'
import { action, anotherFault, runWith, slightDelay } from '../../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../history-of.ts'
import { powerLossClause } from './missing-syncs.ts'

test.each([
  [45_000, '; the power loss of b (`folders: ordered`) took nothing'],
  [55_000, ''],
])('a failure at %i ms names a power loss only until the next stage has begun', (at, clause) => {
  const run = runWith(action('kill', ['b']), anotherFault(slightDelay, ['b'], 50_000, 60_000))
  const [first, second] = run.experiment.faults
  run.experiment = { ...run.experiment, faults: [first!, { ...second!, stage: { number: 2, atMs: second!.atMs } }] }
  run.windows[0]!.hits = [
    { node: 'b', at: times.injected, until: times.lifted, lost: { bytes: 0, files: [], folders: 'ordered' } },
  ]
  expect(powerLossClause(historyOf(run), { at, nodes: ['b'], value: 'b crashed' } as unknown as Finding)).toBe(clause)
})
