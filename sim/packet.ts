// What hosts send each other.
import type { DataLoss, LostData } from '../api/host-faults.ts'

/** What travels from one end of a connection to the other. */
export type Segment =
  | { readonly kind: 'data'; readonly bytes: Uint8Array }
  /** `full`: the receiver has so many unread bytes that the sender must wait for `drained`. */
  | { readonly kind: 'accepted' | 'full' | 'drained' | 'closed' | 'reset' }

/** A command from the runner to the host of a node. `until`: when the host undoes it, in milliseconds since the epoch. */
export type HostCommand =
  | { readonly kind: 'kill'; readonly until: number; readonly loss?: DataLoss | undefined }
  | { readonly kind: 'pause'; readonly until: number }
  | { readonly kind: 'start' | 'resume' | 'restart' | 'checksum' }

export interface HostResult {
  /** The process that the command ended or paused. */
  readonly pid: number | null
  readonly lost?: LostData
  readonly checksum?: number
}

export type Packet =
  /** `socket`: the id of the receiving end. */
  | { readonly kind: 'connect'; readonly socket: number; readonly port: number }
  | { readonly kind: 'segment'; readonly socket: number; readonly segment: Segment }
  | { readonly kind: 'command'; readonly call: number; readonly command: HostCommand }
  | { readonly kind: 'result'; readonly call: number; readonly value: HostResult }
