// Builds the view of each node that the read API serves, from the state of its pod and the node's own status.

import type { NodeView, NodeViewState } from '../../../api/cluster/read-api.ts'
import { type JoinTime, joinText } from '../../../api/testnet/join-time.ts'
import { isTwin, TWIN_NOTE } from '../../../api/testnet/roles.ts'
import { required } from '../../../foundation/required.ts'
import type { ProcessSpec } from '../../../testnet/spec.ts'
import { reportedView, withNewestSet } from '../../../testnet/state/reported-view.ts'
import { nodeContainerName, podSelectionOf } from '../../attach/members.ts'
import { ports, servingPodName } from '../../build/names.ts'
import type { Pod } from '../../runtime/resource.ts'
import { findingsByPod } from '../reporting/causes.ts'
import type { PodProblem } from '../reporting/pod-problem.ts'
import type { StatusAnswer, TestnetWorld } from '../world.ts'
import { isReady, isTerminating, isUp, nodeContainer } from './pods.ts'

/** These causes do not go away unless somebody changes something. */
const failures: ReadonlySet<string> = new Set(['ImagePull', 'CannotStart', 'VolumeNotBound'])

/**
 * Returns the views of `nodes`, in their order. `awaited` has the groups that join later, by name. `now` is in
 * milliseconds since the epoch.
 */
export function nodeViews(
  world: TestnetWorld,
  nodes: readonly ProcessSpec[],
  awaited: ReadonlyMap<string, JoinTime>,
  now: number,
): NodeView[] {
  const { testnet, pods, rounds } = world
  const byName = new Map(pods.map(pod => [pod.metadata.name, pod]))
  const findings = findingsByPod(world, now)
  const newest = withNewestSet([...rounds.latest.values()].map(({ status }) => status))
  return nodes.map(node => {
    const { name, role, group, region, peerId } = node
    const pod = byName.get(servingPodName(testnet.metadata.name, node))
    const finding = pod && findings.get(pod.metadata.name)
    const answer = rounds.latest.get(name)
    const status = answer?.status ?? rounds.earlier.get(name)?.status
    const joins = awaited.get(group)
    const silent = answer !== undefined && status === undefined && !isTwin({ role })
    // An observer is ready only while its node answers.
    const isUnread = node.attached && silent && pod && isUp(pod)
    const state = joins ? 'not-joined' : isUnread ? 'silent' : stateOf(testnet.spec.suspend, pod, finding, silent)
    const explainState = (): string => {
      if (joins) return joinText(joins)
      if (state === 'ready') return isTwin({ role }) ? TWIN_NOTE : ''
      return answer?.status?.storeFailure ?? reasonOf(state, isUnread ? undefined : finding, answer)
    }
    const ip = pod?.status?.podIP
    return {
      name,
      role,
      group,
      region,
      state,
      ...reportedView(status, newest),
      restarts: (pod && nodeContainer(pod)?.restartCount) ?? 0,
      peerId,
      url: ip ? `http://${ip.includes(':') ? `[${ip}]` : ip}:${ports.http}` : '',
      pod: pod?.metadata.name ?? '',
      machine: pod?.spec?.nodeName ?? '',
      ...(node.attached && selectedPodView(world, node)),
      reason: explainState(),
    }
  })
}

/** Returns the fields that describe the node's own pod instead of its observer. Only the leader watches that pod. */
function selectedPodView(
  { testnet, attachment }: TestnetWorld,
  node: ProcessSpec,
): Pick<NodeView, 'pod' | 'machine' | 'restarts'> {
  const member = testnet.status?.members?.find(({ name }) => name === node.name)
  const pod = attachment?.pods.find(({ metadata }) => metadata.uid === member?.uid)
  const group = testnet.spec.groups.find(({ name }) => name === node.group)
  const container = pod && nodeContainerName(podSelectionOf(required(group, 'group', node.group)), pod)
  const restarts = pod?.status?.containerStatuses?.find(({ name }) => name === container)?.restartCount ?? 0
  return { pod: member?.pod ?? '', machine: pod?.spec?.nodeName ?? '', restarts }
}

/** Returns the state to show for a node. `finding` is its pod's problem, and `silent` means that it does not answer. */
function stateOf(
  suspended: boolean,
  pod: Pod | undefined,
  finding: PodProblem | undefined,
  silent: boolean,
): NodeViewState {
  if (suspended) return 'stopped'
  if (!pod?.spec?.nodeName) return finding && failures.has(finding.reason) ? 'failed' : 'pending'
  if (finding?.reason === 'NodeLost') return 'silent'
  if (isTerminating(pod)) return 'stopped'
  if (isReady(pod)) return silent ? 'silent' : 'ready'
  if (finding?.reason === 'NotWorking' || finding?.reason === 'WrongAdapter') return 'unable'
  if (finding && failures.has(finding.reason)) return 'failed'
  return finding?.reason === 'CrashLoop' || finding?.reason === 'OOMKilled' ? 'waiting' : 'starting'
}

function reasonOf(state: NodeViewState, finding: PodProblem | undefined, answer: StatusAnswer | undefined): string {
  if (finding) return `${finding.reason}: ${finding.what}`
  return state === 'silent' ? (answer?.error ?? '') : ''
}
