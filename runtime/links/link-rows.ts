// The link rules (`LinkRow`) that a node applies in userspace. Each ends by the node's own clock, without another
// request.
import type { LinkClass, LinkRow } from '../../api/control/link.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'
import { type ByteCounts, noBytes } from './byte-counter.ts'
import { type LinkDirection, type LinkEffect, LinkTable, type Remote, type RowEntry } from './table.ts'

export interface LinkRowsOptions {
  /** The host at which this node listens. Peers on the same host are told apart by their peer ids. */
  readonly ownHost: string
  /** Links that are always in force (standing.ts). */
  readonly standing?: readonly LinkClass[]
  /** Called when a link rule is applied, replaced or ended: the node's `faults` event. */
  readonly onRow?: (id: string, change: 'applied' | 'replaced' | 'ended') => void
}

export class LinkRows {
  readonly #table: LinkTable
  readonly #onRow: NonNullable<LinkRowsOptions['onRow']>
  readonly #listeners = new Set<() => void>()
  /** The byte counts of all connections since the node started, by direction. */
  readonly totals: Readonly<Record<LinkDirection, ByteCounts>> = { in: noBytes(), out: noBytes() }
  readonly #leases = new LeaseKeeper({ undo: (_, id) => this.remove(id), unref: true })

  constructor(options: LinkRowsOptions) {
    this.#table = new LinkTable(options.ownHost, options.standing ?? [])
    this.#onRow = options.onRow ?? (() => {})
  }

  /** Replaces the links that are always in force. */
  stand(standing: readonly LinkClass[]): void {
    this.#table.stand(standing)
    this.#changed()
  }

  /**
   * Applies or replaces a link rule.
   * @throws RowRefused, as `LinkTable.apply` does.
   */
  apply(row: LinkRow): 'applied' | 'replaced' {
    const change = this.#table.apply(row, Date.now())
    this.#leases.keep(row.id, undefined, row.endsAt)
    this.#onRow(row.id, change)
    this.#changed()
    return change
  }

  /** Ends a link rule now. Returns its last counters, undefined when no link rule has that id. */
  remove(id: string): FaultStatus | undefined {
    const status = this.#table.remove(id, Date.now())
    if (!status) return undefined
    this.#leases.forget(id)
    this.#onRow(id, 'ended')
    this.#changed()
    return status
  }

  /**
   * Ends every link rule from the administration port; the standing links stay. Returns the link rules' last counters.
   */
  clear(): FaultStatus[] {
    return this.#table.rowIds.flatMap(id => this.remove(id) ?? [])
  }

  status(options?: { readonly ended?: boolean }): FaultStatus[] {
    return this.#table.status(options)
  }

  find(id: string): FaultStatus | undefined {
    return this.#table.find(id)
  }

  effect(remote: Remote, direction: LinkDirection): LinkEffect {
    return this.#table.effect(remote, direction)
  }

  /** `listener` is called after any link rule began, changed or ended. Returns the function that unsubscribes it. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** The number of connections and other listeners. It is 0 when every connection is closed. */
  get subscribers(): number {
    return this.#listeners.size
  }

  /** Notes that bytes were delivered. If a drop was in force, they count as leaked, which must never happen. */
  delivered(entries: readonly RowEntry[], direction: LinkDirection, bytes: number): void {
    const holding = entries.filter(({ does }) => does === 'heldBytes')
    for (const { counts } of holding) counts.leakedBytes += bytes
    if (holding.length > 0) this.totals[direction].leakedBytes += bytes
  }

  /** Stops the timers. Link rules in force stay as they are. */
  stop(): void {
    this.#leases.stop()
    this.#listeners.clear()
  }

  #changed(): void {
    for (const listener of [...this.#listeners]) listener()
  }
}
