// Fetches the transactions of gossiped blocks that the pool lacks, and serves them to peers.

import { RateLimiter } from '../../../foundation/async/rate-limiter.ts'
import { blockHash, decodeBlock, encodeTransaction, type Hash, toHex } from '../../chain/index.ts'
import { type PeerId, RequestFailed, RequestRefused, type StackEvents, type StackView } from '../../port/stack.ts'
import { MAX_RATED_PEERS } from '../limits.ts'
import { BlockAssembly, decodeBlockItem } from './block-item.ts'
import { MAX_SOURCES, transactionsRate } from './limits.ts'
import type { MessageOf } from './messages.ts'

export interface TransactionsInit {
  /** The genesis hash, on which the ids of transactions depend. */
  readonly genesis: Uint8Array
  readonly stackView: StackView
  readonly events: Pick<StackEvents, 'onMisbehaviour'>
  /** Requests transactions of a block by their indices. Throws RequestFailed. */
  readonly ask: (peer: PeerId, block: Hash, places: readonly number[]) => AsyncIterable<Uint8Array>
  /** Returns the encoded block if it is being gossiped. Such a block may not be stored yet. */
  readonly recent: (block: Hash) => Uint8Array | undefined
  readonly now: () => number
}

export class Transactions {
  readonly #init: TransactionsInit
  readonly #rates = new RateLimiter<PeerId>(transactionsRate, MAX_RATED_PEERS)

  constructor(init: TransactionsInit) {
    this.#init = init
  }

  /**
   * Builds the whole encoded block from a block item. Transactions that the pool lacks are fetched from the sender, and
   * then from other holders. Returns undefined if some stay missing or the item is false.
   */
  async complete(
    hash: Hash,
    content: Uint8Array,
    from: PeerId,
    others: readonly PeerId[],
  ): Promise<Uint8Array | undefined> {
    const { genesis, stackView, events } = this.#init
    try {
      const item = decodeBlockItem(content)
      if (blockHash(item.header.message) !== hash) throw new Error('not the block that was offered')
      const assembly = new BlockAssembly(item, genesis, stackView.transaction)
      if (!(await this.#fill(assembly, hash, from, others.slice(0, MAX_SOURCES - 1)))) return undefined
      const block = assembly.finish()
      if (block !== undefined) return block
      // A transaction from the pool or another holder may have another signature than the block's. With the
      // transactions of the sender alone, a mismatch is the sender's fault.
      assembly.clear()
      if (!(await this.#fill(assembly, hash, from, []))) return undefined
      const ofSender = assembly.finish()
      if (ofSender === undefined) throw new Error('the body does not match the header')
      return ofSender
    } catch {
      events.onMisbehaviour(from, 'false-item')
      return undefined
    }
  }

  /** Serves transactions of a block. Throws RequestRefused. */
  async *serve(from: PeerId, { block: root, places }: MessageOf<'GetTransactions'>): AsyncGenerator<Uint8Array> {
    const { stackView, recent, now } = this.#init
    if (!this.#rates.take(from, now())) throw new RequestRefused('rate-limited', 'transactions of too many blocks')
    const hash = toHex(root)
    const block = recent(hash) ?? (await stackView.block(hash))
    if (block === undefined) throw new RequestRefused('unknown', `there is no block ${hash}`)
    const { transactions } = decodeBlock(block)
    for (const place of places) {
      const transaction = transactions[place]
      if (transaction === undefined) throw new RequestRefused('malformed', `the block has no transaction ${place}`)
      yield encodeTransaction(transaction)
    }
  }

  /**
   * Fetches missing transactions from the sender, then the others. False when some stay missing. Throws when the
   * sender lies.
   */
  async #fill(assembly: BlockAssembly, block: Hash, sender: PeerId, others: readonly PeerId[]): Promise<boolean> {
    for (const source of [sender, ...others]) {
      const places = assembly.missing
      if (places.length === 0) return true
      const agrees = await this.#fillFrom(source, assembly, block, places)
      // If another holder disagrees with the item, either of the two may be wrong: neither is reported.
      if (!agrees && source === sender) throw new Error('the transactions are not those that the item names')
    }
    return assembly.missing.length === 0
  }

  /** Fetches transactions from one source. Returns false if it sends another transaction than the item names. */
  async #fillFrom(source: PeerId, assembly: BlockAssembly, block: Hash, places: readonly number[]): Promise<boolean> {
    const { ask, events } = this.#init
    try {
      let next = 0
      for await (const transaction of ask(source, block, places)) {
        const place = places[next++]
        if (place === undefined || !assembly.fill(place, transaction)) return false
      }
    } catch (error) {
      if (!(error instanceof RequestFailed)) throw error
      // The peer offered the block, so it must have the transactions. A timeout may be the network's fault.
      if (error.message.startsWith('unknown')) events.onMisbehaviour(source, 'unserved-item')
    }
    return true
  }
}
