import { expect, test } from 'vitest'
import { lastFaultBefore, type TrialRun } from './trial.ts'

const faults = ['hold-1', 'kill-2', 'hold-3'].map(name => ({ name }))
const record = {
  experiment: { faults },
  windows: [1_000, 2_300, 3_000].map((plannedStart, index) => ({ fault: faults[index]!.name, plannedStart })),
  starts: [{ fault: 'kill-2', cause: { at: 2_000, heldAt: 'in one thread at Store.Save' } }],
}

test.each([
  [500, undefined],
  [1_100, 'hold-1'],
  [2_100, 'kill-2'],
  [9_000, 'hold-3'],
  [undefined, undefined],
])('the last fault before a failure at %s ms is %s', (at, expected) => {
  const run = { record, verdict: { findings: [{ id: 'crash', at }] } } as unknown as TrialRun
  expect(lastFaultBefore(run, 'crash')).toBe(expected)
})
