// Limits the rate of each peer's messages. Messages beyond the rate are dropped and lower the peer's score.

import { type Rate, RateLimiter } from '../../foundation/async/rate-limiter.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import type { PeerId } from '../port/stack.ts'
import { MAX_RATED_PEERS } from './limits.ts'

/** Time between two reports of a peer that is slightly too fast. */
const REPORT_INTERVAL_MS = 1_000

/** Messages of a peer that were dropped since it was last reported. */
interface Excess {
  readonly reportedAt: number
  /** The excess, as a multiple of the allowed burst. */
  bursts: number
}

export class MessageRates<Kind extends string> {
  readonly #rates: Readonly<Record<Kind, Rate>>
  readonly #limiters: ReadonlyMap<string, RateLimiter<PeerId>>
  readonly #now: () => number
  readonly #onFlood: (peer: PeerId) => void
  /** Peers that were too fast, the latest at the end. */
  readonly #excesses = new RecentMap<PeerId, Excess>(MAX_RATED_PEERS)

  /** `onFlood` is called at most once a second for a peer, and once more for every whole burst beyond its rate. */
  constructor(rates: Readonly<Record<Kind, Rate>>, now: () => number, onFlood: (peer: PeerId) => void) {
    const limiters = Object.entries<Rate>(rates).map(
      ([kind, rate]) => [kind, new RateLimiter<PeerId>(rate, MAX_RATED_PEERS)] as const,
    )
    this.#rates = rates
    this.#limiters = new Map(limiters)
    this.#now = now
    this.#onFlood = onFlood
  }

  /** Counts a message. Returns false if the peer is beyond its rate, and the caller must then drop the message. */
  take(kind: Kind, peer: PeerId, cost = 1): boolean {
    const now = this.#now()
    if (required(this.#limiters.get(kind), 'the rate of', kind).take(peer, now, cost)) return true
    this.#exceeded(peer, cost / this.#rates[kind].burst, now)
    return false
  }

  /** Adds a dropped message to the peer's excess, and calls `onFlood` when a report is due. */
  #exceeded(peer: PeerId, bursts: number, now: number): void {
    const past = this.#excesses.get(peer) ?? { reportedAt: Number.NEGATIVE_INFINITY, bursts: 0 }
    past.bursts += bursts
    const isDue = now - past.reportedAt >= REPORT_INTERVAL_MS || past.bursts >= 1
    this.#excesses.set(peer, isDue ? { reportedAt: now, bursts: 0 } : past)
    if (isDue) this.#onFlood(peer)
  }
}
