// Reads the state of a pod.

import type { Testnet } from '../../../api/testnet/testnet.ts'
import { GROUP_LABEL, nodeOfPod } from '../../build/names.ts'
import { NODE_CONTAINER } from '../../build/stateful-set.ts'
import type { KubeObject, Pod, StatefulSet } from '../../runtime/resource.ts'

export type ContainerStatus = NonNullable<NonNullable<Pod['status']>['containerStatuses']>[number]

/** The StatefulSet controller labels pods with the revision they were created from. */
const REVISION_LABEL = 'controller-revision-hash'

export const revisionOf = ({ metadata }: Pod): string | undefined => metadata.labels?.[REVISION_LABEL]

/** The number at the end of the pod's name. */
export const ordinalOf = ({ metadata: { name } }: Pod): number => Number(name.slice(name.lastIndexOf('-') + 1))

export const isTerminating = ({ metadata }: Pod): boolean => metadata.deletionTimestamp !== undefined

export const conditionOf = ({ status }: Pod, type: string) => status?.conditions?.find(each => each.type === type)

/** Ready and not being deleted. */
export const isReady = (pod: Pod): boolean => !isTerminating(pod) && conditionOf(pod, 'Ready')?.status === 'True'

/** It has an address and has passed its startup probe, so its node answers, whether it is ready or not. */
export const isUp = ({ metadata, status }: Pod): boolean =>
  !metadata.deletionTimestamp &&
  status?.phase === 'Running' &&
  Boolean(status.podIP) &&
  nodeContainer({ metadata, status })?.started === true

/** Tells whether the pod's supervisor runs. A node that keeps crashing may never pass its startup probe. */
export const isSupervised = (pod: Pod): boolean =>
  !isTerminating(pod) && Boolean(pod.status?.podIP) && nodeContainer(pod)?.state?.running !== undefined

/** When it became ready or not ready, or was created; milliseconds since the epoch. */
export const readinessSince = (pod: Pod): number =>
  Date.parse(conditionOf(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp ?? '') || 0

export const madeAt = ({ metadata }: KubeObject): number => Date.parse(metadata.creationTimestamp ?? '') || 0

/** The container of the node, which may have others beside it. */
export const nodeContainer = ({ status }: Pod): ContainerStatus | undefined =>
  status?.containerStatuses?.find(({ name }) => name === NODE_CONTAINER)

/** All containers, in the order in which they start. */
export const containersOf = ({ status }: Pod): readonly ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
]

/** Whether the StatefulSet controller has seen the newest spec. */
export const isObserved = ({ metadata, status }: StatefulSet): boolean =>
  (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0)

export function podsOf({ metadata }: Pick<StatefulSet, 'metadata'>, pods: readonly Pod[]): Pod[] {
  return pods.filter(pod =>
    pod.metadata.ownerReferences?.some(({ controller, uid }) => controller && uid === metadata.uid),
  )
}

/** Returns the name of the node that runs in one of the testnet's own pods, or that this pod observes. */
export const nodeServedBy = ({ metadata, spec }: KubeObject & Pick<Testnet, 'spec'>, pod: Pod): string =>
  spec.groups.find(({ name }) => name === pod.metadata.labels?.[GROUP_LABEL])?.nodes?.[ordinalOf(pod)]?.name ??
  nodeOfPod(metadata.name, pod.metadata)
