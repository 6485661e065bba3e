// Every node hears a majority, and no two nodes hear the same one (Jepsen's majorities-ring).

import { type Rng, shuffled } from '../../../../foundation/math/random.ts'
import type { Grudge } from '../../../model/network/grudge.ts'

/** With fewer nodes the neighbours of each node are all the others and nothing is cut. */
export const MIN_RING_NODES = 4

/**
 * Puts the nodes in a random ring. Each keeps the same number of neighbours on either side, so that the cut is
 * symmetric, and drops the rest.
 */
export function majoritiesRing(nodes: readonly string[], rng: Rng): Grudge {
  const ring = shuffled(nodes, rng)
  const majority = Math.floor(ring.length / 2) + 1
  // A node hears itself and `reach` neighbours on each side. With five nodes, that is one neighbour and three in all.
  const reach = Math.floor(majority / 2)
  return new Map(
    ring.map((node, position) => {
      const dropped = ring.filter((_, other) => {
        const apart = Math.abs(other - position)
        return Math.min(apart, ring.length - apart) > reach
      })
      return [node, new Set(dropped)]
    }),
  )
}
