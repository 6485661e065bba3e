// Remembers the transactions of the blocks that were read last, for a client that cannot be asked for one by its id.
import { hashKey } from '../../api/hash.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { TransactionView } from '../../runtime/http/view.ts'
import type { ClientAnswer } from '../observer/answer.ts'
import type { ChainApi } from '../observer/chain-api.ts'

const KEPT_BLOCKS = 2_000
const KEPT_TRANSACTIONS = 100_000

export class ListedTransactions {
  readonly #byBlock = new Map<string, { readonly height: number; readonly ids: readonly string[] }>()

  add(blocks: ClientAnswer['blocks']): void {
    for (const { hash, height, transactions: ids } of blocks) {
      this.#byBlock.delete(hash)
      this.#byBlock.set(hash, { height, ids })
    }
    let count = this.#byBlock.values().reduce((sum, { ids }) => sum + ids.length, 0)
    for (const [hash, { ids }] of this.#byBlock) {
      if (this.#byBlock.size <= KEPT_BLOCKS && count <= KEPT_TRANSACTIONS) break
      this.#byBlock.delete(hash)
      count -= ids.length
    }
  }

  /** Returns the ids in the block with this hash. */
  of(hash: string): readonly string[] | undefined {
    return this.#byBlock.get(hash)?.ids
  }

  /** Finds a transaction on the main chain. `doubt`: why the lists may be wrong. @throws HttpError otherwise */
  async find(id: string, api: ChainApi, finalHeight: number, doubt?: string): Promise<TransactionView> {
    const key = hashKey(id)
    for (const [hash, { height, ids }] of this.#byBlock) {
      if (!ids.some(other => hashKey(other) === key)) continue
      const [now] = await api.blocks(height, height)
      if (now?.hash === hash) return { id, state: 'included', block: hash, height, finalized: height <= finalHeight }
    }
    if (doubt) throw new HttpError('not-implemented', doubt)
    throw new HttpError('busy', 'this client does not report pending transactions')
  }
}
