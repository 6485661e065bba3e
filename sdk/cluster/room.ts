// Reads how much room a cluster has for the runs of a suite or a search.

import { quantityToScalar } from '@kubernetes/client-node/dist/util.js'
import { isRunning } from '../../operator/chaos/run.ts'
import { testnetsOfRun } from '../../operator/chaos/stored-experiment.ts'
import { ApiError } from '../../operator/runtime/api-error.ts'
import { type KubeNode, type ResourceQuota, resources } from '../../operator/runtime/resource.ts'
import type { ClusterReading, QuotaLine } from '../scheduling/cluster-concurrency.ts'
import { isCopyOf } from '../testnet-copies.ts'
import { listExperiments } from './chaos-experiments.ts'
import type { Cluster } from './connect.ts'
import { listAll } from './testnet-objects.ts'

const amountOf = (quantity = '0'): number => Number(quantityToScalar(quantity))

const quotaLinesOf = ({ metadata, spec, status }: ResourceQuota): QuotaLine[] =>
  Object.entries(spec?.hard ?? {}).map(([resource, hard]) => ({
    quota: metadata.name,
    resource,
    hard: amountOf(hard),
    used: amountOf(status?.used?.[resource]),
  }))

const acceptsPods = ({ spec }: KubeNode): boolean =>
  !spec?.unschedulable && (spec?.taints ?? []).every(({ effect }) => effect === 'PreferNoSchedule')

function unlessForbidden(error: unknown): undefined {
  if (!(error instanceof ApiError && error.status === 403)) throw error
}

/** Returns the function that reads the room for copies of this testnet. That rejects with ApiError or ConnectionError. */
export function roomReader(cluster: Cluster, testnet: string): (signal: AbortSignal) => Promise<ClusterReading> {
  const { namespace } = cluster
  /** A large cluster has megabytes of machines, so they are listed only once. */
  let machines: { readonly cores: number | undefined } | undefined
  const readCores = async (signal: AbortSignal): Promise<number | undefined> =>
    (await listAll(cluster, resources.nodes, {}, signal).catch(unlessForbidden))
      ?.filter(acceptsPods)
      .reduce((sum, { status }) => sum + amountOf(status?.allocatable?.cpu), 0)
  return async signal => {
    machines ??= { cores: await readCores(signal) }
    // Before the quotas, so that those count the runner of each.
    const experiments = await listExperiments(cluster, namespace, signal)
    const quotas = await listAll(cluster, resources.resourceQuotas, { namespace }, signal).catch(unlessForbidden)
    return {
      ...machines,
      quotas: (quotas ?? []).flatMap(quotaLinesOf),
      testnetsUnderWay: experiments
        .filter(each => isRunning(each) && each.status?.startedAt)
        .flatMap(testnetsOfRun)
        .filter(name => isCopyOf(name, testnet)),
    }
  }
}
