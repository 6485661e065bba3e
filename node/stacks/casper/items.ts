// Names and stores the *items* that the casper stack gossips: blocks, transactions, votes and addresses. In memory an
// item's id is `KIND/HASH`. On the wire its name is the code of its kind and the bytes of its hash.
import { createHash } from 'node:crypto'
import { toHex } from '../../chain/index.ts'
import type { Millis } from '../../chain/types.ts'
import type { ItemId } from '../../gossip/infection.ts'
import type { Topic } from '../../port/stack.ts'
import { MAX_CONTENT_BYTES } from './limits.ts'

export type ItemKind = Topic | 'address'
/** The index of a kind is its code on the wire. */
export const itemKinds: readonly ItemKind[] = ['block', 'transaction', 'vote', 'address']

/** An item's name on the wire. */
export interface ItemName {
  /** The index of the item's kind in `itemKinds`. */
  readonly item: number
  readonly hash: Uint8Array
}

export const idOf = ({ item, hash }: ItemName): ItemId => `${itemKinds[item]}/${toHex(hash)}`

export function itemNameOf(id: ItemId): ItemName {
  const [kind, hash] = kindAndHashOf(id)
  return { item: itemKinds.indexOf(kind), hash: Buffer.from(hash, 'hex') }
}

export const kindAndHashOf = (id: ItemId): [ItemKind, hash: string] => id.split('/') as [ItemKind, string]

/** Returns the hash in an item's name. A block is named by the hash of its header instead. */
export const hashOf = (content: Uint8Array): string => createHash('sha256').update(content).digest('hex')

interface StoredItem {
  readonly content: Uint8Array
  /** The whole encoded block, if the item is one. */
  readonly block: Uint8Array | undefined
  readonly until: Millis
}

/** Stores the contents of recent items for peers that request them, at most MAX_CONTENT_BYTES. */
export class Contents {
  readonly #keepMs: Millis
  readonly #items = new Map<ItemId, StoredItem>()
  #bytes = 0

  constructor(keepMs: Millis) {
    this.#keepMs = keepMs
  }

  add(id: ItemId, content: Uint8Array, now: Millis, block?: Uint8Array): void {
    this.#remove(id)
    this.#items.set(id, { content, block, until: now + this.#keepMs })
    this.#bytes += content.length + (block?.length ?? 0)
    for (const oldest of this.#items.keys()) {
      if (this.#bytes <= MAX_CONTENT_BYTES) break
      this.#remove(oldest)
    }
  }

  get(id: ItemId): StoredItem | undefined {
    return this.#items.get(id)
  }

  expire(now: Millis): void {
    for (const [id, { until }] of this.#items) {
      if (until > now) return
      this.#remove(id)
    }
  }

  #remove(id: ItemId): void {
    const item = this.#items.get(id)
    if (item === undefined) return
    this.#items.delete(id)
    this.#bytes -= item.content.length + (item.block?.length ?? 0)
  }
}
