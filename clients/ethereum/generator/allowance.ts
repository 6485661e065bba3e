// Decides how much gas a generated transaction gets, and how much of a block all of them may take. Pure.

import type { ChainState } from './chain-state.ts'
import type { EthereumContent } from './content.ts'

/**
 * The transactions that are signed at one height may use this share of a block. Ethereum raises its base fee when a
 * block is more than half full.
 */
const BLOCK_SHARE = 1 / 4
/**
 * Their gas limits may add up to this share. Some chains fill a block by the limits and not by the gas used, and the
 * workload's transfers need room there too.
 */
const RESERVED_SHARE = 3 / 4
/** The newest receipt has this weight in the average use of gas. */
const NEWEST_WEIGHT = 0.05
/** EIP-7825 allows a transaction at most this much gas. */
const MAX_TRANSACTION_GAS = 2 ** 24
/** Each of these amounts is a little above the highest that any fork of Ethereum has charged. */
const INTRINSIC_GAS = { call: 25_000, creation: 60_000, byte: 70, listed: 4_000, authorization: 40_000 }

const gasPerHeight = ({ blockGas }: ChainState): number => blockGas * BLOCK_SHARE

/**
 * Counts the gas that is signed at one height. Most transactions use only a small part of their limit, and it learns
 * that part from the receipts.
 */
export class GasAllowance {
  #reserved = 0
  readonly #average = { limit: 0, used: 0 }

  beginHeight(): void {
    this.#reserved = 0
  }

  reserve(limit: number): void {
    this.#reserved += limit
  }

  noteReceipt(limit: number, used: number): void {
    this.#average.limit += NEWEST_WEIGHT * (limit - this.#average.limit)
    this.#average.used += NEWEST_WEIGHT * (used - this.#average.used)
  }

  /**
   * Returns whether one more transaction with this limit fits. The first one at a height always fits, even if it takes
   * more than the share.
   */
  hasRoomFor(limit: number, { blockGas }: Pick<ChainState, 'blockGas'>): boolean {
    const usedPart = this.#average.limit > 0 ? this.#average.used / this.#average.limit : 1
    const limits = this.#reserved + limit
    return this.#reserved === 0 || (limits * usedPart < blockGas * BLOCK_SHARE && limits < blockGas * RESERVED_SHARE)
  }
}

/**
 * Returns how many bytes of data take half of the gas that may be signed at one height. `gasScale` is how many times
 * more gas the chain charges than Ethereum.
 */
export const roomForBytes = (state: ChainState, gasScale: number): number =>
  gasPerHeight(state) / 2 / INTRINSIC_GAS.byte / gasScale

/** Returns the gas that a transaction takes on Ethereum before its first instruction, or somewhat more. */
export function intrinsicGasOf({ to, accessList = [], authorizations = [] }: EthereumContent, bytes: number): number {
  const listed = accessList.reduce((sum, { slots }) => sum + 1 + slots.length, 0)
  const extras = listed * INTRINSIC_GAS.listed + authorizations.length * INTRINSIC_GAS.authorization
  return (to ? INTRINSIC_GAS.call : INTRINSIC_GAS.creation) + bytes * INTRINSIC_GAS.byte + extras
}

/** Returns the gas, but at most half of a block. */
export const withinBlock = (gas: number, { blockGas }: ChainState): number =>
  Math.floor(Math.min(gas, blockGas / 2, MAX_TRANSACTION_GAS))
