// Findings: one for each step and each check of the user. Only the exit code of a check can fail a run.

import { CANNOT_TELL, type CommandRun } from '../../../api/commands.ts'
import { historyOf } from '../../faults/history-of.ts'
import { commandEndText, commandRunOf, failedStep } from '../../history/command-runs.ts'
import type { RunHistory } from '../../history/history.ts'
import type { RunRecord } from '../../journal/record.ts'
import { writtenName } from '../../model/values.ts'
import type { NamedResult } from '../answer.ts'
import { type Answer, doubts, fails, passes } from '../answer.ts'
import { checkHealed } from '../liveness/healed.ts'

export function checkCommands(history: RunHistory): NamedResult[] {
  const { record, compiled } = history
  const { faults, heal } = record.experiment
  const steps = Map.groupBy(
    faults.filter(({ name }) => compiled.get(name)!.traits.step ?? compiled.get(name)!.traits.maintenance),
    writtenName,
  )
  const stepResults = [...steps].map(([name, repetitions]): NamedResult => {
    const runs = repetitions.flatMap(each => commandRunOf(record, 'step', each.name) ?? [])
    const answers = [judgeStep(history, name, runs, repetitions.length)]
    return {
      id: `step-${name}`,
      group: 'validity',
      title: `Step ${name}`,
      answers,
      ...detailsOf(runs, compiled.get(repetitions[0]!.name)!.traits.step ? undefined : 'in'),
    }
  })
  const checkResults = (heal.checks ?? []).map(({ name }): NamedResult => {
    const run = commandRunOf(record, 'check', name)
    const answers = [judgeCheck(record, name, run)]
    const figures: Record<string, number> = run?.exitCode === undefined ? {} : { exitCode: run.exitCode }
    const details = detailsOf(run ? [run] : [])
    return { id: `check-${name}`, group: 'limits', title: `Check ${name}`, answers, figures, ...details }
  })
  return [...stepResults, ...checkResults]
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
  const steps = windows.filter(({ compiled }) => compiled.traits.step)
  const isLast = steps.some(({ gone, compiled }) => gone === faults?.to && writtenName(compiled.fault) === name)
  if (!isLast || steps.length === windows.length || record.experiment.expect === 'apart') return false
  const others = record.windows.filter(window => !steps.some(step => step.record === window))
  return checkHealed(historyOf({ ...record, windows: others })).answers.some(({ holds }) => holds === false)
}

function judgeCheck(record: RunRecord, name: string, run: CommandRun | undefined): Answer {
  if (failedStep(record)) return doubts('failed-command', `the check ${name} does not count, because a step failed`)
  if (!run) return doubts('failed-command', `the check ${name} did not run`)
  const { exitCode = CANNOT_TELL } = run
  const text = `the check ${name} ${commandEndText(run)}`
  if (exitCode >= CANNOT_TELL) return doubts('failed-command', text)
  return exitCode === 0 ? passes(`it ${commandEndText(run)}`) : fails('promise', text)
}
