import { expect, test } from 'vitest'
import { type PlannedCandidate, planCandidate } from '../../sdk/explore/check.ts'
import { miners, searchOf } from '../../test/fixtures/search.ts'
import { resolveExperiment } from '../experiment/values.ts'
import { endOf } from '../link-rules.ts'
import { confirm } from './confirm.ts'
import type { SearchExecutor, TrialRun } from './trial.ts'

test.each([
  ['is healthy', true, { fails: 2, of: 2 }],
  ['fails too', false, { failsAnyway: true }],
])('a control run that %s has no faults, and is as long as they were', async (_, isHealthy, expected) => {
  const controls: PlannedCandidate[] = []
  const run: SearchExecutor['run'] = async candidate => {
    const planned = planCandidate(candidate, { cluster: true }) as PlannedCandidate
    if (planned.faults.length === 0) controls.push(planned)
    const passed = planned.faults.length === 0 && isHealthy
    const verdict = { result: passed ? 'passed' : 'failed', findings: [{ id: 'end', passed, figures: {} }] }
    return { candidate, record: {}, verdict } as unknown as TrialRun
  }
  const drawn = searchOf(miners(4), { faults: ['partition'] }).plan.draw(0)!
  expect(await confirm({ run, isSimulated: false } as SearchExecutor, drawn, 'end')).toMatchObject(expected)
  expect(resolveExperiment(controls[0]!.documents.experiment).heal.observeMs).toBeGreaterThan(endOf(drawn.faults))
})
