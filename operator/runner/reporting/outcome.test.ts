import { describe, expect, test } from 'vitest'
import { experimentStatusSchema } from '../../../api/cluster/status.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { beginRun } from '../../../test/fixtures/chaos/begun-run.ts'
import { reorgsUpTo } from '../../../test/fixtures/chaos/record-changes.ts'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { progressAtEnd, statusAfter, statusRefused, statusWhile, statusWhileStoring } from './outcome.ts'

type Record = ReturnType<typeof healthyRun>
const ended = { at: 60_000, aborted: false, testnetGone: false, notes: [] }
const outcomeOf = (change: (record: Record) => unknown, more: Partial<typeof ended> = {}) => {
  const record = healthyRun()
  change(record)
  return statusAfter({ record, verdict: judge(record) }, { ...ended, ...more })
}

interface OutcomeCase {
  name: string
  change: (record: Record) => unknown
  says: object
  more?: Partial<typeof ended>
}

describe('the end of a run', () => {
  test('that passed has its figures', () => {
    const status = outcomeOf(() => {})
    expect(experimentStatusSchema.safeParse(status).error).toBeUndefined()
    expect(status).toMatchObject({
      phase: 'Passed',
      reason: 'Healed',
      endedAt: '1970-01-01T00:01:00.000Z',
      startedAt: '1970-01-01T00:00:20.000Z',
      healTime: expect.stringMatching(/^0\.\ds$|^1\.\ds$/),
      deepestReorg: expect.any(Number),
    })
    expect(status.faults).toBeUndefined()
    expect(status.cause).toBeUndefined()
    expect(status.verdict).toContainEqual(
      expect.stringMatching(/^passed: Validity of the test: .*The faults took effect/),
    )
  })

  test('that failed names the finding and its ground', () => {
    const status = outcomeOf(reorgsUpTo(0))
    expect(experimentStatusSchema.safeParse(status).error).toBeUndefined()
    expect(status).toMatchObject({ phase: 'Failed', cause: { finding: 'limits', kind: 'promise' } })
    expect(status.verdict).toContainEqual(expect.stringMatching(/^failed: Your limits \(broken promise\): .*5 blocks/))
  })

  test.each([
    {
      name: 'a fault that stayed on a node',
      change: ({ windows }: Record) =>
        windows[0]!.failures.push({ node: 'a', message: 'could not be lifted: no', isAtEnd: true }),
      says: { phase: 'Inconclusive', reason: 'NotProven', faults: [{ targets: 4, injected: 4, recovered: 3 }] },
    },
    {
      name: 'a fault that one node never took',
      change: ({ windows }: Record) => {
        Object.assign(windows[0]!, { injectedAt: null, liftedAt: null, endedAt: null })
        windows[0]!.failures.push({ node: 'a', message: 'no' })
      },
      says: { phase: 'Inconclusive', faults: [{ targets: 4, injected: 3, recovered: 3 }] },
    },
    {
      name: 'no steady state',
      change: (record: Record) => Object.assign(record, { steady: false, windows: [] }),
      says: {
        phase: 'Inconclusive',
        reason: 'NoSteadyState',
        cause: { kind: 'no-steady-state' },
        faults: [{ injected: 0, recovered: 0 }],
      },
    },
    {
      name: 'a runner that was stopped',
      change: (record: Record) => Object.assign(record, { aborted: 'the runner was stopped' }),
      says: { phase: 'Inconclusive', reason: 'RunEnded', cause: { finding: 'conditions', kind: 'aborted' } },
    },
    {
      name: 'a failure before the runner was stopped',
      change: (record: Record) => reorgsUpTo(0)(Object.assign(record, { aborted: 'the runner was stopped' })),
      says: { phase: 'Failed' },
    },
    {
      name: 'a testnet that went away',
      change: (record: Record) => Object.assign(record, { aborted: 'testnet toy was deleted' }),
      more: { testnetGone: true },
      says: { phase: 'Inconclusive', reason: 'TestnetGone', message: expect.stringContaining('was deleted') },
    },
  ])('$name', ({ change, says, more = {} }: OutcomeCase) => {
    expect(outcomeOf(change, more)).toMatchObject(says)
  })

  test('by request is Aborted', () => {
    const aborted = (record: Record) => Object.assign(record, { aborted: 'the runner was stopped' })
    expect(outcomeOf(aborted, { aborted: true })).toMatchObject({ phase: 'Aborted' })
  })

  test('that could not begin', () => {
    expect(statusRefused('Unsupported', 'x'.repeat(10_000), 1_000)).toMatchObject({
      phase: 'Inconclusive',
      reason: 'Unsupported',
      message: expect.stringMatching(/^x{2048}$/),
    })
  })
})

test('the status during a run has the state of each fault, and when the wait and the fault are due', () => {
  const { record, fold, apply } = beginRun()
  const window = { ...healthyRun().windows[0]!, liftedAt: null, endedAt: null }
  apply({ kind: 'phase', phase: 'inject', at: 1_000 }, { kind: 'window', window })
  apply({ kind: 'wait', phase: 'inject', message: 'the end of the last fault', until: 50_000 })
  const status = statusWhile(fold.read())
  expect(experimentStatusSchema.safeParse(status).error).toBeUndefined()
  expect(status).toMatchObject({
    phase: 'Injecting',
    fidelity: record.injector,
    startedAt: '1970-01-01T00:00:01.000Z',
    dueAt: '1970-01-01T00:00:50.000Z',
    faults: [{ state: 'active', dueAt: new Date(window.plannedEnd).toISOString(), injected: 4, recovered: 0 }],
  })
})

test('a run that waits for the store of results says so, and is not over yet', () => {
  expect(statusWhileStoring(progressAtEnd(healthyRun()), { phase: 'Failed' }, 50_000)).toMatchObject({
    phase: 'Healing',
    message: expect.stringMatching(/^waiting for the store of results .*Failed$/),
    dueAt: '1970-01-01T00:00:50.000Z',
  })
})
