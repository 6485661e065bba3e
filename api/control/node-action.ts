// The actions on the process of a node. The runner, the supervisors, the agents and the simulator all use these words.

import type { ReleaseName } from '../testnet/releases.ts'
import type { FileLoss, LostData } from './host-faults.ts'
import type { TimeJumps } from './time-jumps.ts'

export type NodeAction =
  /** Ends the process immediately (SIGKILL), and keeps the node down. For a node that is down, it only changes the end. */
  | 'kill'
  /** The same as `kill`, with a clean shutdown. */
  | 'halt'
  /** Starts a node that is down, and does nothing to another. */
  | 'revive'
  /** Stops all threads (SIGSTOP). For a paused node, it only changes the end. */
  | 'pause'
  /** Continues a paused node, and does nothing to another. */
  | 'resume'
  /** Shuts the process down, paused or not, and starts another. */
  | 'restart'
  /** Gives a node that runs another build its own again, and does nothing to another. */
  | 'restore'
  /** Moves the end of another build to `until`, and does nothing to a node that runs its own. */
  | 'extend-build'
  /** Stores `jumps` of the time for a node in any state. Its clocks follow them at their moments, and after each start. */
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
  /** A fault names those that replace `client.args`. The supervisor of a process gets all arguments of the client. */
  readonly args?: readonly string[] | undefined
  /** It becomes the node's own build, until the testnet is stopped. */
  readonly keep?: boolean | undefined
}

export interface ActionOptions {
  /** When a kill, a pause or another build ends by itself, milliseconds since the epoch; without it, it ends only on request. */
  readonly until?: number | undefined
  /** The build that runs after a restart. */
  readonly build?: OtherBuild | undefined
  /** After a kill or a restart, the node starts without its chain (api/control/wipe.ts). */
  readonly wipe?: boolean | undefined
  /** What a kill does to the node's files. */
  readonly loss?: FileLoss | undefined
  /** With `pod`, a kill deletes the node's pod, and Kubernetes starts another. */
  readonly how?: 'pod' | undefined
  /** The time that a halt waits before it kills, if not that of a node. */
  readonly graceMs?: number | undefined
  readonly jumps?: TimeJumps
  /** True when a person wants the action, and no experiment. */
  readonly byHand?: boolean | undefined
}

/** What an action did to a process. */
export interface ProcessAct {
  /** The process that was ended or stopped; null when there was none or it was stopped already. */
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
