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
  /** Nodes the fault is aimed at, in the testnet's order; for a partition, the nodes with cut links. */
  readonly targets: readonly string[]
  readonly selected: ReadonlySet<string>
  /** True while `select.pick` has not picked: the nodes here are placeholders, with which a run is checked and planned. */
  readonly isTentative?: boolean
  /** True when its targets are services. It then does nothing to nodes, or to the links between them. */
  readonly isOnServices?: boolean
  /** How long it takes those services from their nodes; absent when it only slows them. */
  readonly outage?: 'brief' | 'throughout' | undefined
}

/** True for faults that act on links; the others act on processes or their machines. */
export const actsOnLinks = ({ link }: CompiledFault): boolean => !isOpen(link)

/** Returns the fault as those see it whom it does not concern: it has its times, and does nothing. */
export const withoutAction = ({ fault, traits, isOnServices, outage }: CompiledFault): CompiledFault => ({
  fault,
  traits: { staggerMs: traits.staggerMs },
  link: openLink,
  targets: [],
  selected: new Set(),
  grudge: new Map(),
  ...(isOnServices && { isOnServices, outage }),
})

/** Milliseconds from one target's turn to the next one's; 0 when all are hit at once. */
export const staggerOf = ({ traits }: Pick<CompiledFault, 'traits'>): number => traits.staggerMs ?? 0

/** True for faults that last until the end of the run. */
export const isLasting = ({ fault }: Pick<CompiledFault, 'fault'>): boolean => fault.durationMs === null

/** True for faults that keep nodes down until the end of the run. */
export const stopsForGood = (compiled: CompiledFault): boolean => isLasting(compiled) && keepsNodesDown(compiled.traits)

/** Milliseconds from the first target's hit to the last one's release; Infinity for a fault that lasts until the end of the run. */
export const lengthOf = (compiled: CompiledFault): number =>
  (compiled.fault.durationMs ?? Number.POSITIVE_INFINITY) + turnsOf(compiled)

/** Milliseconds from the first target's turn to the last one's. */
const turnsOf = (compiled: CompiledFault): number => staggerOf(compiled) * Math.max(0, compiled.targets.length - 1)

/** Milliseconds from the start of the fault until the network can heal: to its end, or to the last turn of one that lasts. */
export const untilHealOf = (compiled: CompiledFault): number =>
  isLasting(compiled) ? turnsOf(compiled) : lengthOf(compiled)

/** When the last fault has ended, or lasts until the end of the run at all its targets: milliseconds after the start of the injection phase. */
export const endOf = (faults: readonly CompiledFault[]): number =>
  Math.max(0, ...faults.map(compiled => compiled.fault.atMs + untilHealOf(compiled)))

/**
 * The link from one node to another under one fault. Faults other than partitions act on both directions of every link with
 * a selected end, and only once when both ends are selected.
 */
export function linkUnder({ traits, link, grudge, selected }: CompiledFault, from: string, to: string): Link {
  const isAimedAt = traits.splitsNetwork
    ? drops(grudge, from, to)
    : from !== to && (selected.has(from) || selected.has(to))
  return isAimedAt ? link : openLink
}

/** The link from one node to another under all the faults together. */
export function linkBetween(faults: readonly CompiledFault[], from: string, to: string): Link {
  return faults.reduce<Link>((link, fault) => composeLinks(link, linkUnder(fault, from, to)), openLink)
}

/** Row id of a fault: rows with different ids compose in the node. */
export const rowId = (experiment: string, fault: string): string => `${experiment}.${fault}`

/**
 * Rows of one fault, by node. A drop is in the rows of both ends, so that it works even if one row is late or lost;
 * everything else is in the sender's row only, because it would act twice otherwise.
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

/** Returns the targets of a fault, without the rest of the network from which it isolates some nodes. That is its last side. */
export const aimedAt = ({ traits, targets, sides }: CompiledFault): readonly string[] =>
  traits.isolates && sides ? sides.slice(0, -1).flat() : targets

/** True when it disturbs its targets until the end of the run. A node that has got another build for good has to work on. */
export const disturbsForGood = (compiled: CompiledFault): boolean =>
  isLasting(compiled) && !isOverOnceInjected(compiled.traits)

/** False for a fault on another testnet of the run, unless that hits all testnets. */
export const hitsThisTestnet = ({ fault, traits }: CompiledFault): boolean =>
  !fault.elsewhere || traits.advancesTime === true
