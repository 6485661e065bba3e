// trellis chaos run in a cluster, where the operator is the loop: for a matrix, repeats or a schedule, and with --detach.
import type { ChaosExperiment } from '../../../chaos/experiment/schema.ts'
import type { Cluster } from '../../../sdk/cluster/connect.ts'
import { followExperiment } from '../../../sdk/cluster/experiments/follow.ts'
import { findExperiment } from '../../../sdk/cluster/experiments/objects.ts'
import { assertBegun, compareRuns, resultInStatus } from '../../../sdk/cluster/experiments/results.ts'
import { submitExperiment } from '../../../sdk/cluster/experiments/run.ts'
import type { Recording, RunRequest, StepListener } from '../../../sdk/driver.ts'
import { numbered } from '../../../sdk/recorded-run.ts'
import { concludeRun, type RunResult } from '../../../sdk/run.ts'
import { shownPath } from '../../../sdk/shown-path.ts'
import type { SetExit } from '../../exit-codes.ts'
import type { RunDisplay } from '../../run-display.ts'
import type { Terminal } from '../../terminal.ts'
import { type ReportOptions, report, reportComparison } from './reports.ts'

interface SeriesOptions {
  readonly options: ReportOptions
  readonly terminal: Terminal
  readonly setExit: SetExit
  readonly progress: StepListener
  readonly display: RunDisplay
  readonly stop: AbortSignal
  /** One for each combination of the matrix. */
  readonly runs: readonly RunRequest[]
  readonly runsFolder: string
}

export const exists = async (cluster: Cluster, { metadata }: ChaosExperiment, signal: AbortSignal): Promise<boolean> =>
  (await findExperiment(cluster, metadata.name, signal)) !== undefined

/** Gives the whole experiment to the operator. Without --detach it waits for the end, and reports the runs. */
export async function leaveToOperator(
  cluster: Cluster,
  request: RunRequest,
  { options, terminal, setExit, progress, display, stop, runs, runsFolder }: SeriesOptions,
): Promise<void> {
  const { experiment, keep, recordFile, force = stop } = request
  const stored = await submitExperiment(cluster, request, progress, force)
  const abort = cluster.command(`chaos abort ${experiment.metadata.name}`)
  if (keep?.detach) return terminal.err(`${cluster.command('chaos list')} shows its state, ${abort} ends it`)
  const over = await followExperiment(cluster, terminal.env, stored, request, progress, stop)
  display.close()
  const judgeRun = async (recording: Recording, number: number): Promise<RunResult> => {
    const run = runs[(number - 1) % runs.length]!
    // The operator gives each repetition a seed of its own.
    const spec = { ...run.experiment.spec, ...(recording.record && { seed: recording.record.experiment.seed }) }
    const own = {
      ...run,
      experiment: { ...run.experiment, spec },
      recordFile: recordFile && numbered(recordFile, number),
    }
    const result = await concludeRun(runsFolder, own, recording, progress)
    if (result.folder) progress.line(`run ${number} is in ${shownPath(result.folder)}`)
    return result
  }
  const comparison = await compareRuns(cluster, over, judgeRun, progress, force)
  if (comparison && experiment.spec.variations) return reportComparison(comparison, options, terminal, setExit)
  assertBegun(over, progress)
  report({ ...resultInStatus(over), whyNoRecord: 'each run has its own' }, options, terminal, setExit)
}
