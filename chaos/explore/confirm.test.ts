import { expect, test } from 'vitest'
import { type PlannedCandidate, planCandidate } from '../../sdk/explore/check.ts'
import { headAt, runWith, standsStillUntil } from '../../test/fixtures/chaos/record-changes.ts'
import { miners, searchOf } from '../../test/fixtures/search.ts'
import { resolveExperiment } from '../experiment/resolve.ts'
import { endOf } from '../model/network/link-rules.ts'
import { judge } from '../verdict/judge.ts'
import type { CheckedCandidate } from './candidate.ts'
import { confirm, isCertain } from './confirm.ts'
import type { SearchExecutor, TrialRun } from './trial.ts'

function confirmed(run: SearchExecutor['run'], { candidate }: CheckedCandidate, finding: string) {
  const { check } = searchOf(miners(4))
  return confirm({ run, check, isDeterministic: false } as SearchExecutor, {
    candidate,
    finding,
    verdict: { findings: [] } as never,
  })
}

test.each([
  ['is healthy', true, { fails: 2, of: 2 }],
  ['fails too', false, { failsAnyway: true }],
])('a control run that %s has no faults, and is as long as they were', async (_, isHealthy, expected) => {
  const controls: PlannedCandidate[] = []
  const run: SearchExecutor['run'] = async candidate => {
    const planned = planCandidate(candidate, { cluster: true }) as PlannedCandidate
    if (planned.faults.length === 0) controls.push(planned)
    const passed = planned.faults.length === 0 && isHealthy
    const verdict = { result: passed ? 'passed' : 'failed', findings: [{ id: 'healed', passed }] }
    return { candidate, verdict } as unknown as TrialRun
  }
  const drawn = searchOf(miners(4), { faults: ['partition'] }).plan.draw(0)!
  expect(await confirmed(run, drawn, 'healed')).toMatchObject(expected)
  expect(resolveExperiment(controls[0]!.documents.experiment).heal.observeMs).toBeGreaterThan(endOf(drawn.faults))
})

test.each([
  ['the finding', { id: 'pace', group: 'liveness' }, { failsAnyway: false }],
  ['the validity of the test', { id: 'conditions', group: 'validity' }, { failsAnyway: false }],
  ['another finding', { id: 'state', group: 'safety' }, { fails: 2 }],
])('a control run that leaves %s unknown', async (_, unknown, expected) => {
  const control = {
    result: 'inconclusive',
    findings: [
      { id: 'healed', passed: true },
      { ...unknown, passed: null },
    ],
  }
  const failed = { result: 'failed', findings: [{ id: 'pace', passed: false }] }
  const run: SearchExecutor['run'] = async candidate =>
    ({ candidate, verdict: candidate.experiment.spec.faults.length > 0 ? failed : control }) as unknown as TrialRun
  const drawn = searchOf(miners(4), { faults: ['partition'] }).plan.draw(0)!
  expect(await confirmed(run, drawn, 'pace')).toMatchObject(expected)
})

test.each<[string, number, number, boolean, string?]>([
  ['has not moved for 40 s', 80_000, 15_000, true],
  ['has not moved for 20 s', 60_000, 15_000, false],
  ['still gets blocks', 80_000, 70_000, false],
  ['only gets blocks of a branch of its own', 80_000, 70_000, true, 'own14'],
  ['has not moved while the chain stood still too', 95_000, 60_000, false],
])('a node that is left behind and %s', (_, end, movedAt, expected, hash = 'm14') => {
  const behind = [headAt(14_000, movedAt, ['d'], 'm13', 13), headAt(movedAt, Infinity, ['d'], hash, 14)]
  const record = runWith(standsStillUntil(end), ...behind)
  const verdict = judge(record)
  expect(verdict.findings.find(({ id }) => id === 'healed')).toMatchObject({ passed: false, nodes: ['d'] })
  expect(isCertain({ verdict, record }, 'healed')).toBe(expected)
})
