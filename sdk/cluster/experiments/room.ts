// Reads the cores and the quotas of a cluster, from which the scheduler decides how many runs of a suite or a search
// execute at a time.

import { quantityToScalar } from '@kubernetes/client-node/dist/util.js'
import { isRunning } from '../../../operator/chaos/run.ts'
import { type StoredExperiment, testnetsOfRun } from '../../../operator/chaos/stored-experiment.ts'
import { isForbidden } from '../../../operator/runtime/api-error.ts'
import { type KubeNode, type Pod, type ResourceQuota, resources } from '../../../operator/runtime/resource.ts'
import type { ClusterReading, QuotaLine } from '../../scheduling/cluster-concurrency.ts'
import { isCopyOf } from '../../testnet-copies.ts'
import type { Cluster } from '../connect.ts'
import { listAll } from '../testnet-objects.ts'
import { listExperiments } from './objects.ts'

const amountOf = (quantity = '0'): number => Number(quantityToScalar(quantity))

/**
 * Returns how much the pod takes of a quota's resource, such as `pods`, `cpu` or `limits.memory`. It is 0 for other
 * resources.
 */
function takenBy({ spec }: Pod, resource: string): number {
  if (resource === 'pods' || resource === 'count/pods') return 1
  const kind = resource.startsWith('limits.') ? 'limits' : 'requests'
  const name = resource.replace(`${kind}.`, '')
  return (spec?.containers ?? []).reduce((sum, container) => sum + amountOf(container.resources?.[kind]?.[name]), 0)
}

const quotaLinesOf = ({ metadata, spec, status }: ResourceQuota, ownPods: readonly Pod[]): QuotaLine[] =>
  Object.entries(spec?.hard ?? {}).map(([resource, hard]) => {
    const used = amountOf(status?.used?.[resource])
    // A quota with scopes may not count these pods.
    const ofPods = Math.min(
      used,
      ownPods.reduce((sum, pod) => sum + takenBy(pod, resource), 0),
    )
    return { quota: metadata.name, resource, hard: amountOf(hard), used, ofPods }
  })

const acceptsPods = ({ spec }: KubeNode): boolean =>
  !spec?.unschedulable && (spec?.taints ?? []).every(({ effect }) => effect === 'PreferNoSchedule')

function unlessForbidden(error: unknown): undefined {
  if (!isForbidden(error)) throw error
}

/** Returns the cores of the machines that accept pods; undefined if this user may not list them. */
async function readCores(cluster: Cluster, signal: AbortSignal): Promise<number | undefined> {
  const machines = await listAll(cluster, resources.nodes, {}, signal).catch(unlessForbidden)
  return machines?.filter(acceptsPods).reduce((sum, { status }) => sum + amountOf(status?.allocatable?.cpu), 0)
}

/**
 * Returns the pods of these runs. The name of a node's pod begins with its testnet's name, and a runner's with its
 * experiment's.
 */
async function readPodsOf(cluster: Cluster, runs: readonly StoredExperiment[], signal: AbortSignal): Promise<Pod[]> {
  const owners = runs.flatMap(run => [run.metadata.name, ...testnetsOfRun(run)])
  const pods = await listAll(cluster, resources.pods, { namespace: cluster.namespace }, signal).catch(unlessForbidden)
  return (pods ?? []).filter(({ metadata }) => owners.some(owner => metadata.name.startsWith(`${owner}-`)))
}

/**
 * Returns a function that reads the cluster's room for copies of this testnet. That function rejects with ApiError or
 * ConnectionError.
 */
export function roomReader(cluster: Cluster, testnet: string): (signal: AbortSignal) => Promise<ClusterReading> {
  const { namespace } = cluster
  /**
   * This is read only once, because a large cluster's list of machines takes megabytes. The testnets that exist at that
   * time belong to other commands.
   */
  let first: { readonly cores: number | undefined; readonly testnets: readonly string[] } | undefined
  /** These are the pods of the first run. Later runs are not measured. */
  let ownPods: readonly Pod[] | undefined
  return async signal => {
    // The experiments are read before the quotas, so that the quotas include the runner of each.
    const experiments = await listExperiments(cluster, namespace, signal)
    first ??= { cores: await readCores(cluster, signal), testnets: experiments.flatMap(testnetsOfRun) }
    const { cores, testnets } = first
    const isOwn = (name: string): boolean => isCopyOf(name, testnet) && !testnets.includes(name)
    const underWay = experiments.filter(
      run => isRunning(run) && run.status?.startedAt && testnetsOfRun(run).some(isOwn),
    )
    if (underWay.length > 0) ownPods ??= await readPodsOf(cluster, underWay, signal)
    const quotas = await listAll(cluster, resources.resourceQuotas, { namespace }, signal).catch(unlessForbidden)
    return {
      cores: quotas && cores,
      quotas: (quotas ?? []).flatMap(quota => quotaLinesOf(quota, ownPods ?? [])),
      isUnderWay: underWay.length > 0,
      areQuotasForbidden: quotas === undefined,
    }
  }
}
