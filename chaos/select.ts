// Selects the nodes that a fault is aimed at.
import type { Select } from '../api/experiment-values.ts'
import { shareOf } from '../api/shares.ts'
import { type Rng, sampleInOrder } from '../foundation/random.ts'

/** The properties of a node that a selection can use. */
export interface SelectableNode {
  readonly name: string
  readonly group: string
  readonly role: string
  readonly region: string
  /** Needed of attackers only (check-attacks.ts). */
  readonly weight?: number
}

/** Nodes that match every criterion given, then a seeded sample of them; in the testnet's order. May be empty. */
export function selectNodes<N extends SelectableNode>(nodes: readonly N[], select: Select, rng: Rng): N[] {
  const among = (list: readonly string[] | undefined, value: string): boolean => !list || list.includes(value)
  const matching = nodes.filter(
    ({ name, group, role, region }) =>
      among(select.names, name) &&
      among(select.groups, group) &&
      among(select.roles, role) &&
      among(select.regions, region),
  )
  const wanted = select.count ?? shareOf(matching.length, select.share ?? 1)
  return sampleInOrder(matching, wanted, rng)
}
