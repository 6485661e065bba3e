// Turns the shape of a partition and its selected nodes into a cut. The cut's `grudge`, a term from Jepsen, maps each
// node to the nodes that it cannot hear.

import { type Rng, sampleInOrder } from '../../../../foundation/math/random.ts'
import type { Cut, Direction } from '../../../model/network/grudge.ts'
import { grudgeBetween } from '../../../model/network/grudge.ts'
import type { SelectableNode } from '../../../model/select.ts'
import { bridge } from './bridge.ts'
import { halves, randomHalves } from './halves.ts'
import { MIN_RING_NODES, majoritiesRing } from './majorities-ring.ts'
import { isolate, minorityThird } from './minority.ts'

export const shapes = [
  'halves',
  'random-halves',
  'isolate',
  'minority-third',
  'bridge',
  'majorities-ring',
  'groups',
] as const
export type Shape = (typeof shapes)[number]
export const togetherness = ['together', 'alone'] as const
type Together = (typeof togetherness)[number]

/**
 * A shape needs at least this many selected nodes to cut anything. `isolate` and `minority-third` need only one,
 * because they cut it from the rest of the testnet.
 */
export const fewestNodes: Readonly<Record<PartitionAction['shape'], number>> = {
  halves: 2,
  'random-halves': 2,
  isolate: 1,
  'minority-third': 1,
  bridge: 3,
  'majorities-ring': MIN_RING_NODES,
  groups: 2,
}

/**
 * Returns the links that the partition cuts. Nodes that are not selected keep all their links, except with `isolate`
 * and `minority-third`, where they form the other side. If `isolate` selects all nodes, the seed chooses one to
 * isolate. If halves are made of only two nodes, just the link between them is cut.
 */
export function cutOf(
  action: Omit<PartitionAction, 'kind'>,
  selected: readonly SelectableNode[],
  all: readonly SelectableNode[],
  rng: Rng,
): Cut {
  const targets = selected.map(({ name }) => name)
  const everyone = all.map(({ name }) => name)
  const between = (sides: readonly (readonly string[])[]): Cut => ({
    grudge: grudgeBetween(sides, action.direction),
    sides,
  })
  // A cut of one link has no `sides`, because the judge would demand that they cannot reach each other in any way.
  const dealt = (sides: readonly (readonly string[])[]): Cut =>
    targets.length === 2 ? { grudge: grudgeBetween(sides, action.direction) } : between(sides)
  switch (action.shape) {
    case 'halves':
      return dealt(halves(targets))
    case 'random-halves':
      return dealt(randomHalves(targets, rng))
    case 'isolate':
      return between(
        isolate(targets.length === everyone.length ? sampleInOrder(targets, 1, rng) : targets, everyone, action.each),
      )
    case 'minority-third':
      return between(minorityThird(targets, everyone, rng))
    case 'bridge':
      return { grudge: bridge(targets, rng) }
    case 'majorities-ring':
      return { grudge: majoritiesRing(targets, rng) }
    case 'groups': {
      const named = action.groups ?? []
      const sides = named.map(list => namedNodes(list, all))
      // If two single nodes are named, only their link is cut, and the others still hear both.
      const isPair = named.length === 2 && named.every(([name, more]) => !more && everyone.includes(name ?? ''))
      return isPair ? { grudge: grudgeBetween(sides, action.direction) } : between(sides)
    }
  }
}

/** Returns the nodes that are named in the list, by their own name or by their group. */
export const namedNodes = (names: readonly string[], all: readonly SelectableNode[]): string[] =>
  all.filter(({ name, group }) => names.includes(group) || names.includes(name)).map(({ name }) => name)

export interface PartitionAction {
  readonly kind: 'partition'
  readonly shape: Shape
  readonly direction: Direction
  readonly groups?: readonly (readonly string[])[] | undefined
  readonly each?: Together | undefined
}
