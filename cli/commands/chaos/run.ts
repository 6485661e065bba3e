// Runs `trellis chaos run` for a file or a folder, on this machine, in a cluster or in the simulator. Each step has its
// own file: run-setup.ts reads the files and chooses where to run, run-plan.ts plans the runs, run-loop.ts carries them
// out, and run-results.ts reports them.

import { isSeries } from '../../../chaos/experiment/schema.ts'
import { suggest } from '../../../foundation/text/command-line.ts'
import type { Cluster } from '../../../sdk/cluster/connect.ts'
import type { RunDriver } from '../../../sdk/driver.ts'
import { listenForInterrupts } from '../../../sdk/interrupts.ts'
import { assertFreeNames } from '../../../sdk/refusals.ts'
import type { SetExit } from '../../exit-codes.ts'
import { stderrProgress } from '../../progress.ts'
import { RunDisplay } from '../../run-display.ts'
import type { Terminal } from '../../terminal.ts'
import { driverOf } from '../place.ts'
import { carryOutRuns } from './run-loop.ts'
import { type CommandPlan, planCommand, warnBeforeRuns } from './run-plan.ts'
import { reportOutcome } from './run-results.ts'
import { type RunCommand, type RunOptions, readRunSetup } from './run-setup.ts'

/** Runs the command. Returns false if it was interrupted before there was a result. */
export async function chaosRun(
  argument: string,
  options: RunOptions,
  terminal: Terminal,
  setExit: SetExit,
): Promise<boolean> {
  const { simulated = false } = options
  const setup = await readRunSetup(argument, options, terminal)
  const { cluster, on } = setup
  const realDriver = simulated ? undefined : await driverOf(cluster, terminal)
  const driver: RunDriver =
    realDriver ?? (await import('../../../sdk/simulated/driver.ts')).simulatedDriver(terminal.env)
  const progress = stderrProgress(terminal.live)
  const { stop, force, release } = listenForInterrupts(() => {
    const next = cluster ? 'stop waiting' : 'stop immediately'
    if (!simulated)
      progress.line(`aborting: lifting the faults, then judging what was recorded; press Ctrl-C again to ${next}`)
  })
  const display = new RunDisplay(progress, terminal, { hasVirtualTime: simulated })
  try {
    if (realDriver && options.keepRunning && typeof on === 'object') {
      const fix = (name: string): string =>
        `delete it with ${(cluster?.suggest ?? suggest)`down ${name}`}, or leave out --keep-running`
      await assertFreeNames(realDriver, on, fix)
    }
    return await planAndRun({ ...setup, options, terminal, setExit, driver, progress, display, stop, force })
  } finally {
    display.close()
    release()
    driver.close()
  }
}

async function planAndRun(command: RunCommand): Promise<boolean> {
  const { experiment, operatorCluster, options, progress } = command
  const plan = await planCommand(command)
  // The experiments of a folder got their warnings while they were planned.
  if (!command.isFolder && !(await isOnlyFollowed(command))) warnBeforeRuns(plan.planned, progress)
  if (operatorCluster && (options.detach || isSeries(experiment))) {
    await handOverToOperator(operatorCluster, command, plan)
    return true
  }
  const outcome = await carryOutRuns(command, plan)
  reportOutcome(command, plan, outcome)
  return outcome.runs.length > 0
}

/** Tells whether the cluster has the experiment already, so that this command starts nothing. */
async function isOnlyFollowed({ operatorCluster, experiment, options, stop }: RunCommand): Promise<boolean> {
  if (!operatorCluster || options.replace) return false
  const { experimentExists } = await import('./in-cluster.ts')
  return experimentExists(operatorCluster, experiment, stop)
}

/** Submits the experiment as it is written, so that the operator makes its runs. */
async function handOverToOperator(cluster: Cluster, command: RunCommand, plan: CommandPlan): Promise<void> {
  const { experiment, options, display, driver } = command
  const { leaveToOperator } = await import('./in-cluster.ts')
  const runs = plan.runs.map(run => ({ ...run, onProgress: display.update.bind(display) }))
  const [first] = runs
  if (!first) throw new Error(`no run of ${experiment.metadata.name} was planned`)
  const request = { ...first, experiment, recordFile: options.record }
  await leaveToOperator(cluster, request, { ...command, runs, runsFolder: driver.runsFolder })
}
