// Sends the workload's payments from the coins of the *starting blocks*, the first blocks of a chain, which Trellis
// makes itself. An account of the workload is one numbered coin, which is spent again and again. Its *cursor* names the
// output that holds the coin now (see `parseCoin`).

import type { SendRequest, SentTransaction, UnsentOrder } from '../../api/workload/wallet.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import { canPayFee, coinEffects, firstCursor, makePayment, movedCoin, PAYMENT_FEE } from './coins.ts'
import { type BitcoinDialect, bitcoinHash } from './dialect.ts'
import { STARTING_HEIGHT } from './preset/blocks.ts'
import { readCoin, readRawBlock } from './queries.ts'
import { outcomeOfError } from './submission.ts'

const MAX_REMEMBERED_HEADS = 64

/** This maps the number of each coin to its cursor. */
type Cursors = ReadonlyMap<number, string>

export class CoinPayments {
  readonly #rpc: BitcoinDialect
  readonly #coins: readonly number[]
  /** The cursors are kept for recent heads, by block hash, so that a search reads only the blocks above such a head. */
  readonly #known = new Map<string, Cursors>()
  #search: Promise<Cursors> | undefined

  constructor(rpc: BitcoinDialect, coins: readonly number[]) {
    this.#rpc = rpc
    this.#coins = coins
  }

  async terms() {
    return { accounts: this.#coins.length }
  }

  /** Returns the cursor of each account at the node's head, or null if fees have used up its coin. */
  async cursors(accounts: readonly number[]): Promise<(string | null)[]> {
    // Calls share a running search, because the first search of a long chain may take longer than a call may.
    this.#search ??= this.#findCursors().finally(() => {
      this.#search = undefined
    })
    const found = await this.#search
    return accounts.map(account => {
      const coin = this.#coinOf(account)
      const cursor = required(found.get(coin), 'the cursor of coin', coin)
      return canPayFee(cursor) ? cursor : null
    })
  }

  /**
   * Sends one payment for each order. The payments of one account go one after the other, because an order without a
   * cursor spends the output of the payment before it.
   */
  send({ run, orders, budget }: SendRequest): Promise<(SentTransaction | UnsentOrder)[]> {
    const latest = new Map<number, Promise<SentTransaction | UnsentOrder>>()
    const results = orders.map(({ serial, account = 0, cursor }, index) => {
      const result = Promise.resolve(latest.get(account)).then(before => {
        const spent = cursor ?? (before?.kind === 'send' && before.outcome === 'ok' ? before.next : undefined)
        if (spent === undefined) return unsent('the node did not accept the payment before it')
        if (!canPayFee(spent)) return unsent('fees have used up its coin: start a new testnet')
        if (budget !== undefined && (index + 1) * PAYMENT_FEE > Number(budget)) return unsent('the budget is spent')
        return this.#pay(this.#coinOf(account), spent, run, serial)
      })
      latest.set(account, result)
      return result
    })
    return Promise.all(results)
  }

  #coinOf(account: number): number {
    return required(this.#coins[account], 'the coin of account', account)
  }

  /** Sends one payment. `next` in the result is the coin's cursor after that payment. */
  async #pay(coin: number, cursor: string, run: string, serial: number): Promise<SentTransaction | UnsentOrder> {
    const payment = makePayment(coin, cursor, run, serial)
    const effects = coinEffects(payment)
    const outcome = await this.#rpc
      .ask(bitcoinHash, 'sendrawtransaction', payment.toHex())
      .then(() => ({ outcome: 'ok' as const }), outcomeOfError)
    const next = required(movedCoin(payment, effects.id), 'the coin of a payment').cursor
    return { kind: 'send', ...outcome, ...effects, next, cost: String(PAYMENT_FEE) }
  }

  /** Reads blocks from the head down, until it has the last payment of each coin. That needs no index. */
  async #findCursors(): Promise<Cursors> {
    const head = await this.#rpc.best()
    if (head.height < STARTING_HEIGHT) throw new Error('the client has no starting blocks yet')
    const found = new Map<number, string>()
    const missing = new Set(this.#coins)
    let { hash, height } = head
    for (; missing.size > 0 && height > STARTING_HEIGHT && !this.#known.has(hash); height--) {
      const { parent, transactions } = await readRawBlock(this.#rpc, hash)
      for (const moved of transactions.map(each => movedCoin(each)).reverse())
        if (moved && missing.delete(moved.coin)) found.set(moved.coin, moved.cursor)
      hash = parent
      // A coin that was never spent would make the search read the whole chain. So once it has read as many blocks as
      // there are coins, it asks the node which of the missing coins are still in their first outputs.
      if (head.height - height !== this.#coins.length) continue
      for (const coin of missing) if ((await readCoin(this.#rpc, firstCursor(coin))) !== null) missing.delete(coin)
    }
    const below = this.#known.get(hash)
    for (const coin of this.#coins) found.getOrInsertComputed(coin, () => below?.get(coin) ?? firstCursor(coin))
    dropOldest(this.#known.set(head.hash, found), MAX_REMEMBERED_HEADS)
    return found
  }
}

const unsent = (reason: string): UnsentOrder => ({ kind: 'unsent', reason })
