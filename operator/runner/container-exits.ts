// Collects the ends of the nodes' containers. Pure: pods and times are arguments.
import { type EndRequest, isCrash, type ProcessExit, readExits } from '../../api/node-exit.ts'
import type { NodeExit } from '../../chaos/record.ts'
import type { Pod } from '../runtime/resource.ts'
import { isTerminating, nodeContainer } from '../testnet/pods.ts'

const MAX_EXITS_OF_NODE = 64
/** A kubelet reports an end within this time after the request: the grace period of a pod without a client, and its own delay. */
const REPORTED_WITHIN_MS = 45_000
/** The exit code of a container that SIGKILL has ended. */
const KILLED = 137

interface PendingEnd extends EndRequest {
  /** The image that the pod was given. */
  readonly image?: string | undefined
}

export class ContainerExits {
  readonly #exits = new Map<string, readonly NodeExit[]>()
  /** Holds for each node the requests whose end has not been reported yet. */
  readonly #requested = new Map<string, readonly PendingEnd[]>()
  readonly #stopsWithinMs: number

  /** `stopsWithinMs`: how long a client may take to shut down. */
  constructor(stopsWithinMs = 0) {
    this.#stopsWithinMs = stopsWithinMs
  }

  get all(): NodeExit[] {
    return [...this.#exits.values()].flat()
  }

  /**
   * Notes that the runner is ending the node's process, with this signal if that is known, or by giving it this image. Returns a
   * function that takes this back.
   */
  expect(node: string, now: number, signal?: 'SIGTERM' | 'SIGKILL', image?: string): () => void {
    const request: PendingEnd = { askedBy: 'experiment', at: now, sent: signal && [signal], image }
    this.#requested.set(node, [...this.#pending(node, now), request])
    return () => this.#forget(node, request)
  }

  /** Collects the end that a change of the pod reports. It gets the time `now`, because the kubelet has another clock. */
  update(node: string, before: Pod, after: Pod, now: number): void {
    if (isTerminating(after) || before.metadata.uid !== after.metadata.uid) {
      this.#requested.delete(node)
      return
    }
    this.#collect(node, before, after, now)
    const { containerID, image = '', state } = nodeContainer(after) ?? {}
    if (!state?.running || containerID === nodeContainer(before)?.containerID) return
    // A swap ends nothing where the old release had ended by itself. It must not explain a crash of the new one.
    const swap = this.#pending(node, now).find(request => request.image && `/${image}`.endsWith(`/${request.image}`))
    this.#forget(node, swap)
  }

  #collect(node: string, before: Pod, after: Pod, now: number): void {
    const known = endsOf(before).map(idOf)
    const end = endsOf(after)[0]
    if (!end || known.includes(idOf(end))) return
    const pending = this.#pending(node, now)
    if (end.reason === 'OOMKilled' && pending.every(({ sent }) => !sent?.includes('SIGKILL'))) {
      this.add(node, { at: now, code: null, reason: 'was killed because it needed too much memory' })
      return
    }
    const isKilled = end.exitCode === KILLED
    const read = (request?: EndRequest): ProcessExit[] => {
      const how = isKilled && request ? { code: null, signal: 'SIGKILL' } : { code: end.exitCode, signal: null }
      return readExits({ at: now, ...how }, end.message?.trim().split('\n') ?? [], request)
    }
    // A request may have found nothing to end, so the end belongs to one that explains it.
    const request = pending.find(({ sent }) => !sent || sent.includes('SIGKILL') === isKilled) ?? pending[0]
    this.#forget(node, request)
    // An earlier runner may have asked for nothing, so it explains only a kill or a clean shutdown.
    const [doubted] = request && !request.sent && !isKilled ? read({ ...request, sent: ['SIGTERM'] }) : []
    this.add(node, ...read(doubted && (!doubted.sent || isCrash(doubted)) ? undefined : request))
  }

  add(node: string, ...exits: readonly ProcessExit[]): void {
    const all = [...(this.#exits.get(node) ?? []), ...exits.map(exit => ({ node, ...exit }))]
    this.#exits.set(node, all.slice(-MAX_EXITS_OF_NODE))
  }

  #forget(node: string, request: EndRequest | undefined): void {
    this.#requested.set(node, this.#requested.get(node)?.filter(other => other !== request) ?? [])
  }

  #pending(node: string, now: number): PendingEnd[] {
    return (this.#requested.get(node) ?? []).filter(({ at }) => now - at < REPORTED_WITHIN_MS + this.#stopsWithinMs)
  }
}

/** Returns the newest first. */
function endsOf(pod: Pod) {
  const { state, lastState } = nodeContainer(pod) ?? {}
  return [state?.terminated, lastState?.terminated].filter(end => end !== undefined)
}

const idOf = ({ containerID, finishedAt }: ReturnType<typeof endsOf>[number]): string => `${containerID ?? finishedAt}`
