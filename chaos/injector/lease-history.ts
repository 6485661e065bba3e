import { span } from '../../foundation/text/format.ts'

/**
 * Tracks the leases of one link rule at one node, to find out whether the rule lapsed. Times are milliseconds since the
 * epoch.
 */
export class LeaseHistory {
  #endsAt: number
  /** This is the first gap between the end of a lease and its late renewal. */
  #gap: { readonly from: number; readonly to: number } | undefined

  constructor(endsAt: number) {
    this.#endsAt = endsAt
  }

  /** Notes that the kernel has received a lease until `endsAt`, at the latest at `now`. */
  renewed(endsAt: number, now: number): void {
    if (now > this.#endsAt) this.#gap ??= { from: this.#endsAt, to: now }
    this.#endsAt = endsAt
  }

  /**
   * Says for how long the rule had lapsed before it was lifted, or returns undefined if it had not. A lease that runs
   * out after `liftedAt`, while a busy machine is still lifting the rule, does not count.
   */
  whyLapsed(liftedAt: number): string | undefined {
    const { from, to } = this.#gap ?? { from: this.#endsAt, to: liftedAt }
    const gapMs = Math.min(to, liftedAt) - from
    if (gapMs <= 0) return undefined
    return `the kernel was without its rules for ${span(gapMs)}, because they were not renewed in time`
  }
}
