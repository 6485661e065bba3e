// The configuration, clocks and reporting that node.ts gives to every part of one built-in node.

import type { NodeConfig } from '../api/configs/node-config.ts'
import type { TimeJump } from '../api/control/time-jumps.ts'
import type { Log } from '../runtime/observe/log.ts'
import type { Metrics } from '../runtime/observe/metrics.ts'
import type { Observer } from '../runtime/observe/observer.ts'
import type { ExecutionPort } from './execution/port.ts'

export interface NodeContext {
  readonly config: NodeConfig
  readonly log: Log
  readonly metrics: Metrics
  readonly observer: Observer
  /** This is set if the testnet has `chain.execution`. */
  readonly execution?: ExecutionPort | undefined
  /** Returns the wall clock in milliseconds since the epoch. It is for dates only. Waits and decays use `steadyNow`. */
  readonly now: () => number
  /** The clock that the chain reads, which a fault may skew or move ahead. */
  readonly clock: () => number
  /** Returns the jumps of the chain's clock. */
  readonly jumps: () => readonly TimeJump[]
  /** False while a fault forbids a block of this height. */
  readonly mayProduce: (height: number) => boolean
  /** Logs a defect in one piece of work, or an error of the disk. */
  readonly failed: (work: string, error: unknown) => void
}
