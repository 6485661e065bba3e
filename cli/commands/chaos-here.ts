// trellis chaos run on this machine, on a running testnet or on one that is started for the run.
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import type { LocalTestnet } from '../../local/testnets.ts'
import { readExperiment } from '../../sdk/documents.ts'
import { UsageError } from '../../sdk/errors.ts'
import { type ExperimentSite, experimentSiteOf, type PlannedRun } from '../../sdk/experiment-plan.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { acquireTestnet, checkWithoutCluster, planLocalRuns } from '../../sdk/local/run.ts'
import { openSavedIfNamed } from '../../sdk/local/saved.ts'
import type { RunResult } from '../../sdk/recorded-run.ts'
import { exitCode, type SetExit } from '../exit-codes.ts'
import { type CommandContext, type OwnTestnet, withOwnTestnet } from '../own-testnet.ts'
import { stderrProgress } from '../progress.ts'
import { runShown, warn } from '../run-experiment.ts'
import type { Terminal } from '../terminal.ts'
import { numbered, runMatrix, type TestnetRuns } from './chaos-matrix.ts'
import { checkReports, type ReportOptions, report, reportComparison } from './chaos-reports.ts'

export interface RunHereOptions extends ReportOptions {
  /** A file, or the name of a testnet; the one that the experiment names when absent. */
  readonly on?: string
  readonly from?: string
  readonly timeLapse?: number
}

/** False when it was interrupted before there was a result. */
export async function runHere(
  file: string,
  options: RunHereOptions,
  terminal: Terminal,
  setExit: SetExit,
): Promise<boolean> {
  const document = readExperiment(file)
  const experiment = document.value
  checkWithoutCluster(document)
  const start = { timeLapse: options.timeLapse, from: await openSavedIfNamed(options.from) }
  const flag = start.from ? '--from' : start.timeLapse && '--time-lapse'
  const needsFile = new UsageError(`${flag} needs a testnet that is started for the run`, 'name its file with --on')
  if (flag && options.on === undefined) throw needsFile
  const place = experimentSiteOf(options.on, experiment, terminal.env)
  if (flag && 'local' in place) throw needsFile
  const runs = planLocalRuns(document, file, place, terminal.env)
  const { matrix } = experiment.spec
  checkReports(matrix && options.record ? { ...options, record: numbered(options.record, 1) } : options)
  const progress = stderrProgress(terminal.live)
  warn(runs, progress)
  const interrupts = listenForInterrupts(() =>
    progress.line(
      'aborting: lifting the faults, then judging what was recorded; press Ctrl-C again to stop immediately',
    ),
  )
  const context = { progress, terminal, interrupts }
  const stages = stagesOf(place, experiment, runs, start, context)
  try {
    if (matrix) {
      const comparison = await runMatrix(experiment, stages, options, context)
      if (comparison) reportComparison(comparison, options, terminal, setExit)
      else setExit(exitCode.interrupted)
      return comparison !== undefined
    }
    const result = await runOnce(stages, context)
    if (!result) {
      setExit(exitCode.interrupted)
      return false
    }
    report(result, options, terminal, setExit)
    return true
  } finally {
    interrupts.release()
  }
}

async function runOnce([stage]: readonly TestnetRuns[], context: CommandContext): Promise<RunResult | undefined> {
  let result: RunResult | undefined
  await stage?.on(async local => {
    result = await runShown(local, stage.runs[0]!.experiment, context)
  })
  return result
}

function stagesOf(
  place: ExperimentSite,
  experiment: ChaosExperiment,
  runs: readonly PlannedRun[],
  start: Pick<OwnTestnet, 'from' | 'timeLapse'>,
  context: CommandContext,
): TestnetRuns[] {
  if ('local' in place) return [{ runs, on: use => inTurn(place.local, experiment, context, use) }]
  return [...new Set(runs.map(({ testnet }) => testnet))].map(testnet => {
    const its = runs.filter(run => run.testnet === testnet)
    const finalizing = its.every(run => run.experiment.spec.steadyState.finalizing !== false)
    return { runs: its, on: use => withOwnTestnet({ testnet, file: place.file, finalizing, ...start }, context, use) }
  })
}

async function inTurn(
  local: LocalTestnet,
  experiment: ChaosExperiment,
  { progress, interrupts }: CommandContext,
  use: (local: LocalTestnet) => Promise<void>,
): Promise<void> {
  const release = await acquireTestnet(local, experiment, progress, interrupts.stop)
  try {
    if (release) await use(local)
  } finally {
    release?.()
  }
}
