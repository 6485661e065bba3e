// The interface between the runner and a testnet. The runner decides what happens and when, and the target passes it on to the
// nodes (node.ts). `buildTarget` makes every target.

import type { Lacks } from '../../api/abilities.ts'
import type { HostFault, HostFaultStatus } from '../../api/control/host-faults.ts'
import type { LinkRow } from '../../api/control/link.ts'
import type { ActionOptions, NodeAction, ProcessAct } from '../../api/control/node-action.ts'
import type { UserCommand } from '../../api/experiment/commands.ts'
import type { UserRequest } from '../../api/experiment/user-checks.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import type { RanImage } from '../../api/results/ran-images.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import type { Interruption, NodeExit } from '../journal/record.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import type { LeasedItem, MaintenanceOrders, TargetNode } from './node.ts'
import type { NodeCallOptions, NodeClient } from './node-client.ts'

export interface ChaosTarget {
  readonly testnet: TestnetFacts
  /** The nodes and the services. */
  readonly nodes: readonly TargetNode[]
  /** Whether the kernel, the nodes themselves or the user's commands apply link rows. */
  readonly fidelity: 'kernel' | 'userspace' | 'commands'
  readonly links: FaultStore<LinkRow>
  /** The rows of all links to the other testnets that this one uses. Each of those is a peer, with its name as the identity. */
  readonly linksToOthers?: Omit<FaultStore<LinkRow>, 'inForce'> | undefined
  /** Faults of clocks, CPUs and disks. Each node says itself which it cannot make (`NodeClient.machine`). */
  readonly machines: FaultStore<HostFault, HostFaultStatus>
  /** Returns the abilities that a node lacks although its site has them. */
  readonly lacksOf: (node: string) => Lacks
  readonly act: ActOnNodes
  /** Returns the last lines of a node's log. It needs the ability `logs`. */
  readonly log: (node: string) => Promise<readonly string[]>
  /** Runs a command in a running node. It needs the ability `exec`. */
  readonly exec: (node: string, ...call: Parameters<Exec>) => ReturnType<Exec>
  /** Absent when the target cannot run the user's steps and checks. */
  readonly commands?: Commands | undefined
  /** The workload of a test with the library, in place of one in the experiment. It needs `commands`. */
  readonly ownWorkload?: WorkloadProgram | undefined
  /** Returns the orders of a node. Absent when the target cannot run commands in stopped nodes. */
  readonly maintenance?: ((node: string) => MaintenanceOrders) | undefined
  /** Returns the wallet through which the workload uses a node; undefined for a node that has none. */
  readonly wallet?: ((node: string) => Wallet | undefined) | undefined
  /** How long a node may need to start, where the testnet's file allows more than usual. */
  readonly startsWithinMs?: number
  /** How long a client may take to shut down, where orders for maintenance must outlast that. */
  readonly stopsWithinMs?: number
  /** Lists the latest ends of processes, also those that it has listed before. */
  readonly exits: () => readonly NodeExit[]
  /** Lists the images that have run so far. Absent where the nodes have none. */
  readonly images?: (() => readonly RanImage[]) | undefined
  /** Fetches the ends of these nodes for `exits`, where each has a supervisor of its own. Never rejects. */
  readonly pollExits: (nodes: readonly string[]) => Promise<void>
  /** Lists what the platform and people have done to nodes, also what it has listed before. */
  readonly interruptions: () => readonly Interruption[]
  /** Why the testnet no longer exists; undefined while it does. Called when no node answers. */
  readonly gone?: (() => Promise<string | undefined>) | undefined
}

/** Acts on the process of the node with this name. */
export type ActOnNodes = (node: string, action: NodeAction, options?: ActionOptions) => Promise<ProcessAct>

/** The `NodeStore` of each node, by its name. */
export interface FaultStore<Item extends LeasedItem, Status = FaultStatus> {
  // biome-ignore lint/suspicious/noConfusingVoidType: most stores return nothing
  put(node: string, item: Item, options: NodeCallOptions): Promise<Status | undefined | void>
  end(node: string, id: string, options: NodeCallOptions & { readonly liftedAt?: number }): Promise<Status | undefined>
  inForce(node: string, options: NodeCallOptions): Promise<readonly string[]>
}

/** Runs the user's commands with the variables of `trellis env`. */
export interface Commands {
  /** Keys and passwords in their environment, which must not get into the record. */
  readonly secrets: readonly string[]
  /** Returns the URLs that commands have of the node. */
  urlsOf(node: string): readonly string[]
  /** Where commands may have another clock: the time within which the fastest of their lines arrive. */
  readonly outputDelayMs?: number
  /** What may explain that a command reaches its timeout here. */
  readonly timeoutHint?: string
  /** Called before the first fault with the commands that run once. Rejects when one of them cannot run. */
  prepare(commands: readonly UserCommand[], signal: AbortSignal): Promise<void>
  /** Resolves when the command has ended. Rejects with the reason when it cannot be started. */
  run(command: UserCommand, request: CommandRequest): Promise<CommandEnd>
  /** Returns a function that sends the request of a check once. @throws when the node has no such endpoint */
  sender(request: UserRequest, node: string): (timeoutMs: number) => Promise<CommandEnd>
}

export interface CommandRequest {
  /** Unique in the run. */
  readonly id: string
  /** The node behind TRELLIS_RPC_URL. */
  readonly node: string
  /** Whether it runs, or is repeated, throughout the run. */
  readonly isLasting: boolean
  /** After this time from its start it is killed, as by `signal`. */
  readonly timeoutMs?: number
  readonly onStart: () => void
  /** Gets all output as it comes. */
  readonly onOutput?: (text: string) => void
  /** Kills the command with all its processes. The result then has only the output. */
  readonly signal: AbortSignal
}

/** Prints operations until the request's signal aborts. */
export interface WorkloadProgram extends Pick<UserCommand, 'timeoutMs'> {
  run(request: CommandRequest): Promise<CommandEnd>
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
  | 'changeValidator'
>
