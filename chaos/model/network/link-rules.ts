// A compiled fault is a fault whose targets and traits are known. This file says when such a fault ends, and turns it
// into the link rules (`LinkRow`) that the kernel, a relay or a built-in node applies.

import {
  composeLinks,
  isOpen,
  type Link,
  type LinkClass,
  type LinkPeer,
  type LinkRow,
  openLink,
} from '../../../api/control/link.ts'
import { peersAcross } from '../process-names.ts'
import { type SelectableNode, servicesOf } from '../select.ts'
import { type FaultTraits, isOverOnceInjected, keepsNodesDown } from '../traits.ts'
import type { ActionValues, ExperimentFault } from '../values.ts'
import type { Cut } from './grudge.ts'
import { drops } from './grudge.ts'

/** A fault with its random choices made. */
export interface CompiledFault<Action = ActionValues> extends Cut {
  readonly fault: ExperimentFault<Action>
  readonly traits: FaultTraits
  /** The link between two nodes that the fault is aimed at; open for faults on processes or machines. */
  readonly link: Link
  /**
   * The nodes that the fault is aimed at, in the testnet's order. For a partition, these are the nodes with cut links.
   */
  readonly targets: readonly string[]
  readonly selected: ReadonlySet<string>
  /**
   * True until the fault has picked its targets with `select.pick`. Until then the nodes here are placeholders, with
   * which a run is checked and planned.
   */
  readonly isTentative?: boolean
  /** True when its targets are services. It then does nothing to nodes, or to the links between them. */
  readonly isOnServices?: boolean
  /** How long the fault takes those services away from their nodes. It is absent if the fault only slows them. */
  readonly outage?: 'brief' | 'throughout' | undefined
}

/** Returns whether the fault acts on links. The other faults act on processes or their machines. */
export const actsOnLinks = ({ link }: CompiledFault): boolean => !isOpen(link)

/**
 * Returns a copy of the fault that keeps its times and does nothing. Nodes and services have separate histories, and in
 * each of them such a copy stands for a fault that hits the other kind.
 */
export const withoutAction = ({ fault, traits, isOnServices, outage }: CompiledFault): CompiledFault => ({
  fault,
  traits: { staggerMs: traits.staggerMs },
  link: openLink,
  targets: [],
  selected: new Set(),
  grudge: new Map(),
  ...(isOnServices && { isOnServices, outage }),
})

/** Returns the milliseconds from one target's turn to the next, or 0 if all targets are hit at once. */
export const staggerOf = ({ traits }: Pick<CompiledFault, 'traits'>): number => traits.staggerMs ?? 0

/** Returns whether the fault lasts until the end of the run. */
export const isLasting = ({ fault }: Pick<CompiledFault, 'fault'>): boolean => fault.durationMs === null

/** Returns whether the fault keeps nodes down until the end of the run. */
export const stopsForGood = (compiled: CompiledFault): boolean => isLasting(compiled) && keepsNodesDown(compiled.traits)

/**
 * Returns the milliseconds from the hit of the first target to the release of the last. Returns Infinity for a fault
 * that lasts until the end of the run.
 */
export const lengthOf = (compiled: CompiledFault): number =>
  (compiled.fault.durationMs ?? Number.POSITIVE_INFINITY) + turnsOf(compiled)

/** Returns the milliseconds from the first target's turn to the last target's turn. */
const turnsOf = (compiled: CompiledFault): number => staggerOf(compiled) * Math.max(0, compiled.targets.length - 1)

/**
 * Returns the milliseconds from the start of the fault until the network can heal. That is the end of the fault, or the
 * last target's turn if the fault lasts until the end of the run.
 */
export const untilHealOf = (compiled: CompiledFault): number =>
  isLasting(compiled) ? turnsOf(compiled) : lengthOf(compiled)

/** Returns when the network can heal from all these faults, in milliseconds after the start of the injection phase. */
export const endOf = (faults: readonly CompiledFault[]): number =>
  Math.max(0, ...faults.map(compiled => compiled.fault.atMs + untilHealOf(compiled)))

/**
 * Returns the link from one node to another under one fault. A fault other than a partition acts on both directions of
 * every link that has a selected end. It acts only once if both ends are selected.
 */
