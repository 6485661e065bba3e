// The wallet through which the workload of an experiment sends transfers between funded accounts of the built-in chain,
// and reads them back. The `Wallet` interface is the same for all chains: what it calls a *cursor* is here an account's
// nonce, and what it calls a *key* names an account's balance.

import type { BlockRef } from '../../api/observing/observation.ts'
import { type BatchResult, type BlockTransfers, MAX_BATCH_ITEMS } from '../../api/workload/batches.ts'
import { type BlockResults, type QueryResult, unknownAfter } from '../../api/workload/operations.ts'
import type {
  SendRequest,
  SentTransaction,
  UnsentOrder,
  Wallet,
  WalletQuery,
  WalletTerms,
} from '../../api/workload/wallet.ts'
import { required } from '../../foundation/required.ts'
import type { SigningKey } from '../../foundation/secrets/ed25519.ts'
import { toHex } from './hex.ts'
import { transactionId, transactionRoot } from './roots.ts'
import type { SignedTransaction } from './types.ts'

/**
 * The most transfers of all accounts that may wait for a block. With the usual payload, no mempool drops any of them.
 */
const MAX_BACKLOG = 20_000
const MAX_AMOUNT = 97
/** Different fees give the pool an order to keep. */
const MAX_FEE = 10
/** A light node sends a request to a peer for each item, so its batches are small. */
const LIGHT_BATCH = 8
/** The journal names an account by this many digits of its address. */
const NAME_DIGITS = 16

/** The node behind a wallet. Each list of results has the order of its items. */
export interface WalletNode {
  readonly isLight: boolean
  submit(transactions: readonly SignedTransaction[]): Promise<readonly BatchResult<'submissions'>[]>
  accounts(addresses: readonly string[]): Promise<readonly BatchResult<'accounts'>[]>
  transactions(ids: readonly string[]): Promise<readonly BatchResult<'transactions'>[]>
  transfers(block: string): Promise<BlockTransfers | undefined>
}

const balanceKey = (address: string): string => `balance/${address.slice(0, NAME_DIGITS)}`

type Transfer = BlockTransfers['transfers'][number]

export function describeTransfer(signed: SignedTransaction, domain: Uint8Array): Transfer {
  const { sender, recipient, amount, fee, nonce } = signed.message
  return { id: transactionId(signed, domain), sender: toHex(sender), recipient: toHex(recipient), amount, fee, nonce }
}

export class BuiltInWallet implements Wallet {
  readonly #node: WalletNode
  readonly #signers: readonly SigningKey[]
  readonly #domain: Uint8Array
  readonly #addresses: readonly string[]
  readonly #addressOfKey: ReadonlyMap<string, string>
  readonly #keyOfAddress: ReadonlyMap<string, string>
  readonly #maxPending: number

  /** `domain` is the hash of the genesis. */
  constructor(node: WalletNode, signers: readonly SigningKey[], domain: Uint8Array) {
    this.#node = node
    this.#signers = signers
    this.#domain = domain
    this.#addresses = signers.map(({ publicKey }) => toHex(publicKey))
    this.#addressOfKey = new Map(this.#addresses.map(address => [balanceKey(address), address]))
    this.#keyOfAddress = new Map(this.#addresses.map(address => [address, balanceKey(address)]))
    this.#maxPending = Math.ceil(MAX_BACKLOG / signers.length)
  }

