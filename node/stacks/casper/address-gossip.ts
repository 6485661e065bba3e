// Node discovery: every node gossips its own address from time to time, and nodes that receive it connect to it.
import { RecentMap } from '../../../foundation/bounded-map.ts'
import type { Rng } from '../../../foundation/math/random.ts'
import type { PeerId, StackEvents, ValidationResult } from '../../port/stack.ts'
import { openRecord } from '../address-record.ts'

/**
 * The time between announcements while new peers connect: they lack our address, and other nodes may receive it
 * through them.
 */
const EAGER_INTERVAL_MS = 2_000
/** The time between announcements when nothing changes; casper-node's default. */
const CALM_ADDRESS_INTERVAL_MS = 30_000
/** Intervals vary by this fraction, so that nodes started together do not announce together. */
const JITTER = 0.25
/** A node whose address has not arrived for this long is no longer expected. */
const EXPECTED_MS = 3 * CALM_ADDRESS_INTERVAL_MS
/** The limit exceeds the connections that a node may have. */
const MAX_EXPECTED = 4_096

export interface AddressGossipInit {
  readonly self: PeerId
  /** Gossips a fresh record of our own address. */
  readonly announce: () => void
  readonly isConnected: (peer: PeerId) => boolean
  readonly events: Pick<StackEvents, 'onDiscovered' | 'onMisbehaviour'>
  readonly now: () => number
  readonly rng: Rng
}

export class AddressGossip {
  readonly #init: AddressGossipInit
  /** When the address of each other node last arrived, the oldest first. */
  readonly #seenAt = new RecentMap<PeerId, number>(MAX_EXPECTED)
  #nextAt = Number.POSITIVE_INFINITY
  #announcedAt = Number.NEGATIVE_INFINITY

  constructor(init: AddressGossipInit) {
    this.#init = init
  }

  /** Announces our address soon, because a new peer has connected. */
  joined(): void {
    this.#nextAt = Math.min(this.#nextAt, this.#announcedAt + EAGER_INTERVAL_MS)
  }

  tick(): void {
    const { now, rng, announce } = this.#init
    if (now() < this.#nextAt) return
    this.#announcedAt = now()
    this.#nextAt = now() + CALM_ADDRESS_INTERVAL_MS * (1 + JITTER * (2 * rng() - 1))
    announce()
  }

  /** Validates an address record that arrived by gossip, and reports it to the node. */
  async onAddress(record: Uint8Array, from: PeerId): Promise<ValidationResult> {
    const { self, events, now } = this.#init
    const address = await openRecord(record)
    if (address === null) {
      events.onMisbehaviour(from, 'invalid-record')
      return 'reject'
    }
    if (address.id === self) return 'ignore'
    this.#seenAt.set(address.id, now())
    events.onDiscovered([address], 'exchange', from)
    return 'accept'
  }

  /** Whether every recently announced node is connected, so that a broadcast reaches all. False if there is none. */
  get isComplete(): boolean {
    const { now, isConnected } = this.#init
    for (const [peer, at] of this.#seenAt) {
      if (now() - at > EXPECTED_MS) this.#seenAt.delete(peer)
      else if (!isConnected(peer)) return false
    }
    return this.#seenAt.size > 0
  }
}
