// Findings: one for each step of the user. A step cannot fail a run.

import type { CommandRun } from '../../../api/experiment/commands.ts'
import { historyOf } from '../../faults/history-of.ts'
import { commandEndText, commandRunOf, failedStep } from '../../history/command-runs.ts'
import type { RunHistory } from '../../history/history.ts'
import { writtenName } from '../../model/values.ts'
import type { NamedResult } from '../answer.ts'
import { type Answer, doubts, passes } from '../answer.ts'
import { checkHealed } from '../liveness/healed.ts'

export function checkSteps(history: RunHistory): NamedResult[] {
  const { record, compiled } = history
  const { faults } = record.experiment
  const steps = Map.groupBy(
    faults.filter(({ name }) => compiled.get(name)!.traits.commands),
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
      ...detailsOf(runs, compiled.get(repetitions[0]!.name)!.traits.commands === 'beside-nodes' ? undefined : 'in'),
    }
  })
}

const detailsOf = (runs: readonly CommandRun[], where = 'with the URLs of') => ({
  limit: 'exit code 0',
  evidence: runs.map(run => `${run.name}, ${where} ${run.node}, ${commandEndText(run)}`),
  output: (failedStep({ commands: runs }) ?? runs.at(-1))?.output,
})

function judgeStep(history: RunHistory, name: string, runs: readonly CommandRun[], planned: number): Answer {
  const failed = failedStep({ commands: runs })
  if (failed) return doubts('failed-command', `the step ${failed.name} ${commandEndText(failed)}`)
  const ran = runs.length > 0 ? `ran ${runs.length} of ${planned} times` : 'did not run'
  if (runs.length < planned) return doubts('no-effect', `the step ${name} ${ran}`)
  const slow = 'the nodes had no common head within `heal.within` of their end'
  if (hidesSlowHeal(history, name)) return doubts('missing-data', `the step ${name} outlasted the faults, and ${slow}`)
  return passes(runs.length > 1 ? `it ended with exit code 0, ${runs.length} times` : `it ${commandEndText(runs[0]!)}`)
}

/** The heal is measured from the end of the last fault or step, so a step that waits for the chain could hide a slow heal. */
function hidesSlowHeal({ record, windows, faults }: RunHistory, name: string): boolean {
  const steps = windows.filter(({ compiled }) => compiled.traits.commands === 'beside-nodes')
  const isLast = steps.some(({ gone, compiled }) => gone === faults?.to && writtenName(compiled.fault) === name)
  if (!isLast || steps.length === windows.length || record.experiment.expect === 'apart') return false
  const others = record.windows.filter(window => !steps.some(step => step.record === window))
  return checkHealed(historyOf({ ...record, windows: others })).answers.some(({ holds }) => holds === false)
}
