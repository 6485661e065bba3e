// Turns faults into link rules, and these into one row for each node.
import { isHonest } from '../api/attack.ts'
import {
  composeLinks,
  isOpen,
  type Link,
  type LinkClass,
  type LinkPeer,
  type LinkRow,
  linkWith,
  openLink,
  whyKernelOnly,
} from '../api/link.ts'
import { isTwin } from '../api/roles.ts'
import { seededRng } from '../foundation/random.ts'
import type { Experiment, ExperimentFault, Select } from './experiment/values.ts'
import { type FaultAction, impairsNodes, isProcessAction, keepsNodesDown, nameOfAction } from './faults/table.ts'
import { drops, type Grudge } from './grudge.ts'
import type { FaultStart } from './record.ts'
import { type SelectableNode, selectNodes } from './select.ts'
import { cutOf } from './shapes/index.ts'
import { losingSide } from './shapes/reorg.ts'

/** A fault with its random choices made. */
export interface CompiledFault {
  readonly fault: ExperimentFault
  /** The link between two nodes that the fault is aimed at; open for faults on processes or machines. */
  readonly link: Link
  /** Nodes the fault is aimed at, in the testnet's order; for a partition, the nodes with cut links. */
  readonly targets: readonly string[]
  readonly grudge: Grudge
  /** The sides of a partition. They must not hear each other over any path. */
  readonly sides?: readonly (readonly string[])[]
  readonly selected: ReadonlySet<string>
  /** The validators that a `twins` fault selected, by the names of their twins. Only `grudge` names the twins too. */
  readonly twins?: ReadonlyMap<string, string>
  /** True while `select.pick` has not picked: the nodes here are placeholders, with which a run is checked and planned. */
  readonly isTentative?: boolean
}

/**
 * Makes the random choices of every fault from the experiment's seed and the fault's name, so that adding a fault changes no other.
 * `starts`: of a run, with the nodes that it has picked.
 */
export function compile(
  experiment: Pick<Experiment, 'seed' | 'faults'>,
  nodes: readonly SelectableNode[],
  starts: readonly Pick<FaultStart, 'fault' | 'picked'>[] = [],
): CompiledFault[] {
  const honest = nodes.filter(node => isHonest(node) && !isTwin(node))
  return experiment.faults.map(fault => {
    const names = starts.find(start => start.fault === fault.name)?.picked?.nodes
    const compiled = compileFault(fault, names ? { names } : fault.select, honest, experiment.seed)
    return fault.select.pick && !names ? { ...compiled, isTentative: true } : compiled
  })
}

function compileFault(
  fault: ExperimentFault,
  select: Select,
  nodes: readonly SelectableNode[],
  seed: string,
): CompiledFault {
  const rng = seededRng(`${seed}/${fault.repetition?.hasSameTargets ? fault.repetition.of : fault.name}`)
  const chosen = selectNodes(
    nameOfAction(fault.action) === 'twins' ? nodes.filter(({ twin }) => twin) : nodes,
    select,
    rng,
  )
  const selected = new Set(chosen.map(({ name }) => name))
  const { action } = fault
  const link = linkOf(action)
  if (action.kind !== 'partition') return { fault, link, targets: [...selected], grudge: new Map(), selected }
  const { grudge, sides, twins } = cutOf(action, action.reorg ? losingSide(chosen, nodes) : chosen, nodes, rng)
  const unheard = new Set([...grudge.values()].flatMap(set => [...set]))
  const targets = nodes.map(({ name }) => name).filter(name => unheard.has(name) || (grudge.get(name)?.size ?? 0) > 0)
  return { fault, link, targets, grudge, selected, ...(sides && { sides }), ...(twins && { twins }) }
}

function linkOf(action: FaultAction): Link {
  switch (action.kind) {
    case 'partition':
      return { drop: true }
    case 'latency': {
      const { delayMs, jitterMs, correlation, reordering } = action
      return linkWith({ delayMs, jitterMs, correlation, reordering })
    }
    case 'bandwidth':
      return linkWith({ rate: action.rate })
    case 'loss':
      return linkWith({ loss: action.loss })
    case 'corruption':
      return linkWith({ corruption: action.corruption })
    case 'kill':
    case 'pause':
    case 'restart':
    case 'replace':
    case 'clock':
    case 'cpu':
    case 'disk':
    case 'attack':
    case 'run':
      return openLink
  }
}

