// What the module of a fault gives the runner to inject and lift it, and what it gets for that.

import type { FaultEvidence } from '../journal/entries.ts'
import type { FaultWindow } from '../journal/record.ts'
import type { Processes } from '../runner/processes.ts'
import type { ChaosTarget, ProcessAct } from '../target/target.ts'
export interface FaultActuator {
  readonly targets: readonly string[]
  /**
   * Injects the fault into a node, where it ends at `until` unless it is lifted before. Resolves with what was done to the
   * process, for faults on processes. Rejects with the reason when the node did not apply it.
   */
  inject(node: string, until: number): Promise<ProcessAct | undefined>
  /**
   * For a fault that lasts, and that each target gets at its own time: resolves when that has come, or with the reason why it does not.
   */
  readonly whyNotDue?: (node: string) => Promise<string | undefined>
  /** Rejects with the reason when the node still has the fault. */
  lift(node: string): Promise<void>
  /**
   * Extends the lease of a fault, or injects it again into a node that lost it. Never rejects. Absent for faults without
   * leases: repeating those would be another fault, so the record must name them before they are injected.
   */
  readonly renew?: (node: string, until: number) => Promise<void>
  /** True when the lease does not outlast the fault, so that it must be renewed as soon as the end is known. */
  readonly endsWithLease?: boolean
  /** How long the lease lasts, in true time. Default: LEASE_MS. */
  readonly leaseMs?: number
  /** The true time until the first renewal. It doubles with each one, up to the usual interval. */
  readonly firstRenewalMs?: number
}

export interface ActuatorContext {
  readonly target: ChaosTarget
  readonly processes: Processes
  /** The evidence so far. Only `report` changes it. */
  readonly window: Readonly<FaultWindow>
  readonly report: (evidence: FaultEvidence) => void
  /** Id of the fault's rows, or of what its nodes hold. */
  readonly id: string
  readonly now: () => number
  /** True while another fault keeps the node from answering; it gets its row once it is back. */
  readonly isStopped: (node: string) => boolean
  /** True while a fault keeps the node's process dead, or stops it until the end of the run. */
  readonly isDown: (node: string) => boolean
  /** True for a node that joins later and has not started yet. */
  readonly isAwaited: (node: string) => boolean
  /** True when the testnet no longer exists. */
  readonly isGone: () => boolean
}
