// The state of a work queue, without timers and workers. Pure, except for its own tables. A key is in the queue at most
// once and never processed by two workers; a key that is added while it is being processed is processed
// again afterwards.

import { type Backoff, retryDelayMs } from '../../foundation/async/backoff.ts'
import type { Rng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import { reconcileBackoff } from './backoff.ts'

export class QueueState {
  readonly #backoff: Backoff
  /** Queued keys, oldest first, with the time each was added. */
  readonly #ready = new Map<string, number>()
  /** The queued keys that were small when they were queued. */
  readonly #small = new Set<string>()
  readonly #isSmall: (key: string) => boolean
  /** Keys being processed, with the time each was taken. */
  readonly #working = new Map<string, number>()
  /** Keys that were added while being processed. */
  readonly #again = new Set<string>()
  /** Keys that are due later, each with the earliest requested time. */
  readonly #delayed = new Map<string, number>()
  readonly #failures = new Map<string, number>()

  /** `isSmall` says whether a key needs few writes. The controller reserves one worker for such keys. */
  constructor(backoff: Backoff = reconcileBackoff, isSmall: (key: string) => boolean = () => true) {
    this.#backoff = backoff
    this.#isSmall = isSmall
  }

  get depth(): number {
    return this.#ready.size
  }

  get working(): ReadonlyMap<string, number> {
    return this.#working
  }

  get delayed(): number {
    return this.#delayed.size
  }

  failures(key: string): number {
    return this.#failures.get(key) ?? 0
  }

  /** Queues the key. Returns false if it was already queued. */
  add(key: string, now: number): boolean {
    if (this.#working.has(key)) {
      if (this.#again.has(key)) return false
      this.#again.add(key)
      return true
    }
    if (this.#ready.has(key)) return false
    // A later due time stays, because it was requested separately.
    this.#enqueue(key, now)
    return true
  }

  #enqueue(key: string, now: number): void {
    this.#ready.set(key, now)
    if (this.#isSmall(key)) this.#small.add(key)
  }

  /** Schedules the key for the time `due`, unless it is already due earlier. All times are monotonic milliseconds. */
  addAt(key: string, due: number): void {
    const before = this.#delayed.get(key)
    if (before === undefined || due < before) this.#delayed.set(key, due)
  }

  /** Queues the keys that are due; returns their number. */
  wake(now: number): number {
    let added = 0
    for (const [key, due] of this.#delayed) {
      if (due > now) continue
      this.#delayed.delete(key)
      if (this.add(key, now)) added++
    }
    return added
  }

  /** When the next delayed key is due, or undefined if there is none. */
  get nextDue(): number | undefined {
    let next: number | undefined
    for (const due of this.#delayed.values()) if (next === undefined || due < next) next = due
    return next
  }

  /** Takes the next key for a worker, and returns it with the time that it has waited. */
  take(now: number, onlySmall = false): { key: string; waitedMs: number } | undefined {
    for (const key of onlySmall ? this.#small : this.#ready.keys()) {
      const since = required(this.#ready.get(key), 'the queued key', key)
      this.#ready.delete(key)
      this.#small.delete(key)
      this.#working.set(key, now)
      return { key, waitedMs: now - since }
    }
    return undefined
  }

  /** Marks the key as processed, and queues it again if it was added in the meantime. */
  done(key: string, now: number): void {
    this.#working.delete(key)
    if (this.#again.delete(key)) this.#enqueue(key, now)
  }

  /** Schedules a failed key again after a backoff, and returns the backoff in milliseconds. */
  retry(key: string, now: number, rng: Rng): number {
    const failures = this.failures(key) + 1
    this.#failures.set(key, failures)
    const pause = retryDelayMs(this.#backoff, failures, rng)
    this.addAt(key, now + pause)
    return pause
  }

  /** Resets the backoff of the key. */
  forget(key: string): void {
    this.#failures.delete(key)
  }
}
