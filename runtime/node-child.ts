// A child process in a node. Code that starts programs uses this type, because a tracer or another container may start
// them on its behalf.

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
  /** Unless this is true, the child reads /dev/null, and `stdin` is null. */
  readonly hasInput?: boolean
  /** The name of the client's process that this child is. In a pod, that process may have its own container. */
  readonly process?: string | undefined
  /** Whether it gets a process group of its own. */
  readonly detached?: boolean
  /** True for a process of the client, and not for a command that prepares or queries it. */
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
