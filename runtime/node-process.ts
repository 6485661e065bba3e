// What the code of a node needs of the process that is the node. Usually it runs in that process. A sidecar may instead run in
// one that it shares with others, and reach its node through a launcher (clients/sidecar/shared).
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import type { EventEmitter } from 'node:events'
import { NODE_PID_VARIABLE } from '../api/sidecar-config.ts'
import type { ListenOptions } from '../foundation/http-listener.ts'
import { withNode } from '../foundation/node-command.ts'
import { type AskTracer, askOwnTracer, groupLeader } from './host/native.ts'

/** It has the events `spawn`, `error`, `exit` and `close` of a ChildProcess. Its pid may be unknown before `spawn`. */
export type NodeChild = EventEmitter &
  Pick<ChildProcessWithoutNullStreams, 'pid' | 'stdout' | 'stderr' | 'kill' | 'exitCode' | 'signalCode'> &
  Pick<ReturnType<typeof spawn>, 'stdin'>

export interface ChildOptions {
  readonly cwd?: string
  /** Changes of the node's environment. */
  readonly env: NodeJS.ProcessEnv
  /** Without it the child reads /dev/null, and `stdin` is null. */
  readonly hasInput?: boolean
  /** The name of the client's process that it is. In a pod, that process may have a container of its own. */
  readonly process?: string | undefined
  /** Whether it gets a process group of its own. A launcher ignores this. */
  readonly detached?: boolean
}

export interface NodeProcess {
  /** The number by which the machine, and so the faults that kill and pause, know the node. */
  readonly pid: number
  readonly args: readonly string[]
  /** The folder in /proc that shows the node's network. */
  readonly procFolder: string
  /** Present where the code runs in another process. With it the node's servers get their address, and end and pause with the node. */
  readonly remote?: { readonly host: string } & Required<Pick<ListenOptions, 'signal' | 'whenRunning'>>
  readonly askTracer: AskTracer
  /** Writes to the node's log. */
  write(output: string | Buffer): void
  /** Writes lines of the client to the node's log, also those that arrive just after the end of the node. */
  readonly writeOutput: (lines: string) => void
  /** Starts a program in the node's namespaces and process group. */
  spawn(command: readonly string[], options: ChildOptions): NodeChild
  /** It returns where the code runs in another process. All that the code then writes or starts is ignored. */
  exit(code: number): void
  /** Called before the node exits, unless it is killed. */
  onExit(listener: () => void): void
  /** Called for SIGTERM and SIGINT. */
  onSignal(listener: (signal: string) => void): void
  /** Called with errors that nothing has caught. */
  onDefect(listener: (error: unknown) => void): void
}

export const thisProcess: NodeProcess = {
  pid: Number(process.env[NODE_PID_VARIABLE] ?? groupLeader),
  args: process.argv.slice(2),
  procFolder: '/proc/self',
  askTracer: askOwnTracer,
  write: output => void process.stdout.write(output),
  writeOutput: lines => void process.stdout.write(lines),
  spawn: (command, { cwd, env: changes, hasInput, detached }) => {
    const env = { ...process.env, ...changes }
    const [program = '', ...args] = withNode(command, env)
    return spawn(program, args, {
      cwd,
      env,
      detached,
      stdio: [hasInput ? 'pipe' : 'ignore', 'pipe', 'pipe'],
    }) as NodeChild
  },
  exit: code => process.exit(code),
  onExit: listener => void process.once('exit', listener),
  onSignal: listener => void process.on('SIGTERM', listener).on('SIGINT', listener),
  onDefect: listener => void process.on('uncaughtException', listener).on('unhandledRejection', listener),
}
