// The state of a running experiment, for display.

import type { faultStates } from '../../api/cluster/status.ts'
import type { Branch } from '../../api/observing/branch.ts'
import type { TrafficSeries } from '../../api/results/traffic.ts'
import type { RouteProgress } from '../../api/testnet/bridge.ts'
import type { PhaseName, RunRecord } from '../journal/record.ts'
import type { NodeChain } from '../model/chain/convergence.ts'
import type { Repetition } from '../model/values.ts'

export interface FaultProgress {
  /** The name, as in the file. */
  readonly name: string
  /** In a run on several testnets, the one that it hits, and the other end if it hits a link. */
  readonly testnet?: string | undefined
  readonly linkTo?: string | undefined
  /** The repetition that the other fields describe, if the fault has `repeat`. */
  readonly repetition?: Pick<Repetition, 'number' | 'times'>
  /** The nodes of `select.pick`. Until they are picked, the fault has no targets. */
  readonly picked?: readonly string[]
  readonly state: (typeof faultStates)[number]
  /** When the state is due to end, milliseconds since the epoch; null when unknown. */
  readonly until: number | null
  /** Whether `until` is only a time limit, as for a fault that ends when it has done its work. */
  readonly mayEndEarly?: boolean | undefined
  readonly targets: readonly string[]
  /** The groups of nodes that a partition leaves connected. */
  readonly sides: readonly (readonly string[])[]
}

/** The message of a run with faults, while none of them has a wait of its own. */
export const END_OF_FAULTS = 'the end of the last fault'

export interface RunProgress {
  readonly phase: PhaseName
  /** What the run is waiting for. */
  readonly message: string
  /** When the phase ends or times out, milliseconds since the epoch; null when unknown. */
  readonly until: number | null
  /** The branches that the nodes followed in the last round. */
  readonly heads: readonly Branch[]
  /** The views of the nodes that answered in the last round. */
  readonly views: readonly Pick<NodeChain, 'name' | 'height'>[]
  /** Nodes that did not answer in the last round. */
  readonly silent: readonly string[]
  readonly faults: readonly FaultProgress[]
  /** Notes so far, the oldest first. */
  readonly notes: readonly string[]
  /** In a run on several testnets, the state of each. */
  readonly chains?: readonly (RunProgress & { readonly testnet: string })[]
}

/** What the journal says of a run, also to a reader that has not followed it from its start. */
export interface JournalProgress extends RunProgress {
  readonly faults: readonly CountedFault[]
  readonly fidelity: RunRecord['injector']
  /** When the faults began; undefined before that. */
  readonly injectingAt: number | undefined
  /** Absent until the workload has sent something. */
  readonly traffic?: TrafficSeries | undefined
  /** Absent without bridges. */
  readonly routes?: RouteProgress[] | undefined
  /** Whether the run has ended because its caller aborted it. */
  readonly isAborted: boolean
}

export interface CountedFault extends FaultProgress {
  /** The number of targets into which the fault was injected, and from which it was lifted. */
  readonly injected: number
  readonly recovered: number
}

/** Counts the faults that have begun so far, with each of their repetitions. */
export const countBegunFaults = (faults: readonly Pick<FaultProgress, 'state' | 'repetition'>[]): number =>
  faults.reduce((sum, { state, repetition }) => {
    const earlier = (repetition?.number ?? 1) - 1
    return sum + earlier + Number(state === 'active' || state === 'lifting' || state === 'over')
  }, 0)
