// Prices, signs and sends single transactions, and tells what the client's answer means.

import { keccak_256 } from '@noble/hashes/sha3.js'
import { Transaction } from 'micro-eth-signer'
import { z } from 'zod'
import { type SendResult, unjudgedAfter, unknownAfter } from '../../../api/workload/operations.ts'
import type { EthereumAccount } from '../preset/accounts.ts'
import { quantity } from '../preset/ethereum.ts'
import { EthereumError, ethereumHash, unlessRefused } from '../rpc.ts'
import { ethereumAmount as amount, type BatchingRpc } from './batches.ts'

/** A node may accept a lower tip than the producers take, but few producers demand more than this. */
const USUAL_TIP_WEI = 10n ** 9n
/** The base fee may rise by this factor while a transaction waits. The whole offer counts against a budget. */
const HEADROOM = { thrifty: 2n, generous: 16n }
/**
 * A workload that fills the blocks drives the base fee up without end, so it pauses at this multiple of the first
 * price.
 */
const MAX_RISE = 100n

const POOL_FULL = /(pool|queue)\b.*\b(full|overflow|(?<!gas )limit|capacity)|too many (pending )?(transactions|txs)/i
/**
 * geth with `--txpool.nolocals`, Nethermind and Frontier give these errors when the mempool is full of transactions
 * that pay as much.
 */
const OUTBID = /^transaction underpriced$|FeeTooLowToCompete|Immediately ?Dropped/
/**
 * These errors are definite refusals. After any other error a client may still execute the transaction, as geth does
 * with one that was "underpriced".
 */
const REFUSED =
  /insufficient ?(funds|balance)|nonce too (low|high)|OldNonce|replacement.*underpriced|below minimum|intrinsic gas/i

const feeSchema = z.object({ baseFeePerGas: amount.nullish() })

export interface GasOffer {
  readonly chainId: bigint
  /** The most that a unit of gas may cost; 0 on a free chain. */
  readonly price: bigint
  /** The tip is absent for a transaction of the oldest type, which pays the whole price. */
  readonly tip?: bigint
  /** Whether the price is far above the first one that this node has named. */
  readonly hasSoared: boolean
}

/** A call without `to` creates a contract. */
export interface EthereumCall {
  readonly to?: string
  readonly value?: bigint
  readonly data?: string
}

export class EthereumSender {
  readonly #rpc: BatchingRpc
  #firstPrice: bigint | undefined
  /**
   * Whether the client takes the transactions of EIP-1559, which a base fee in its blocks does not prove. The first
   * transaction that it accepts sets this to true. If an error that is no known refusal comes first, it becomes false.
   */
  #takesTips: boolean | undefined

  constructor(rpc: BatchingRpc) {
    this.#rpc = rpc
  }

