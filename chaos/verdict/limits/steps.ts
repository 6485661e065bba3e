// One finding for each of the user's steps, which are commands that the experiment runs. A step that fails makes a run
// inconclusive, but cannot fail it.

import type { CommandRun } from '../../../api/experiment/commands.ts'
import { required } from '../../../foundation/required.ts'
import { historyOf } from '../../faults/history-of.ts'
import { commandEndText, commandRunOf, failedStep } from '../../history/command-runs.ts'
import { groupByKey } from '../../history/groups.ts'
import type { RunHistory } from '../../history/history.ts'
import { writtenName } from '../../model/values.ts'
import type { NamedResult } from '../answer.ts'
import { type Answer, doubts, passes } from '../answer.ts'
import { checkHealed } from '../liveness/healed.ts'

export function checkSteps(history: RunHistory): NamedResult[] {
  const { record, compiled } = history
  const { faults } = record.experiment
  const commandsOf = (name: string) => required(compiled.get(name), 'fault', name).traits.commands
  const steps = groupByKey(
    faults.filter(({ name }) => commandsOf(name)),
    writtenName,
  )
  return [...steps].map(([name, repetitions]): NamedResult => {
    const runs = repetitions.flatMap(each => commandRunOf(record, each.name) ?? [])
    const answers = [judgeStep(history, name, runs, repetitions.length)]
    return {
      id: `step-${name}`,
      group: 'validity',
      title: `Step ${name}`,
      answers,
      checked: { count: runs.length, unit: 'run' },
      ...detailsOf(runs, commandsOf(repetitions[0].name) === 'beside-nodes' ? undefined : 'in'),
    }
  })
}

/** Returns the limit, evidence and output of a step's finding. `where` says how the command relates to its node. */
const detailsOf = (runs: readonly CommandRun[], where = 'with the URLs of') => ({
  limit: 'exit code 0',
  evidence: runs.map(run => `${run.name}, ${where} ${run.node}, ${commandEndText(run)}`),
  output: (failedStep({ commands: runs }) ?? runs.at(-1))?.output,
})

/** Passes if the step succeeded as often as `planned` and hid no slow heal. Otherwise it returns a doubt. */
function judgeStep(history: RunHistory, name: string, runs: readonly CommandRun[], planned: number): Answer {
  const failed = failedStep({ commands: runs })
  if (failed) return doubts('failed-command', `the step ${failed.name} ${commandEndText(failed)}`)
  const ran = runs.length > 0 ? `ran ${runs.length} of ${planned} times` : 'did not run'
  if (runs.length < planned) return doubts('no-effect', `the step ${name} ${ran}`)
  const slow = 'the nodes had no common head within `heal.within` of their end'
  if (hidesSlowHeal(history, name)) return doubts('missing-data', `the step ${name} outlasted the faults, and ${slow}`)
  if (runs.length > 1) return passes(`it ended with exit code 0, ${runs.length} times`)
  return passes(`it ${commandEndText(required(runs[0], 'the run of step', name))}`)
}

/**
 * Returns whether this step has hidden a slow heal. The heal is measured from the end of the last fault or step. So a
 * step that waits for the chain, and ends a minute after the faults, would give the nodes a minute more. To find that
 * out, the heal is judged again as if the run had no steps.
 */
function hidesSlowHeal({ record, windows, faults }: RunHistory, name: string): boolean {
  const steps = windows.filter(({ compiled }) => compiled.traits.commands === 'beside-nodes')
  const isLast = steps.some(({ gone, compiled }) => gone === faults?.to && writtenName(compiled.fault) === name)
  if (!isLast || steps.length === windows.length || record.experiment.expect === 'apart') return false
  const others = record.windows.filter(window => !steps.some(step => step.record === window))
  return checkHealed(historyOf({ ...record, windows: others })).answers.some(({ holds }) => holds === false)
}
