// Shows the warnings and the progress of an experiment, for all commands that run one.
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import type { LocalTestnet } from '../local/testnets.ts'
import { UsageError } from '../sdk/errors.ts'
import type { PlannedRun } from '../sdk/experiment-plan.ts'
import { runOn } from '../sdk/local/run.ts'
import { runWarnings } from '../sdk/model/run-warnings.ts'
import type { RunResult } from '../sdk/recorded-run.ts'
import type { CommandContext } from './own-testnet.ts'
import type { ProgressDisplay } from './progress.ts'
import { RunDisplay } from './run-display.ts'
import { runWarningText } from './views/experiment-plan.ts'

/** Prints before the first run what may make one inconclusive. Throws UsageError when a run could not prove anything. */
export function warn(runs: readonly PlannedRun[], progress: ProgressDisplay): void {
  const warnings = runWarnings(runs)
  const fatal = warnings.find(warning => warning.fatal)
  if (fatal) throw new UsageError(runWarningText(fatal).replace(/^error: /, ''), 'see `trellis plan EXPERIMENT`')
  for (const warning of warnings) progress.line(runWarningText(warning))
}

/** Runs the experiment and shows its progress. An interrupt lifts the faults and judges what was recorded. */
export async function runShown(
  local: LocalTestnet,
  experiment: ChaosExperiment,
  { progress, terminal, interrupts }: CommandContext,
): Promise<RunResult> {
  const display = new RunDisplay(progress, terminal)
  try {
    return await runOn(local, experiment, { onProgress: now => display.update(now) }, progress, interrupts.stop)
  } finally {
    display.close()
  }
}
