// Resolves the `pods` selections of a Testnet into its members, or says why it cannot. A *member* is a selected pod,
// together with the name that it has as a node. The operator and the `trellis` command share this code. Pure.

import { ATTACH_ALLOWED, ATTACH_LABEL, MAX_POD_MEMBERS, type PodMember } from '../../api/cluster/pod-members.ts'
import { formatPath } from '../../api/parsing/errors.ts'
import type { TestnetGroup } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { compareNaturally, nodeNameFor } from '../../testnet/selected.ts'
import type { Pod } from '../runtime/resource.ts'
import { resolveMembers } from '../testnet/stored-testnet.ts'
import type { AttachProblem, ValidTestnet } from '../testnet/world.ts'
import { findFreezeLimit } from './liveness.ts'
import {
  followPods,
  isLivePod,
  isSelected,
  livePodsOf,
  nodeContainerName,
  podSelectionOf,
  renamingOwner,
} from './members.ts'

/** A node without a pod stays a member for this long, because its controller may be about to replace the pod. */
export const MEMBER_GRACE_MS = 30_000

type Group = Pick<TestnetGroup, 'name' | 'pods' | 'count'>

/** Returns the problem of a namespace that lacks the label which allows Trellis to attach. */
export const notOptedIn = (namespace: string): AttachProblem => ({
  reason: 'NotOptedIn',
  what: `namespace ${namespace} does not allow Trellis to attach to its pods`,
  fix: `have its owner run \`kubectl label namespace ${namespace} ${ATTACH_LABEL}=${ATTACH_ALLOWED}\``,
})

/** Returns a label selector with the labels that all these groups have in common. */
export const sharedSelector = (groups: readonly Group[]): string =>
  Object.entries(podSelectionOf(required(groups[0], 'the first group')).labels)
    .filter(([label, value]) => groups.every(group => podSelectionOf(group).labels[label] === value))
    .map(pair => pair.join('='))
    .join(',')

/** Returns the members after pods have been replaced, added and removed. `now` is in milliseconds since the epoch. */
export function nextMembers(
  before: readonly PodMember[],
  groups: readonly Group[],
  pods: readonly Pod[],
  now: number,
): PodMember[] {
  const kept = followPods(before, groups, pods).flatMap(({ goneSince = new Date(now).toISOString(), ...member }) => {
    const group = groups.find(({ name }) => name === member.group)
    const pod = pods.find(({ metadata }) => metadata.uid === member.uid)
    if (!group || (pod && !isSelected(podSelectionOf(group), pod))) return []
    // A StatefulSet replaces a pod only when it has ended, however long that takes.
    if (pod && (isLivePod(pod) || pod.metadata.deletionTimestamp)) return member
    return now - Date.parse(goneSince) < MEMBER_GRACE_MS ? { ...member, goneSince } : []
  })
  const names = new Set([...groups, ...kept].map(({ name }) => name))
  return groups.flatMap(group => {
    const own = kept.filter(member => member.group === group.name)
    const added = livePodsOf(group, pods).filter(({ metadata }) => !own.some(({ pod }) => pod === metadata.name))
    // The members are sorted as `trellis plan` lists them, whichever pod came first.
    return [...own, ...added.map(pod => newMember(group.name, pod, names))]
      .map(member => withFreezeLimit(member, group, pods))
      .sort((a, b) => compareNaturally(a.name, b.name))
  })
}

/**
 * Returns the member with the freeze limit of its present pod, which is how long the pod can be frozen before its
 * liveness probe fails. The probe may differ from that of the member's earlier pod.
 */
function withFreezeLimit(member: PodMember, group: Group, pods: readonly Pod[]): PodMember {
  const pod = pods.find(({ metadata }) => metadata.uid === member.uid)
  if (!pod || !group.pods) return member
  const { freezeLimit: _, ...rest } = member
  const freezeLimit = findFreezeLimit(pod, nodeContainerName(group.pods, pod))
  return freezeLimit ? { ...rest, freezeLimit } : rest
}

/** Makes the member for a pod, and adds its node name to `taken`. */
function newMember(group: string, pod: Pod, taken: Set<string>): PodMember {
  const { name, uid } = pod.metadata
  const owner = renamingOwner(pod)
  const node = nodeNameFor(name, taken)
  taken.add(node)
  return { name: node, group, pod: name, uid: required(uid, 'the uid of pod', name), ...(owner && { owner }) }
}

/** Returns the first reason why these members cannot be the nodes of the groups. */
export function selectionProblem(
  members: readonly PodMember[],
  testnet: ValidTestnet,
  pods: readonly Pod[],
): AttachProblem | undefined {
  const { groups } = testnet.spec
  const wrong = (what: string, fix: string): AttachProblem => ({ reason: 'WrongSelection', what, fix })
  if (members.length > MAX_POD_MEMBERS) return wrong(`more than ${MAX_POD_MEMBERS} pods are selected`, 'add labels')
  for (const [index, group] of groups.entries())
    for (const pod of livePodsOf(group, pods)) {
      const selects = `spec.groups[${index}].pods selects ${pod.metadata.name}`
      const other = groups.find(each => each !== group && isSelected(podSelectionOf(each), pod))
      if (other) return wrong(`${selects}, and so does group ${other.name}`, 'add a label that tells the groups apart')
      // The observer of such a pod could call any port of the machine.
      if (pod.spec?.hostNetwork)
        return wrong(`${selects}, which uses the network of its machine`, 'run it without `hostNetwork`')
      const { containers: all } = required(pod.spec, 'the spec of pod', pod.metadata.name)
      const containers = listed(all.map(({ name }) => name))
      if (!nodeContainerName(podSelectionOf(group), pod))
        return wrong(`${selects}, whose containers are ${containers}`, "name the node's in `pods.container`")
    }
  for (const [index, group] of groups.entries()) {
    const found = members.filter(member => member.group === group.name).length
    if (found >= group.count) continue
    const amount = found === 0 ? 'no pod' : `${plural(found, 'pod')}, but \`count\` is ${group.count}`
    const fix = `start the pods in the Testnet's namespace, or compare ${sharedSelector([group])} with \`kubectl get pods --show-labels\``
    return { reason: 'PodsMissing', what: `spec.groups[${index}].pods selects ${amount}`, fix }
  }
  const resolved = resolveMembers(testnet, members)
  const [first] = 'violations' in resolved ? resolved.violations : []
  return first && wrong(`${formatPath(first.path)} ${first.message}`, first.fix)
}

/**
 * Refuses a pod that is a node of another Testnet, because the faults of one would be charged to the chain of
 * the other.
 */
export function sharedPodProblem(
  members: readonly PodMember[],
  testnetOfPod: ReadonlyMap<string, string>,
): AttachProblem | undefined {
  const { pod } = members.find(({ pod }) => testnetOfPod.has(pod)) ?? {}
  if (pod === undefined) return undefined
  const what = `pod ${pod} is already a node of Testnet ${testnetOfPod.get(pod)}`
  return { reason: 'WrongSelection', what, fix: 'run the experiments on that one, or delete it' }
}
