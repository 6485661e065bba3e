// Selects the nodes that a fault is aimed at.

import type { Criteria } from '../../api/experiment/criteria.ts'
import type { ChangeSenders } from '../../api/experiment/validator-changes.ts'
import type { ReleaseName } from '../../api/testnet/releases.ts'
import { roleWords } from '../../api/testnet/roles.ts'
import { shareOf } from '../../api/values/shares.ts'
import { type Rng, sampleInOrder } from '../../foundation/math/random.ts'

/** A process of a node's client, with the TCP ports through which it talks to the others of that node. */
export interface NamedProcess {
  name: string
  ports: number[]
}

/** The properties of a node that a selection can use. */
export interface SelectableNode {
  /**
   * The release that the node starts with. It is present if its group names one, or if an earlier run has left it on
   * one.
   */
  readonly release?: ReleaseName | undefined
  readonly name: string
  readonly group: string
  readonly role: string
  readonly region: string
  /** The node's weight. It is needed for attackers, and to pick nodes by weight. */
  readonly weight?: number
  readonly twin?: { readonly name: string } | undefined
  /** The services that use the node. Only `select.names` and the sides of a partition can name them. */
  readonly services?:
    | readonly { readonly name: string; readonly uses: readonly string[]; readonly sharesNetwork?: boolean }[]
    | undefined
  /** The changes of the validator set that the node can make. Only the `TestnetFacts` of a run have this field. */
  readonly changes?: ChangeSenders | undefined
  /** The processes of the node's client. It is absent for a node without a client. */
  readonly processes?: readonly NamedProcess[] | undefined
}

/** Returns the services of all nodes, each once. */
export const servicesOf = <Service extends { readonly name: string }>(
  nodes: readonly { readonly services?: readonly Service[] | undefined }[],
): Service[] => [...new Map(nodes.flatMap(({ services = [] }) => services.map(each => [each.name, each]))).values()]

/** Returns the nodes that match every criterion given, in the testnet's order. */
export function matchingNodes<N extends SelectableNode>(nodes: readonly N[], criteria: Criteria): N[] {
  const among = (list: readonly string[] | undefined, value: string): boolean => !list || list.includes(value)
  return nodes.filter(
    ({ name, group, role, region }) =>
      among(criteria.names, name) &&
      among(criteria.groups, group) &&
      roleWords(role).some(word => among(criteria.roles, word)) &&
      among(criteria.regions, region),
  )
}

/**
 * Returns the `count` nodes with the most weight, in the testnet's order. Among equal weights, the earlier node wins.
 */
export function heaviestNodes<N extends SelectableNode>(nodes: readonly N[], count = 1): N[] {
  const heaviest = new Set(nodes.toSorted((a, b) => (b.weight ?? 0) - (a.weight ?? 0)).slice(0, count))
  return nodes.filter(node => heaviest.has(node))
}

/**
 * Returns a seeded sample of the matching nodes, in the testnet's order. The result may be empty. With `pick`, the real
 * targets are chosen when the fault begins, and these nodes are only placeholders for the plan.
 */
export function selectNodes<N extends SelectableNode>(nodes: readonly N[], select: Select, rng: Rng): N[] {
  const matching = matchingNodes(nodes, select)
  if (select.pick) return heaviestNodes(matching, select.count)
  const wanted = select.count ?? shareOf(matching.length, select.share ?? 1)
  return sampleInOrder(matching, wanted, rng)
}

export const picks = ['event-node', 'next-proposer', 'most-weight'] as const

export type TargetPick = (typeof picks)[number]

export interface Select extends Criteria {
  /** The share of the matching nodes to select, from 0 to 1. */
  readonly share?: number | undefined
  readonly count?: number | undefined
  /** Seeds the fault's random choices, which its name does by default. */
  readonly seed?: string | undefined
  /** Picks among the matching nodes when the fault begins. */
  readonly pick?: TargetPick | undefined
}
