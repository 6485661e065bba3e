// Decides when a node next searches for peers. It searches often ("eager") while it wants more peers and finds some,
// and otherwise rarely ("calm"). The times are random, so that not all nodes search at the same moment.

import { dropOldest } from '../../foundation/bounded-map.ts'
import type { Rng } from '../../foundation/math/random.ts'

export const EAGER_INTERVAL_MS = 2_000
export const CALM_INTERVAL_MS = 30_000
/** Searches are spread by this fraction, so that nodes started together do not ask together. */
const JITTER = 0.25
const MAX_MET = 256

export class SearchPace {
  readonly #met = new Set<string>()
  #nextAt = 0
  #eagerMs = EAGER_INTERVAL_MS

  /**
   * Tells whether a search is due. `eager` says that the node wants more peers. Each eager search that finds no new
   * peer doubles the wait, up to the calm interval, because a small testnet may have no more peers.
   */
  due(now: number, eager: boolean, rng: Rng): boolean {
    if (now < this.#nextAt) return false
    const interval = eager ? this.#eagerMs : CALM_INTERVAL_MS
    this.#eagerMs = eager ? Math.min(2 * this.#eagerMs, CALM_INTERVAL_MS) : EAGER_INTERVAL_MS
    this.#nextAt = now + interval * (1 + JITTER * (2 * rng() - 1))
    return true
  }

  /**
   * Brings the next search forward to `at`, because a new peer may know others. A peer that only returns has already
   * been asked.
   */
  hasten(at: number, peer: string): void {
    if (this.#met.has(peer)) return
    dropOldest(this.#met.add(peer), MAX_MET)
    this.#nextAt = Math.min(this.#nextAt, at)
    this.#eagerMs = EAGER_INTERVAL_MS
  }
}
