import type { FaultRun } from '../../faults/fault-run.ts'
import type { ChaosTarget } from '../../target/target.ts'

/**
 * What the runner gives to its own actuators (leases.ts, maintenance.ts). An actuator injects and lifts a fault at one
 * node. These get more of the run than the module of a fault sees in `FaultRun`.
 */
export interface ActuatorContext
  extends Pick<FaultRun, 'processes' | 'window' | 'report' | 'id' | 'now' | 'isAwaited' | 'onLasting'> {
  readonly target: ChaosTarget
  /** Returns whether another fault keeps the node from answering. Such a node gets its link rule once it is back. */
  readonly isStopped: (node: string) => boolean
  /**
   * Works like `isStopped`, but is false once that fault is over, even if the node has not answered since. The node may
   * then be running.
   */
  readonly isKeptStopped: (node: string) => boolean
  /** Returns whether a fault keeps the node's process dead, or has stopped it until the end of the run. */
  readonly isDown: (node: string) => boolean
  /** Returns whether the testnet no longer exists. */
  readonly isGone: () => boolean
}
