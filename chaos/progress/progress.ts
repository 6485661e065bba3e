// The state of a running experiment, for display.

import type { faultStates } from '../../api/cluster/status.ts'
import type { Branch } from '../../api/observing/branch.ts'
import type { TrafficSeries } from '../../api/results/traffic.ts'
import type { RouteProgress } from '../../api/testnet/bridge.ts'
import type { PhaseName, RunRecord } from '../journal/record.ts'
import type { NodeChain } from '../model/chain/convergence.ts'
import type { Repetition } from '../model/values.ts'

export interface FaultProgress {
  /** This is the fault's name in the file. */
  readonly name: string
  /**
   * In a run on several testnets, `testnet` is the one that the fault hits, and `linkTo` is the other end if it hits a
   * link.
   */
  readonly testnet?: string | undefined
  readonly linkTo?: string | undefined
  /** If the fault has `repeat`, the other fields describe this repetition. */
  readonly repetition?: Pick<Repetition, 'number' | 'times'>
  /** `select.pick` has picked these nodes. Until it has, the fault has no targets. */
  readonly picked?: readonly string[]
  readonly state: (typeof faultStates)[number]
  /** The state is due to end at this time, in milliseconds since the epoch. It is null if that is unknown. */
  readonly until: number | null
  /** True if `until` is only a time limit, as for a fault that ends when it has done its work. */
  readonly mayEndEarly?: boolean | undefined
  readonly targets: readonly string[]
  /** A partition leaves these groups of nodes connected. */
  readonly sides: readonly (readonly string[])[]
}

/** A run with faults shows this as what it waits for, unless a fault shows a wait of its own. */
export const END_OF_FAULTS = 'the end of the last fault'

export interface RunProgress {
  readonly phase: PhaseName
  /** This says what the run is waiting for. */
  readonly message: string
  /** The phase ends or times out at this time, in milliseconds since the epoch. It is null if that is unknown. */
  readonly until: number | null
  /** The nodes followed these branches in the last round of samples. */
  readonly heads: readonly Branch[]
  /** These nodes answered in the last round. */
  readonly views: readonly Pick<NodeChain, 'name' | 'height'>[]
  /** These nodes did not answer in the last round. */
  readonly silent: readonly string[]
  readonly faults: readonly FaultProgress[]
  /** These are the runner's notes so far, oldest first. */
  readonly notes: readonly string[]
  /** In a run on several testnets, this has the state of each. */
  readonly chains?: readonly (RunProgress & { readonly testnet: string })[]
}

/** The progress that follows from the journal alone, even for a reader that has not followed the run from its start. */
export interface JournalProgress extends RunProgress {
  readonly faults: readonly CountedFault[]
  readonly fidelity: RunRecord['injector']
  /** The faults began at this time. It is undefined before that. */
  readonly injectingAt: number | undefined
  /** This is absent until the workload has sent something. */
  readonly traffic?: TrafficSeries | undefined
  /** This is absent if the run has no bridges. */
  readonly routes?: RouteProgress[] | undefined
  /** True if the run has ended because its caller aborted it. */
  readonly isAborted: boolean
}

export interface CountedFault extends FaultProgress {
  /** These count the targets into which the fault was injected, and those from which it was lifted. */
  readonly injected: number
  readonly recovered: number
}

/** Counts the faults that have begun so far, with each of their repetitions. */
export const countBegunFaults = (faults: readonly Pick<FaultProgress, 'state' | 'repetition'>[]): number =>
  faults.reduce((sum, { state, repetition }) => {
    const earlier = (repetition?.number ?? 1) - 1
    return sum + earlier + Number(state === 'active' || state === 'lifting' || state === 'over')
  }, 0)
