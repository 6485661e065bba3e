import { span } from '../../foundation/text/format.ts'

/** The leases of one row at one node. Times are milliseconds since the epoch. */
export class LeaseHistory {
  #endsAt: number
  /** The first time without a lease that a renewal has ended. */
  #gap: { readonly from: number; readonly to: number } | undefined

  constructor(endsAt: number) {
    this.#endsAt = endsAt
  }

  /** Notes that the kernel has got a lease by `now`. */
  renewed(endsAt: number, now: number): void {
    if (now > this.#endsAt) this.#gap ??= { from: this.#endsAt, to: now }
    this.#endsAt = endsAt
  }

  /** Returns why the row was not in force until it was lifted. A lease that runs out while a busy machine lifts it takes nothing away. */
  whyLapsed(liftedAt: number): string | undefined {
    const { from, to } = this.#gap ?? { from: this.#endsAt, to: liftedAt }
    const gapMs = Math.min(to, liftedAt) - from
    if (gapMs <= 0) return undefined
    return `the kernel was without its rules for ${span(gapMs)}, because they were not renewed in time`
  }
}
