// The interface that a node has at every site (ADR 3). It is all that a site has to implement for a run.
//
// A call resolves when the change is done, and otherwise rejects with the reason. A node never retries a fault, because
// a kill whose answer came late would then happen twice.
//
// Link rules and host faults (of the clock, the CPU or the disk) carry an absolute end, `endsAt`, at which they are
// removed without another call. The runner keeps renewing them with a later end, so they expire if it dies. Actions on
// processes carry the fault's own end and are not renewed, because a late renewal would repeat them.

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
  /** These are the ports of the node or of its observer. Faults of the node's clock, CPU and disk go there too. */
  readonly endpoint: NodeEndpoint
  /** The node lacks these abilities although its site has them. Only the running node shows that. */
  readonly lacks?: Lacks | undefined
  readonly act: ActOnNode
  /** This is absent if the node's administration port takes the link rules. */
  readonly links?: NodeStore<LinkRow> | undefined
  /**
   * Runs a command in the running node, with its files, variables and network. Absent when its administration port
   * does that.
   */
  readonly exec?: Exec | undefined
  /**
   * Returns the last `LOG_TAIL_LINES` lines of the node's log unchanged, even while the node is down. They may contain
   * secrets.
   */
  log?(): Promise<readonly string[]>
  /** Lists the latest exits of the node's processes, including those that an earlier call has listed. */
  exits?(): readonly ProcessExit[]
  /** Lists what the platform and people have done to the node, including what an earlier call has listed. */
  interruptions?(): readonly Interruption[]
  /** Updates `exits` and `interruptions` at a site where that takes a request. */
  poll?(): Promise<unknown>
}

export interface LeasedItem {
  readonly id: string
  readonly endsAt: number
}

/** Stores the link rules or the host faults of one node until they end. */
export interface NodeStore<Item extends LeasedItem, Status = FaultStatus> {
  /**
   * Puts the item in force. It replaces an item with the same id without a gap, and continues that item's counters. If
   * a node can lose the counters before the item ends, this may return the counters so far.
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: most stores return nothing
  put(item: Item, options: NodeCallOptions): Promise<Status | undefined | void>
  /**
   * Ends the item if it is in force, and returns its last counters. `liftedAt` is the time until which the run relies
   * on the item, so that the store can report a lease that lapsed before then.
   */
  end(id: string, options: NodeCallOptions & { readonly liftedAt?: number }): Promise<Status | undefined>
  /** Returns the ids in force. An earlier run may have left some. */
  inForce(options: NodeCallOptions): Promise<readonly string[]>
}

/** Stores a maintenance order, which the node's next process carries out before it starts the client. */
export interface MaintenanceOrders {
  put(order: MaintenanceOrder, options: NodeCallOptions): Promise<void>
  /** Returns the report on the order, or undefined until the node has begun to carry it out. */
  report(id: string, options: NodeCallOptions): Promise<MaintenanceReport | undefined>
  /** Removes the order and its report. */
  end(id: string, options: NodeCallOptions): Promise<void>
}
