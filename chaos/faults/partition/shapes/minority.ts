// A few nodes against all the others.

import { type Rng, sampleInOrder } from '../../../../foundation/math/random.ts'

/** The largest number of nodes strictly below a third: what Byzantine fault tolerance survives. */
export const minoritySize = (count: number): number => Math.ceil(count / 3) - 1

/** The given nodes on one side, or each on a separate side, and all other nodes of the testnet on the last side. */
export function isolate(
  isolated: readonly string[],
  all: readonly string[],
  each: 'together' | 'alone' = 'together',
): string[][] {
  const inside = new Set(isolated)
  const rest = all.filter(name => !inside.has(name))
  return [...(each === 'alone' ? isolated.map(name => [name]) : [[...isolated]]), ...(rest.length > 0 ? [rest] : [])]
}

/** A seeded minority of the candidates, below a third of the testnet, cut from every other node. */
export function minorityThird(candidates: readonly string[], all: readonly string[], rng: Rng): string[][] {
  return isolate(sampleInOrder(candidates, minoritySize(all.length), rng), all)
}
