import { expect, test } from 'vitest'
import { planCandidate } from '../../sdk/explore/check.ts'
import { miners, searchOf } from '../../test/fixtures/search.ts'
import { type CheckedCandidate, kindsOf } from './candidate.ts'
import { confirm } from './confirm.ts'
import type { SearchExecutor, TrialRun } from './trial.ts'

test.each([
  ['a limit on bandwidth', [], ['bandwidth']],
  ['a CPU limit where the kernel refuses to limit bandwidth', ['bandwidth'], ['bandwidth', 'cpu']],
])('the control run has %s', async (_, refused: string[], expected) => {
  const controls: string[] = []
  const run: SearchExecutor['run'] = async candidate => {
    const kind = kindsOf(planCandidate(candidate, { cluster: true }) as CheckedCandidate)[0]!
    const passed = kind !== 'partition'
    if (passed) controls.push(kind)
    const result = refused.includes(kind)
      ? { verdict: { result: 'inconclusive', findings: [] } }
      : {
          record: {},
          verdict: { result: passed ? 'passed' : 'failed', findings: [{ id: 'end', passed, figures: {} }] },
        }
    return { candidate, ...result } as unknown as TrialRun
  }
  const drawn = searchOf(miners(4), { faults: ['partition'] }).plan.draw(0)!
  expect(await confirm({ run, isSimulated: false } as SearchExecutor, drawn, 'end')).toMatchObject({ fails: 2, of: 2 })
  expect(controls).toEqual(expected)
})
