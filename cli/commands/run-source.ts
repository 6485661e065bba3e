// The argument of `chaos report`, `judge` and `replay`: the file of a recorded run, or the name of an experiment in a cluster.

import { statSync } from 'node:fs'
import type { RunRecord } from '../../chaos/record.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import type { StepListener } from '../../sdk/driver.ts'
import { UsageError } from '../../sdk/errors.ts'
import { readRun, warnIfCut } from '../../sdk/recorded-run.ts'
import type { Terminal } from '../terminal.ts'
import { clusterOf, type PlaceOptions } from './place.ts'

/** The text for the help of those commands. */
export const RUN_ARGUMENT =
  'RUN is a file that `chaos run --record` wrote, or the name of an experiment in a cluster. The name of a schedule means its last finished run.'

/** True when the argument cannot be a name, or a file has that name. */
export const isRunFile = (run: string): boolean =>
  !/^[a-z0-9-]{1,253}$/.test(run) || statSync(run, { throwIfNoEntry: false })?.isDirectory() === false

/** Calls `use` with the cluster in which the name is looked up. @throws UsageError when the options name none */
export async function withClusterOf<T>(
  name: string,
  options: PlaceOptions,
  terminal: Terminal,
  use: (cluster: Cluster, progress: StepListener, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const cluster = await clusterOf(options, terminal)
  if (!cluster)
    throw new UsageError(
      `there is no file ${name}, and this machine keeps no runs by name`,
      'name a file that `trellis chaos run --record` wrote, or add --context or -n NAMESPACE for an experiment in a cluster',
      'not-found',
    )
  try {
    // Nothing is changed, so Ctrl-C may simply end the process.
    return await use(cluster, notesTo(terminal), new AbortController().signal)
  } finally {
    cluster.close()
  }
}

export const notesTo = (terminal: Terminal): StepListener => ({ update: () => {}, line: text => terminal.err(text) })

/** Returns the record that the argument means, and warns when its middle is missing. @throws UsageError, ApiError, ConnectionError */
export async function loadRun(run: string, options: PlaceOptions, terminal: Terminal): Promise<RunRecord> {
  if (isRunFile(run)) return warnIfCut(readRun(run), text => terminal.err(text))
  const { finishedExperiment, requireRecord } = await import('../../sdk/cluster/chaos-results.ts')
  return await withClusterOf(run, options, terminal, async (cluster, ...rest) => {
    return (await requireRecord(cluster, await finishedExperiment(cluster, run, ...rest), ...rest)).record
  })
}
