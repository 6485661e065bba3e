// The argument of `chaos report`, `judge` and `replay`: the file of a recorded run, or the name of an experiment in a cluster.
import { statSync } from 'node:fs'
import type { RunRecord } from '../../chaos/record.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { cutNote } from '../../operator/runner/cut-record.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import { UsageError } from '../../sdk/errors.ts'
import { readRun } from '../../sdk/recorded-run.ts'
import type { Terminal } from '../terminal.ts'
import { clusterOf, type PlaceOptions } from './place.ts'

/** The text for the help of those commands. */
export const RUN_ARGUMENT =
  'RUN is a file that `chaos run --record` wrote, or the name of an experiment in a cluster. The name of a schedule means its last finished run.'

/** True when the argument cannot be a name, or a file has that name. */
export const isRunFile = (run: string): boolean =>
  !/^[a-z0-9-]{1,253}$/.test(run) || statSync(run, { throwIfNoEntry: false })?.isDirectory() === false

/** Calls `use` with the finished experiment that the name means. @throws UsageError, ApiError, ConnectionError */
export async function withFinished<T>(
  name: string,
  options: PlaceOptions,
  terminal: Terminal,
  use: (over: StoredExperiment, cluster: Cluster, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const cluster = await clusterOf(options, terminal)
  if (!cluster)
    throw new UsageError(
      `there is no file ${name}, and this machine keeps no runs by name`,
      'name a file that `trellis chaos run --record` wrote, or add --context or -n NAMESPACE for an experiment in a cluster',
      'not-found',
    )
  // Nothing is changed, so Ctrl-C may simply end the process.
  const { signal } = new AbortController()
  try {
    const { finishedExperiment } = await import('../../sdk/cluster/chaos-results.ts')
    const over = await finishedExperiment(cluster, name, signal)
    const { metadata, status } = over
    if (metadata.name !== name)
      terminal.err(`the last finished run of ${name} is ${metadata.name}, which ended at ${status?.endedAt}`)
    return await use(over, cluster, signal)
  } finally {
    cluster.close()
  }
}

/** Returns the record that the argument means, and warns when its middle is missing. @throws as `withFinished` */
export async function loadRun(run: string, options: PlaceOptions, terminal: Terminal): Promise<RunRecord> {
  const record = isRunFile(run)
    ? readRun(run)
    : await withFinished(run, options, terminal, async (over, cluster, signal) => {
        const { requireRecord } = await import('../../sdk/cluster/chaos-results.ts')
        return await requireRecord(cluster, over, signal)
      })
  warnIfCut(record, terminal)
  return record
}

export function warnIfCut(record: RunRecord, terminal: Terminal): void {
  const note = cutNote(record)
  if (note !== undefined) terminal.err(`the record of ${record.experiment.name} was ${note}`)
}
