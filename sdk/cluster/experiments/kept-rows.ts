// Lists the runs of deleted experiments for `trellis chaos list`. The cluster's store of results still has them.

import type { StoredExperiment } from '../../../operator/chaos/stored-experiment.ts'
import { clusterRow, type ExperimentRow } from '../../model/experiment-rows.ts'
import type { Cluster } from '../connect.ts'
import { chooseExperiment, findExperiment, listRuns } from './objects.ts'
import { experimentOfResult, listKept, resultsNamed } from './record.ts'
import { isStoredSeries } from './results.ts'

/**
 * Returns the runs of deleted experiments, the newest first. With `allNamespaces` it returns none, because results can
 * be read only one namespace at a time.
 */
export async function listDeletedRuns(
  cluster: Cluster,
  existing: readonly ExperimentRow[],
  allNamespaces: boolean,
  signal: AbortSignal,
): Promise<{ deleted: ExperimentRow[]; notes: string[] }> {
  const { kept, notes } = allNamespaces ? { kept: [], notes: [] } : await listKept(cluster, signal)
  const listed = new Set(existing.map(({ uid }) => uid))
  const deleted = kept
    .filter(({ summary }) => !listed.has(summary.uid))
    .map(result => clusterRow(experimentOfResult(result, cluster.namespace), Date.now()))
  return { deleted: deleted.reverse(), notes }
}

/**
 * Returns the runs with this name, the oldest first, and the experiment of that name if it exists. An experiment that
 * is not a series counts as its own last run.
 * @throws UsageError if nothing has this name
 */
export async function runsNamed(
  cluster: Cluster,
  name: string,
  signal: AbortSignal,
): Promise<{ named: StoredExperiment | undefined; runs: StoredExperiment[]; notes: string[] }> {
  const { kept, notes } = await listKept(cluster, signal)
  const results = resultsNamed(kept, name)
  const named = await (results.length > 0 ? findExperiment : chooseExperiment)(cluster, name, signal)
  let existing: StoredExperiment[] = []
  if (named) existing = isStoredSeries(named) ? (await listRuns(cluster, named, signal)).map(({ run }) => run) : [named]
  const deleted = results
    .filter(({ summary }) => !existing.some(({ metadata }) => metadata.uid === summary.uid))
    .map(result => experimentOfResult(result, cluster.namespace))
  const createdAt = ({ metadata }: StoredExperiment): number => Date.parse(metadata.creationTimestamp ?? '')
  return { named, runs: [...deleted, ...existing].sort((a, b) => createdAt(a) - createdAt(b)), notes }
}
