import { expect, test } from 'vitest'
import { experimentStatusSchema } from '../../../api/cluster/status.ts'
import { historyOf } from '../../../chaos/faults/history-of.ts'
import { afterRound, startOfSoak } from '../../../chaos/soak/state.ts'
import { judgeSoak } from '../../../chaos/soak/verdict.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { progressAtEnd } from './outcome.ts'
import { isBegunSoak, statusAfterSoak, statusOfLostSoak, statusWhileSoaking } from './soak-status.ts'

const record = healthyRun()
const start = startOfSoak({ experiment: 'soak', testnet: record.testnet, startedAt: 0, plannedMs: 3_600_000 })
const state = afterRound(start, { number: 1, verdict: judge(record) }, historyOf(record))
const progress = { ...progressAtEnd(record), phase: 'heal', message: 'one head' } as const
const running = statusWhileSoaking(progress, judgeSoak(state, 600_000, true))
const ended = { at: 600_000, aborted: false, testnetGone: false, notes: [] }

test('has the verdict so far while a round runs', () => {
  expect(experimentStatusSchema.parse(running)).toMatchObject({
    phase: 'Healing',
    message: 'waiting for one head in round 2; so far nothing has failed in 10m of 60m',
    verdict: expect.arrayContaining([expect.stringMatching(/^passed: Safety: No fork \(1 round checked\)/)]),
  })
})

test('ends as passed, or as aborted on request', () => {
  expect(statusAfterSoak(judgeSoak(state, 3_600_000, false), ended).phase).toBe('Passed')
  const aborted = judgeSoak({ ...state, aborted: 'stopped' }, 600_000, false)
  expect(statusAfterSoak(aborted, { ...ended, aborted: true }).phase).toBe('Aborted')
  expect(statusAfterSoak(aborted, ended)).toMatchObject({ phase: 'Inconclusive', reason: 'RunEnded' })
})

test('the last round of a lost runner can fail the soak, but never pass it', () => {
  const spec = { testnet: 'net', soak: { for: '1h' }, faults: [] }
  const stored = { metadata: { name: 'soak' }, spec, status: running }
  expect(isBegunSoak(stored)).toBe(true)
  expect(isBegunSoak({ ...stored, status: {} })).toBe(false)
  expect(statusOfLostSoak(stored, { phase: 'Failed' }, 0).phase).toBe('Failed')
  expect(statusOfLostSoak(stored, { phase: 'Passed' }, 0)).toMatchObject({
    phase: 'Inconclusive',
    verdict: running.verdict,
  })
})
