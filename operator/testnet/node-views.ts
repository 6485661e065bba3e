// The view of a node, from the state of its pod and from its own status.
import { type JoinTime, joinText } from '../../api/join-time.ts'
import type { NodeView, NodeViewState } from '../../api/read-api.ts'
import { isTwin, TWIN_NOTE } from '../../api/roles.ts'
import { reportedView } from '../../testnet/reported-view.ts'
import type { ProcessSpec } from '../../testnet/spec.ts'
import { podName, ports } from '../build/names.ts'
import type { Pod } from '../runtime/resource.ts'
import { findingsByPod } from './causes.ts'
import type { PodProblem } from './pod-problem.ts'
import { isReady, isTerminating, nodeContainer } from './pods.ts'
import type { StatusAnswer, TestnetWorld } from './world.ts'

/** Causes that do not disappear without a change. */
const failures: ReadonlySet<string> = new Set(['ImagePull', 'CannotStart', 'VolumeNotBound'])

/**
 * The views of `nodes`, in their order. `awaited`: groups that join later, by name. `now`: milliseconds since the epoch.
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
  return nodes.map(({ name, role, group, region, peerId }) => {
    const pod = byName.get(podName(testnet.metadata.name, name))
    const finding = pod && findings.get(pod.metadata.name)
    const answer = rounds.latest.get(name)
    const status = answer?.status ?? rounds.earlier.get(name)?.status
    const joins = awaited.get(group)
    const silent = answer !== undefined && status === undefined && !isTwin({ role })
    const state = joins ? 'not-joined' : stateOf(testnet.spec.suspend, pod, finding, silent)
    const ip = pod?.status?.podIP
    return {
      name,
      role,
      group,
      region,
      state,
      ...reportedView(status),
      restarts: (pod && nodeContainer(pod)?.restartCount) ?? 0,
      peerId,
      url: ip ? `http://${ip.includes(':') ? `[${ip}]` : ip}:${ports.http}` : '',
      pod: pod?.metadata.name ?? '',
      machine: pod?.spec?.nodeName ?? '',
      reason: joins
        ? joinText(joins)
        : state === 'ready'
          ? isTwin({ role })
            ? TWIN_NOTE
            : ''
          : (answer?.status?.storeFailure ?? reasonOf(state, finding, answer)),
    }
  })
}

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
