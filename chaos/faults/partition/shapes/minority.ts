// The shapes `isolate` and `minority-third`, which cut a few nodes from all the others.

import { type Rng, sampleInOrder } from '../../../../foundation/math/random.ts'

/**
 * Returns the largest number of nodes that is strictly below a third, which is what Byzantine fault tolerance survives.
 */
export const minoritySize = (count: number): number => Math.ceil(count / 3) - 1

/**
 * Returns the sides of an isolation. The isolated nodes share one side, or each has its own. All other nodes form the
 * last side.
 */
export function isolate(
  isolated: readonly string[],
  all: readonly string[],
  each: 'together' | 'alone' = 'together',
): string[][] {
  const inside = new Set(isolated)
  const rest = all.filter(name => !inside.has(name))
  return [...(each === 'alone' ? isolated.map(name => [name]) : [[...isolated]]), ...(rest.length > 0 ? [rest] : [])]
}

/**
 * Returns the sides that cut a random minority of the candidates from every other node. The minority is below a third
 * of the testnet.
 */
export function minorityThird(candidates: readonly string[], all: readonly string[], rng: Rng): string[][] {
  return isolate(sampleInOrder(candidates, minoritySize(all.length), rng), all)
}
