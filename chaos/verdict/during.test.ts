import { expect, test } from 'vitest'
import type { PhaseLimits } from '../../api/phase-limits.ts'
import { action, all, during, finding, type RecordChange, shaping, silent } from './changes.fixture.ts'
import { times } from './fixture.ts'

/** A second fault after the first, during which blocks are finalized. */
const harmless: RecordChange = run => {
  const action = { kind: 'latency', delayMs: 1, jitterMs: 0, correlation: 0 } as const
  const fault = { name: 'slow', atMs: 24_000, durationMs: 10_000, select: {}, action }
  run.experiment = { ...run.experiment, faults: [...run.experiment.faults, fault] }
  run.windows.push({ ...run.windows[0]!, fault: 'slow', injectedAt: 44_000, liftedAt: 54_000, endedAt: 54_000 })
}
const closeCheckpoints: RecordChange = run => {
  run.testnet.checkpointInterval = 2
}

test.each<[string, boolean, string, RecordChange]>([
  ['leaves no quorum', false, 'during cut: nothing finalized', () => {}],
  ['lasts for many checkpoints', false, 'during cut: nothing finalized', all(shaping(1), closeCheckpoints)],
  ['is too short for a checkpoint', true, 'heights finalized', shaping(1)],
])('`advances` with one of two faults that finalizes nothing and %s', (_, passed, value, change) =>
  expect(finding('during', all(change, harmless, during('advances')))).toMatchObject({
    passed,
    value: expect.stringContaining(value),
  }),
)

/** The fault acts on d, which produces no blocks and answers only once more. */
const withoutD = (kind: 'kill' | 'pause' | 'restart', limits: PhaseLimits): RecordChange =>
  all(action(kind, ['d']), silent(times.injected + 500, times.gone, ['d']), run => {
    run.experiment = { ...run.experiment, faults: [{ ...run.experiment.faults[0]!, during: limits }] }
    run.windows[0]!.targets = ['d']
    run.events = run.events.filter(({ event }) => event.kind !== 'block' || event.producer !== 'd')
  })

test.each([{ atMost: 1 }, { atLeast: 5 }])('a lag of %o cannot be judged for a node that does not answer', lag =>
  expect(finding('during', withoutD('pause', { lag }))).toMatchObject({
    passed: null,
    value: 'cut: largest lag: not measured',
  }),
)

test.each([
  ['kill', false],
  ['pause', false],
  ['restart', null],
] as const)('only a running validator can be without a block by chance: %s', (kind, passed) =>
  expect(finding('during', withoutD(kind, { producers: { atLeast: 4 } })).passed).toBe(passed),
)
