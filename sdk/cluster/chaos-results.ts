// Finds the result of an experiment in a cluster by its name. It needs only what the role `view` allows in the namespace.
import { type ChaosExperiment, isSeries } from '../../chaos/experiment/schema.ts'
import type { RunRecord } from '../../chaos/record.ts'
import { SERIES_LABEL } from '../../operator/chaos/names.ts'
import { isOver } from '../../operator/chaos/run.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { UsageError } from '../errors.ts'
import { chooseExperiment, listRuns } from './chaos-experiments.ts'
import { fetchRecord } from './chaos-record.ts'
import type { Cluster } from './connect.ts'

const specOf = ({ spec }: StoredExperiment) => (spec ?? {}) as ChaosExperiment['spec']

/** True when the experiment only starts other runs. */
export const isStoredSeries = (experiment: StoredExperiment): boolean => isSeries({ spec: specOf(experiment) })

/**
 * Returns the experiment of that name if it has ended, and for a schedule its last finished run.
 * @throws UsageError, ApiError, ConnectionError
 */
export async function finishedExperiment(
  cluster: Cluster,
  name: string,
  signal: AbortSignal,
): Promise<StoredExperiment> {
  const named = await chooseExperiment(cluster, name, signal)
  const { phase = 'Pending', message = 'no status from the operator' } = named.status ?? {}
  const follow = `${cluster.command(`chaos list ${name} --watch`)} follows it`
  if (!specOf(named).schedule) {
    if (isOver(named)) return named
    throw new UsageError(`${name} has not ended, so it has no result yet (${phase}: ${message})`, follow)
  }
  const last = (await listRuns(cluster, named, signal)).findLast(({ run }) => isOver(run))
  if (!last) throw new UsageError(`schedule ${name} has no finished run (${phase}: ${message})`, follow)
  return last.run
}

/** Returns the record of an experiment that has ended. @throws UsageError when there is none; ApiError, ConnectionError */
export async function requireRecord(cluster: Cluster, over: StoredExperiment, signal: AbortSignal): Promise<RunRecord> {
  const { metadata, status = {} } = over
  const { name, namespace } = metadata
  if (isStoredSeries(over))
    throw new UsageError(
      `${name} has no record of its own, because each of its runs has one`,
      `name one of the runs; ${cluster.command(`chaos list ${name}`)} lists them`,
    )
  const found = await fetchRecord(cluster, over, signal)
  if ('record' in found) return found.record
  const series = metadata.labels?.[SERIES_LABEL]
  const others = series === undefined ? '' : `, ${cluster.command(`chaos list ${series}`)} lists the other runs`
  throw new UsageError(
    `${name} ended as ${status.phase} (${status.reason}: ${status.message}), and its record is not available: ${found.none}`,
    found.isForbidden
      ? 'ask for permission to `get` configmaps in that namespace, which the role `view` has'
      : `\`kubectl get chaos ${name} -n ${namespace} -o yaml\` shows its status${others}`,
  )
}
