// Finds the net agents of a cluster, and waits until every machine has one. A net agent is a privileged pod that drops
// and delays the packets of nodes.
import { setTimeout as delay } from 'node:timers/promises'
import type { V1DaemonSet } from '@kubernetes/client-node'
import { AGENT_SELECTOR } from '../../operator/other-builds.ts'
import { type Json, type Pod, resource, resources } from '../../operator/runtime/resource.ts'
import type { Cluster } from '../cluster/connect.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import { UsageError } from '../errors.ts'

export const daemonSets = resource<Json<V1DaemonSet>>('apps/v1', 'DaemonSet', 'daemonsets')
const POLL_EVERY_MS = 500

export interface ClusterAgents {
  readonly isReady: boolean
  /** Says on how many machines the agents run, worded to follow "they". */
  readonly state: string
  readonly fix: string
}

/** Returns the state of the net agents, or undefined if the cluster has none. @throws ApiError, ConnectionError */
export async function clusterAgents(cluster: Cluster, signal: AbortSignal): Promise<ClusterAgents | undefined> {
  const [found] = await listAll(cluster, daemonSets, { labelSelector: AGENT_SELECTOR }, signal)
  if (!found) return undefined
  const { metadata, status } = found
  const wanted = status?.desiredNumberScheduled ?? 0
  const ready = Math.min(status?.numberReady ?? 0, status?.updatedNumberScheduled ?? 0)
  return {
    isReady: (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0) && wanted > 0 && ready === wanted,
    state: `run on ${ready} of ${wanted} machines`,
    fix: `see \`${cluster.kubectl`-n ${metadata.namespace ?? cluster.namespace} describe daemonset,pods`}\``,
  }
}

/** Waits until all net agents are ready. @throws UsageError if they are not ready in time */
export async function waitForAgents(
  cluster: Cluster,
  timeoutMs: number,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const started = performance.now()
  for (;;) {
    const agents = await clusterAgents(cluster, signal)
    if (!agents || agents.isReady) return
    onProgress(`waiting for the net agents: they ${agents.state}`)
    if (performance.now() - started > timeoutMs)
      throw new UsageError(`after ${Math.round(timeoutMs / 1_000)} s the net agents ${agents.state}`, agents.fix)
    await delay(POLL_EVERY_MS, undefined, { signal }).catch(() => signal.throwIfAborted())
  }
}

/** Returns the pods with the labels of net agents, in one namespace or in all. @throws ApiError, ConnectionError */
export function listAgentPods(cluster: Cluster, signal: AbortSignal, namespace?: string): Promise<Pod[]> {
  return listAll(cluster, resources.pods, { namespace, labelSelector: AGENT_SELECTOR }, signal)
}
