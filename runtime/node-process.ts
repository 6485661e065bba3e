// `NodeProcess` is the view of a node's processes for code that starts programs in the node and applies faults to them.
// For a built-in node it is `thisProcess`, and for a client it is a `ProgramGroup`. A `ProgramGroup` holds all programs
// of one run of a client (supervisor/program-group.ts).

import { NODE_PID_VARIABLE } from '../api/configs/sidecar-config.ts'
import { type AskTracer, askOwnTracer, groupLeader } from './host/native.ts'
import { type ChildOptions, type NodeChild, spawnChild } from './node-child.ts'

export interface NodeProcess {
  /** The pid by which the machine knows the node. The faults that kill and pause use it. */
  readonly pid: number
  /** The folder in /proc that shows the node's network. */
  readonly procFolder: string
  /** A command that runs the words after it in the node's network. Absent where this process is in that network. */
  readonly enter?: readonly string[] | undefined
  /** A kill or a pause reaches these and their descendants. Absent where this process is one of them. */
  readonly roots?: readonly number[]
  /** Aborts when the node has ended. Absent where this process ends with it. */
  readonly gone?: AbortSignal
  /** Resolves once the node is not paused. Absent where this process is paused with it. */
  readonly untilRunning?: () => Promise<void>
  readonly askTracer: AskTracer
  /** Writes to the node's log. */
  write(output: string | Buffer): void
  /** Writes lines of the client to the node's log, also those that arrive just after the end of the node. */
  readonly writeOutput: (lines: string) => void
  /** Starts a program in the node's namespaces and process group. */
  spawn(command: readonly string[], options: ChildOptions): NodeChild
  /** Called before the node exits, unless it is killed. */
  onExit(listener: () => void): void
}

export const thisProcess: NodeProcess = {
  pid: Number(process.env[NODE_PID_VARIABLE] ?? groupLeader),
  procFolder: '/proc/self',
  askTracer: askOwnTracer,
  write: output => void process.stdout.write(output),
  writeOutput: lines => void process.stdout.write(lines),
  spawn: spawnChild,
  onExit: listener => void process.once('exit', listener),
}
