// The interface between the runner and a testnet. The runner decides what happens and when, and the target passes it on
// to the nodes (node.ts). `buildTarget` makes every target.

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
import { required } from '../../foundation/required.ts'
import type { Interruption, NodeExit } from '../journal/record.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import type { LeasedItem, MaintenanceOrders, TargetNode } from './node.ts'
import type { NodeCallOptions, NodeClient } from './node-client.ts'

export interface ChaosTarget {
  readonly testnet: TestnetFacts
  /** The list has both the nodes and the services. */
  readonly nodes: readonly TargetNode[]
  /** This says what applies the link rules: the kernel, the nodes themselves or the user's commands. */
  readonly fidelity: 'kernel' | 'userspace' | 'commands'
  readonly links: FaultStore<LinkRow>
  /**
   * Stores the rules for the links to other testnets. In these rules, another testnet is a peer whose identity is its
   * name.
   */
  readonly linksToOthers?: Omit<FaultStore<LinkRow>, 'inForce'> | undefined
  /**
   * Stores the faults of clocks, CPUs and disks. Each node reports which of them it cannot inject
   * (`NodeClient.machine`).
   */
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
  /** A test that uses the library can supply this workload in place of the experiment's. It needs `commands`. */
  readonly ownWorkload?: WorkloadProgram | undefined
  /** Returns the maintenance orders of a node. It is absent if the target cannot run commands in stopped nodes. */
  readonly maintenance?: ((node: string) => MaintenanceOrders) | undefined
  /** Returns the wallet through which the workload uses a node; undefined for a node that has none. */
  readonly wallet?: ((node: string) => Wallet | undefined) | undefined
  /** A node may need this long to start. It is set if the testnet's file allows more time than usual. */
  readonly startsWithinMs?: number
  /** A client may take this long to shut down. It is set if maintenance orders must outlast the shutdown. */
  readonly stopsWithinMs?: number
  /** Lists the latest exits of processes, including those that an earlier call has listed. */
  readonly exits: () => readonly NodeExit[]
  /** Lists the images that have run so far. Absent where the nodes have none. */
  readonly images?: (() => readonly RanImage[]) | undefined
  /** Updates `exits` for these nodes, at a site where each node has its own supervisor. It never rejects. */
  readonly pollExits: (nodes: readonly string[]) => Promise<void>
  /** Lists what the platform and people have done to nodes, including what an earlier call has listed. */
  readonly interruptions: () => readonly Interruption[]
  /**
   * Returns why the testnet no longer exists, or undefined while it exists. The runner calls this when no node answers.
   */
  readonly gone?: (() => Promise<string | undefined>) | undefined
}

/** Returns the target's commands. The caller must know that it has them: a run that needs them is refused otherwise. */
export const requireCommands = ({ commands }: Pick<ChaosTarget, 'commands'>): Commands =>
  required(commands, "the runner of the user's commands")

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
  /** These keys and passwords are in the commands' environment, and must not get into the record. */
  readonly secrets: readonly string[]
  /** Returns the URLs under which the commands reach the node. */
  urlsOf(node: string): readonly string[]
  /**
   * The fastest lines of a command's output arrive within this time. It is set where commands may run on a machine with
   * another clock, and bounds the error with which their times are converted to the runner's clock.
   */
  readonly outputDelayMs?: number
  /** This text tells the user why a command may reach its timeout at this site. */
  readonly timeoutHint?: string
  /** Called before the first fault with the commands that run once. Rejects when one of them cannot run. */
  prepare(commands: readonly UserCommand[], signal: AbortSignal): Promise<void>
  /** Resolves when the command has ended. Rejects with the reason when it cannot be started. */
  run(command: UserCommand, request: CommandRequest): Promise<CommandEnd>
  /** Returns a function that sends the request of a check once. @throws when the node has no such endpoint */
  sender(request: UserRequest, node: string): (timeoutMs: number) => Promise<CommandEnd>
}

export interface CommandRequest {
  /** The id is unique in the run. */
  readonly id: string
  /** TRELLIS_RPC_URL points to this node. */
  readonly node: string
  /** True if the command runs, or is repeated, throughout the run. */
  readonly isLasting: boolean
  /** The command is killed this long after its start, in the same way as by `signal`. */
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
  /** This is the last part of the command's standard output and error. */
  readonly output: string
  readonly exitCode?: number | undefined
  /** This says what ended a command that has no exit code, such as `was ended by SIGSEGV`. */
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
