// What a full node shows over HTTP, read from its parts at each request.

import type { NodeStatus } from '../../api/observing/observation.ts'
import type { BlockTransfers } from '../../api/workload/batches.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type {
  AccountView,
  BlockDetail,
  BlockView,
  NodeReader,
  Submission,
  TransactionView,
} from '../../runtime/http/view.ts'
import { decodeBody, fromHex, type Hash, type SignedTransaction, toHex, transactionId } from '../chain/index.ts'
import { describeTransfer } from '../chain/wallet.ts'
import type { Ledger } from '../ledger.ts'
import { storedExecutions } from '../store/replay.ts'
import { BaseView, type BaseViewParts } from './base-view.ts'
import { readHeader, summaryOf } from './block-view.ts'

export interface FullViewParts extends BaseViewParts {
  readonly ledger: Ledger
}

export class FullView extends BaseView implements NodeReader {
  readonly #parts: FullViewParts

  constructor(parts: FullViewParts) {
    super(parts)
    this.#parts = parts
  }

  /** Adds the state root of the head. The node has computed it too, or it would not have imported the block. */
  override status(): NodeStatus {
    const { hash, height, header } = this.#parts.ledger.chain.head
    return { ...super.status(), state: { hash, height, root: toHex(header.message.stateRoot) } }
  }

  async blocks(from: number, limit: number): Promise<BlockView[]> {
    const { store } = this.#parts.ledger
    // Blocks from before a snapshot may still be stored, but `block` refuses them.
    const first = store.base > 0 ? Math.max(from, store.base + 1) : from
    const hashes = await store.mainRange(first, from + limit - first)
    const blocks = await Promise.all(hashes.map(hash => this.#detail(hash)))
    return blocks.flatMap(block => {
      if (block === undefined) return []
      const { transactions: _, ...rest } = block
      return [summaryOf(rest)]
    })
  }

  /**
   * Finds a block by hash or height.
   * @throws HttpError `gone` for a height up to the snapshot's, because "not found" would mean that the chain ends
   * below it.
   */
  async block(id: string | number): Promise<BlockDetail | undefined> {
    const { base } = this.#parts.ledger.store
    if (typeof id === 'number' && base > 0 && id <= base)
      throw new HttpError(
        'gone',
        `this node started from a snapshot and has only blocks above height ${base}: ask another node`,
      )
    const hash = typeof id === 'number' ? await this.#parts.ledger.store.mainAt(id) : id
    return hash === undefined ? undefined : this.#detail(hash)
  }

  async account(address: string): Promise<AccountView | undefined> {
    const { chain, pool } = this.#parts.ledger
    const { head } = chain
    // Without the head's state, the chain would answer from the state of an earlier head.
    if (!chain.stateAt(head.hash)) throw new HttpError('busy', 'the state of a new head is being computed: try again')
    const bytes = fromHex(address)
    const { balance, nonce } = chain.account(bytes)
    if (balance === 0 && nonce === 0) return undefined
    const nextNonce = pool.nextNonce(bytes, who => chain.account(who))
    return { address, balance, nonce, nextNonce, head: { hash: head.hash, height: head.height } }
  }

  async transaction(id: string): Promise<TransactionView | undefined> {
    const { pool, store } = this.#parts.ledger
    const hash = await store.blockOf(id)
    const block = hash === undefined ? undefined : (await readHeader(this.#parts.ledger, hash))?.view
    if (block?.canonical)
      return { id, state: 'included', block: block.hash, height: block.height, finalized: block.finalized }
    return pool.has(id) ? { id, state: 'pending' } : undefined
  }

  hasFullIndex(): boolean {
    return this.#parts.ledger.store.base === 0
  }

  async transfers(hash: Hash): Promise<BlockTransfers | undefined> {
    const { ledger } = this.#parts
    const { domain } = ledger.chain
    const block = (await readHeader(ledger, hash))?.view
    const executed = block && (await storedExecutions(ledger.store, hash, domain, block.parents.length > 1))
    if (!block || !executed) return undefined
    const transfers = executed.map(signed => describeTransfer(signed, domain))
    return { parent: block.parents[0] ?? '', height: block.height, transfers }
  }

  protected async take(transaction: SignedTransaction): Promise<Submission> {
    const result = await this.#parts.ledger.mempool.submit(transaction, 'http')
    return result.kind === 'refused' ? { kind: 'refused', id: result.id, reason: result.code } : result
  }

  async #detail(hash: Hash): Promise<BlockDetail | undefined> {
    const { ledger } = this.#parts
    const [found, body] = await Promise.all([readHeader(ledger, hash), ledger.store.body(hash)])
    if (found === undefined || body === undefined) return undefined
    const inBody = decodeBody(body)
    const transactions =
      ledger.payloads?.transactionIds(inBody) ??
      inBody.map(transaction => transactionId(transaction, ledger.chain.domain))
    return { ...found.view, transactionCount: transactions.length, transactions }
  }
}
