// Funds the workload's accounts and creates its contract, where the genesis has not done so. The user's account sends a
// single transaction, to the *treasury*, an account of Trellis that shares the funds out. Each step follows from the
// state of the chain, so a later run uses what is left.

import { z } from 'zod'
import type { FundingSend } from '../../../api/workload/operations.ts'
import { type PreparationRequest, type WalletPreparation, withoutPermission } from '../../../api/workload/wallet.ts'
import { MAX_PAYERS } from '../../../api/workload/wallet-calls.ts'
import { required } from '../../../foundation/required.ts'
import { COUNTER_CREATION, type EthereumAccount, type EthereumAccounts } from '../preset/accounts.ts'
import { unlessRefused } from '../rpc.ts'
import type { BatchingRpc } from './batches.ts'
import type { EthereumCall, EthereumSender, GasOffer } from './sender.ts'

/**
 * The user's account pays for this many transactions in advance: the thrifty number with a budget, and else the
 * generous one.
 */
const ADVANCE = { thrifty: 10_000n, generous: 1_000_000n }
/** An account is funded for at least this many transactions. Small funds go to fewer accounts. */
const LEAST_SHARE = 4n
/** This is added to the cost of a transaction, so that there is money to move even where gas is free. */
const LEAST_COST_WEI = 10n ** 6n
/** This gas is used where a client estimates nothing. It is usually enough for a payment, and for the contract. */
const AMPLE_GAS = 300_000n
const BLOCK_WITHIN_MS = 60_000
const POOLED_WITHIN_MS = 5_000
/** These errors mean that the user, or another node that funds its load, has used the nonce first. */
const NONCE_TAKEN = /nonce too low|OldNonce|replacement/i
const NO_PAYER = 'write a funded account in `exec.accounts`'

type PricedCall = EthereumCall & { readonly gas: bigint }

type ChangesOfCall = (from: string, nonce: bigint, call: EthereumCall) => FundingSend['changes']

/** The transactions of the previous step, by their nonces. */
interface FundingStep {
  readonly from: EthereumAccount
  readonly first: bigint
  readonly last: bigint
  readonly sentAt: number
}

export class EthereumFunding {
  readonly #rpc: BatchingRpc
  readonly #sender: EthereumSender
  readonly #accounts: EthereumAccounts
  readonly #payers: readonly EthereumAccount[] | undefined
  readonly #changesOf: ChangesOfCall | undefined
  #awaited: FundingStep | undefined

  /**
   * Without `payers`, the accounts that the client has unlocked pay. `changesOf` is given if the workload follows the
   * balances of these accounts.
   */
  constructor(
    rpc: BatchingRpc,
    sender: EthereumSender,
    accounts: EthereumAccounts,
    payers?: readonly EthereumAccount[],
    changesOf?: ChangesOfCall,
  ) {
    this.#changesOf = changesOf
    this.#rpc = rpc
    this.#sender = sender
    this.#accounts = accounts
    this.#payers = payers
  }

