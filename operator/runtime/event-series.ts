// Decides which Kubernetes events are written. Repeats of an event are counted in one *series*, and a token bucket
// limits the writes for each object. Pure, except for its own bounded tables.
import { RecentMap } from '../../foundation/bounded-map.ts'

export interface ObjectEvent {
  /** Uid of the object that the event is about. */
  readonly uid: string
  readonly type: 'Normal' | 'Warning'
  /** The reason is one word in CamelCase. */
  readonly reason: string
  /** A text for people; 1,024 bytes are kept. */
  readonly note: string
}

/** At most this many series of events are remembered. */
export const MAX_SERIES = 1_024
/** A series ends after so long without a new event, as in client-go. */
export const SERIES_MS = 6 * 60_000
/**
 * This many events about one object may be written at once. After that, one more is allowed every REFILL_MS, as in
 * client-go.
 */
export const BURST = 25
export const REFILL_MS = 300_000
/** A series is written again when it has grown by this factor, which keeps the writes few. */
const GROWTH = 2

/**
 * `id` and `at` identify the series. `hold` means that the repeat is counted but not written yet, and `drop` means that
 * the rate limit forbids the write.
 */
export type EventDecision =
  | { readonly kind: 'create'; readonly id: number; readonly at: number }
  | { readonly kind: 'update'; readonly id: number; readonly at: number; readonly count: number }
  | { readonly kind: 'hold' }
  | { readonly kind: 'drop' }

interface Series {
  readonly id: number
  readonly at: number
  lastAt: number
  count: number
  writtenCount: number
}

export class EventSeries {
  readonly #series = new RecentMap<string, Series>(MAX_SERIES)
  readonly #tokens = new RecentMap<string, { left: number; at: number }>(MAX_SERIES)
  readonly #burst: number
  #next = 0

  constructor(burst = BURST) {
    this.#burst = burst
  }

  get size(): number {
    return this.#series.size
  }

  /** Records the event, and returns whether and how to write it. `now` is in milliseconds. */
  take({ uid, type, reason, note }: ObjectEvent, now: number): EventDecision {
    const key = JSON.stringify([uid, type, reason, note])
    const known = this.#series.get(key)
    if (known && now - known.lastAt < SERIES_MS) {
      known.count++
      known.lastAt = now
      this.#series.set(key, known)
      if (known.count < known.writtenCount * GROWTH) return { kind: 'hold' }
      if (!this.#spendToken(uid, now)) return { kind: 'drop' }
      known.writtenCount = known.count
      return { kind: 'update', id: known.id, at: known.at, count: known.count }
    }
    if (!this.#spendToken(uid, now)) return { kind: 'drop' }
    const series: Series = { id: this.#next++, at: now, lastAt: now, count: 1, writtenCount: 1 }
    this.#series.set(key, series)
    return { kind: 'create', id: series.id, at: series.at }
  }

  /** Takes one token from the object's bucket. Returns false if the bucket is empty. */
  #spendToken(uid: string, now: number): boolean {
    const before = this.#tokens.get(uid) ?? { left: this.#burst, at: now }
    const left = Math.min(this.#burst, before.left + (now - before.at) / REFILL_MS)
    const spent = left >= 1
    this.#tokens.set(uid, { left: spent ? left - 1 : left, at: now })
    return spent
  }
}
