// Lists the JSON-RPC queries and simulations that the transaction generator can make, with their parameters. Pure.

import type { DraftValue } from '../../../api/workload/generator.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { quantity } from '../preset/ethereum.ts'
import { hexOf } from './assembly.ts'
import type { EthereumContent } from './content.ts'

const slotOf = (chance: Chance): string => `0x${hexOf(chance.whole(0, 15))}`

/**
 * These are the methods that a query can name, each with random parameters about an address. None of them changes
 * anything.
 */
export const queries: Readonly<Record<string, (address: string, chance: Chance) => DraftValue[]>> = {
  eth_getProof: (address, chance) => [address, [slotOf(chance), slotOf(chance)], 'latest'],
  eth_getStorageAt: (address, chance) => [address, slotOf(chance), 'latest'],
  eth_getCode: address => [address, 'latest'],
  eth_getBalance: address => [address, 'pending'],
  eth_getTransactionCount: address => [address, 'pending'],
  eth_getLogs: address => [{ address, fromBlock: 'latest', toBlock: 'latest' }],
  eth_feeHistory: (_, chance) => [quantity(chance.whole(1, 16)), 'latest', [10, 50, 90]],
  txpool_contentFrom: address => [address],
  txpool_inspect: () => [],
}

/** Returns the parameters with which a method simulates this call at the newest block. */
export function simulationParams(method: NonNullable<EthereumContent['method']>, call: object): unknown[] {
  if (method === 'eth_simulateV1') return [{ blockStateCalls: [{ calls: [call] }], traceTransfers: true }, 'latest']
  // Older clients take no block here.
  return method === 'eth_estimateGas' ? [call] : [call, 'latest']
}

/** Returns whether an error means that the node does not serve the method. */
export const lacksMethod = (error: string): boolean =>
  /method|not (supported|implemented|available)|unsupported/i.test(error)
