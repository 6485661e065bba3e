// Decides which pods of a namespace are the nodes of a Testnet that selects them. These pods are its *members*. Pure.

import { ATTACH_ALLOWED, ATTACH_LABEL, type PodMember } from '../../api/cluster/pod-members.ts'
import type { TestnetGroup } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import { compareNaturally } from '../../testnet/selected.ts'
import { ownerLabels, TESTNET_LABEL } from '../build/names.ts'
import type { Namespace, Pod } from '../runtime/resource.ts'

type PodSelection = NonNullable<TestnetGroup['pods']>
type SelectingGroup = Pick<TestnetGroup, 'name' | 'pods'>

const PART_OF = 'app.kubernetes.io/part-of'
const DEFAULT_CONTAINER = 'kubectl.kubernetes.io/default-container'

/** Returns the `pods` field of a group. Call it only for the groups of a Testnet that selects pods. */
export const podSelectionOf = ({ name, pods }: SelectingGroup): PodSelection =>
  required(pods, 'the pod selection of group', name)

/** Returns whether the owner of the namespace has allowed Trellis to attach to its pods, by a label. */
export const isOptedIn = ({ metadata }: Namespace): boolean => metadata.labels?.[ATTACH_LABEL] === ATTACH_ALLOWED

/** Returns whether the pod has all labels of the selection. No pod of Trellis itself is ever selected. */
export function isSelected(selection: Pick<PodSelection, 'labels'>, { metadata: { labels = {} } }: Pod): boolean {
  const wanted = Object.entries(selection.labels)
  const isOurs = labels[PART_OF] === ownerLabels[PART_OF] || TESTNET_LABEL in labels
  return !isOurs && wanted.length > 0 && wanted.every(([label, value]) => labels[label] === value)
}

/** Returns whether the pod runs or is about to. Any other pod may lose its address before the API server says so. */
export const isLivePod = ({ metadata, status }: Pod): boolean =>
  !metadata.deletionTimestamp && status?.phase !== 'Succeeded' && status?.phase !== 'Failed'

/**
 * Returns the name of the node's container. It tries these in order: the container that the selection names, the only
 * one, the one with the port, and kubectl's default.
 */
export function nodeContainerName({ container, port }: PodSelection, { metadata, spec }: Pod): string | undefined {
  const all = spec?.containers ?? []
  const named = (wanted: string | undefined) => all.find(({ name }) => name === wanted)?.name
  if (container !== undefined) return named(container)
  const serving = all.length === 1 ? all[0] : all.find(({ ports }) => ports?.some(it => it.containerPort === port))
  return serving?.name ?? named(metadata.annotations?.[DEFAULT_CONTAINER])
}

/**
 * Returns the pod's controller as `Kind/name`, if that controller gives a replacement pod another name. All ReplicaSets
 * of a Deployment count as one.
 */
export function renamingOwner({ metadata }: Pod): string | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller)
  if (!owner || owner.kind === 'StatefulSet' || !metadata.generateName) return undefined
  return `${owner.kind}/${owner.name.replace(`-${metadata.labels?.['pod-template-hash']}`, '')}`
}

/**
 * Returns each member with the name and uid of its present pod. That is the pod of the same name, or else a pod of the
 * same controller that is not yet a member. A member without such a pod is returned unchanged.
 */
export function followPods(
  members: readonly PodMember[],
  groups: readonly SelectingGroup[],
  pods: readonly Pod[],
): PodMember[] {
  const selected = new Map(groups.map(group => [group.name, livePodsOf(group, pods)]))
  const taken = new Set(members.map(({ pod }) => pod))
  return members.map(member => {
    const candidates = selected.get(member.group) ?? []
    const next =
      candidates.find(({ metadata }) => metadata.name === member.pod) ??
      candidates.find(pod => member.owner && renamingOwner(pod) === member.owner && !taken.has(pod.metadata.name))
    if (!next) return member
    taken.add(next.metadata.name)
    return {
      ...member,
      pod: next.metadata.name,
      uid: required(next.metadata.uid, 'the uid of pod', next.metadata.name),
    }
  })
}

/** Returns the live pods that the group selects, in the order of their names. */
export const livePodsOf = ({ pods: selection }: SelectingGroup, pods: readonly Pod[]): Pod[] =>
  pods
    .filter(pod => selection && isSelected(selection, pod) && isLivePod(pod))
    .sort((a, b) => compareNaturally(a.metadata.name, b.metadata.name))
