// Reads the nodes of a cluster, to find out how images get into them.
import { hostname, networkInterfaces } from 'node:os'
import { resources } from '../../operator/runtime/resource.ts'
import type { Cluster } from '../cluster/connect.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import type { ClusterMachine } from './image-delivery.ts'

const isForControlPlane = ({ key }: { readonly key: string }): boolean => key.startsWith('node-role.kubernetes.io/')

/**
 * Returns the cluster's machines, and the architectures of those that take pods, the most frequent first.
 * @throws ApiError, ConnectionError
 */
export async function clusterMachines(
  cluster: Cluster,
  signal: AbortSignal,
): Promise<{ readonly machines: ClusterMachine[]; readonly architectures: string[] }> {
  const nodes = await listAll(cluster, resources.nodes, {}, signal)
  const localAddresses = new Set([
    hostname(),
    ...Object.values(networkInterfaces()).flatMap(all => all?.map(a => a.address) ?? []),
  ])
  const machines = nodes.map(({ metadata, spec, status }) => ({
    name: metadata.name,
    providerId: spec?.providerID ?? '',
    runtime: status?.nodeInfo?.containerRuntimeVersion ?? '',
    version: status?.nodeInfo?.kubeletVersion ?? '',
    labels: metadata.labels ?? {},
    isHere: (status?.addresses ?? []).some(({ address }) => localAddresses.has(address)),
  }))
  const open = nodes.filter(({ spec }) => !spec?.unschedulable && !spec?.taints?.some(isForControlPlane))
  const alike = Map.groupBy(open.length > 0 ? open : nodes, ({ status }) => status?.nodeInfo?.architecture || 'amd64')
  return { machines, architectures: [...alike].sort(([, a], [, b]) => b.length - a.length).map(([name]) => name) }
}
