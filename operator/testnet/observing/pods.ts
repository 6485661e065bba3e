// Reads the state of a pod.

import type { Testnet } from '../../../api/testnet/testnet.ts'
import { required } from '../../../foundation/required.ts'
import { GROUP_LABEL, nodeOfPod } from '../../build/names.ts'
import { NODE_CONTAINER } from '../../build/stateful-set.ts'
import type { KubeObject, Pod, StatefulSet } from '../../runtime/resource.ts'

export type ContainerStatus = NonNullable<NonNullable<Pod['status']>['containerStatuses']>[number]

/** The StatefulSet controller labels pods with the revision they were created from. */
const REVISION_LABEL = 'controller-revision-hash'

export const revisionOf = ({ metadata }: Pod): string | undefined => metadata.labels?.[REVISION_LABEL]

/** Returns the pod's index in its StatefulSet, which is the number at the end of its name. */
export const ordinalOf = ({ metadata: { name } }: Pod): number => Number(name.slice(name.lastIndexOf('-') + 1))

export const isTerminating = ({ metadata }: Pod): boolean => metadata.deletionTimestamp !== undefined

export const conditionOf = ({ status }: Pod, type: string) => status?.conditions?.find(each => each.type === type)

/** Returns whether the pod is ready and not being deleted. */
export const isReady = (pod: Pod): boolean => !isTerminating(pod) && conditionOf(pod, 'Ready')?.status === 'True'

/**
 * Returns whether the pod has an address and has passed its startup probe. Its node then answers, even if not ready.
 */
export const isUp = ({ metadata, status }: Pod): boolean =>
  !metadata.deletionTimestamp &&
  status?.phase === 'Running' &&
  Boolean(status.podIP) &&
  nodeContainer({ metadata, status })?.started === true

/** Returns whether the pod's node supervisor runs. A node that keeps crashing may never pass its startup probe. */
export const isSupervised = (pod: Pod): boolean =>
  !isTerminating(pod) && Boolean(pod.status?.podIP) && nodeContainer(pod)?.state?.running !== undefined

/** Returns when the pod last became ready or unready, or else was created, in milliseconds since the epoch. */
export const readinessSince = (pod: Pod): number =>
  Date.parse(conditionOf(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp ?? '') || 0

/** Returns the IP address of a pod that is known to have one, for example because `isUp` or `isSupervised` holds. */
export const podIpOf = ({ metadata, status }: Pod): string =>
  required(status?.podIP, 'the address of pod', metadata.name)

/** Returns when the object was created, in milliseconds since the epoch, or 0 if it does not say. */
export const madeAt = ({ metadata }: KubeObject): number => Date.parse(metadata.creationTimestamp ?? '') || 0

/** Returns the status of the node's container. The pod may have other containers too. */
export const nodeContainer = ({ status }: Pod): ContainerStatus | undefined =>
  status?.containerStatuses?.find(({ name }) => name === NODE_CONTAINER)

/** Returns the statuses of all containers, in the order in which they start. */
export const containersOf = ({ status }: Pod): readonly ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
]

/** Whether the StatefulSet controller has seen the newest spec. */
export const isObserved = ({ metadata, status }: StatefulSet): boolean =>
  (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0)

/** Returns the pods that the StatefulSet controls. */
export function podsOf({ metadata }: Pick<StatefulSet, 'metadata'>, pods: readonly Pod[]): Pod[] {
  return pods.filter(pod =>
    pod.metadata.ownerReferences?.some(({ controller, uid }) => controller && uid === metadata.uid),
  )
}

/** Returns the name of the node that runs in one of the testnet's own pods, or that this pod observes. */
export const nodeServedBy = ({ metadata, spec }: KubeObject & Pick<Testnet, 'spec'>, pod: Pod): string =>
  spec.groups.find(({ name }) => name === pod.metadata.labels?.[GROUP_LABEL])?.nodes?.[ordinalOf(pod)]?.name ??
  nodeOfPod(metadata.name, pod.metadata)
