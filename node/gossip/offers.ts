// Tracks the items that peers offer by id. Each item is fetched once, from one peer at a time, and from the next peer
// when that fails. An item is settled once this node has it.
// Source: CasperLabs' specification, "Deploy Gossiping", which gossips deploys (transactions) as it does blocks.
// Transactions need no order, so this simpler scheme is enough.

import { dropOldest } from '../../foundation/bounded-map.ts'
import type { PeerId } from '../port/stack.ts'

/** The remembered settled items cover minutes of a busy network. */
export const MAX_SETTLED = 65_536
/** The most items in progress. Further offers are answered as known, and those items arrive in another way. */
export const MAX_COMING = 32_768
/** The most peers that are remembered as holders of one item. */
export const MAX_OFFERING_PEERS = 8

interface PendingItem {
  /** The peers that offered it. */
  readonly holders: PeerId[]
  /** How many of them were asked. */
  asked: number
}

export class Offers {
  readonly #pending = new Map<string, PendingItem>()
  /** When each was settled; the oldest are forgotten first. */
  readonly #settled = new Map<string, number>()

  get size(): number {
    return this.#pending.size
  }

  /**
   * Notes an offer. `isNew` says that some items are not settled yet, and `fetch` lists those to fetch from this peer.
   */
  offered(peer: PeerId, items: readonly string[]): { readonly isNew: boolean; readonly fetch: readonly string[] } {
    let isNew = false
    const fetch: string[] = []
    for (const item of items) {
      if (this.#settled.has(item)) continue
      const coming = this.#pending.get(item)
      if (coming === undefined && this.#pending.size >= MAX_COMING) continue
      isNew = true
      if (coming === undefined) {
        this.#pending.set(item, { holders: [peer], asked: 1 })
        fetch.push(item)
      } else if (coming.holders.length < MAX_OFFERING_PEERS && !coming.holders.includes(peer)) coming.holders.push(peer)
    }
    return { isNew, fetch }
  }

  /** Returns when the item was last settled, or undefined if it never was or has been forgotten. */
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
      const coming = this.#pending.get(item)
      const peer = coming?.holders[coming.asked++]
      if (peer === undefined) this.#pending.delete(item)
      else next.set(peer, [...(next.get(peer) ?? []), item])
    }
    return next
  }

  /** Notes that this node has the items. Returns the peers that are known to have all of them. */
  settle(items: readonly string[], now: number): PeerId[] {
    const holders = this.release(items)
    for (const item of items) {
      this.#settled.delete(item)
      this.#settled.set(item, now)
    }
    dropOldest(this.#settled, MAX_SETTLED)
    return holders
  }

  /** Stops fetching the items, but accepts later offers of them. Returns the peers that are known to have them all. */
  release(items: readonly string[]): PeerId[] {
    const counts = new Map<PeerId, number>()
    for (const item of items) {
      for (const peer of this.#pending.get(item)?.holders ?? []) counts.set(peer, (counts.get(peer) ?? 0) + 1)
      this.#pending.delete(item)
    }
    return [...counts].filter(([, count]) => count === items.length).map(([peer]) => peer)
  }
}
