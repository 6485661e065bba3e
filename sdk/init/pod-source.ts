// Gives `init` access to running pods, as `kubectl port-forward` does. It changes nothing in the cluster.
import { apiProbes } from '../../clients/families/probes.ts'
import { isLivePod, isSelected } from '../../operator/attach/members.ts'
import { type Pod, resources } from '../../operator/runtime/resource.ts'
import { nodeNameFor } from '../../testnet/selected.ts'
import type { Cluster } from '../cluster/connect.ts'
import { forwardPort } from '../cluster/port-forward.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import { UsageError } from '../errors.ts'
import { forwardOnce, probePorts } from './probe.ts'
import { type NodeSource, type OpenMember, parseLabels } from './source.ts'

/** Returns the pods with these labels, as `KEY=VALUE,KEY=VALUE`. @throws UsageError, ApiError, ConnectionError */
export async function podSource(cluster: Cluster, labelSelector: string, signal: AbortSignal): Promise<NodeSource> {
  const labels = parseLabels(labelSelector)
  const all = await listAll(cluster, resources.pods, { namespace: cluster.namespace, labelSelector }, signal)
  const pods = all.filter(pod => isLivePod(pod) && isSelected({ labels }, pod))
  if (pods.length === 0)
    throw new UsageError(
      `no pod of yours ${cluster.place} has the labels ${labelSelector}`,
      'write labels that `kubectl get pods --show-labels` shows',
    )
  const closed = new AbortController()
  function memberOf({ metadata: { name: service, labels }, spec }: Pod): OpenMember {
    const containers = spec?.containers ?? []
    const declared = containers.flatMap(({ ports = [] }) => ports.filter(({ protocol = 'TCP' }) => protocol === 'TCP'))
    // A pod need not declare its ports.
    const usual = apiProbes.flatMap(({ usualPorts }) => usualPorts)
    const ports = declared.length > 0 ? declared.map(({ containerPort }) => containerPort) : usual
    const forward = forwardOnce(port => forwardPort(cluster, service, port, closed.signal))
    const image = containers[0]?.image ?? ''
    return { service, name: nodeNameFor(service), image, labels, probe: () => probePorts(ports, forward) }
  }
  const members = pods.map(memberOf)
  return { title: 'attached', selection: { kind: 'pods', labels }, members, close: async () => closed.abort() }
}
