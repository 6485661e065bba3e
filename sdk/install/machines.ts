// Reads the nodes of a cluster, to find out how images get into them.
import { hostname, networkInterfaces } from 'node:os'
import { resources } from '../../operator/runtime/resource.ts'
import type { Cluster } from '../cluster/connect.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import type { ClusterMachine } from './image-delivery.ts'

/** @throws ApiError, ConnectionError */
export async function clusterMachines(
  cluster: Cluster,
  signal: AbortSignal,
): Promise<{ readonly machines: ClusterMachine[]; readonly architecture: string }> {
  const nodes = await listAll(cluster, resources.nodes, {}, signal)
  const own = new Set([
    hostname(),
    ...Object.values(networkInterfaces()).flatMap(all => all?.map(a => a.address) ?? []),
  ])
  const machines = nodes.map(({ metadata, spec, status }) => ({
    name: metadata.name,
    providerId: spec?.providerID ?? '',
    runtime: status?.nodeInfo?.containerRuntimeVersion ?? '',
    version: status?.nodeInfo?.kubeletVersion ?? '',
    labels: metadata.labels ?? {},
    isHere: (status?.addresses ?? []).some(({ address }) => own.has(address)),
  }))
  return { machines, architecture: nodes[0]?.status?.nodeInfo?.architecture || 'amd64' }
}
