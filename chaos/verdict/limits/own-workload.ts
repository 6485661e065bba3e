// The finding `workload`: the user's own workload ran throughout. The checks in chaos/verdict/workload/ judge its
// operations.
import { plural } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import { timePhrasesOf } from '../../history/wording.ts'
import { doubts, type NamedResult, passes } from '../answer.ts'

export function checkOwnWorkload(history: RunHistory): NamedResult[] {
  const { ownWorkload, experiment } = history.record
  if (!ownWorkload && !experiment.workload) return []
  const { operations = 0, output, problem = operations > 0 ? undefined : 'did not run to the end' } = ownWorkload ?? {}
  const answer = problem
    ? doubts('failed-command', `your workload ${problem}`)
    : passes(`it reported ${plural(operations, 'operation')}`)
  const limit = `it reports operations before and ${timePhrasesOf(history).after}`
  return [
    {
      id: 'workload',
      group: 'limits',
      title: 'Your workload',
      answers: [answer],
      limit,
      figures: { operations },
      output,
    },
  ]
}
