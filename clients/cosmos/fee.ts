// Computes the fee of a transfer on a Cosmos SDK chain, from a gas price or from the message with which a node refuses
// it. Pure.

import type { Coin } from '@cosmjs/proto-signing'
import { COIN } from './spec.ts'

/** This is the default of the SDK's own commands. A transfer with the longest memo uses less than half of it. */
export const TRANSFER_GAS_LIMIT = 200_000
/**
 * A price that a node names is a base fee, which may rise before the transfer is in a block. Ethereum's wallets also
 * offer twice as much.
 */
const BASE_FEE_FACTOR = 2
/**
 * This matches the list of coins after `required: `, after `fee for this tx is: `, or in `minimum global fee (1stake <
 * 500stake)`.
 */
const REQUIRED = /(?:required: ?|fee for this tx is: |fee \(\S* < )(\d\S*?)[:,;.)]*(?:\s|$)/
/**
 * Matches a refusal that is about the fee. "Insufficient funds" counts too: a mempool checks only whether the sender
 * can pay the fee, because the transfer itself is not executed until it is in a block.
 */
const ABOUT_FEE = /\bfees?\b|insufficient funds/

/** Returns the coin times `factor` and divided by `divisor`, rounded up; undefined if the text is no coin. */
function multiplied(coin: string, factor: number, divisor = 1): Coin | undefined {
  const [, amount, denom] = COIN.exec(coin) ?? []
  if (!amount || !denom) return undefined
  const [whole, decimals = ''] = amount.split('.')
  const unit = 10n ** BigInt(decimals.length) * BigInt(divisor)
  return { amount: String((BigInt(whole + decimals) * BigInt(factor) + unit - 1n) / unit), denom }
}

/** Returns the fee at a price such as `0.025uatom`. */
export const feeAtPrice = (price: string): Coin | undefined => multiplied(price, TRANSFER_GAS_LIMIT)

/**
 * Returns the fee of a transfer, from the refusal of a transaction that had this `gas`. The refusal names either a
 * price, or the whole fee for that gas, which is then scaled to the gas of a transfer. If it lists several
 * denominations, one of `funded` is preferred.
 */
export function requiredFee(reason: string, funded: readonly string[], gas = TRANSFER_GAS_LIMIT): Coin | undefined {
  if (!ABOUT_FEE.test(reason)) return undefined
  const isPrice = /gas prices? too low/.test(reason)
  const forTransfer = (coin: string) =>
    isPrice ? multiplied(coin, TRANSFER_GAS_LIMIT * BASE_FEE_FACTOR) : multiplied(coin, TRANSFER_GAS_LIMIT, gas)
  const [, listed = ''] = REQUIRED.exec(reason) ?? []
  const coins = listed.split(',').flatMap(coin => forTransfer(coin) ?? [])
  return coins.find(({ denom }) => funded.includes(denom)) ?? coins[0]
}

/**
 * Returns the reason of a refusal. If the refusal is about the fee, the text begins with the field that sets the fee.
 */
export const withFeeAdvice = (reason: string): string =>
  ABOUT_FEE.test(reason) ? `set \`spec.chain.cosmos.gasPrice\`, because the fee is refused (${reason})` : reason
