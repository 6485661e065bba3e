// What a fault does, in the terms in which the planner, the runner, the judge and the search ask for it. They never ask for its kind.

import type { UserCommand } from '../../api/commands.ts'
import type { HostAbility } from '../../api/host-faults.ts'
import type { Link } from '../../api/link.ts'
import type { Maintenance } from '../../api/maintenance.ts'
import type { SearchKind } from '../../api/search.ts'
import type { AttackAction } from '../faults/attack.ts'
import type { ProcessAim } from './process-names.ts'

/** A trait that is absent does not apply. */
export interface FaultTraits {
  /** What it does to the links that it is aimed at. */
  readonly link?: Link
  /** It cuts the links between sets of nodes. */
  readonly splitsNetwork?: boolean
  /** It is aimed at all its sides but the last, which is the rest of the network. */
  readonly isolates?: boolean
  /** It cuts links in one direction only. */
  readonly isOneWay?: boolean

  /** The process of each target ends, and a new one follows. */
  readonly endsProcess?: boolean
  /** That end comes without warning, and the node is meant to stay down until the fault ends. */
  readonly killsProcess?: boolean
  /** The process keeps its connections but does not run until the fault ends. */
  readonly freezesProcess?: boolean
  /** The node comes back immediately, and not when the fault ends. */
  readonly undoesItself?: boolean
  /** The node gets a new pod, which has the testnet's build and perhaps no data. */
  readonly replacesPod?: boolean
  /** The node runs another build, so its process ends at the start and again at the end of the fault. */
  readonly changesBuild?: boolean
  /** What it does to each target while that is stopped. The record has that as a step. */
  readonly maintenance?: Maintenance
  /** It acts on one process of each target, whose other processes run on, or end because they need it. */
  readonly oneProcess?: ProcessAim
  /** It ends that process, which loses what it has in memory. */
  readonly endsOneProcess?: boolean
  /**
   * It acts on each target when that has halted for an upgrade, and is over when all have it. `height` is absent where only the run
   * shows it. With `backWithinMs` the targets restart by themselves, and have that long for it.
   */
  readonly awaitsHalt?: Readonly<Record<'height' | 'withinMs' | 'backWithinMs', number | undefined>>
  /** It stays in force after the run. */
  readonly outlastsRun?: boolean

  /** The node comes back without its chain. */
  readonly wipesData?: boolean
  /** The node may come back without so many of its newest blocks; Infinity for all. */
  readonly losesBlocks?: number
  /** The node comes back with damaged files. */
  readonly damagesFiles?: boolean
  /** The node loses what it wrote and did not sync. The runner has its writes watched before the fault. */
  readonly dropsUnsyncedWrites?: boolean
  /** Its targets may end, because they cannot write. */
  readonly failsWrites?: boolean
  /** Its targets run, but may be slow, silent or unable to work. */
  readonly impairsNodes?: boolean
  /** How far the clocks of its targets are ahead; behind when negative. */
  readonly clockOffsetMs?: number
  /** The keys of its selected nodes may sign twice. */
  readonly signsTwice?: boolean
  /** The terms on which attackers act against its targets. */
  readonly attack?: AttackAction
  /** The user's command that it runs. It is then a step, which does nothing to nodes by itself and ends with the command. */
  readonly step?: UserCommand

  /** What the hosts of its targets must be able to do. */
  readonly needs?: HostAbility
  /** A time lapse rules it out, because it slows the CPU or stops the client at every system call. */
  readonly needsTrueTime?: boolean
  /** Nodes hold a host fault for it, which an earlier run may have left. */
  readonly leasesHostFault?: boolean

  /** The time from one target to the next, when they are not hit at once. */
  readonly staggerMs?: number | undefined
  /** It acts only for a moment, so its duration may be too short for samples. */
  readonly isMomentary?: boolean
  /** Its real length depends on the chain, and only the run shows it. */
  readonly hasOwnLength?: boolean
  /** The longest time that it needs beside its duration. It counts as a later start. */
  readonly extraMs?: number
  /** Its canary transactions must be sent within so many block intervals. */
  readonly canaryBlocks?: number

  /** A chain need not survive it together with another fault, which might take the last copy of a block, or change sides or victims. */
  readonly standsAlone?: boolean
  /** Its name in a search, where that is not its kind. */
  readonly searchKind?: SearchKind
}

/** True when it ends, stops or restarts processes. */
export const actsOnProcesses = (traits: FaultTraits): boolean => Boolean(traits.endsProcess || traits.freezesProcess)

/** True when it keeps its targets from working as usual. */
export const disturbsNodes = (traits: FaultTraits): boolean => actsOnProcesses(traits) || Boolean(traits.impairsNodes)

/** True when it is meant to stop its targets for all of its duration. */
export const stopsNodes = (traits: FaultTraits): boolean => Boolean(traits.killsProcess || traits.freezesProcess)

/** True when it stops its targets, and nothing else starts them. */
export const keepsNodesDown = (traits: FaultTraits): boolean => stopsNodes(traits) && !traits.undoesItself

/** True when its targets have no process until it ends. */
export const keepsNodesDead = (traits: FaultTraits): boolean => Boolean(traits.killsProcess) && !traits.undoesItself

/** True when its targets may come back without data that they had synced. */
export const losesData = (traits: FaultTraits): boolean =>
  Boolean(traits.wipesData || traits.damagesFiles || traits.replacesPod) || traits.losesBlocks === Infinity
