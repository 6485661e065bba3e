// Computes a smaller copy of a testnet for the search, because a simulated run on it takes much less time. Nearly all
// failures show on three nodes (Yuan et al., OSDI 2014).

import { isProducer } from '../../api/testnet/roles.ts'
import type { WrittenTestnet } from './candidate.ts'

/** This is the smallest number of validators of which the chain can spare one. */
const VALIDATORS = 4
/** At this many transactions a second, most blocks still have one. */
const LOAD_RATE = 2

/**
 * Returns the values that make the testnet smaller, keyed as in `spec.variations`, for example `{ 'groups.miner.count':
 * 4 }`. The result is empty if the testnet is small already or has attackers.
 */
export function reducedValues({ spec: { groups, load } }: WrittenTestnet): Record<string, number> {
  // An attack depends on the numbers of nodes.
  if (groups.some(({ role }) => role === 'attacker')) return {}
  const validators = groups.filter(isProducer)
  const share = VALIDATORS / validators.reduce((sum, { count = 1 }) => sum + count, 0)
  const counts = groups.flatMap(group => {
    const { name, count = 1 } = group
    const fewer = validators.includes(group) ? Math.ceil(count * share) : 1
    return fewer < count ? [[`groups.${name}.count`, fewer] as const] : []
  })
  return { ...Object.fromEntries(counts), ...((load?.rate ?? 0) > LOAD_RATE && { 'load.rate': LOAD_RATE }) }
}
