// What a fault does, in the terms in which the planner, the runner, the judge and the search ask for it. They never ask
// for its kind. Several faults set each trait: what only one fault needs belongs in its module (ADR 97).

import type { Ability } from '../../api/abilities.ts'
import type { Link } from '../../api/control/link.ts'
import { openLink, whyKernelOnly } from '../../api/control/link.ts'
import type { ValidatorChange } from '../../api/experiment/validator-changes.ts'
import type { SearchKind } from '../../api/results/search.ts'
import type { FindingId } from '../../api/results/verdict.ts'
import type { ReleaseName } from '../../api/testnet/releases.ts'
import type { ProcessAim } from './process-names.ts'
import type { Pace } from './testnet-facts.ts'

/** What the supervisor does. `replace` starts another build, and the node's own one again when the fault ends. */
export type ProcessChange = 'kill' | 'pause' | 'restart' | 'replace'

/** What any disturbance tests: the nodes still agree, and the chain goes back to work. */
export const consensusPromises: readonly FindingId[] = [
  'fork',
  'state',
  'signing',
  'results',
  'answers',
  'reads',
  'transactions',
  'lookups',
  'halt',
  'responsive',
  'healed',
  'finalizing',
  'validators',
  'pace',
]
/** A node that lost its data by design must also get the old blocks back. */
export const resyncPromises: readonly FindingId[] = [...consensusPromises, 'history']
/** A node that starts again from its own data must also have kept its blocks. */
export const restartPromises: readonly FindingId[] = [...resyncPromises, 'durability']

/** A trait that is absent does not apply. */
export interface FaultTraits {
  /** The promises that it tests, by their findings. A run that cannot check one of them has a gap. */
  readonly tests?: readonly FindingId[]
  /** The chain must heal under it as fast as without it. Full blocks may slow a sync, and silence may stop the blocks. */
  readonly isOrdinaryLoad?: boolean

  /** What it does to the links that it is aimed at. */
  readonly link?: Link
  /** It cuts the links between sets of nodes. */
  readonly splitsNetwork?: boolean
  /** It is aimed at all its sides but the last, which is the rest of the network. */
  readonly isolates?: boolean
  /** Each of its sides may build a branch of its own. */
  readonly mayFork?: boolean

  /** What it does to the process of each target. */
  readonly process?: ProcessChange
  /** It acts on one process of each target, whose other processes run on, or end because they need it. */
  readonly oneProcess?: ProcessAim
  /** Its targets keep running. With `work` they may be slow or silent, and with `time` they act at wrong times. */
  readonly impairs?: 'work' | 'time'
  /**
   * What each target loses: its whole chain, the integrity of its files, the writes that it did not sync, or writes
   * that fail, at which it may end. A number is how many of its newest blocks it may lack; Infinity for any.
   */
  readonly loses?: 'chain' | 'integrity' | 'unsynced-writes' | 'failed-writes' | number
  /**
   * Nodes may halt at a height, which is absent where only the run shows it. With `backWithinMs` the targets restart
   * by themselves, and have that long for it.
   */
  readonly halt?: { readonly height?: number; readonly backWithinMs?: number }
  /** The one of `spec.releases` with which its targets start next. */
  readonly release?: ReleaseName | undefined
  /** Its targets get these in place of the arguments that the testnet's file gives their client. */
  readonly clientArguments?: readonly string[] | undefined
  /**
   * Where it runs commands of the user, which the record has as a step. `in-nodes`: in each target while that is
   * stopped. `beside-nodes`: it does nothing to nodes by itself, and ends with its command.
   */
  readonly commands?: 'in-nodes' | 'beside-nodes'
  /** It moves the clocks of all nodes ahead together, and they stay there. */
  readonly advancesTime?: boolean
  /** It asks the chain for this change of each target, which stays. `weight` is in the units of the Testnet. */
  readonly changesValidators?: { readonly change: ValidatorChange; readonly weight?: number | undefined }

  /** The abilities that it needs besides those that follow from its other traits (faults/needs.ts). */
  readonly needs?: readonly Ability[]
  /** Nodes hold a host fault for it, which an earlier run may have left. */
  readonly leasesHostFault?: boolean

  /** The time from one target to the next, when they are not hit at once. */
  readonly staggerMs?: number | undefined
  /**
   * When it ends, if not after its duration. `by-itself`: its targets come back immediately. `when-done`: its length
   * depends on the chain. `never`: it stays in force after the run.
   */
  readonly ends?: 'by-itself' | 'when-done' | 'never'
  /** The longest time that it needs beside its duration, which counts as a later start. All faults take `faultsMs`. */
  readonly extraMs?: number | ((pace: Pace, faultsMs: number) => number)

  /** A chain need not survive it beside another fault, which might take the last copy of a block, or change sides. */
  readonly standsAlone?: boolean
  /** Its name in a search, where that is not its kind. */
  readonly searchKind?: SearchKind
}

/** True when it ends, stops or restarts processes. */
export const actsOnProcesses = ({ process }: FaultTraits): boolean => process !== undefined

/** True when the process of each target ends, and a new one follows. */
export const endsProcess = ({ process }: FaultTraits): boolean => process !== undefined && process !== 'pause'

/** True when it keeps its targets from working as usual. */
export const disturbsNodes = (traits: FaultTraits): boolean => actsOnProcesses(traits) || traits.impairs === 'work'

/** True when the wall clocks of its targets are wrong. */
export const skewsClocks = ({ impairs }: FaultTraits): boolean => impairs === 'time'

/** True when it is meant to stop its targets for all of its duration. */
export const stopsNodes = ({ process }: FaultTraits): boolean => process === 'kill' || process === 'pause'

/** True when it stops its targets, and nothing else starts them. */
export const keepsNodesDown = (traits: FaultTraits): boolean => stopsNodes(traits) && traits.ends !== 'by-itself'

/** True when its targets have no process until it ends. */
export const keepsNodesDead = (traits: FaultTraits): boolean => keepsNodesDown(traits) && endsProcess(traits)

/** True when the chain has to work on under it. Without a duration, other faults can then follow once all its targets have it. */
export const isOverOnceInjected = ({ process, ends }: FaultTraits): boolean => process === 'replace' || ends === 'never'

/** True when it acts only for a moment, so that its duration may be too short for samples. */
export const isMomentary = (traits: FaultTraits): boolean =>
  traits.commands === 'beside-nodes' || (traits.ends === 'by-itself' && !stopsNodes(traits))

/** True when its targets may come back without data that they had synced. */
export const losesData = ({ loses }: FaultTraits): boolean =>
  loses === 'chain' || loses === 'integrity' || loses === Infinity

/** Returns why only the kernel can make it; undefined when nodes can make it themselves. */
export const whyOnlyKernel = ({ link = openLink, oneProcess }: FaultTraits): string | undefined =>
  oneProcess?.does === 'cut'
    ? 'a cut between two processes needs the kernel, and `pause` does not'
    : whyKernelOnly(link)
