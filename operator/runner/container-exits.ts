// Collects the ends of the nodes' containers that the runner did not cause. Pure: pods and times are arguments.
import { explainExit } from '../../api/node-exit.ts'
import type { NodeExit } from '../../chaos/record.ts'
import type { Pod } from '../runtime/resource.ts'
import { isTerminating, nodeContainer } from '../testnet/pods.ts'

const MAX_EXITS_OF_NODE = 8
/** A kubelet reports an end within this time after the request: the grace period of a pod, and its own delay. */
const REPORTED_WITHIN_MS = 45_000

export class ContainerExits {
  readonly #exits = new Map<string, readonly NodeExit[]>()
  /** Holds for each node the times of requests whose end has not been reported yet. */
  readonly #requested = new Map<string, readonly number[]>()

  get all(): NodeExit[] {
    return [...this.#exits.values()].flat()
  }

  /** Notes that the runner is ending the node's process, so that its next end is not collected. */
  expect(node: string, now: number): void {
    this.#requested.set(node, [...this.#pending(node, now), now])
  }

  /** Collects the end that a change of the pod reports. It gets the time `now`, because the kubelet has another clock. */
  update(node: string, before: Pod, after: Pod, now: number): void {
    if (isTerminating(after) || before.metadata.uid !== after.metadata.uid) return
    const known = endsOf(before).map(idOf)
    const end = endsOf(after)[0]
    if (!end || known.includes(idOf(end))) return
    const pending = this.#pending(node, now)
    this.#requested.set(node, pending.slice(1))
    if (pending.length > 0) return
    const cause =
      end.reason === 'OOMKilled'
        ? { code: null, reason: 'was killed because it needed too much memory' }
        : explainExit(end.exitCode, null, end.message?.trim().split('\n') ?? [])
    this.#exits.set(node, [...(this.#exits.get(node) ?? []), { node, at: now, ...cause }].slice(-MAX_EXITS_OF_NODE))
  }

  #pending(node: string, now: number): number[] {
    return (this.#requested.get(node) ?? []).filter(at => now - at < REPORTED_WITHIN_MS)
  }
}

/** Returns the newest first. */
function endsOf(pod: Pod) {
  const { state, lastState } = nodeContainer(pod) ?? {}
  return [state?.terminated, lastState?.terminated].filter(end => end !== undefined)
}

const idOf = ({ containerID, finishedAt }: ReturnType<typeof endsOf>[number]): string => `${containerID ?? finishedAt}`
