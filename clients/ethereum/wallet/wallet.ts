// The wallet of any client with the API of Ethereum: transfers between the workload's accounts, and calls of its
// contract.

import { crc32 } from 'node:zlib'
import { z } from 'zod'
import type { BlockRef } from '../../../api/observing/observation.ts'
import type { SendResult } from '../../../api/workload/operations.ts'
import type {
  PreparationRequest,
  SendRequest,
  SentTransaction,
  UnsentOrder,
  Wallet,
  WalletQuery,
} from '../../../api/workload/wallet.ts'
import { required } from '../../../foundation/required.ts'
import { apiTargetOf } from '../../observer/api-target.ts'
import type { ObservedNode } from '../../observer/observed-node.ts'
import {
  COUNTER_SLOTS,
  deriveEthereumAccounts,
  type EthereumAccount,
  type EthereumAccounts,
} from '../preset/accounts.ts'
import { ethereumHash, unlessRefused } from '../rpc.ts'
import { BatchingRpc } from './batches.ts'
import { EthereumFunding } from './funding.ts'
import { watchOverflow } from './overflow.ts'
import { EthereumReader } from './reader.ts'
import { EthereumSender, type GasOffer, resultOfError } from './sender.ts'

const BATCH = 64
const MAX_PENDING = 32
const QUOTE_LASTS_MS = 2_000
/** Every third transaction calls the contract. */
const CALL_EVERY = 3
/** This gas is used where a client estimates nothing, as some do for an account without funds. */
const USUAL_GAS = { base: 100_000, perByte: 68 }
/** An account that can pay for this many transactions is not read again while the quote lasts. */
const PLENTY = 1_000n

/** A quote says what transactions cost at one moment. */
interface Quote {
  readonly offer: GasOffer
  readonly transferGas: bigint
  /** This is undefined while the node's chain lacks the contract. */
  readonly callGas: bigint | undefined
  readonly mostGas: bigint
  /** This caches the state of the accounts that have `PLENTY`. */
  readonly rich: Map<EthereumAccount, { readonly balance: bigint; readonly nonce: bigint }>
}

const word = (value: number | bigint): string => value.toString(16).padStart(64, '0')
const unsent = (reason: string): UnsentOrder => ({ kind: 'unsent', reason })

/** Returns the accounts of the runs, or those with these names. */
export function workloadAccountsOf(client: ObservedNode['client'], names?: readonly string[]): EthereumAccounts {
  // On somebody else's network, funds may have real value, so the accounts are derived from the user's secret key.
  return deriveEthereumAccounts(client.host === undefined ? client.accounts?.[0]?.privateKey : undefined, names)
}

export class EthereumWallet implements Wallet {
  readonly #rpc: BatchingRpc
  /** A generated transaction can be large and slow to check, so it shares no batch with the transfers. */
  readonly #submissions: BatchingRpc
  readonly #accounts: EthereumAccounts
  readonly #sender: EthereumSender
  readonly #reader: EthereumReader
  readonly #funding: EthereumFunding
  readonly #hasOverflowed: ReturnType<typeof watchOverflow>
  readonly #genesisHash: string
  /** This is what the last request asked for. */
  #wanted = { payloadBytes: 0, isThrifty: true }
  #quoted: { readonly key: string; readonly quote: Quote; readonly until: number } | undefined

