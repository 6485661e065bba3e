// The actions on the process of a node. The runner, the testnet and node supervisors, the net and engine agents and the
// simulator all use these words.

import type { ReleaseName } from '../testnet/releases.ts'
import type { FileLoss, LostData } from './host-faults.ts'
import type { TimeJumps } from './time-jumps.ts'

export type NodeAction =
  /**
   * Ends the process immediately (SIGKILL), and keeps the node down. For a node that is already down, it only changes
   * `until`.
   */
  | 'kill'
  /** Shuts the process down cleanly, and then keeps the node down as `kill` does. */
  | 'halt'
  /** Starts a node that is down, and does nothing to a running node. */
  | 'revive'
  /** Stops all threads (SIGSTOP). For a node that is already paused, it only changes `until`. */
  | 'pause'
  /** Continues a paused node, and does nothing to any other node. */
  | 'resume'
  /** Shuts the process down, paused or not, and starts another. */
  | 'restart'
  /** Returns a node that runs another build to its own build, and does nothing to any other node. */
  | 'restore'
  /** Moves the end of another build to `until`, and does nothing to a node that runs its own. */
  | 'extend-build'
  /**
   * Stores `jumps` of the time for a node in any state. Its clocks follow them at their moments, and after each start.
   */
  | 'store-jumps'

/** Tells whether the action only ends what another one has begun. */
export const undoesAction = (action: NodeAction): boolean =>
  action === 'revive' || action === 'resume' || action === 'restore'

/** Another build of a node, for `replace` and `upgrade`. What is absent stays as it is. */
export interface OtherBuild {
  /** One of `spec.releases`. The site of the node derives the other fields from its testnet. */
  readonly release?: ReleaseName | undefined
  /** The program of a process. */
  readonly command?: string | undefined
  /** The image of a container. */
  readonly image?: string | undefined
  /**
   * In a fault, these arguments replace `client.args`. The supervisor of a process gets all arguments of the client
   * here.
   */
  readonly args?: readonly string[] | undefined
  /** With `true` the build becomes the node's own, until the testnet is stopped. */
  readonly keep?: boolean | undefined
}

export interface ActionOptions {
  /**
   * When a kill, a pause or another build ends by itself, in milliseconds since the epoch. Without this time, it ends
   * only on request.
   */
  readonly until?: number | undefined
  /** The build that runs after a restart. */
  readonly build?: OtherBuild | undefined
  /** After a kill or a restart, the node starts without its chain (api/control/wipe.ts). */
  readonly wipe?: boolean | undefined
  /** What a kill does to the node's files. */
  readonly loss?: FileLoss | undefined
  /** With `pod`, a kill deletes the node's pod, and Kubernetes starts another. */
  readonly how?: 'pod' | undefined
  /** How long a halt waits before it kills the process. It defaults to the node's own limit. */
  readonly graceMs?: number | undefined
  readonly jumps?: TimeJumps
  /** This is true when a user asks for the action, and not an experiment. */
  readonly byHand?: boolean | undefined
}

/** What an action did to a process. */
export interface ProcessAct {
  /** The process that was ended or stopped. It is null if there was none, or if it was already stopped. */
  readonly pid: number | null
  /** When the next process was started, where the call resolves noticeably later. */
  readonly at?: number | undefined
  /** What a power loss or damage did to the node's files. */
  readonly lost?: LostData | undefined
  /** How many threads a pause did not stop. */
  readonly runningThreads?: number | undefined
}

/** The result of an action that has ended or stopped no process. */
export const noProcess: ProcessAct = { pid: null }

/** Acts on one node. Resolves when the action is done, without waiting until the node is ready. */
export type ActOnNode = (action: NodeAction, options?: ActionOptions) => Promise<ProcessAct>
