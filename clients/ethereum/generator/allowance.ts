// How much gas a generated transaction gets, and how much of a block all of them may take. Pure.

import type { ChainState } from './chain-state.ts'
import type { EthereumContent } from './content.ts'

/** Those that are signed at one height may use this share of a block. Ethereum raises its base fee above a half. */
const BLOCK_SHARE = 1 / 4
/** Their limits may add up to this share, which leaves room for the transfers even on a chain that counts limits. */
const RESERVED_SHARE = 3 / 4
/** The weight of the newest receipt in the average use. */
const NEWEST_WEIGHT = 0.05
/** The limit of EIP-7825. */
const MAX_TRANSACTION_GAS = 2 ** 24
/** Each is a little above the highest price that a fork of Ethereum has had. */
const INTRINSIC_GAS = { call: 25_000, creation: 60_000, byte: 70, listed: 4_000, authorization: 40_000 }

const gasPerHeight = ({ blockGas }: ChainState): number => blockGas * BLOCK_SHARE

/** Counts the gas that is signed at one height. Most transactions use a small part of their limit, and it learns which. */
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

  /** Whether one more transaction with this limit fits. One that is alone at its height may take more than the share. */
  hasRoomFor(limit: number, { blockGas }: Pick<ChainState, 'blockGas'>): boolean {
    const usedPart = this.#average.limit > 0 ? this.#average.used / this.#average.limit : 1
    const limits = this.#reserved + limit
    return this.#reserved === 0 || (limits * usedPart < blockGas * BLOCK_SHARE && limits < blockGas * RESERVED_SHARE)
  }
}

/** Returns how many bytes of data take half of the gas of a height. */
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
