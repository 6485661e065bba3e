// Decoded bodies of the latest blocks, for merges and reorgs. They are bounded by encoded bytes; older ones are in
// the store.
import { bytesInBody } from './body.ts'
import type { Hash, SignedTransaction } from './types.ts'

export class RecentBodies {
  readonly #maxBytes: number
  /** The bodies, in order of arrival. */
  readonly #bodies = new Map<Hash, { readonly transactions: readonly SignedTransaction[]; readonly bytes: number }>()
  #bytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  get(hash: Hash): readonly SignedTransaction[] | undefined {
    return this.#bodies.get(hash)?.transactions
  }

  set(hash: Hash, transactions: readonly SignedTransaction[]): void {
    this.delete(hash)
    // An empty body takes room too.
    const bytes = transactions.reduce((sum, signed) => sum + bytesInBody(signed), 256)
    this.#bodies.set(hash, { transactions, bytes })
    this.#bytes += bytes
    this.dropUntil(oldest => oldest === hash || this.#bytes <= this.#maxBytes)
  }

  /** Drops the oldest bodies, up to the first that is still needed. */
  dropUntil(isNeeded: (hash: Hash) => boolean): void {
    for (const oldest of this.#bodies.keys()) {
      if (isNeeded(oldest)) break
      this.delete(oldest)
    }
  }

  delete(hash: Hash): void {
    this.#bytes -= this.#bodies.get(hash)?.bytes ?? 0
    this.#bodies.delete(hash)
  }
}
