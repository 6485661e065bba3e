// Reads the state of the chain that the generator needs at each new block, and computes prices from it.

import { z } from 'zod'
import type { EthereumAccount } from '../preset/accounts.ts'
import { ethereumHash, ethereumNumber, unlessRefused } from '../rpc.ts'
import { ethereumAmount as amount, type BatchingRpc } from '../wallet/batches.ts'
import type { GasOffer } from '../wallet/sender.ts'
import type { GasPrices } from './signing.ts'

/**
 * A block is assumed to hold at most this much gas, as on mainnet. Some chains name no limit, or one that no block ever
 * reaches.
 */
const MAX_BLOCK_GAS = 60_000_000n

const headSchema = z.object({
  hash: ethereumHash,
  number: ethereumNumber,
  timestamp: ethereumNumber,
  gasLimit: amount.nullish(),
  gasUsed: amount.nullish(),
  baseFeePerGas: amount.nullish(),
  excessBlobGas: amount.nullish(),
})

interface AccountState {
  readonly nonce: number
  readonly balance: bigint
}

export interface ChainState {
  readonly hash: string
  readonly height: number
  readonly timeMs: number
  /** This is the limit in the header. */
  readonly gasLimit: bigint
  /** The gas that a block can be expected to have room for. */
  readonly blockGas: number
  readonly gasUsed: number
  readonly baseFee: bigint
  readonly blobFee: bigint
  readonly accounts: readonly AccountState[]
}

/** Returns the state at the node's head. If the head has not moved, it returns `known` without further requests. */
export async function readChainState(
  rpc: BatchingRpc,
  accounts: readonly EthereumAccount[],
  known?: ChainState,
): Promise<ChainState> {
  const head = await rpc.ask(headSchema, 'eth_getBlockByNumber', 'latest', false)
  if (head.hash === known?.hash) return known
  async function stateOf({ address }: EthereumAccount): Promise<AccountState> {
    const [nonce, balance] = await Promise.all([
      rpc.ask(amount, 'eth_getTransactionCount', address, 'latest'),
      rpc.ask(amount, 'eth_getBalance', address, 'latest'),
    ])
    return { nonce: Number(nonce), balance }
  }
  const hasBlobs = typeof head.excessBlobGas === 'bigint'
  const [states, blobFee] = await Promise.all([
    Promise.all(accounts.map(stateOf)),
    hasBlobs ? unlessRefused(rpc.ask(amount.nullish(), 'eth_blobBaseFee')) : undefined,
  ])
  const gasLimit = head.gasLimit || MAX_BLOCK_GAS
  return {
    hash: head.hash,
    height: head.number,
    timeMs: head.timestamp * 1_000,
    gasLimit,
    blockGas: Number(gasLimit < MAX_BLOCK_GAS ? gasLimit : MAX_BLOCK_GAS),
    gasUsed: Number(head.gasUsed ?? 0n),
    baseFee: head.baseFeePerGas ?? 0n,
    blobFee: blobFee ?? 0n,
    accounts: states,
  }
}

/**
 * What gas cost before the first generated transaction. The node is asked only once, because it suggests what recent
 * transactions paid, so the generator would keep raising its own price.
 */
export interface FirstPrices {
  readonly baseFee: bigint
  /** What a transaction must offer above the base fee. Without a base fee, that is the whole price. */
  readonly tip: bigint
}

/**
 * Returns the first prices, from the offer for a transfer of the workload and the node's answer to `eth_gasPrice`
 * (`suggested`).
 */
export function firstPricesOf({ price, tip }: GasOffer, suggested: bigint, { baseFee }: ChainState): FirstPrices {
  if (tip === undefined) return { baseFee, tip: price - baseFee }
  // Some chains have a lowest price besides the base fee.
  return { baseFee, tip: suggested - baseFee > tip ? suggested - baseFee : tip }
}

/** Returns what a transaction offers now. The fees may double while it waits. */
export function pricesAt({ baseFee, blobFee }: ChainState, { tip }: FirstPrices, factor = 1n): GasPrices {
  const most = 2n * baseFee + tip
  return { most: factor * most, tip: factor * tip, mostForBlobs: factor * (2n * blobFee + most + 1n) }
}

/**
 * Returns why nothing is generated now, if more transactions could crowd out the workload's transfers or make them
 * expensive.
 */
export function whyCrowded({ gasUsed, blockGas, baseFee }: ChainState, first: FirstPrices): string | undefined {
  if (gasUsed > blockGas / 2) return 'the newest block is more than half full'
  // The base fee counts as risen above 1.5 times its first value, plus half of the tip.
  return 2n * baseFee > 3n * first.baseFee + first.tip ? 'the base fee has risen' : undefined
}
