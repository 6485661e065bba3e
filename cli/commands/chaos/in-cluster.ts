// Hands an experiment of `trellis chaos run` to the operator of a cluster, which then starts the runs itself. This is
// the path for variations, repetitions and schedules, and for --detach.

import type { ChaosExperiment } from '../../../chaos/experiment/schema.ts'
import { required } from '../../../foundation/required.ts'
import type { Cluster } from '../../../sdk/cluster/connect.ts'
import { followExperiment } from '../../../sdk/cluster/experiments/follow.ts'
import { findExperiment } from '../../../sdk/cluster/experiments/objects.ts'
import { assertBegun, compareRuns, resultInStatus } from '../../../sdk/cluster/experiments/results.ts'
import { submitExperiment } from '../../../sdk/cluster/experiments/run.ts'
import type { Recording, RunRequest, StepListener } from '../../../sdk/driver.ts'
import { numberedFile } from '../../../sdk/output-file.ts'
import { concludeRun, type RunResult } from '../../../sdk/run.ts'
import { shownPath } from '../../../sdk/shown-path.ts'
import type { SetExit } from '../../exit-codes.ts'
import type { RunDisplay } from '../../run-display.ts'
import type { Terminal } from '../../terminal.ts'
import { type ReportOptions, reportRun, reportSuiteResult } from './reports.ts'

/** Holds what `leaveToOperator` needs to follow a series of runs, and to report them. */
interface SeriesOptions {
  readonly options: ReportOptions
  readonly terminal: Terminal
  readonly setExit: SetExit
  readonly progress: StepListener
  readonly display: RunDisplay
  readonly stop: AbortSignal
  /** There is one run for each combination of the variations. */
  readonly runs: readonly RunRequest[]
  readonly runsFolder: string
}

export const experimentExists = async (
  cluster: Cluster,
  { metadata }: ChaosExperiment,
  signal: AbortSignal,
): Promise<boolean> => (await findExperiment(cluster, metadata.name, signal)) !== undefined

/** Submits the whole experiment to the operator. Without --detach, it then waits for the end and reports the runs. */
export async function leaveToOperator(
  cluster: Cluster,
  request: RunRequest,
  { options, terminal, setExit, progress, display, stop, runs, runsFolder }: SeriesOptions,
): Promise<void> {
  const { experiment, keep, recordFile, force = stop } = request
  const stored = await submitExperiment(cluster, request, progress, force)
  const abort = cluster.suggest`chaos abort ${experiment.metadata.name}`
  if (keep?.detach) return terminal.err(`${cluster.suggest`chaos list`} shows its state, ${abort} ends it`)
  const finished = await followExperiment(cluster, terminal.env, stored, request, progress, stop)
  display.close()
  const judgeRun = async (recording: Recording, number: number): Promise<RunResult> => {
    const run = required(runs[(number - 1) % runs.length], 'the plan of run', number)
    // The operator gives each repetition a seed of its own.
    const spec = { ...run.experiment.spec, ...(recording.record && { seed: recording.record.experiment.seed }) }
    const seededRun = {
      ...run,
      experiment: { ...run.experiment, spec },
      recordFile: recordFile && numberedFile(recordFile, number),
    }
    const result = await concludeRun(runsFolder, seededRun, recording, progress)
    if (result.folder) progress.line(`run ${number} is in ${shownPath(result.folder)}`)
    return result
  }
  const suiteResult = await compareRuns(cluster, finished, judgeRun, progress, force)
  if (suiteResult && experiment.spec.variations) return reportSuiteResult(suiteResult, options, terminal, setExit)
  assertBegun(finished, progress)
  reportRun({ ...resultInStatus(finished), whyNoRecord: 'each run has its own' }, options, terminal, setExit)
}
