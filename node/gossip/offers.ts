// Items that peers offer by id. Each is fetched once, from one peer at a time, and from the next one when that fails.
// Source: CasperLabs' specification, "Deploy Gossiping", which gossips deploys as it does blocks. They need no order, so
// this is enough.

import { dropOldest } from '../../foundation/bounded-map.ts'
import type { PeerId } from '../port/stack.ts'

/** Settled items remembered: minutes of a busy network. */
export const MAX_SETTLED = 65_536
/** Items in progress. Further offers are answered as known; those items arrive in another way. */
export const MAX_COMING = 32_768
/** Peers remembered to have an item. */
export const MAX_OFFERING_PEERS = 8

interface PendingItem {
  /** The peers that offered it. */
  readonly holders: PeerId[]
  /** How many of them were asked. */
  asked: number
}

export class Offers {
  readonly #coming = new Map<string, PendingItem>()
  /** When each was settled; the oldest are forgotten first. */
  readonly #settled = new Map<string, number>()

  get size(): number {
    return this.#coming.size
  }

  /** `isNew`: some of the items are not settled yet. `fetch`: those to fetch from this peer, because no other is asked. */
  offered(peer: PeerId, items: readonly string[]): { readonly isNew: boolean; readonly fetch: readonly string[] } {
    let isNew = false
    const fetch: string[] = []
    for (const item of items) {
      if (this.#settled.has(item)) continue
      const coming = this.#coming.get(item)
      if (coming === undefined && this.#coming.size >= MAX_COMING) continue
      isNew = true
      if (coming === undefined) {
        this.#coming.set(item, { holders: [peer], asked: 1 })
        fetch.push(item)
      } else if (coming.holders.length < MAX_OFFERING_PEERS && !coming.holders.includes(peer)) coming.holders.push(peer)
    }
    return { isNew, fetch }
  }

  /** When the item was last settled; undefined when it was not, or long ago. */
  settledAt(item: string): number | undefined {
    return this.#settled.get(item)
  }

  /**
   * A peer did not send these. Returns the next peers to ask; items without another source are dropped, and may be
   * offered again.
   */
  missed(items: readonly string[]): ReadonlyMap<PeerId, readonly string[]> {
    const next = new Map<PeerId, string[]>()
    for (const item of items) {
      const coming = this.#coming.get(item)
      const peer = coming?.holders[coming.asked++]
      if (peer === undefined) this.#coming.delete(item)
      else next.set(peer, [...(next.get(peer) ?? []), item])
    }
    return next
  }

  /** This node has the items. Returns the peers that are known to have all of them. */
  settle(items: readonly string[], now: number): PeerId[] {
    const holders = this.release(items)
    for (const item of items) {
      this.#settled.delete(item)
      this.#settled.set(item, now)
    }
    dropOldest(this.#settled, MAX_SETTLED)
    return holders
  }

  /** As `settle`, but the items may be offered again. */
  release(items: readonly string[]): PeerId[] {
    const counts = new Map<PeerId, number>()
    for (const item of items) {
      for (const peer of this.#coming.get(item)?.holders ?? []) counts.set(peer, (counts.get(peer) ?? 0) + 1)
      this.#coming.delete(item)
    }
    return [...counts].filter(([, count]) => count === items.length).map(([peer]) => peer)
  }
}