  /** `names` are given for the accounts of a standing load. The default is the accounts of the runs. */
  constructor({ client, genesisHash }: Pick<ObservedNode, 'client' | 'genesisHash'>, names?: readonly string[]) {
    this.#rpc = new BatchingRpc(apiTargetOf(client))
    this.#submissions = new BatchingRpc(apiTargetOf(client))
    this.#accounts = workloadAccountsOf(client, names)
    this.#sender = new EthereumSender(this.#rpc)
    this.#reader = new EthereumReader(this.#rpc, this.#accounts)
    this.#funding = new EthereumFunding(
      this.#rpc,
      this.#sender,
      this.#accounts,
      client.accounts,
      (...call) => this.#reader.effectsOf(...call).changes,
    )
    this.#hasOverflowed = watchOverflow(this.#rpc, client.metricsUrl)
    this.#genesisHash = genesisHash
  }

  async terms() {
    const accounts = this.#accounts.senders.length
    const queries = ['lookup', 'read', 'events'] as const
    return { accounts, keys: this.#reader.keys, queries, batch: BATCH, maxPending: MAX_PENDING }
  }

  async prepare(request: PreparationRequest) {
    this.#wanted.isThrifty = request.budget !== undefined
    this.#quoted = undefined
    const { offer, mostGas } = await this.#quote()
    if (offer.hasSoared) return { state: 'waiting' } as const
    return await this.#funding.step(offer, mostGas, request)
  }

  /** Returns the next nonce of each account, or null for an account that cannot pay for a transaction. */
  async cursors(accounts: readonly number[]) {
    const states = accounts.map(index => this.#stateOf(this.#senderAt(index)))
    const [{ offer, mostGas }, ...all] = await Promise.all([this.#quote(), ...states])
    return all.map(({ balance, nonce }) => (balance < mostGas * offer.price ? null : String(nonce)))
  }

  async send(request: SendRequest) {
    const { orders, payloadBytes, budget } = request
    this.#wanted = { payloadBytes, isThrifty: budget !== undefined }
    const quote = await this.#quote().catch((error: Error) => error)
    if (quote instanceof Error) return orders.map(() => unsent(quote.message))
    if (quote.offer.hasSoared) return orders.map(() => unsent('the price of gas has soared; lower spec.load.rate'))
    const results: (SentTransaction | UnsentOrder)[] = orders.map(() => unsent('the one before it was not accepted'))
    const mostCost = quote.mostGas * quote.offer.price
    const orderAt = (index: number) => required(orders[index], 'order', index)
    let spent = 0n

    /**
     * Sends the orders of one account one after another, because a client may run a batch in any order, and may refuse
     * a gap between nonces.
     */
    const sendFrom = async (account: number | undefined, indexes: readonly number[]): Promise<void> => {
      const from = account === undefined ? undefined : this.#accounts.senders[account]
      const giveUp = (rest: readonly number[], reason: string): undefined => {
        for (const index of rest) results[index] = unsent(reason)
      }
      if (!from) return giveUp(indexes, 'the wallet has no such account')
      const state = quote.rich.get(from) ?? (await this.#stateOf(from).catch(error => giveUp(indexes, error.message)))
      if (!state) return
      if (state.balance >= PLENTY * mostCost) quote.rich.set(from, state)
      let next = String(state.nonce)
      for (const [place, index] of indexes.entries()) {
        const nonce = BigInt(orderAt(index).cursor ?? next)
        // A client may accept a transaction for which the pending ones leave no funds, and then drop it. So the balance
        // is split evenly between the pending transactions and this one, and `spare` is this one's share after its fee.
        const spare = state.balance / (nonce > state.nonce ? nonce - state.nonce + 1n : 1n) - mostCost
        if (spare < 0n) return giveUp(indexes.slice(place), 'the account cannot pay the fee')
        const call = this.#callOf(request, index, quote, spare)
        const cost = call.gas * quote.offer.price
        if (budget !== undefined && spent + cost > BigInt(budget))
          return giveUp(indexes.slice(place), 'it costs more than spec.load.limit.fees has left')
        spent += cost
        next = String(nonce + 1n)
        const result = await this.#sender.send(from, { ...call, nonce }, quote.offer)
        if (this.#hasOverflowed(result)) result.isPoolFull = true
        const effects = this.#reader.effectsOf(from.address, nonce, call)
        const limits = { cost: String(cost), price: String(quote.offer.price) }
        results[index] = { ...result, ...effects, ...limits, spends: `${from.address}/${nonce}`, next }
        if (result.outcome !== 'ok') return
      }
    }
    const byAccount = Map.groupBy(orders.keys(), index => orderAt(index).account)
    await Promise.all(byAccount.entries().map(entry => sendFrom(...entry)))
    return results
  }

  async submit(raw: readonly string[]) {
    const results: SendResult[] = []
    for (const signed of raw) results.push(await this.#submitOne(signed))
    return results
  }

  query(queries: readonly WalletQuery[]) {
    return Promise.all(queries.map(query => this.#reader.answer(query)))
  }

  async results(block: BlockRef) {
    const results = await this.#reader.results(block)
    return results && block.height === 1 ? { ...results, parent: this.#genesisHash } : results
  }

  /**
   * Returns the transaction for an order: a call of the contract, or a transfer to another sender. Its amount depends
   * on the run and the order's serial, which makes the transaction unique. If the account cannot spare that amount, a
   * transfer has it in its data instead.
   */
  #callOf({ run, orders, payloadBytes }: SendRequest, index: number, { transferGas, callGas }: Quote, spare: bigint) {
    const { serial, account = 0 } = required(orders[index], 'order', index)
    const { senders, contract } = this.#accounts
    const amount = BigInt(1 + (crc32(run) % 100_000) + serial)
    const padded = (data: string): string => `0x${data.padEnd(2 * payloadBytes, '01')}`
    if (callGas && serial % CALL_EVERY === 0)
      return { to: contract, data: padded(word(serial % COUNTER_SLOTS) + word(amount)), gas: callGas }
    const { address: to } = this.#senderAt((account + 1 + (serial % Math.max(1, senders.length - 1))) % senders.length)
    return {
      to,
      gas: transferGas,
      ...(amount < spare ? { value: amount, data: padded('') } : { data: padded(word(amount)) }),
    }
  }

  /**
   * Sends a generated transaction. Any error of the client counts as a refusal, because many generated transactions are
   * meant to be refused.
   */
  async #submitOne(signed: string): Promise<SendResult> {
    return await this.#submissions.ask(ethereumHash, 'eth_sendRawTransaction', signed).then(
      (id): SendResult => ({ kind: 'send', outcome: 'ok', id }),
      error => resultOfError(error, () => true),
    )
  }

  #senderAt(index: number): EthereumAccount {
    return required(this.#accounts.senders[index], 'the sender', index)
  }

  async #stateOf(account: EthereumAccount) {
    const [balance, nonce] = await Promise.all([this.#sender.balanceOf(account), this.#sender.nonceOf(account)])
    return { balance, nonce }
  }

  /** Returns the present price and gas limits. The result is cached for QUOTE_LASTS_MS. */
  async #quote(): Promise<Quote> {
    const { payloadBytes, isThrifty } = this.#wanted
    const key = `${payloadBytes} ${isThrifty}`
    if (this.#quoted?.key === key && Date.now() < this.#quoted.until) return this.#quoted.quote
    const { senders, contract } = this.#accounts
    // The estimate is for the most expensive case: no byte is zero, the slot is unused, and the last account may be
    // new.
    const bytes = Math.max(64, payloadBytes)
    const estimate = async (to: string, value: bigint): Promise<bigint> =>
      (await unlessRefused(this.#sender.gasFor(this.#senderAt(0), { to, value, data: `0x${'01'.repeat(bytes)}` }))) ??
      BigInt(USUAL_GAS.base + USUAL_GAS.perByte * bytes)
    const hasContract = async () =>
      Boolean((await unlessRefused(this.#rpc.ask(z.string(), 'eth_getCode', contract, 'latest')))?.slice(3))
    const [offer, transferGas, callGas] = await Promise.all([
      this.#sender.offer(isThrifty),
      estimate(this.#senderAt(senders.length - 1).address, 1n),
      hasContract().then(has => (has ? estimate(contract, 0n) : undefined)),
    ])
    const mostGas = callGas && callGas > transferGas ? callGas : transferGas
    const quote = { offer, transferGas, callGas, mostGas, rich: new Map() }
    this.#quoted = { key, quote, until: Date.now() + QUOTE_LASTS_MS }
    return quote
  }
}
