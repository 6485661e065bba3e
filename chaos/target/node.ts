// The one interface of a node, at every site (ADR 134). A site implements this and nothing else of a run.
//
// - A call resolves when the change is done, and rejects with the reason when it is not. A node never retries a fault: a kill
//   whose answer came late would happen twice.
// - Rows and faults of machines contain their absolute end (`endsAt`), at which they are removed without another call. The runner
//   renews them with a later end, so they expire when it dies. Actions on processes contain the fault's own end and are not
//   renewed, because a late renewal would repeat them.

import type { Lacks } from '../../api/abilities.ts'
import type { LinkRow } from '../../api/control/link.ts'
import type { MaintenanceOrder, MaintenanceReport } from '../../api/control/maintenance.ts'
import type { ActOnNode } from '../../api/control/node-action.ts'
import type { ProcessExit } from '../../api/observing/node-exit.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import type { Interruption } from '../journal/record.ts'
import type { NodeCallOptions, NodeEndpoint } from './node-client.ts'

export const LOG_TAIL_LINES = 200

export interface TargetNode {
  readonly name: string
  /** The ports of the node or of its observer. The faults of its clock, CPU and disk go there too. */
  readonly endpoint: NodeEndpoint
  /** The abilities that it lacks although its site has them, which only the running node shows. */
  readonly lacks?: Lacks | undefined
  readonly act: ActOnNode
  /** Absent when its administration port takes the rows. */
  readonly links?: NodeStore<LinkRow> | undefined
  /** Runs a command in the running node, with its files, variables and network. Absent when its administration port does that. */
  readonly exec?: Exec | undefined
  /** Returns the last `LOG_TAIL_LINES` lines of its log as it wrote them, also while it is down. They may contain secrets. */
  log?(): Promise<readonly string[]>
  /** Lists the latest ends of its processes, also those that it has listed before. */
  exits?(): readonly ProcessExit[]
  /** Lists what the platform and people have done to it, also what it has listed before. */
  interruptions?(): readonly Interruption[]
  /** Brings those two lists up to date, where that takes a request. */
  poll?(): Promise<unknown>
}

export interface LeasedItem {
  readonly id: string
  readonly endsAt: number
}

/** Holds the link rows of one node, or the faults of its machine, until they end. */
export interface NodeStore<Item extends LeasedItem, Status = FaultStatus> {
  /**
   * Puts the item in force. It replaces one with the same id without a gap, and continues its counters. May return the counters so
   * far, where a node can lose them before the item ends.
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: most stores return nothing
  put(item: Item, options: NodeCallOptions): Promise<Status | undefined | void>
  /** Ends the item if it is in force, and returns its last counters. `liftedAt`: until when the run counts it as in force. */
  end(id: string, options: NodeCallOptions & { readonly liftedAt?: number }): Promise<Status | undefined>
  /** Returns the ids in force. An earlier run may have left some. */
  inForce(options: NodeCallOptions): Promise<readonly string[]>
}

/** Holds one order, which the node's next process carries out before it starts the client. */
export interface MaintenanceOrders {
  put(order: MaintenanceOrder, options: NodeCallOptions): Promise<void>
  /** Returns undefined until the node has begun with it. */
  report(id: string, options: NodeCallOptions): Promise<MaintenanceReport | undefined>
  /** Removes the order and its report. */
  end(id: string, options: NodeCallOptions): Promise<void>
}
