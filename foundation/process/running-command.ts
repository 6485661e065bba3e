// Follows a command of the user from its start to its end. It bounds the output, enforces a time limit, and kills the
// processes that the command leaves behind (ADR 3). The caller spawns the command, because only the caller knows in
// which process group and namespaces it belongs.
import type { ChildProcess } from 'node:child_process'
import type { EventEmitter } from 'node:events'
import type { Readable } from 'node:stream'
import { OutputTail } from '../text/output-tail.ts'
import type { CommandExit, ExecRequest, ExecResult } from './exec.ts'
import { processTree } from './process-usage.ts'
import { sendSignal } from './signals.ts'

/**
 * After a command has ended, its output is read for at most this time. A process that escaped the kill may keep the
 * pipes open.
 */
const DRAIN_MS = 5_000
/**
 * Standard output and standard error are merged by whole lines. A line that is longer than this is passed on in parts.
 */
const MAX_LINE_CHARS = 1_024 * 1_024

/** A spawned command. It has the events `spawn`, `error`, `exit` and `close` of a ChildProcess. */
export type CommandChild = Pick<EventEmitter, 'once'> &
  Pick<ChildProcess, 'pid' | 'kill' | 'stdin' | 'stdout' | 'stderr'>

interface CommandOptions extends ExecRequest {
  /** Whether a command that ends by itself may leave processes. */
  readonly keepsDaemons?: boolean
  /**
   * Kills the command, in place of the usual signals to its descendants and its process group. It is also called after
   * the exit, for leftovers.
   */
  readonly kill?: (hasExited: boolean) => void
}

/** How a command ended. If it could not be started, `error` says why. */
export type CommandOutcome = CommandExit & { readonly error?: Error }

/**
 * A command that has been spawned. Most callers only await `finish`. The other members are for those that talk with the
 * command while it runs.
 */
export class RunningCommand {
  readonly stdout: OutputTail
  readonly stderr: OutputTail
  /** Resolves when the command has ended, and so have the programs that inherited its output. */
  readonly ended: Promise<CommandOutcome>
  readonly #exited: Promise<CommandOutcome>
  readonly #child: CommandChild
  readonly #options: CommandOptions
  readonly #unfinishedLines = new Map<Readable, string>()
  #hasExited = false

  constructor(child: CommandChild, options: CommandOptions) {
    this.#child = child
    this.#options = options
    this.stdout = new OutputTail(options.maxChars?.stdout)
    this.stderr = new OutputTail(options.maxChars?.stderr)
    this.#read(child.stdout, text => this.#addToStdout(text))
    this.#read(child.stderr, text => this.stderr.add(text))
    // A command need not read its input.
    child.stdin?.on('error', () => {})
    child.once('spawn', () => options.onStart?.())
    child.once('exit', () => {
      this.#hasExited = true
    })
    this.#exited = outcomeAt(child, 'exit')
    this.ended = outcomeAt(child, 'close')
  }

  /** This is undefined before the command has started and after it has exited. */
  get pid(): number | undefined {
    return this.#hasExited ? undefined : this.#child.pid
  }

  /**
   * Writes `input` to the command, waits for its end, and kills the processes that it has left behind.
   * @throws the system's error if the command cannot be started
   */
  async finish(input?: string): Promise<ExecResult> {
    const { timeoutMs, signal } = this.#options
    this.#child.stdin?.end(input)
    const exit = await this.within(timeoutMs, this.#exited, signal)
    if (exit) this.kill()
    await this.within(DRAIN_MS, this.ended)
    this.#closePipes()
    if (exit?.error) throw exit.error
    for (const rest of this.#unfinishedLines.values()) this.#addToStdout(rest)
    return { exit, stdout: this.stdout.text, stderr: this.stderr.text }
  }

  /**
   * Waits for `answer`. If the time runs out or the signal aborts first, it kills the command and returns undefined.
   */
  async within<T>(ms: number | undefined, answer: Promise<T>, signal?: AbortSignal): Promise<T | undefined> {
    const late = Promise.withResolvers<undefined>()
    const giveUp = (): void => {
      late.resolve(undefined)
      this.kill()
    }
    const timer = ms === undefined ? undefined : setTimeout(giveUp, ms)
    signal?.addEventListener('abort', giveUp)
    if (signal?.aborted) giveUp()
    try {
      return await Promise.race([answer, late.promise])
    } finally {
      clearTimeout(timer)
      signal?.removeEventListener('abort', giveUp)
    }
  }

  /** Asks its processes to end, and kills them after the grace period. */
  async stop(signal: NodeJS.Signals, graceMs: number): Promise<void> {
    this.#signalAll(signal)
    await this.within(graceMs, this.#exited)
  }

  /** Kills the command with its descendants and its process group. What it has printed can still be read. */
  kill(): void {
    const { kill, keepsDaemons } = this.#options
    if (kill) return void kill(this.#hasExited)
    if (keepsDaemons && this.#hasExited) return
    this.#signalAll('SIGKILL')
    if (this.#child.pid !== undefined) sendSignal(-this.#child.pid, 'SIGKILL')
  }

  /** Kills the command and closes its pipes, which a program that has escaped may hold open. */
  close(): void {
    this.kill()
    this.#closePipes()
  }

  #signalAll(signal: NodeJS.Signals): void {
    const descendants = this.pid === undefined ? [] : processTree([this.pid]).slice(1)
    this.#child.kill(signal)
    for (const pid of descendants) sendSignal(pid, signal)
  }

  #closePipes(): void {
    for (const name of ['stdin', 'stdout', 'stderr'] as const) this.#child[name]?.destroy()
  }

  #read(stream: Readable | null, take: (text: string) => void): void {
    stream?.setEncoding('utf8').on('data', this.#options.mergesOutput ? text => this.#merge(stream, text) : take)
  }

  /** Adds the complete lines of a stream to the standard output, and keeps an unfinished line for the next chunk. */
  #merge(stream: Readable, text: string): void {
    const all = (this.#unfinishedLines.get(stream) ?? '') + text
    const end = all.length > MAX_LINE_CHARS ? all.length : all.lastIndexOf('\n') + 1
    this.#unfinishedLines.set(stream, all.slice(end))
    this.#addToStdout(all.slice(0, end))
  }

  #addToStdout(text: string): void {
    if (text === '') return
    this.stdout.add(text)
    this.#options.onOutput?.(text)
  }
}

/** Resolves with how the command ended when the child emits `event`, or with the error if it could not start. */
const outcomeAt = (child: CommandChild, event: 'exit' | 'close'): Promise<CommandOutcome> =>
  new Promise(resolve => {
    child.once('error', error => resolve({ code: null, signal: null, error }))
    child.once(event, (code, signal) => resolve({ code, signal }))
  })
