// The link rows in force on this node. They end by the node's own clock, without another request.
import type { LinkClass, LinkRow } from '../../api/control/link.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'
import { type ByteCounts, noBytes } from './byte-counter.ts'
import { type LinkDirection, type LinkEffect, LinkTable, type Remote, type RowEntry } from './table.ts'

export interface LinkRowsOptions {
  /** Host this node listens on; peers on the same host are told apart by peer id. */
  readonly ownHost: string
  /** Links that are always in force (standing.ts). */
  readonly standing?: readonly LinkClass[]
  /** Called when a row is applied, replaced or ended: the node's `faults` event. */
  readonly onRow?: (id: string, change: 'applied' | 'replaced' | 'ended') => void
}

export class LinkRows {
  readonly #table: LinkTable
  readonly #onRow: NonNullable<LinkRowsOptions['onRow']>
  readonly #listeners = new Set<() => void>()
  /** Bytes of all connections since the node started, by direction. */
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

  /** Takes a row. @throws RowRefused (see LinkTable.apply) */
  apply(row: LinkRow): 'applied' | 'replaced' {
    const change = this.#table.apply(row, Date.now())
    this.#leases.keep(row.id, undefined, row.endsAt)
    this.#onRow(row.id, change)
    this.#changed()
    return change
  }

  /** Ends a row now. Returns its last counters, undefined when no row has that id. */
  remove(id: string): FaultStatus | undefined {
    const status = this.#table.remove(id, Date.now())
    if (!status) return undefined
    this.#leases.forget(id)
    this.#onRow(id, 'ended')
    this.#changed()
    return status
  }

  /** Ends every row from the administration port; the standing links stay. Returns the rows' last counters. */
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

  /** `listener` is called after any row began, changed or ended. Returns the function that unsubscribes it. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Connections and other listeners; 0 when every connection is closed. */
  get subscribers(): number {
    return this.#listeners.size
  }

  /** Counts delivered bytes. They are leaked when a drop was in force, which must not happen. */
  delivered(entries: readonly RowEntry[], direction: LinkDirection, bytes: number): void {
    const holding = entries.filter(({ does }) => does === 'heldBytes')
    for (const { counts } of holding) counts.leakedBytes += bytes
    if (holding.length > 0) this.totals[direction].leakedBytes += bytes
  }

  /** Stops the timers. Rows in force stay as they are. */
  stop(): void {
    this.#leases.stop()
    this.#listeners.clear()
  }

  #changed(): void {
    for (const listener of [...this.#listeners]) listener()
  }
}
