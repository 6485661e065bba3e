// The traits of a fault describe what it does. The planner, the runner, the judge and the search read only the traits,
// and never ask for the kind of a fault. A trait is shared by several faults, and what only one fault needs belongs in
// its module (ADR 16).

import type { Ability } from '../../api/abilities.ts'
import type { Link } from '../../api/control/link.ts'
import { openLink, whyKernelOnly } from '../../api/control/link.ts'
import type { ValidatorChange } from '../../api/experiment/validator-changes.ts'
import type { SearchKind } from '../../api/results/search.ts'
import type { FindingId } from '../../api/results/verdict.ts'
import type { ReleaseName } from '../../api/testnet/releases.ts'
import type { ProcessAim } from './process-names.ts'
import type { Pace } from './testnet-facts.ts'

/**
 * What the supervisor does to a process. `replace` starts another build, and starts the node's own build again when the
 * fault ends.
 */
export type ProcessChange = 'kill' | 'pause' | 'restart' | 'replace'

/** The promises that every disturbance tests: the nodes still agree, and the chain goes back to work. */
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

/** The traits of a fault. In the comments below, "it" is the fault. A trait that is absent does not apply. */
export interface FaultTraits {
  /** The promises that it tests, by their findings. A run that cannot check one of them has a gap. */
  readonly tests?: readonly FindingId[]
  /**
   * It is a load under which the chain must heal as fast as without it. Not every load is ordinary: full blocks may
   * slow a sync, and a chain without transactions may stop making blocks.
   */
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
  /** It acts on one process of each target. The other processes keep running, or end because they need that process. */
  readonly oneProcess?: ProcessAim
  /** Its targets keep running. With `work` they may be slow or silent, and with `time` they act at wrong times. */
  readonly impairs?: 'work' | 'time'
  /**
   * What each target loses: its whole chain, the integrity of its files, the writes that it did not sync, or writes
   * that fail, at which it may end. A number is how many of its newest blocks it may lack; Infinity for any.
   */
  readonly loses?: 'chain' | 'integrity' | 'unsynced-writes' | 'failed-writes' | number
  /**
   * Nodes may halt at `height`, which is absent if it becomes known only during the run. With `backWithinMs`, the
   * targets restart by themselves and must do so within that time.
   */
  readonly halt?: { readonly height?: number; readonly backWithinMs?: number }
  /** The release from `spec.releases` with which its targets start next. */
  readonly release?: ReleaseName | undefined
  /** Its targets get these arguments in place of those that the testnet's file gives their client. */
  readonly clientArguments?: readonly string[] | undefined
  /**
   * Where it runs commands of the user, which the record lists as a step. With `in-nodes`, they run in each target
   * while that is stopped. With `beside-nodes`, the fault does nothing to the nodes itself, and ends with its command.
   */
  readonly commands?: 'in-nodes' | 'beside-nodes'
  /** It moves the clocks of all nodes ahead together, and they stay there. */
  readonly advancesTime?: boolean
  /**
   * It asks the chain to make this change to each target, and the change is permanent. `weight` is in the units of the
   * Testnet.
   */
  readonly changesValidators?: { readonly change: ValidatorChange; readonly weight?: number | undefined }

  /** The abilities that it needs besides those that follow from its other traits (faults/needs.ts). */
  readonly needs?: readonly Ability[]
  /**
   * It sets a fault of the clock, the CPU or the disk in the nodes. An earlier run may have left such a fault behind.
   */
  readonly leasesHostFault?: boolean

  /** The time from one target to the next, when they are not hit at once. */
  readonly staggerMs?: number | undefined
  /**
   * When it ends, if not after its duration. `by-itself`: its targets come back immediately. `when-done`: its length
   * depends on the chain. `never`: it stays in force after the run.
   */
  readonly ends?: 'by-itself' | 'when-done' | 'never'
  /**
   * The longest time that it needs besides its duration. The plan treats that time as a later start. `faultsMs` is the
   * length of all faults together.
   */
  readonly extraMs?: number | ((pace: Pace, faultsMs: number) => number)

  /**
   * A chain need not survive it together with another fault. For example, a second fault might destroy the last copy of
   * a block, or change the sides of its partition.
   */
  readonly standsAlone?: boolean
  /** Its name in a search, where that is not its kind. */
  readonly searchKind?: SearchKind
}

/** Returns whether the fault ends, pauses or restarts processes. */
export const actsOnProcesses = ({ process }: FaultTraits): boolean => process !== undefined

/** Returns whether the process of each target ends, and a new one follows. */
export const endsProcess = ({ process }: FaultTraits): boolean => process !== undefined && process !== 'pause'

/** Returns whether the fault keeps its targets from working as usual. */
export const disturbsNodes = (traits: FaultTraits): boolean => actsOnProcesses(traits) || traits.impairs === 'work'

/** Returns whether the fault makes the wall clocks of its targets wrong. */
export const skewsClocks = ({ impairs }: FaultTraits): boolean => impairs === 'time'

/** Returns whether the fault is meant to stop its targets for all of its duration. */
export const stopsNodes = ({ process }: FaultTraits): boolean => process === 'kill' || process === 'pause'

/** Returns whether the fault stops its targets, and they do not come back by themselves. */
export const keepsNodesDown = (traits: FaultTraits): boolean => stopsNodes(traits) && traits.ends !== 'by-itself'

/** Returns whether the targets have no process until the fault ends. */
export const keepsNodesDead = (traits: FaultTraits): boolean => keepsNodesDown(traits) && endsProcess(traits)

/**
 * Returns whether the chain has to keep working under the fault. If such a fault has no duration, other faults can
 * follow as soon as all its targets have it.
 */
export const isOverOnceInjected = ({ process, ends }: FaultTraits): boolean => process === 'replace' || ends === 'never'

/**
 * Returns whether the fault acts only for a moment, as a restart or a user's step does, so that samples may miss it.
 */
export const isMomentary = (traits: FaultTraits): boolean =>
  traits.commands === 'beside-nodes' || (traits.ends === 'by-itself' && !stopsNodes(traits))

/** Returns whether the targets may come back without data that they had synced to disk. */
export const losesData = ({ loses }: FaultTraits): boolean =>
  loses === 'chain' || loses === 'integrity' || loses === Infinity

/** Returns why only the kernel can inject the fault, or undefined if the nodes can inject it themselves. */
export const whyOnlyKernel = ({ link = openLink, oneProcess }: FaultTraits): string | undefined =>
  oneProcess?.does === 'cut'
    ? 'a cut between two processes needs the kernel, and `pause` does not'
    : whyKernelOnly(link)
