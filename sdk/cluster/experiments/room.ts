// Reads how much room a cluster has for the runs of a suite or a search.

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

/** Returns what the pod takes of a resource such as `pods`, `cpu` or `limits.memory`; 0 for other things. */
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

/** The name of a node's pod begins with that of its testnet, and that of a runner with that of its experiment. */
async function readPodsOf(cluster: Cluster, runs: readonly StoredExperiment[], signal: AbortSignal): Promise<Pod[]> {
  const owners = runs.flatMap(run => [run.metadata.name, ...testnetsOfRun(run)])
  const pods = await listAll(cluster, resources.pods, { namespace: cluster.namespace }, signal).catch(unlessForbidden)
  return (pods ?? []).filter(({ metadata }) => owners.some(owner => metadata.name.startsWith(`${owner}-`)))
}

/** Returns the function that reads the room for copies of this testnet. That rejects with ApiError or ConnectionError. */
export function roomReader(cluster: Cluster, testnet: string): (signal: AbortSignal) => Promise<ClusterReading> {
  const { namespace } = cluster
  /** A large cluster has megabytes of machines, so they are listed only once. The copies of that time belong to other commands. */
  let first: { readonly cores: number | undefined; readonly testnets: readonly string[] } | undefined
  /** Only the first run is measured. */
  let ownPods: readonly Pod[] | undefined
  return async signal => {
    // Before the quotas, so that those count the runner of each.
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
    }
  }
}
