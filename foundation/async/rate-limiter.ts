// Limits rates with the generic cell rate algorithm (ITU-T I.371), which behaves like a token bucket. It stores one
// number for each key, the "theoretical arrival time": the time at which the bucket of that key will be full again.
import { dropOldest } from '../bounded-map.ts'

export interface Rate {
  /** So many items are allowed per second in the long run. */
  readonly perSecond: number
  /** So many items are allowed at the same moment. */
  readonly burst: number
}

/**
 * Limits the rate of each key separately. It remembers at most `maxKeys` keys and forgets the least recently used one
 * first. A key that was forgotten gets its whole burst again.
 */
export class RateLimiter<Key> {
  readonly #intervalMs: number
  readonly #toleranceMs: number
  readonly #maxKeys: number
  /** Holds the theoretical arrival time of each key. The least recently used key is first. */
  readonly #arrivals = new Map<Key, number>()

  constructor(rate: Rate, maxKeys: number) {
    this.#intervalMs = 1_000 / rate.perSecond
    this.#toleranceMs = this.#intervalMs * rate.burst
    this.#maxKeys = maxKeys
  }

  get size(): number {
    return this.#arrivals.size
  }

  /**
   * Takes `cost` items if the limit allows it. Otherwise returns false and changes nothing. `now` is in milliseconds.
   */
  take(key: Key, now: number, cost = 1): boolean {
    if (this.waitMs(key, now, cost) > 0) return false
    this.book(key, now, cost)
    return true
  }

  /**
   * Returns the milliseconds until `cost` items can be taken, or 0 if they can be taken now. A cost above the burst
   * never can.
   */
  waitMs(key: Key, now: number, cost: number): number {
    return Math.max(0, this.#arrival(key, now, cost) - now - this.#toleranceMs)
  }

  /** Takes `cost` items regardless of the limit. Use it for a cost that is known only after the work is done. */
  book(key: Key, now: number, cost: number): void {
    const arrival = this.#arrival(key, now, cost)
    this.#arrivals.delete(key)
    this.#arrivals.set(key, arrival)
    dropOldest(this.#arrivals, this.#maxKeys)
  }

  /** Returns the theoretical arrival time that the key would have after taking `cost` items. */
  #arrival(key: Key, now: number, cost: number): number {
    return Math.max(this.#arrivals.get(key) ?? now, now) + cost * this.#intervalMs
  }
}