export function linkUnder({ traits, link, grudge, selected }: CompiledFault, from: string, to: string): Link {
  const isAimedAt = traits.splitsNetwork
    ? drops(grudge, from, to)
    : from !== to && (selected.has(from) || selected.has(to))
  return isAimedAt ? link : openLink
}

/** Returns the link from one node to another under all the faults together. */
export function linkBetween(faults: readonly CompiledFault[], from: string, to: string): Link {
  return faults.reduce<Link>((link, fault) => composeLinks(link, linkUnder(fault, from, to)), openLink)
}

/** Returns the id of a fault's link rules. A node combines the rules that have different ids. */
export const rowId = (experiment: string, fault: string): string => `${experiment}.${fault}`

/**
 * Returns the link rules of one fault, by node. A drop is in the rules of both ends, so that it works even if one rule
 * is late or lost. Everything else is only in the sender's rule, because it would otherwise act twice.
 */
export function rowsOf(
  compiled: CompiledFault,
  nodes: readonly (LinkPeer &
    Pick<SelectableNode, 'processes'> & {
      readonly twin?: LinkPeer | undefined
      readonly services?: readonly LinkPeer[] | undefined
    })[],
  id: string,
  endsAt: number,
): Map<string, LinkRow> {
  const { link } = compiled
  const rows = new Map<string, LinkRow>()
  const { oneProcess } = compiled.traits
  // A cut between two processes of one node drops the packets at the ports that they share.
  if (oneProcess?.does === 'cut')
    for (const node of nodes.filter(({ name }) => compiled.selected.has(name))) {
      const cut = { link: { drop: true }, peers: peersAcross(node, oneProcess) }
      rows.set(node.name, {
        id,
        endsAt,
        classes: [
          { direction: 'out', ...cut },
          { direction: 'in', ...cut },
        ],
      })
    }
  if (!actsOnLinks(compiled)) return rows
  const twins = nodes.flatMap(({ twin }) => (twin && compiled.twinNodes?.has(twin.name) ? [twin] : []))
  const services = compiled.isOnServices ? servicesOf(nodes) : []
  const all = [...nodes, ...twins, ...services].map(({ name, host, peerId }) => ({ name, host, peerId }))
  const isUsed = (node: string, service: string): boolean =>
    nodes.some(({ name, services }) => name === node && services?.some(each => each.name === service))
  /** The nodes of a side share their classes, so that a target can prepare them once. */
  const distinct = new Map<string, LinkClass[]>()
  for (const { name } of all) {
    // A service has links only to the nodes that it uses.
    const peers = compiled.isOnServices ? all.filter(peer => isUsed(name, peer.name) || isUsed(peer.name, name)) : all
    // `linkUnder` returns the fault's own `link` object exactly for the links that the fault is aimed at.
    const to = peers.filter(peer => peer.name !== name && linkUnder(compiled, name, peer.name) === link)
    const from = link.drop ? peers.filter(peer => peer.name !== name && linkUnder(compiled, peer.name, name).drop) : []
    const classes: LinkClass[] = [
      { direction: 'out', link, peers: to },
      { direction: 'in', link, peers: from },
    ]
    const named = classes.filter(entry => entry.peers.length > 0)
    const key = classes.map(entry => entry.peers.map(peer => peer.name).join()).join(' ')
    if (named.length > 0) rows.set(name, { id, endsAt, classes: distinct.getOrInsert(key, named) })
  }
  return rows
}

/**
 * Returns the targets of a fault. If the fault isolates nodes, its last side is the rest of the network and is left
 * out.
 */
export const aimedAt = ({ traits, targets, sides }: CompiledFault): readonly string[] =>
  traits.isolates && sides ? sides.slice(0, -1).flat() : targets

/**
 * Returns whether the fault disturbs its targets until the end of the run. A permanent change of the build does not,
 * because the node has to keep working.
 */
export const disturbsForGood = (compiled: CompiledFault): boolean =>
  isLasting(compiled) && !isOverOnceInjected(compiled.traits)

/** Returns false for a fault on another testnet of the run, unless that fault hits all testnets. */
export const hitsThisTestnet = ({ fault, traits }: CompiledFault): boolean =>
  !fault.elsewhere || traits.advancesTime === true
