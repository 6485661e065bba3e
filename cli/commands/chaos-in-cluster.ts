// trellis chaos run|abort in a cluster: the operator runs the experiment, and we follow it and judge its record again.
import { isSeries } from '../../chaos/experiment/schema.ts'
import { isOver } from '../../operator/chaos/run.ts'
import { applyExperiment, chooseExperiment, findExperiment } from '../../sdk/cluster/chaos-experiments.ts'
import { awaitAborted, followExperiment } from '../../sdk/cluster/chaos-follow.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import { clusterSiteOf } from '../../sdk/cluster/testnet-objects.ts'
import { type ExperimentFile, readExperimentFile } from '../../sdk/documents.ts'
import { UsageError } from '../../sdk/errors.ts'
import { planRuns } from '../../sdk/experiment-plan.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { placements } from '../../testnet/expand.ts'
import type { SetExit } from '../exit-codes.ts'
import { stderrProgress } from '../progress.ts'
import { RunDisplay } from '../run-display.ts'
import { warn } from '../run-experiment.ts'
import type { Terminal } from '../terminal.ts'
import { tellOutcome } from './chaos-outcome.ts'
import { checkReports, type ReportOptions } from './chaos-reports.ts'

export interface RunInClusterOptions extends ReportOptions {
  readonly detach?: boolean
  readonly replace?: boolean
}

export async function runInCluster(
  file: string,
  options: RunInClusterOptions,
  chosen: Cluster,
  terminal: Terminal,
  setExit: SetExit,
): Promise<void> {
  const document = readExperimentFile(file)
  const cluster = chosen.withNamespaceOf(document.written)
  const { value: experiment } = document.parsed
  const { name } = experiment.metadata
  const progress = stderrProgress(terminal.live)
  const interrupts = listenForInterrupts(() =>
    progress.line('aborting: lifting the faults, then judging what was recorded; press Ctrl-C again to stop waiting'),
  )
  const display = new RunDisplay(progress, terminal)
  try {
    assertFollowable(document, options)
    const site = await clusterSiteOf(cluster, experiment.spec.testnet, interrupts.stop)
    const runs = planRuns(document.parsed, site, Date.now())
    // One that runs already is only followed.
    if (options.replace || !(await findExperiment(cluster, name, interrupts.stop))) warn(runs, progress)
    checkReports(options)
    const { experiment: stored, applied } = await applyExperiment(
      cluster,
      document.written,
      options.replace === true,
      // The first interrupt must not leave an experiment behind that no command follows.
      interrupts.force,
    )
    progress.line(
      `${name} ${applied === 'unchanged' && !options.detach ? 'is already running; following it' : applied} ${cluster.place}`,
    )
    if (options.detach)
      return terminal.err(
        `${cluster.command('chaos list')} shows its state, ${cluster.command(`chaos abort ${name}`)} ends it`,
      )
    const over = await followExperiment({
      cluster,
      env: terminal.env,
      experiment,
      stored,
      nodes: placements(site.testnet),
      onProgress: now => display.update(now),
      onWait: text => progress.update(text),
      onNote: text => progress.line(text),
      stop: interrupts.stop,
      force: interrupts.force,
    })
    display.close()
    await tellOutcome(over, experiment, { cluster, options, terminal, setExit, signal: interrupts.force })
  } finally {
    display.close()
    interrupts.release()
  }
}

/** A schedule without a number of runs has no end to wait for. */
function assertFollowable(
  { parsed: { value } }: ExperimentFile,
  { detach, report, record }: RunInClusterOptions,
): void {
  const { name } = value.metadata
  if (value.spec.abort)
    throw new UsageError(`${name} has \`abort: true\`, which ends it before it begins`, 'remove that line')
  if (!isSeries(value) || detach) return
  const { schedule, repeat, matrix } = value.spec
  if (schedule && repeat === undefined)
    throw new UsageError(`${name} has a schedule without an end, so there is nothing to wait for`, 'add --detach')
  if (!matrix && (report !== undefined || record !== undefined))
    throw new UsageError(
      `${name} makes ${repeat} runs, but --report and --record write only one`,
      `leave them out; afterwards \`chaos report ${name}\` compares the runs, and \`chaos report ${name}-1\` shows the first`,
    )
}

/** Ends a run and waits until its faults are lifted. */
export async function abortInCluster(name: string | undefined, cluster: Cluster, terminal: Terminal): Promise<void> {
  const progress = stderrProgress(terminal.live)
  const interrupts = listenForInterrupts()
  try {
    const experiment = await chooseExperiment(cluster, name, interrupts.stop)
    const its = experiment.metadata.name
    if (isOver(experiment))
      throw new UsageError(
        `${its} has already ended: ${experiment.status?.phase}`,
        `${cluster.command('chaos list')} lists running ones`,
      )
    const over = await awaitAborted(cluster, experiment, text => progress.update(text), interrupts.stop)
    progress.clear()
    const { phase, message } = over.status ?? {}
    terminal.out(
      phase === 'Aborted' ? `${its} is aborted; its faults are lifted` : `${its} ended by itself: ${phase}: ${message}`,
    )
  } finally {
    progress.clear()
    interrupts.release()
  }
}