  /**
   * Returns what to offer now. It does not multiply the node's suggestion, which follows what the workload has paid and
   * so would keep growing.
   */
  async offer(isThrifty: boolean): Promise<GasOffer> {
    const [chainId, suggested, suggestedTip, { baseFeePerGas: base }] = await Promise.all([
      this.#rpc.ask(amount, 'eth_chainId'),
      this.#rpc.ask(amount, 'eth_gasPrice'),
      unlessRefused(this.#rpc.ask(amount.nullish(), 'eth_maxPriorityFeePerGas')),
      this.#rpc.ask(feeSchema, 'eth_getBlockByNumber', 'latest', false),
    ])
    const least = isThrifty || suggested === 0n ? 0n : USUAL_TIP_WEI
    this.#firstPrice ??= largest(suggested, base ?? 0n, USUAL_TIP_WEI)
    const common = { chainId, hasSoared: suggested > this.#firstPrice * MAX_RISE }
    if (!base || typeof suggestedTip !== 'bigint' || this.#takesTips === false)
      return { ...common, price: largest(suggested, least, (base ?? 0n) * HEADROOM.thrifty) }
    const tip = largest(suggestedTip, least)
    return { ...common, tip, price: largest(suggested, base * HEADROOM[isThrifty ? 'thrifty' : 'generous'] + tip) }
  }

  /** Returns the client's estimate and a quarter more. Not even a transfer takes the same gas on every chain. */
  async gasFor({ address: from }: EthereumAccount, { value = 0n, ...call }: EthereumCall): Promise<bigint> {
    return ((await this.#rpc.ask(amount, 'eth_estimateGas', { from, ...call, value: quantity(value) })) * 5n) / 4n
  }

  balanceOf({ address }: EthereumAccount): Promise<bigint> {
    return this.#rpc.ask(amount, 'eth_getBalance', address, 'latest')
  }

  /** Returns the nonce of an account. A client that lacks the tag `pending` is asked for `latest`. */
  async nonceOf({ address }: EthereumAccount, tag: 'latest' | 'pending' = 'latest'): Promise<bigint> {
    const nonceAt = (block: string) => this.#rpc.ask(amount, 'eth_getTransactionCount', address, block)
    const pending = tag === 'pending' ? await unlessRefused(nonceAt(tag)) : undefined
    return pending ?? (await nonceAt('latest'))
  }

  /** Sends a transaction once. */
  async send(
    { address: from, privateKey }: EthereumAccount,
    { to = '0x', value = 0n, data = '0x', nonce, gas }: EthereumCall & { nonce: bigint; gas: bigint },
    { chainId, price, tip }: GasOffer,
  ): Promise<SendResult> {
    const fees =
      tip === undefined || this.#takesTips === false
        ? { gasPrice: price }
        : { maxFeePerGas: price, maxPriorityFeePerGas: tip }
    if (privateKey === undefined) {
      const numbers = Object.entries({ value, nonce, gas, ...fees }).map(([name, number]) => [name, quantity(number)])
      return await this.submit('eth_sendTransaction', { from, to, ...Object.fromEntries(numbers) })
    }
    const fields = { chainId, to, value, data, nonce, gasLimit: gas }
    const unsigned =
      fees.gasPrice === undefined
        ? Transaction.prepare({ ...fields, ...fees }, false)
        : Transaction.prepare({ type: 'legacy', ...fields, ...fees }, false)
    const signed = unsigned.signBy(privateKey, false).toBytes()
    const result = await this.submit('eth_sendRawTransaction', `0x${signed.toHex()}`)
    return { ...result, id: result.id ?? `0x${keccak_256(signed).toHex()}` }
  }

  /** Makes the call that sends a transaction, and tells what its answer means. */
  async submit(method: string, transaction: unknown): Promise<SendResult> {
    try {
      const id = await this.#rpc.ask(ethereumHash, method, transaction)
      if (method === 'eth_sendRawTransaction') this.#takesTips ??= true
      return { kind: 'send', outcome: 'ok', id }
    } catch (error) {
      const result = resultOfError(error, reason => REFUSED.test(reason) || POOL_FULL.test(reason))
      if (error instanceof EthereumError && result.outcome !== 'failed') this.#takesTips ??= false
      return result
    }
  }
}

/**
 * Returns the result of a call that was to send a transaction. `isRefusal` says which errors of the client
 * are definite.
 */
export function resultOfError(error: unknown, isRefusal: (reason: string) => boolean): SendResult {
  const { message: reason } = error as Error
  const { isUnjudged } = unjudgedAfter(error)
  if (isUnjudged) return { kind: 'send', outcome: 'failed', reason, isUnjudged }
  if (!(error instanceof EthereumError)) return { kind: 'send', ...unknownAfter(error) }
  return {
    kind: 'send',
    ...(isRefusal(reason) ? { outcome: 'failed', reason } : unknownAfter(error)),
    ...((POOL_FULL.test(reason) || OUTBID.test(reason)) && { isPoolFull: true }),
  }
}

const largest = (...values: bigint[]): bigint => values.reduce((most, value) => (value > most ? value : most))
