// A program that runs in a node, for code that is given the means to start one.

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import type { EventEmitter } from 'node:events'
import { withNode } from '../foundation/programs/node-command.ts'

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
  /** Whether it gets a process group of its own. */
  readonly detached?: boolean
  /** Whether it is a process of the client, and no command that prepares or queries it. */
  readonly isClient?: boolean
}

/** Starts a program as a child of this process. */
export function spawnChild(
  command: readonly string[],
  { cwd, hasInput, detached, ...options }: ChildOptions,
): NodeChild {
  const env = { ...process.env, ...options.env }
  const [program = '', ...args] = withNode(command, env)
  return spawn(program, args, {
    cwd,
    env,
    detached,
    stdio: [hasInput ? 'pipe' : 'ignore', 'pipe', 'pipe'],
  }) as NodeChild
}
