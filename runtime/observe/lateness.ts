// Measures how late timers fire, which shows that the event loop or the machine was busy. It sets one timer after
// another, and remembers the delay of each recent firing (a *tick*).

import { lateness } from '../../api/observing/observation.ts'

export class Lateness {
  #ticks: readonly { readonly at: number; readonly lateMs: number }[] = []
  readonly #now: () => number
  #timer: NodeJS.Timeout | undefined
  #due = 0

  /** `now` runs forward, in milliseconds. */
  constructor(now: () => number) {
    this.#now = now
    this.#wait()
  }

  /** The worst delay of a timer in the last seconds. A timer that is overdue now counts too. */
  get worstMs(): number {
    return this.worstSince(Number.NEGATIVE_INFINITY)
  }

  /** Returns `worstMs` without the part of any delay that lies before this time. */
  worstSince(from: number): number {
    const now = this.#now()
    const ticks = [...this.#recentTicks(), { at: now, lateMs: now - this.#due }]
    return Math.max(0, ...ticks.map(({ at, lateMs }) => Math.min(lateMs, at - from)))
  }

  stop(): void {
    clearTimeout(this.#timer)
  }

  #wait(): void {
    this.#due = this.#now() + lateness.tickMs
    this.#timer = setTimeout(() => this.#tick(), lateness.tickMs).unref()
  }

  #recentTicks() {
    const since = this.#now() - lateness.shownMs
    return this.#ticks.filter(({ at }) => at > since)
  }

  #tick(): void {
    const at = this.#now()
    this.#ticks = [...this.#recentTicks(), { at, lateMs: at - this.#due }]
    this.#wait()
  }
}
