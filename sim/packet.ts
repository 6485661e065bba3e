// What the hosts of a simulation send each other: the segments of connections, and the runner's commands with their
// results.
import type { ActionOptions, NodeAction, ProcessAct } from '../api/control/node-action.ts'

/** What travels from one end of a connection to the other. */
export type Segment =
  | { readonly kind: 'data'; readonly bytes: Uint8Array }
  /** `full`: the receiver has so many unread bytes that the sender must wait for `drained`. */
  | { readonly kind: 'accepted' | 'full' | 'drained' | 'closed' | 'reset' }

/** A command from the runner to the host of a node. */
export interface HostCommand extends ActionOptions {
  readonly kind: NodeAction | 'checksum'
}

export interface HostResult extends ProcessAct {
  readonly checksum?: number
}

export type Packet =
  /** `socket`: the id of the receiving end. */
  | { readonly kind: 'connect'; readonly socket: number; readonly port: number }
  | { readonly kind: 'segment'; readonly socket: number; readonly segment: Segment }
  | { readonly kind: 'command'; readonly call: number; readonly command: HostCommand }
  | { readonly kind: 'result'; readonly call: number; readonly value: HostResult }
