// The interface between the runner and the testnet. The runner decides what happens and when; a target does it, at once and to
// one node. There are two: processes of one machine (local/chaos-target.ts) and pods of a cluster.
//
// Rules for every target:
// - A call resolves when the change is done and rejects with the reason when it is not. The target never retries it: a kill
//   whose answer came late would happen twice.
// - Rows and faults of machines contain their absolute end (`endsAt`), at which they are removed without another call. The runner renews them
//   with a later end, never later than the fault's own: when runner and target die, the fault expires. Actions on processes
//   contain the fault's own end and are not renewed, because a late renewal would repeat them.
// - `put` with an id that is in force replaces that item without a gap, and its counters continue.
// - `end` of an item that is not in force is not an error.

import type { UserCommand } from '../../api/commands.ts'
import type { DataLoss, HostFault, HostFaultStatus, LostData } from '../../api/host-faults.ts'
import type { LinkRow } from '../../api/link.ts'
import type { MaintenanceOrder, MaintenanceReport } from '../../api/maintenance.ts'
import type { FaultStatus } from '../../api/observation.ts'
import type { RanImage } from '../../api/ran-images.ts'
import type { CheckTry, UserRequest } from '../../api/user-checks.ts'
import type { Wallet } from '../../api/wallet.ts'
import type { Interruption, NodeExit } from '../journal/record.ts'
import type { CompiledFault } from '../model/link-rules.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import type { NodeCallOptions, NodeClient, NodeEndpoint } from './node-client.ts'

export interface ChaosTarget {
  readonly testnet: TestnetFacts
  /** The nodes' own ports, through which the run is observed. */
  readonly nodes: readonly NodeEndpoint[]
  /** Whether the kernel, the nodes themselves or the user's commands apply link rows. */
  readonly fidelity: 'kernel' | 'userspace' | 'commands'
  readonly links: FaultStore<LinkRow>
  /** The rows of all links to the other testnets that this one uses. Each of those is a peer, with its name as the identity. */
  readonly linksToOthers?: Omit<FaultStore<LinkRow>, 'inForce'> | undefined
  /** Faults of clocks, CPUs and disks. Each node says itself which it cannot make (`NodeClient.machine`). */
  readonly machines: FaultStore<HostFault, HostFaultStatus>
  /** Returns why only this target cannot make the fault, with the fix. */
  readonly whyNoFault?: ((compiled: CompiledFault) => string | undefined) | undefined
  /** Absent when the target has no access to the processes. */
  readonly lifecycle?: Lifecycle | undefined
  /** Absent when the target cannot run the user's steps and checks. */
  readonly commands?: Commands | undefined
  /** The workload of a test with the library, in place of one in the experiment. It needs `commands`. */
  readonly ownWorkload?: WorkloadProgram | undefined
  /** Absent when the target cannot run commands in stopped nodes. */
  readonly maintenance?: MaintenanceOrders | undefined
  /** Returns the wallet through which the workload uses a node; undefined for a node that has none. */
  readonly wallet?: ((node: string) => Wallet | undefined) | undefined
  /** How long a node may need to start, where the testnet's file allows more than usual. */
  readonly startsWithinMs?: number
  /** How long a client may take to shut down, where orders for maintenance must outlast that. */
  readonly stopsWithinMs?: number
  /** Whether the nodes are processes, whose memory, CPU time and disk space can be measured. */
  readonly reportsUsage?: boolean
  /** Lists the latest ends of processes, also those that it has listed before. */
  readonly exits?: (() => readonly NodeExit[]) | undefined
  /** Lists the images that have run so far. Absent where the nodes have none. */
  readonly images?: (() => readonly RanImage[]) | undefined
  /** Fetches the ends of these nodes for `exits`, where each has a supervisor of its own. Never rejects. */
  readonly pollExits?: ((nodes: readonly string[]) => Promise<void>) | undefined
  /** Lists what the platform and people have done to nodes, also what it has listed before. */
  readonly interruptions?: (() => readonly Interruption[]) | undefined
  /** Why the testnet no longer exists; undefined while it does. Called when no node answers. */
  readonly gone?: (() => Promise<string | undefined>) | undefined
}

/** Holds link rows or faults of machines for each node until they end. */
export interface FaultStore<Item extends { readonly id: string; readonly endsAt: number }, Status = FaultStatus> {
  /** May return the counters so far, where a node can lose them before the item ends. */
  // biome-ignore lint/suspicious/noConfusingVoidType: most stores return nothing
  put(node: string, item: Item, options: NodeCallOptions): Promise<Status | undefined | void>
  /** Ends the item and returns its last counters; undefined when there are none. `liftedAt`: until when the run counts it as in force. */
  end(node: string, id: string, options: NodeCallOptions & { readonly liftedAt?: number }): Promise<Status | undefined>
  /** Ids in force: an earlier run may have left some. */
  inForce(node: string, options: NodeCallOptions): Promise<readonly string[]>
}

