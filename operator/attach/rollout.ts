// Asks the controllers of selected pods whether they have finished their rollout. A release may change only those
// controllers, and the status of the Testnet then still describes the old pods. So an experiment that gates a release
// (`spec.testnetVersion`) waits for the controllers too.
import type { PodMember } from '../../api/cluster/pod-members.ts'
import type { Api } from '../runtime/api.ts'
import { ifFound } from '../runtime/api-error.ts'
import { type ApiResource, type KubeObject, type Pod, resource, resources } from '../runtime/resource.ts'
import { isLivePod, renamingOwner } from './members.ts'

const MAX_PODS = 5_000

interface PodController extends KubeObject {
  spec?: { replicas?: number }
  status?: {
    observedGeneration?: number
    replicas?: number
    updatedReplicas?: number
    desiredNumberScheduled?: number
    updatedNumberScheduled?: number
  }
}

/** Maps the kind of a pod's owner to the resource whose status shows the rollout. */
const controllers = new Map<string, ApiResource<PodController>>([
  ['StatefulSet', resources.statefulSets],
  ['DaemonSet', resource<PodController>('apps/v1', 'DaemonSet', 'daemonsets')],
  ['ReplicaSet', resource<PodController>('apps/v1', 'Deployment', 'deployments')],
])

/** Returns the pod's controller as `Kind/name`. For a Deployment's pod, the name is that of the Deployment. */
function ownerOf(pod: Pod): string {
  const owner = pod.metadata.ownerReferences?.find(({ controller }) => controller)
  return renamingOwner(pod) ?? `${owner?.kind}/${owner?.name}`
}

/** Returns whether the controller has seen its newest spec, and has updated all of its pods. */
export function hasRolledOut({ metadata, spec, status = {} }: PodController): boolean {
  const wanted = Math.max(spec?.replicas ?? 0, status.replicas ?? 0, status.desiredNumberScheduled ?? 0)
  const updated = status.updatedReplicas ?? status.updatedNumberScheduled ?? 0
  return (status.observedGeneration ?? 0) >= (metadata.generation ?? 0) && updated >= wanted
}

/**
 * Returns why the members may still be pods of an earlier release, or undefined if the rollout is complete.
 * @throws ApiError, ConnectionError
 */
export async function unfinishedRollout(
  api: Api,
  selection: { readonly namespace: string; readonly labelSelector: string },
  members: readonly PodMember[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const { items } = await api.page(resources.pods, selection, MAX_PODS, undefined, signal)
  const pods = items.filter(pod => isLivePod(pod) && members.some(({ uid }) => uid === pod.metadata.uid))
  for (const owner of new Set(pods.map(ownerOf))) {
    const [kind = '', name = ''] = owner.split('/')
    const type = controllers.get(kind)
    const found = type && (await ifFound(api.get(type, { namespace: selection.namespace, name }, signal)))
    if (found && !hasRolledOut(found)) return `${type.kind} ${name} has not updated all of its pods`
  }
  return pods.length < members.length ? 'a selected pod is being replaced' : undefined
}
