// Resolves the argument of `chaos report` and `chaos judge` to a run on this machine, or to the name of an experiment
// in a cluster.

import { resolve } from 'node:path'
import { required } from '../../../foundation/required.ts'
import type { Cluster } from '../../../sdk/cluster/connect.ts'
import type { StepListener } from '../../../sdk/driver.ts'
import { UsageError } from '../../../sdk/errors.ts'
import { statIfPossible } from '../../../sdk/output-stream.ts'
import { readRun } from '../../../sdk/recorded-run.ts'
import type { RunEvidence } from '../../../sdk/run-folder/files.ts'
import { verdictOfKilled } from '../../../sdk/run-folder/killed.ts'
import { isRunOf, pastRuns, rootOfRunFolders, wasKilled } from '../../../sdk/run-folder/store.ts'
import { describeUnreadVerdict, readWhatOpens, type UnreadVerdict } from '../../../sdk/run-folder/stored-run.ts'
import type { Terminal } from '../../terminal.ts'
import { clusterOf, namesCluster, type PlaceOptions } from '../place.ts'

/** The help of both commands describes the argument with this text. */
export const RUN_ARGUMENT =
  'RUN is the folder of a run, its name in `chaos list`, its journal, or a file that `chaos run --record` wrote. The name of an experiment, or in a cluster of a schedule, means its last run. Without RUN it is the last run on this machine.'

/** Describes a run on this machine. A folder has a record, a verdict or both, and a file has only the record. */
export type StoredRunEvidence = Partial<RunEvidence> & {
  readonly folder?: string
  readonly source?: string
  /** Why the record in the folder cannot be read. */
  readonly recordError?: unknown
  /** Present if the verdict in the folder cannot be read. */
  readonly unread?: UnreadVerdict | undefined
}

/**
 * Returns the run that the argument refers to, or else the name to look up in the cluster.
 * @throws UsageError if there is no such run
 */
export function findRun(
  run: string | undefined,
  options: PlaceOptions,
  terminal: Terminal,
): StoredRunEvidence | string {
  const isName = run === undefined || /^[a-z0-9-]{1,253}$/.test(run)
  const isInCluster = namesCluster(options, terminal)
  if (run === '-') return { record: readRun('/dev/stdin') }
  const found = run === undefined ? undefined : statIfPossible(run)
  if (!isName && found?.isDirectory()) return readStoredRun(resolve(run), terminal)
  if (run !== undefined && (!isName || (found && !found.isDirectory()))) return { record: readRun(run), source: run }
  const past = pastRuns(rootOfRunFolders(terminal.env))
  const named = past.find(({ name }) => name === run)
  if (named) return readStoredRun(named.folder, terminal)
  if (isInCluster && run !== undefined) return run
  const last = past.find(each => run === undefined || isRunOf(run, each))
  if (last) return readStoredRun(last.folder, terminal)
  if (run !== undefined && found?.isDirectory()) return readStoredRun(resolve(run), terminal)
  throw new UsageError(
    run === undefined
      ? 'no run has left a folder on this machine'
      : `there is no file ${run}, and no run of that name on this machine`,
    `\`${terminal.program} chaos list\` shows the runs; name an experiment and add --context or -n NAMESPACE for one in a cluster`,
    'not-found',
  )
}

function readStoredRun(folder: string, terminal: Terminal): StoredRunEvidence {
  const evidence = readWhatOpens(folder)
  const { record, verdict: stored, recordError } = evidence
  const verdict = !record && wasKilled(folder, stored) ? verdictOfKilled(folder, stored) : stored
  const unread = stored ? undefined : describeUnreadVerdict(folder)
  if (record || verdict || unread) return { ...evidence, ...(verdict && { verdict }), unread, folder }
  if (recordError) throw recordError
  throw new UsageError(
    `${folder} is not the folder of a run: it has neither journal.jsonl nor verdict.json`,
    `\`${terminal.program} chaos list\` shows the runs`,
    'not-found',
  )
}

/** Calls `use` with the cluster of the options, for a name that `findRun` has returned. */
export async function withClusterOf<T>(
  options: PlaceOptions,
  terminal: Terminal,
  use: (cluster: Cluster, progress: StepListener, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const cluster = required(await clusterOf(options, terminal), 'the cluster of the run')
  try {
    // These commands change nothing, so Ctrl-C may simply end the process.
    return await use(cluster, notesTo(terminal), new AbortController().signal)
  } finally {
    cluster.close()
  }
}

/** Returns a listener that prints lasting lines to stderr, and ignores progress updates. */
export const notesTo = (terminal: Terminal): StepListener => ({ update: () => {}, line: text => terminal.err(text) })
