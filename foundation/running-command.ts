// A command of the user from its start to its end: bounded output, a time limit, and the way to kill it. The caller spawns it,
// because only the caller knows in which process group and namespaces it belongs.
import type { ChildProcess } from 'node:child_process'
import type { EventEmitter } from 'node:events'
import { OutputTail } from './output-tail.ts'
import { sendSignal } from './signals.ts'

export type CommandChild = Pick<EventEmitter, 'once'> &
  Pick<ChildProcess, 'pid' | 'kill' | 'stdin' | 'stdout' | 'stderr'>

interface CommandOptions {
  /** Whether it was spawned with `detached`, so that the programs that it starts can be killed with it. */
  readonly leadsGroup?: boolean
  /** The limits of its `OutputTail`s. */
  readonly maxChars?: { readonly stdout: number; readonly stderr: number }
}

export interface CommandExit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  /** Why it could not be started. */
  readonly error?: Error
}

export class RunningCommand {
  readonly stdout: OutputTail
  readonly stderr: OutputTail
  /** Resolves when the command has ended, and so have the programs that inherited its output. */
  readonly ended: Promise<CommandExit>
  readonly #child: CommandChild
  readonly #leadsGroup: boolean

  constructor(child: CommandChild, { leadsGroup = false, maxChars }: CommandOptions) {
    this.#child = child
    this.#leadsGroup = leadsGroup
    this.stdout = new OutputTail(maxChars?.stdout)
    this.stderr = new OutputTail(maxChars?.stderr)
    for (const name of ['stdout', 'stderr'] as const)
      child[name]?.setEncoding('utf8').on('data', text => this[name].add(text))
    // A command need not read its input.
    child.stdin?.on('error', () => {})
    this.ended = new Promise(resolve => {
      child.once('error', error => resolve({ code: null, signal: null, error }))
      child.once('close', (code, signal) => resolve({ code, signal }))
    })
  }

  /** Waits for `answer`. If the time runs out or the signal aborts first, it kills the command and returns undefined. */
  async within<T>(ms: number, answer: Promise<T>, signal?: AbortSignal): Promise<T | undefined> {
    const late = Promise.withResolvers<undefined>()
    const giveUp = (): void => {
      this.kill()
      late.resolve(undefined)
    }
    const timer = setTimeout(giveUp, ms)
    signal?.addEventListener('abort', giveUp)
    try {
      return await Promise.race([answer, late.promise])
    } finally {
      clearTimeout(timer)
      signal?.removeEventListener('abort', giveUp)
    }
  }

  /** Kills the command, and its process group if it leads one. What it has printed can still be read. */
  kill(): void {
    const { pid } = this.#child
    if (!this.#leadsGroup) this.#child.kill('SIGKILL')
    else if (pid !== undefined) sendSignal(-pid, 'SIGKILL')
  }

  /** Kills the command and closes its pipes, which a program that has escaped may hold open. */
  close(): void {
    this.kill()
    for (const name of ['stdin', 'stdout', 'stderr'] as const) this.#child[name]?.destroy()
  }
}