  async terms(): Promise<WalletTerms> {
    return {
      accounts: this.#signers.length,
      keys: [...this.#addressOfKey.keys()],
      queries: ['lookup', 'read'],
      batch: this.#node.isLight ? LIGHT_BATCH : MAX_BATCH_ITEMS,
      maxPending: this.#maxPending,
      ...(this.#node.isLight && { whyNoSending: 'a light node forwards a transaction once, and keeps no mempool' }),
    }
  }

  /** Returns the next nonce of each account, or null for an account that cannot pay for its share of the backlog. */
  async cursors(accounts: readonly number[]): Promise<(string | null)[]> {
    const found = await this.#node.accounts(accounts.map(index => required(this.#addresses[index], 'account', index)))
    return found.map(account => {
      if (account && 'reason' in account) throw new Error(account.reason)
      // A pool checks each transfer against the whole balance, even if the account's earlier transfers will use it up.
      return account && account.balance >= this.#maxPending * (MAX_AMOUNT + MAX_FEE) ? String(account.nonce) : null
    })
  }

  async send({ run, orders, payloadBytes, budget }: SendRequest): Promise<(SentTransaction | UnsentOrder)[]> {
    const nonces = new Map<number, number>()
    const payload = new TextEncoder().encode(''.padEnd(payloadBytes, `${run} `))
    const affordable = budget === undefined ? orders : orders.slice(0, Math.max(0, Number(budget) / MAX_FEE))
    const transactions = affordable.map(({ serial, account = 0, cursor }) => {
      const nonce =
        cursor === undefined ? required(nonces.get(account), 'the nonce of account', account) + 1 : Number(cursor)
      nonces.set(account, nonce)
      return this.#sign(account, nonce, serial, payload)
    })
    const answers = await this.#node.submit(transactions).catch((error: Error) => error)
    return orders.map((_, index) => {
      const signed = transactions[index]
      if (!signed) return { kind: 'unsent', reason: 'the budget is spent' }
      return {
        kind: 'send',
        next: String(signed.message.nonce + 1),
        cost: String(signed.message.fee),
        ...this.#effectsOf(describeTransfer(signed, this.#domain)),
        ...(answers instanceof Error ? unknownAfter(answers) : sendOutcome(resultAt(answers, index))),
      }
    })
  }

  async query(queries: readonly WalletQuery[]): Promise<QueryResult[]> {
    const ids = queries.flatMap(query => (query.kind === 'lookup' ? query.id : []))
    const addresses = queries.flatMap(query =>
      query.kind === 'read' ? required(this.#addressOfKey.get(query.key), 'key', query.key) : [],
    )
    const [transactions, accounts] = await Promise.all([this.#node.transactions(ids), this.#node.accounts(addresses)])
    let lookups = 0
    let reads = 0
    return queries.map(query => {
      if (query.kind === 'lookup') return lookupResult(query.id, resultAt(transactions, lookups++))
      if (query.kind === 'read') return readResult(query.key, resultAt(accounts, reads++))
      return { ...query, outcome: 'unknown', reason: 'this chain has no events' }
    })
  }

  async results({ hash }: BlockRef): Promise<BlockResults | null> {
    const block = await this.#node.transfers(hash)
    if (!block) return null
    const transactions = block.transfers.map(transfer => this.#effectsOf(transfer))
    return { hash, parent: block.parent, height: block.height, transactions }
  }

  /**
   * Describes a transfer for the judge: the nonce that it spends, and the balances that it changes. It lists only the
   * wallet's own accounts. None of them makes blocks, so none receives fees.
   */
  #effectsOf({ id, sender, recipient, amount, fee, nonce }: Transfer) {
    const change = (address: string, add: number) => {
      const key = this.#keyOfAddress.get(address)
      return key ? [{ key, add: String(add) }] : []
    }
    const changes = [...change(sender, -amount - fee), ...change(recipient, amount)]
    return { id, spends: `${sender.slice(0, NAME_DIGITS)}/${nonce}`, changes }
  }

  /** Signs a transfer to another account of the wallet. Recipient, amount and fee follow from the order's `serial`. */
  #sign(account: number, nonce: number, serial: number, payload: Uint8Array): SignedTransaction {
    const { length } = this.#signers
    const sender = required(this.#signers[account], 'account', account)
    const receiver = (account + 1 + (serial % Math.max(1, length - 1))) % length
    const message = {
      sender: sender.publicKey,
      recipient: required(this.#signers[receiver], 'account', receiver).publicKey,
      amount: 1 + (serial % MAX_AMOUNT),
      fee: 1 + (serial % MAX_FEE),
      nonce,
      payload,
    }
    return { message, signature: sender.sign(transactionRoot(message, this.#domain)) }
  }
}

/** Returns the node's result for one item of a batch. Null is a valid result, so `required` cannot check this. */
function resultAt<Result>(results: readonly Result[], index: number): Result {
  const result = results[index]
  if (result === undefined) throw new Error(`the node gave no result for item ${index} of a batch`)
  return result
}

function sendOutcome(answer: BatchResult<'submissions'>): Pick<SentTransaction, 'outcome' | 'reason' | 'isPoolFull'> {
  if (!('reason' in answer)) return { outcome: 'ok' }
  const { kind, reason } = answer
  return {
    outcome: kind === 'busy' ? 'unknown' : 'failed',
    reason,
    ...(reason === 'pool-full' && { isPoolFull: true }),
  }
}

function lookupResult(id: string, answer: BatchResult<'transactions'>): QueryResult {
  const lookup = { kind: 'lookup', id, outcome: 'ok' } as const
  if (answer === null) return { ...lookup, found: 'nowhere' }
  if ('reason' in answer) return { ...lookup, outcome: 'unknown', reason: answer.reason }
  if (answer.state === 'pending') return { ...lookup, found: 'pool' }
  return { ...lookup, found: 'block', block: answer.block, height: answer.height, succeeded: true }
}

function readResult(key: string, answer: BatchResult<'accounts'>): QueryResult {
  const read = { kind: 'read', key, outcome: 'ok' } as const
  if (answer === null) return { ...read, value: '0' }
  if ('reason' in answer) return { ...read, outcome: 'unknown', reason: answer.reason }
  return { ...read, value: String(answer.balance), height: answer.head.height }
}
