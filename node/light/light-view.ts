// What a light node shows over HTTP: its own headers, and everything else as full peers prove it for each request.

import { HttpError } from '../../runtime/http/errors.ts'
import type {
  AccountView,
  BlockDetail,
  BlockView,
  NodeReader,
  Submission,
  TransactionView,
} from '../../runtime/http/view.ts'
import { type Hash, type SignedTransaction, toHex, transactionId, transactionJob } from '../chain/index.ts'
import { Pool } from '../chain/pool.ts'
import { BaseView, type BaseViewParts } from '../observe/base-view.ts'
import { readHeader, summaryOf } from '../observe/block-view.ts'
import { FullPeers, UnprovenError } from './full-peers.ts'
import type { LightLedger } from './light-ledger.ts'
import { TransactionForwarder } from './transaction-forwarder.ts'

export interface LightViewParts extends BaseViewParts {
  readonly ledger: LightLedger
}

export class LightView extends BaseView implements NodeReader {
  readonly #parts: LightViewParts
  readonly #peers: FullPeers
  readonly #forwarder: TransactionForwarder
  /** This pool stays empty. It only tells what a full node's pool would refuse. */
  readonly #rules: Pool

  constructor(parts: LightViewParts) {
    super(parts)
    const { network, ledger } = parts
    this.#parts = parts
    this.#rules = new Pool(ledger.chain.domain)
    this.#forwarder = new TransactionForwarder(network.stack)
    this.#peers = new FullPeers({
      chain: ledger.chain,
      store: ledger.store,
      stack: network.stack,
      statusOf: peer => network.syncer.statusOf(peer),
      offended: (peer, offence) => network.onMisbehaviour(peer, offence),
    })
  }

  async blocks(from: number, limit: number): Promise<BlockView[]> {
    const { ledger } = this.#parts
    const hashes = await ledger.store.mainRange(from, limit)
    const found = await Promise.all(hashes.map(hash => readHeader(ledger, hash)))
    return found.flatMap(block => (block ? [summaryOf(block.view)] : []))
  }

  async block(id: Hash | number): Promise<BlockDetail | undefined> {
    const { ledger } = this.#parts
    const hash = typeof id === 'number' ? await ledger.store.mainAt(id) : id
    const found = hash === undefined ? undefined : await readHeader(ledger, hash)
    if (found === undefined) return undefined
    const body = await orBusy(this.#peers.body(found.view.hash, found.header))
    if (body === undefined) return undefined
    const transactions = body.map(transaction => transactionId(transaction, ledger.chain.domain))
    return { ...found.view, transactionCount: transactions.length, transactions }
  }

  async account(address: string): Promise<AccountView | undefined> {
    const { account, head } = await orBusy(this.#peers.account(address))
    const { balance, nonce } = account
    if (balance === 0 && nonce === 0) return undefined
    return { address, balance, nonce, nextNonce: nonce, head }
  }

  /** Knows only included transactions: a peer cannot prove that one waits in a pool. */
  async transaction(id: string): Promise<TransactionView | undefined> {
    const block = await orBusy(this.#peers.transaction(id))
    if (block === undefined) return undefined
    const { hash, height } = block
    return {
      id,
      state: 'included',
      block: hash,
      height,
      finalized: height <= this.#parts.ledger.finalized.height,
    }
  }

  /** Forwards a transaction to the network when, by the account's proof and the signature, a pool would take it. */
  protected async take(transaction: SignedTransaction): Promise<Submission> {
    const { ledger } = this.#parts
    const { domain } = ledger.chain
    const id = transactionId(transaction, domain)
    const { account } = await orBusy(this.#peers.account(toHex(transaction.message.sender)))
    const refusal = this.#rules.refusal(transaction, () => account)
    if (refusal) return { kind: 'refused', id, reason: refusal }
    if (!(await ledger.verifier.verify([transactionJob(transaction, domain)])))
      return { kind: 'refused', id, reason: 'bad-signature' }
    return await this.#forwarder.submit(id, transaction)
  }
}

/** Turns an UnprovenError into the HTTP error `busy`. */
async function orBusy<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer
  } catch (error) {
    throw error instanceof UnprovenError ? new HttpError('busy', error.message) : error
  }
}
