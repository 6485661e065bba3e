// Keeps the blocks whose parent is not known yet. They are limited by count, by bytes and for each peer. When the limit
// is reached, the oldest block is dropped.
import type { Block, Hash, Millis } from './types.ts'

export interface OrphanBounds {
  readonly maxCount: number
  readonly maxBytes: number
  readonly maxPerPeer: number
  readonly maxAgeMs: number
}

const defaultOrphanBounds: OrphanBounds = {
  maxCount: 256,
  maxBytes: 67_108_864,
  maxPerPeer: 64,
  maxAgeMs: 120_000,
}

export interface Orphan {
  readonly hash: Hash
  /** The parent that it waits for. */
  readonly parent: Hash
  readonly block: Block
  readonly bytes: number
  /** The peer that sent it. */
  readonly from: string
  readonly at: Millis
}

export class Orphans {
  readonly #bounds: OrphanBounds
  /** The orphans, in order of arrival. */
  readonly #orphans = new Map<Hash, Orphan>()
  #bytes = 0

  constructor(bounds: Partial<OrphanBounds> = {}) {
    this.#bounds = { ...defaultOrphanBounds, ...bounds }
  }

  get count(): number {
    return this.#orphans.size
  }
  get bytes(): number {
    return this.#bytes
  }
  has(hash: Hash): boolean {
    return this.#orphans.has(hash)
  }

  /** Adds an orphan. Returns false if the peer has reached its limit, or the block is larger than the whole pool. */
  add(orphan: Orphan): boolean {
    if (this.#orphans.has(orphan.hash)) return true
    if (orphan.bytes > this.#bounds.maxBytes) return false
    if ([...this.#orphans.values()].filter(({ from }) => from === orphan.from).length >= this.#bounds.maxPerPeer)
      return false
    this.#orphans.set(orphan.hash, orphan)
    this.#bytes += orphan.bytes
    for (const hash of this.#orphans.keys()) {
      if (this.#orphans.size <= this.#bounds.maxCount && this.#bytes <= this.#bounds.maxBytes) break
      this.take(hash)
    }
    return this.#orphans.has(orphan.hash)
  }

  /** Returns the orphans that name this block as their parent. */
  children(parent: Hash): Orphan[] {
    return [...this.#orphans.values()].filter(orphan => orphan.parent === parent)
  }

  /** Removes an orphan and returns it. */
  take(hash: Hash): Orphan | undefined {
    const orphan = this.#orphans.get(hash)
    if (!orphan) return undefined
    this.#orphans.delete(hash)
    this.#bytes -= orphan.bytes
    return orphan
  }

  /** Drops and returns those older than the bound, and those at or below a height that is final by now. */
  expire(now: Millis, finalizedHeight: number): Orphan[] {
    const old = [...this.#orphans.values()].filter(
      ({ at, block }) => now - at > this.#bounds.maxAgeMs || block.header.message.height <= finalizedHeight,
    )
    for (const { hash } of old) this.take(hash)
    return old
  }
}
