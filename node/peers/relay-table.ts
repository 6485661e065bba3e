// Chooses which connected peers to ask for a hole punch with a node behind NAT. Such a relay must be connected to both.
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { PeerId, PeerInfo } from '../port/stack.ts'

/** A relay that failed is not asked for the same node again within this time, unless it has reconnected. */
export const RELAY_REST_MS = 4_000
/** The table has room for as many nodes as the address book. */
const MAX_TARGETS = 2_048
/** The most reports and failures that are kept for one node. */
const MAX_RELAYS = 16

interface RelayEntry {
  /** Peers that reported the node's address. Most stacks pass on only the addresses of their own peers. */
  readonly reporters: Map<PeerId, true>
  readonly failedAt: Map<PeerId, number>
}

type ConnectedPeer = Pick<PeerInfo, 'id' | 'connectedAt'>

export class RelayTable {
  readonly #known = new Map<PeerId, RelayEntry>()
  readonly #isReachable: (peer: PeerId) => boolean

  constructor(isReachable: (peer: PeerId) => boolean) {
    this.#isReachable = isReachable
  }

  reported(target: PeerId, by: PeerId): void {
    renew(this.#entryOf(target).reporters, by, true, MAX_RELAYS)
  }

  failed(target: PeerId, relay: PeerId, now: number): void {
    renew(this.#entryOf(target).failedAt, relay, now, MAX_RELAYS)
  }

  /**
   * The relays to ask now: peers that reported the node, then reachable peers, which have the most connections. Those
   * that have failed come last, in the order of their failures.
   */
  choose(target: PeerId, connected: readonly ConnectedPeer[], now: number): PeerId[] {
    const known = this.#known.get(target)
    const hasReported = ({ id }: ConnectedPeer): boolean => known?.reporters.has(id) ?? false
    const sinceFailureMs = ({ id, connectedAt }: ConnectedPeer): number => {
      const at = known?.failedAt.get(id)
      return at === undefined || at < connectedAt ? Number.MAX_SAFE_INTEGER : now - at
    }
    return connected
      .filter(peer => (hasReported(peer) || this.#isReachable(peer.id)) && sinceFailureMs(peer) >= RELAY_REST_MS)
      .sort((a, b) => sinceFailureMs(b) - sinceFailureMs(a) || Number(hasReported(b)) - Number(hasReported(a)))
      .map(({ id }) => id)
  }

  #entryOf(target: PeerId): RelayEntry {
    const known = this.#known.get(target) ?? { reporters: new Map(), failedAt: new Map() }
    renew(this.#known, target, known, MAX_TARGETS)
    return known
  }
}

/** Sets the entry as the newest of the map, and drops the oldest entries beyond `max`. */
function renew<Value>(map: Map<PeerId, Value>, peer: PeerId, value: Value, max: number): void {
  map.delete(peer)
  map.set(peer, value)
  dropOldest(map, max)
}
