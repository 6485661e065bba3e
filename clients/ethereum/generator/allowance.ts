// How much gas a generated transaction gets, and how much of a block all of them may take. Pure.

import type { ChainState } from './chain-state.ts'
import type { EthereumContent } from './content.ts'

/** Those that are signed at one height get this share of a block. Ethereum raises its base fee above a half. */
const BLOCK_SHARE = 1 / 4
/** The limit of EIP-7825. */
const MAX_TRANSACTION_GAS = 2 ** 24
/** Each is a little above the highest price that a fork of Ethereum has had. */
const INTRINSIC_GAS = { call: 25_000, creation: 60_000, byte: 70, listed: 4_000, authorization: 40_000 }

export const gasPerHeight = ({ blockGas }: ChainState): number => blockGas * BLOCK_SHARE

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
