// Caches recent blocks with their transactions, for a client that is read through a user's command or mapping
// (docs/guides/own-client.md). The workload looks for its own transactions in these *results*.
import pLimit from 'p-limit'
import type { BlockRef } from '../../api/observing/observation.ts'
import type { BlockResults } from '../../api/workload/operations.ts'
import type { ClientAnswer } from '../observer/answer.ts'

type ListedBlock = ClientAnswer['blocks'][number]

const KEPT_BLOCKS = 2_000
const KEPT_TRANSACTIONS = 100_000
/** An answer that the observer got is reused for this time, because a second request may have to start a process. */
const FRESH_MS = 3_000

export class ListedResults {
  readonly #known = new Map<string, { readonly block: ListedBlock; readonly at: number }>()
  readonly #ask: (block: BlockRef) => Promise<readonly ListedBlock[]>
  /**
   * The questions are asked one at a time, so the observer, which shares the command `watch`, waits for at most one of
   * them.
   */
  readonly #inTurn = pLimit(1)

  /** `ask` reads the blocks of the main chain from that height on. */
  constructor(ask: (block: BlockRef) => Promise<readonly ListedBlock[]>) {
    this.#ask = ask
  }

  /** Stores the blocks of an answer, and drops the oldest ones beyond the limits. */
  add(blocks: readonly ListedBlock[]): void {
    for (const block of blocks) {
      this.#known.delete(block.hash)
      this.#known.set(block.hash, { block, at: Date.now() })
    }
    let count = this.#known.values().reduce((sum, { block }) => sum + block.transactions.length, 0)
    for (const [hash, { block }] of this.#known) {
      if (this.#known.size <= KEPT_BLOCKS && count <= KEPT_TRANSACTIONS) break
      this.#known.delete(hash)
      count -= block.transactions.length
    }
  }

  /**
   * Returns the results of a block, or null if it is unknown. A client is asked by height, so it cannot return a
   * reverted block. Such a block is found only if it is still in the cache.
   */
  async of(wanted: BlockRef): Promise<BlockResults | null> {
    const isFresh = (): boolean => Date.now() - (this.#known.get(wanted.hash)?.at ?? 0) < FRESH_MS
    if (!isFresh()) await this.#inTurn(async () => isFresh() || this.add(await this.#ask(wanted)))
    const { block } = this.#known.get(wanted.hash) ?? {}
    return block
      ? { hash: block.hash, parent: block.parent, height: block.height, transactions: block.transactions }
      : null
  }
}