/** True for faults that act on links; the others act on processes or their machines. */
export const actsOnLinks = ({ link }: CompiledFault): boolean => !isOpen(link)

/** Why only the kernel can make the fault; undefined when nodes can make it themselves. */
export const whyOnlyKernel = ({ action }: ExperimentFault): string | undefined => whyKernelOnly(linkOf(action))

/** True for faults that end, stop or restart processes. */
export const actsOnProcesses = ({ fault }: Pick<CompiledFault, 'fault'>): boolean => isProcessAction(fault.action)

/** True for faults that keep their targets from working as usual. */
export const disturbsNodes = (compiled: CompiledFault): boolean =>
  actsOnProcesses(compiled) || impairsNodes(compiled.fault.action)

/** Milliseconds from one target's turn to the next one's; 0 when all are hit at once. */
export const staggerOf = ({ fault: { action } }: Pick<CompiledFault, 'fault'>): number =>
  'staggerMs' in action ? (action.staggerMs ?? 0) : 0

/** True for faults that last until the end of the run. */
export const isLasting = ({ fault }: Pick<CompiledFault, 'fault'>): boolean => fault.durationMs === null

/** True for faults that keep nodes down until the end of the run. */
export const stopsForGood = (compiled: Pick<CompiledFault, 'fault'>): boolean =>
  isLasting(compiled) && keepsNodesDown(compiled.fault.action)

/** Milliseconds from the first target's hit to the last one's release; Infinity for a fault that lasts until the end of the run. */
export const lengthOf = (compiled: Pick<CompiledFault, 'fault' | 'targets'>): number =>
  (compiled.fault.durationMs ?? Number.POSITIVE_INFINITY) + turnsOf(compiled)

/** Milliseconds from the first target's turn to the last one's. */
const turnsOf = (compiled: Pick<CompiledFault, 'fault' | 'targets'>): number =>
  staggerOf(compiled) * Math.max(0, compiled.targets.length - 1)

/** Milliseconds from the start of the fault until the network can heal: to its end, or to the last turn of one that lasts. */
export const untilHealOf = (compiled: Pick<CompiledFault, 'fault' | 'targets'>): number =>
  isLasting(compiled) ? turnsOf(compiled) : lengthOf(compiled)

/** When the last fault has ended, or lasts until the end of the run at all its targets: milliseconds after the start of the injection phase. */
export const endOf = (faults: readonly CompiledFault[]): number =>
  Math.max(...faults.map(compiled => compiled.fault.atMs + untilHealOf(compiled)))

/**
 * The link from one node to another under one fault. Faults other than partitions act on both directions of every link with
 * a selected end, and only once when both ends are selected.
 */
export function linkUnder({ fault, link, grudge, selected }: CompiledFault, from: string, to: string): Link {
  const isAimedAt =
    fault.action.kind === 'partition'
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
  nodes: readonly (LinkPeer & { readonly twin?: LinkPeer | undefined })[],
  id: string,
  endsAt: number,
): Map<string, LinkRow> {
  const { link } = compiled
  const rows = new Map<string, LinkRow>()
  if (!actsOnLinks(compiled)) return rows
  const twins = nodes.flatMap(({ twin }) => (twin && compiled.twins?.has(twin.name) ? [twin] : []))
  const peers = [...nodes, ...twins].map(({ name, host, peerId }) => ({ name, host, peerId }))
  for (const { name } of peers) {
    const to = peers.filter(peer => peer.name !== name && linkUnder(compiled, name, peer.name) === link)
    const from = link.drop ? peers.filter(peer => peer.name !== name && linkUnder(compiled, peer.name, name).drop) : []
    const classes: LinkClass[] = [
      { direction: 'out', link, peers: to },
      { direction: 'in', link, peers: from },
    ]
    const named = classes.filter(entry => entry.peers.length > 0)
    if (named.length > 0) rows.set(name, { id, endsAt, classes: named })
  }
  return rows
}
