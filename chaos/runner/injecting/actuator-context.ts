import type { FaultRun } from '../../faults/fault-run.ts'
import type { ChaosTarget } from '../../target/target.ts'

/** What the runner's own actuators get, which is more than a fault sees. */
export interface ActuatorContext
  extends Pick<FaultRun, 'processes' | 'window' | 'report' | 'id' | 'now' | 'isAwaited' | 'onLasting'> {
  readonly target: ChaosTarget
  /** True while another fault keeps the node from answering; it gets its row once it is back. */
  readonly isStopped: (node: string) => boolean
  /** The same, unless that fault is over and the node has only not answered since. It may then be running. */
  readonly isKeptStopped: (node: string) => boolean
  /** True while a fault keeps the node's process dead, or stops it until the end of the run. */
  readonly isDown: (node: string) => boolean
  /** True when the testnet no longer exists. */
  readonly isGone: () => boolean
}
