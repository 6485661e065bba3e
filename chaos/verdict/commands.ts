// Findings: one for each step and each check of the user. Only the exit code of a check can fail a run.
import type { CommandRun, UserCommand } from '../../api/commands.ts'
import type { Finding } from '../../api/verdict.ts'
import { writtenName } from '../experiment/values.ts'
import type { RunRecord } from '../record.ts'
import { commandEndText, commandRunOf, failedStep } from './command-runs.ts'
import { type Observations, observe } from './observations.ts'
import { checkOneHead } from './one-head.ts'
import { finding } from './wording.ts'

/** As in `git bisect run`, code 125 means "cannot tell". A shell gives 126 and 127 for what it cannot start, and more for signals. */
const CANNOT_TELL = 125

/**
 * The heal is measured from the end of the last fault or step, so a step that waits for the chain could hide a slow heal. Returns the
 * step that ended last if the heal is too slow when it is measured from the other faults.
 */
function stepHidingSlowHeal({ record, windows, faults }: Observations): string | undefined {
  const steps = windows.filter(({ compiled }) => compiled.traits.step)
  const last = steps.find(({ gone }) => gone === faults?.to)
  if (!last || steps.length === windows.length || record.experiment.expect === 'apart') return undefined
  const others = record.windows.filter(window => !steps.some(step => step.record === window))
  const isSlow = checkOneHead(observe({ ...record, windows: others })).passed === false
  return isSlow ? writtenName(last.compiled.fault) : undefined
}

export function checkCommands(observations: Observations): Finding[] {
  const { record } = observations
  const hiding = stepHidingSlowHeal(observations)
  const { faults, heal } = record.experiment
  const steps = Map.groupBy(
    faults.filter(({ name }) => observations.compiled.get(name)!.traits.step),
    writtenName,
  )
  return [
    ...[...steps].map(([name, repetitions]) =>
      stepFinding(
        name,
        repetitions.map(each => commandRunOf(record, 'step', each.name)),
        name === hiding,
      ),
    ),
    ...(heal.checks ?? []).map(check => checkFinding(record, check)),
  ]
}

const evidenceOf = (runs: readonly CommandRun[]): string[] =>
  runs.map(run => `${run.name}, with the URLs of ${run.node}, ${commandEndText(run)}`)

function stepFinding(name: string, repetitions: readonly (CommandRun | undefined)[], hidesSlowHeal: boolean): Finding {
  const { measured, unmeasured } = finding(`step-${name}`, `Step ${name}`)
  const runs = repetitions.filter(run => run !== undefined)
  const shown = failedStep({ commands: runs }) ?? runs.at(-1)
  const fields = { limit: 'exit code 0', evidence: evidenceOf(runs), output: shown?.output }
  if (!shown) return unmeasured('it did not run', fields)
  const how = `${repetitions.length > 1 ? shown.name : 'it'} ${commandEndText(shown)}`
  if (shown.exitCode !== 0) return unmeasured(how, fields)
  if (runs.length < repetitions.length)
    return unmeasured(`it ran ${runs.length} of ${repetitions.length} times`, fields)
  if (hidesSlowHeal)
    return unmeasured(
      'it outlasted the faults, and the nodes had no common head within `heal.within` of their end',
      fields,
    )
  return measured(true, { value: runs.length > 1 ? `it ended with exit code 0, ${runs.length} times` : how, ...fields })
}

function checkFinding(record: RunRecord, { name }: UserCommand & { readonly name: string }): Finding {
  const { measured, unmeasured } = finding(`check-${name}`, `Check ${name}`)
  const limit = 'exit code 0'
  const run = commandRunOf(record, 'check', name)
  if (!run) return unmeasured(`it did not run${failedStep(record) ? ', because a step failed' : ''}`, { limit })
  const { exitCode, output } = run
  const value = `it ${commandEndText(run)}`
  const fields = {
    limit,
    evidence: evidenceOf([run]),
    output,
    ...(exitCode !== undefined && { figures: { exitCode } }),
  }
  return exitCode === undefined || exitCode >= CANNOT_TELL
    ? unmeasured(value, fields)
    : measured(exitCode === 0, { value, ...fields })
}