/** Holds one order for each node, which its next process carries out before it starts the client. */
export interface MaintenanceOrders {
  put(node: string, order: MaintenanceOrder, options: NodeCallOptions): Promise<void>
  /** undefined until the node has begun with it. */
  report(node: string, id: string, options: NodeCallOptions): Promise<MaintenanceReport | undefined>
  /** Removes the order and its report. */
  end(node: string, id: string, options: NodeCallOptions): Promise<void>
}

/** What one call did to a process. */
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

export interface KillOptions {
  /** When the supervisor starts the node again; years ahead if it should stay down. */
  readonly until: number
  readonly signal: AbortSignal
  /** `pod`: deletes the pod instead; Kubernetes starts another. */
  readonly how?: 'pod' | undefined
  /** Done when the process has ended, before the call resolves. Absent when the node keeps its data. */
  readonly loss?: DataLoss | undefined
}

/** Another build of a node: the program of a process, or the image of a container. */
export interface Build {
  readonly command?: string | undefined
  readonly image?: string | undefined
  /** In place of the arguments that the testnet's file gives the client. */
  readonly args?: readonly string[] | undefined
  /** It stays after the run. */
  readonly keep?: boolean | undefined
}

interface TimedBuild extends Build {
  /** When the supervisor starts the node's own build again, unless the build is kept. */
  readonly until: number
}

/** Actions on the processes of nodes. `until` is absolute: at that time the supervisor undoes the action. */
export interface Lifecycle {
  /** Ends the node's process at once (SIGKILL) and keeps it down. For a node that is down, only changes the end. */
  kill(node: string, options: KillOptions): Promise<ProcessAct>
  /** Starts a node that is down; does nothing to a running one. */
  revive(node: string, signal: AbortSignal): Promise<void>
  /** Stops all threads of the node (SIGSTOP). For a stopped node, only changes the end. */
  pause(node: string, until: number, signal: AbortSignal): Promise<ProcessAct>
  /** Continues the process; does nothing if it runs or has ended. */
  resume(node: string, signal: AbortSignal): Promise<void>
  /**
   * Shuts the process down in order, paused or not, and starts another: of the same build, or of the given one. With null, the node
   * gets its own build again, and nothing happens if it runs that.
   */
  restart(node: string, signal: AbortSignal, build?: TimedBuild | null): Promise<ProcessAct>
}

/** Runs the user's commands with the variables of `trellis env`. */
export interface Commands {
  /** Keys and passwords in their environment, which must not get into the record. */
  readonly secrets: readonly string[]
  /** Whether commands have the URLs of the node. */
  reaches(node: string): boolean
  /** Returns those URLs. */
  urlsOf(node: string): readonly string[]
  /** Where commands may have another clock: the time within which the fastest of their lines arrive. */
  readonly outputDelayMs?: number
  /** Why a step with these targets cannot run, with the fix. */
  whyNoStep?(targets: readonly string[]): string | undefined
  /** What may explain that a command reaches its timeout here. */
  readonly timeoutHint?: string
  /** Called before the first fault. Rejects when one of the commands cannot run. */
  prepare(commands: readonly UserCommand[], signal: AbortSignal): Promise<void>
  /** Resolves when the command has ended. Rejects with the reason when it cannot be started. */
  run(command: UserCommand, request: CommandRequest): Promise<CommandEnd>
  /** Makes all tries of a check, where `run` would cost too much for each. Throws when they cannot go on. */
  repeat?(command: UserCommand, request: RepeatRequest): AsyncIterable<CheckTry>
  /** Returns a function that sends the request of a check once. @throws when the node has no such endpoint */
  sender(request: UserRequest, node: string): (timeoutMs: number) => Promise<CommandEnd>
}

export interface CommandRequest {
  /** Unique in the run. */
  readonly id: string
  /** The node behind TRELLIS_RPC_URL. */
  readonly node: string
  readonly onStart: () => void
  /** Gets all output as it comes. Such a command may run until the end of the run. */
  readonly onOutput?: (text: string) => void
  /** Kills the command with all its processes. The result then has only the output. */
  readonly signal: AbortSignal
}

/** Prints operations until the request's signal aborts. */
export interface WorkloadProgram extends Pick<UserCommand, 'timeoutMs'> {
  run(request: CommandRequest): Promise<CommandEnd>
}

export interface RepeatRequest extends Omit<CommandRequest, 'onStart'> {
  readonly everyMs: number
  /** No further try begins once it has aborted. */
  readonly ending: AbortSignal
}

export interface CommandEnd {
  /** The end of its standard output and error. */
  readonly output: string
  readonly exitCode?: number | undefined
  /** What ended it instead, such as `was ended by SIGSEGV`. */
  readonly problem?: string | undefined
}

/** The calls to a node that faults make themselves. */
export type NodeControls = Pick<
  NodeClient,
  | 'status'
  | 'faults'
  | 'wakeTwin'
  | 'putAttack'
  | 'deleteAttack'
  | 'proposeUpgrade'
  | 'proposal'
  | 'vote'
  | 'appliedHeight'
>
