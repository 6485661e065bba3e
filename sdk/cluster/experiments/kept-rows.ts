// What `trellis chaos list` shows of a cluster beside its experiments: the runs whose experiments are deleted.

import type { StoredExperiment } from '../../../operator/chaos/stored-experiment.ts'
import { clusterRow, type ExperimentRow } from '../../model/experiment-rows.ts'
import type { Cluster } from '../connect.ts'
import { chooseExperiment, findExperiment, listRuns } from './objects.ts'
import { experimentOfResult, listKept, resultsNamed } from './record.ts'
import { isStoredSeries } from './results.ts'

/** Returns the runs of deleted experiments, the newest first. Results are read namespace by namespace, so a list of all namespaces has none. */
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
 * Returns the runs that a name means, the oldest first, and the experiment of that name if it exists. One that is no series is its own
 * last run. @throws UsageError when the name means nothing
 */
export async function runsNamed(
  cluster: Cluster,
  name: string,
  signal: AbortSignal,
): Promise<{ named: StoredExperiment | undefined; runs: StoredExperiment[]; notes: string[] }> {
  const { kept, notes } = await listKept(cluster, signal)
  const results = resultsNamed(kept, name)
  const named = await (results.length > 0 ? findExperiment : chooseExperiment)(cluster, name, signal)
  const existing = !named
    ? []
    : isStoredSeries(named)
      ? (await listRuns(cluster, named, signal)).map(({ run }) => run)
      : [named]
  const deleted = results
    .filter(({ summary }) => !existing.some(({ metadata }) => metadata.uid === summary.uid))
    .map(result => experimentOfResult(result, cluster.namespace))
  const createdAt = ({ metadata }: StoredExperiment): number => Date.parse(metadata.creationTimestamp ?? '')
  return { named, runs: [...deleted, ...existing].sort((a, b) => createdAt(a) - createdAt(b)), notes }
}
