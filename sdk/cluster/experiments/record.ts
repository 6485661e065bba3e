// Fetches runs from the store of results, which keeps their folders even after their experiments are deleted.

import { existsSync, mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import type { LogLine } from '../../../api/observing/log-line.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import { parseJournal } from '../../../chaos/journal/lines.ts'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { NewerFormatError } from '../../../foundation/stored-format.ts'
import { temporaryFolder } from '../../../local/state/temporary.ts'
import { SERIES_LABEL, VALUES_ANNOTATION } from '../../../operator/chaos/names.ts'
import type { StoredExperiment } from '../../../operator/chaos/stored-experiment.ts'
import { type KeptResult, STORE_RESTART_MS } from '../../../operator/results/protocol.ts'
import { readStoredJournal } from '../../../operator/runner/reporting/journal-storage.ts'
import {
  evidenceFiles,
  type FailureScene,
  readRunFolder,
  readShortJournal,
  recordFiles,
  runFiles,
} from '../../run-folder/files.ts'
import { markFolder } from '../../run-folder/mark.ts'
import { pruneRunFolders } from '../../run-folder/prune.ts'
import type { Cluster } from '../connect.ts'
import { ResultReader } from './result-reader.ts'

/** A soak test has a verdict in place of a record. */
type FetchedOutcome =
  { readonly record: RunRecord; readonly soak?: undefined } | { readonly record?: undefined; readonly soak: Verdict }

export type FetchedRun = FetchedOutcome &
  Pick<FailureScene, 'threads'> & {
    readonly journal?: string | undefined
    readonly logs: readonly LogLine[]
    readonly folder?: string
    /** This sentence says which older runs were deleted to make room. */
    readonly deleted?: string | undefined
  }

/**
 * Fetches the record and the logs of a finished experiment. If there are none, `none` has the reason, worded to follow
 * "no recorded run:". With `runsFolder`, it also keeps the run's folder there. It throws only when the signal aborts,
 * because the verdict must be shown even without a record.
 */
export async function fetchRecord(
  cluster: Cluster,
  finished: StoredExperiment,
  signal: AbortSignal,
  runsFolder?: string,
): Promise<FetchedRun | { readonly none: string }> {
  const { status } = finished
  if (status?.record === undefined)
    return (await fromConfigMaps(cluster, finished, signal)) ?? { none: status?.evidence ?? 'the runner stored none' }
  try {
    const reader = new ResultReader(cluster, STORE_RESTART_MS)
    const kept = await reader.find(status.record, signal)
    if (runsFolder) mkdirSync(runsFolder, { recursive: true, mode: 0o700 })
    using temporary = temporaryFolder('fetch', runsFolder)
    const draft = temporary.path
    const evidence = [...recordFiles, runFiles.logs, runFiles.threads, runFiles.verdict]
    const wanted = kept.parts.filter(part => runsFolder || evidence.includes(part))
    await reader.download({ ...kept, parts: wanted }, draft, signal)
    const { record, verdict, logs = [], threads } = readRunFolder(draft)
    const outcome = record ? { record } : verdict?.soak && { soak: verdict }
    if (!outcome) return { none: `${kept.id} has no ${runFiles.journal}` }
    if (!runsFolder) return { ...outcome, logs, threads, journal: readShortJournal(draft) }
    const folder = join(runsFolder, kept.id)
    if (!existsSync(folder)) {
      renameSync(draft, folder)
      markFolder(folder, wanted)
    }
    return { ...outcome, logs, threads, folder, deleted: pruneRunFolders(runsFolder, folder, Date.now()) }
  } catch (error) {
    signal.throwIfAborted()
    return (await fromConfigMaps(cluster, finished, signal)) ?? { none: (error as Error).message }
  }
}

/**
 * Reads the journal from ConfigMaps, for a run that the store does not have. That copy has no logs, and lasts only as
 * long as its experiment.
 */
async function fromConfigMaps(
  cluster: Cluster,
  finished: StoredExperiment,
  signal: AbortSignal,
): Promise<FetchedRun | { readonly none: string } | undefined> {
  try {
    const journal = await readStoredJournal(cluster.api, finished, signal)
    const record = parseJournal(journal)
    // A journal that is cut off is of no use in two cases: the run has passed, so its runner has judged more than was
    // copied, or the run has neither a verdict nor a fault window, as after a refusal.
    const isPartial = finished.status?.verdict ? finished.status.phase === 'Passed' : record.windows.length === 0
    if (record.cutOffAt !== undefined && isPartial) return undefined
    return { record, journal, logs: [] }
  } catch (error) {
    signal.throwIfAborted()
    return error instanceof NewerFormatError ? { none: error.message } : undefined
  }
}

/** Converts a stored result back into the form of an experiment, with the result's id as its name. */
export function experimentOfResult({ id, summary, parts }: KeptResult, namespace: string): StoredExperiment {
  const { uid, createdAt, testnet, series, values, status } = summary
  return {
    metadata: {
      name: id,
      namespace,
      uid,
      creationTimestamp: createdAt,
      ...(series && { labels: { [SERIES_LABEL]: series } }),
      ...(values && { annotations: { [VALUES_ANNOTATION]: values } }),
    },
    spec: { testnet },
    status: { ...status, ...(parts.some(part => evidenceFiles.includes(part)) && { record: id }) },
  }
}

/** Returns the runs with this name: the run with that id, or all runs of that experiment or series. */
export const resultsNamed = (all: readonly KeptResult[], name: string): KeptResult[] =>
  all.filter(({ id, summary }) => [id, summary.name, summary.series].includes(name))

/** Returns the results of the namespace, the oldest first. If they cannot be read, it returns none and the reason. */
export async function listKept(
  cluster: Cluster,
  signal: AbortSignal,
): Promise<{ readonly kept: KeptResult[]; readonly notes: string[] }> {
  try {
    return { kept: await new ResultReader(cluster).list(signal), notes: [] }
  } catch (error) {
    signal.throwIfAborted()
    return { kept: [], notes: [`the results of deleted experiments are unknown: ${(error as Error).message}`] }
  }
}
