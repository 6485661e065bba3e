// The interface through which the chains of a run wait for each other. A run has one `Session` for each chain, and
// chains/run.ts gives each a `SharedRun`. With a single chain, the calls wait for no other.

import type { TimeJump } from '../../api/control/time-jumps.ts'
import type { FaultWindow } from '../journal/record.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'

/** Prepares the nodes of a chain for a fault that a script has just added, and returns whether that took time. */
export type PrepareFault = (fault: CompiledFault) => Promise<boolean>

export interface SharedRun {
  /**
   * Resolves when all testnets have come this far, with whether all are steady and a transfer has crossed every bridge.
   */
  steady(isSteady: boolean): Promise<boolean>
  /**
   * Present when a script gives the faults. It begins when all testnets have come this far, and resolves at its end.
   */
  readonly playScript: ((prepare: PrepareFault) => Promise<void>) | undefined
  /** Resolves when the testnet of the fault has ended it. Its times are then in the records of all. */
  untilOver(fault: string): Promise<void>
  /** Gives a jump of the time to all testnets. Resolves with the nodes that may not have it. */
  announceJump(jump: TimeJump): Promise<FaultWindow['failures']>
  /** Tells the other testnets that this one has ended the fault, which resolves their `untilOver`. */
  reportOver(fault: string): void
  /** Resolves when all testnets have come this far, with whether the next stage may begin. */
  beforeStage(isWell: boolean): Promise<boolean>
  /**
   * Returns the time at which all chains had healed and their transfers were settled, or at which the wait for that
   * ended. Until then it returns undefined, and no record ends.
   */
  settledAt(): number | undefined
  /** Resolves when no testnet is observed any more, so that last checks and the end of lasting faults disturb none. */
  observed(): Promise<void>
  /** Resolves when the journal may end. */
  beforeEnd(): Promise<void>
}