  /** Takes the next step of the funding. `gas` is the most that a transaction of the workload takes. */
  async step(offer: GasOffer, gas: bigint, request: PreparationRequest): Promise<WalletPreparation> {
    const sender = this.#sender
    const awaited = this.#awaited
    const { senders, treasury } = this.#accounts
    if (awaited && (await this.#isUnderWay(awaited))) {
      if (Date.now() < awaited.sentAt + BLOCK_WITHIN_MS) return { state: 'waiting' }
      this.#awaited = undefined
      return {
        state: 'failed',
        reason: `no block has the transaction of ${awaited.from.address} that funds the workload`,
      }
    }
    this.#awaited = undefined
    const [nonce, funds, ...balances] = await Promise.all([
      sender.nonceOf(treasury),
      sender.balanceOf(treasury),
      ...senders.map(account => sender.balanceOf(account)),
    ])
    const cost = gas * offer.price + LEAST_COST_WEI
    const poor = senders.filter((_, index) => required(balances[index], 'the balance of sender', index) < 2n * cost)
    // A treasury with funds has paid for the workload, in this run or an earlier one, so it is reported as the payer.
    const paid = funds > 0n && { payers: [`Trellis' treasury ${treasury.address}`] }
    if (poor.length === 0) return { state: 'ready', ...paid }
    const calls = await this.#plan(poor, { funds, cost, price: offer.price, isFirst: nonce === 0n })
    // The treasury pays as many senders as it can. If it can pay none, the workload uses the senders that have funds.
    // The user's account pays only if no sender has any.
    if (calls.some(({ to }) => to)) return await this.#sendAll(treasury, nonce, calls, offer)
    if (poor.length < senders.length) return { state: 'ready', ...paid }
    const drawn = await this.#fundTreasury(offer, cost, request)
    if (drawn.state === 'waiting' || offer.price > 0n) return drawn
    // On a free chain the workload can do without money.
    const created = await this.#sendAll(treasury, nonce, calls, offer)
    return created.state === 'waiting' ? created : { state: 'ready' }
  }

  /**
   * Returns whether more transactions of the step will be executed. A small mempool may accept all of them and keep
   * only a part.
   */
  async #isUnderWay({ from, first, last, sentAt }: FundingStep): Promise<boolean> {
    const nonce = await this.#sender.nonceOf(from)
    // The treasury may send a step again once its transactions have left the mempool. The user's account must not pay
    // twice, so its step counts as under way until a block has it.
    const mayRepeat = from === this.#accounts.treasury && (nonce > first || Date.now() > sentAt + POOLED_WITHIN_MS)
    return nonce <= last && (!mayRepeat || (await this.#sender.nonceOf(from, 'pending')) > nonce)
  }

  /** Returns the transactions in which the treasury creates the contract and shares out its funds. */
  async #plan(
    poor: readonly EthereumAccount[],
    { funds, cost, price, isFirst }: Record<'funds' | 'cost' | 'price', bigint> & { isFirst: boolean },
  ): Promise<PricedCall[]> {
    const estimate = (call: EthereumCall) => unlessRefused(this.#sender.gasFor(this.#accounts.treasury, call))
    // A payment to a new account may take the most gas, and the last one is the most likely to be new.
    const estimated = await estimate({ to: required(poor.at(-1), 'the last unfunded account').address, value: 1n })
    const gas = estimated ?? AMPLE_GAS
    // If the client estimates the payment but refuses to estimate the creation, the chain forbids contracts, and none
    // is created.
    const unestimatedGas = estimated ? 0n : AMPLE_GAS
    const creationGas = isFirst ? ((await estimate({ data: COUNTER_CREATION })) ?? unestimatedGas) : 0n
    const creation = creationGas ? [{ data: COUNTER_CREATION, gas: creationGas }] : []
    // A tenth stays for the fees that a rollup adds to those of gas.
    const rest = (funds * 9n) / 10n - creationGas * price
    const funded = poor.slice(0, Math.max(0, Number(rest / (gas * price + LEAST_SHARE * cost))))
    return [
      ...creation,
      ...funded.map(({ address: to }) => ({ to, gas, value: rest / BigInt(funded.length) - gas * price })),
    ]
  }

  /** Moves at most a quarter of the richest payer's balance to the treasury. */
  async #fundTreasury(
    offer: GasOffer,
    cost: bigint,
    { budget, sparesUser }: PreparationRequest,
  ): Promise<WalletPreparation> {
    const sender = this.#sender
    const unlocked = this.#payers ? [] : await unlessRefused(this.#rpc.ask(z.array(z.string()), 'eth_accounts'))
    const payers = (this.#payers ?? unlocked?.map(address => ({ address })) ?? []).slice(0, MAX_PAYERS)
    const known = await Promise.all(payers.map(async payer => ({ payer, balance: await sender.balanceOf(payer) })))
    // Among equals this is the last one, because applications use the first.
    const richest = known.sort((a, b) => Number(a.balance - b.balance)).at(-1)
    if (!richest) return { state: 'unable', reason: `the client has no account; ${NO_PAYER}` }
    const { payer, balance } = richest
    if (sparesUser) return withoutPermission([payer.address])
    const least = 4n * LEAST_SHARE * cost
    if (balance / 4n < least)
      return { state: 'unable', reason: `${payer.address} cannot pay with less than ${4n * least} wei; ${NO_PAYER}` }
    const to = this.#accounts.treasury.address
    const gas = (await unlessRefused(sender.gasFor(payer, { to, value: 1n }))) ?? AMPLE_GAS
    const fee = gas * offer.price
    const limits = budget === undefined ? [cost * ADVANCE.generous] : [cost * ADVANCE.thrifty, BigInt(budget) - fee]
    const value = limits.reduce((lowest, limit) => (limit < lowest ? limit : lowest), balance / 4n)
    if (value < least)
      return {
        state: 'failed',
        reason: `funding takes ${least + fee} wei, and may take ${budget}; raise spec.load.limit.fees`,
      }
    const sent = await this.#sendAll(payer, await sender.nonceOf(payer, 'pending'), [{ to, value, gas }], offer)
    const outcome = sent.reason ? { reason: `${sent.reason}; ${NO_PAYER}` } : { payers: [payer.address] }
    return { ...sent, cost: String(value + fee), ...outcome }
  }

  /**
   * Sends the calls up to the first payment that the node does not accept. If only the contract is refused, it goes on
   * without it.
   */
  async #sendAll(
    from: EthereumAccount,
    first: bigint,
    calls: readonly PricedCall[],
    offer: GasOffer,
  ): Promise<WalletPreparation> {
    let nonce = first
    const sends: FundingSend[] = []
    for (const call of calls) {
      const send = () => this.#sender.send(from, { ...call, nonce }, offer)
      // The chain may not know the type of EIP-1559. The sender then uses the legacy type for the second attempt.
      const { outcome, reason, id } = await send().then(sent => (sent.outcome === 'unknown' ? send() : sent))
      const limits = { cost: String(call.gas * offer.price), price: String(offer.price) }
      // Only a transaction that Trellis has signed is recorded with its limits, because a client that signs for an
      // unlocked account may choose other fees.
      if (outcome === 'ok' && id && from.privateKey)
        sends.push({ id, ...limits, changes: this.#changesOf?.(from.address, nonce, call) })
      if (outcome === 'ok') this.#awaited = { from, first, last: nonce++, sentAt: Date.now() }
      else if (call.to && (nonce > first || (reason !== undefined && NONCE_TAKEN.test(reason))))
        return { state: 'waiting', sends }
      else if (call.to) return { state: 'failed', reason: `${from.address} could not fund the workload: ${reason}` }
    }
    return { state: nonce > first ? 'waiting' : 'ready', sends }
  }
}
