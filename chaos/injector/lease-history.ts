// Finds the time in which the kernel was without a row, because its lease was not renewed in time.
import type { LinkRow } from '../../api/link.ts'
import { span } from '../../foundation/format.ts'
import type { FaultStore } from '../target/target.ts'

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

/**
 * Returns the same store, whose `end` reports a lapse as a failure, also when the agent no longer answers.
 * @param placeOf identifies the network that has the node's rules now; a lease says nothing about another one
 */
export function reportingLapses(
  store: FaultStore<LinkRow>,
  placeOf: (node: string) => string | undefined,
  now: () => number = Date.now,
): FaultStore<LinkRow> {
  const rows = new Map<string, { readonly place: string | undefined; readonly leases: LeaseHistory }>()
  const leasesOf = (node: string, id: string, place = placeOf(node)): LeaseHistory | undefined => {
    const known = rows.get(`${node} ${id}`)
    return known?.place === place ? known?.leases : undefined
  }
  return {
    put: async (node, row, options) => {
      const place = placeOf(node)
      await store.put(node, row, options)
      const leases = leasesOf(node, row.id, place) ?? new LeaseHistory(row.endsAt)
      leases.renewed(row.endsAt, now())
      rows.set(`${node} ${row.id}`, { place, leases })
    },
    end: async (node, id, options) => {
      const failure = leasesOf(node, id)?.whyLapsed(options.liftedAt ?? now())
      if (failure === undefined) return await store.end(node, id, options)
      const status = await store.end(node, id, options).catch(() => undefined)
      return { id, endsAt: 0, links: [], ...status, failure }
    },
    inForce: (node, options) => store.inForce(node, options),
  }
}
