// One process of a client: passes on what it writes, and shuts it down.

import type { stopSignals } from '../../api/node-exit.ts'
import { describeExit, type ProcessExit } from '../../api/node-exit.ts'
import { freeze, thaw } from '../../foundation/freeze.ts'
import { pause } from '../../foundation/pause.ts'
import { isProcessRunning, processTree } from '../../foundation/process-usage.ts'
import { sendSignal } from '../../foundation/signals.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import type { NodeChild } from '../node-child.ts'
import { OutputLines, type OutputParts } from './output-lines.ts'

/** The end of the client's output that is kept to say why it ended: enough for a panic with its stack. */
const MAX_TAIL_CHARS = 32_768
/** The output of a process that has failed or was stopped is read for so long, although a program that it started keeps it open. */
const LAST_WORDS_MS = workLimitMs(1_000)
const STOP_POLL_MS = workLimitMs(50)

interface Shutdown {
  readonly stopSignal?: (typeof stopSignals)[number]
  /** Whether a shutdown with this exit code is clean, although it is none of the usual ones. */
  readonly isCleanCode: (code: number) => boolean
}

export class RunningProgram {
  /** Resolves when the process has ended and its last words have arrived, or with the error if it could not be started. */
  readonly closed: Promise<Error | undefined>
  readonly startedAt = Date.now()
  readonly name: string | undefined
  readonly #child: NodeChild
  readonly #shutdown: Shutdown
  readonly #exited = Promise.withResolvers<void>()
  readonly #sent: NonNullable<ProcessExit['sent']> = []
  #tail = ''
  #endedAt: number | undefined
  #tookMs = 0
  #isPaused = false
  #stopped: Promise<ProcessExit> | undefined

  /** `stream` returns the reader of the lines of one output. */
  constructor(
    child: NodeChild,
    output: Omit<OutputParts, 'onLine'> & { stream(): OutputParts['onLine'] },
    shutdown: Shutdown,
  ) {
    this.#child = child
    this.#shutdown = shutdown
    this.name = output.name
    const outputs = [child.stdout, child.stderr].map(stream => {
      const lines = new OutputLines({ ...output, onLine: output.stream() })
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.#tail = (this.#tail + text).slice(-MAX_TAIL_CHARS)
        lines.take(text)
      })
      return lines
    })
    const end = (): void => {
      this.#endedAt ??= Date.now()
      this.#exited.resolve()
    }
    child.once('exit', code => {
      end()
      if (code !== 0 && !this.#stopped) this.#closeSoon()
    })
    this.closed = new Promise(resolve => {
      child.on('error', error => {
        if (child.pid !== undefined) return
        end()
        resolve(error)
      })
      child.once('close', () => {
        for (const lines of outputs) lines.close()
        resolve(undefined)
      })
    })
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  /** The end of what it has written. */
  get output(): string {
    return this.#tail
  }

  /** Whether it was asked to end. */
  get isStopping(): boolean {
    return this.#stopped !== undefined
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  /** Stops it and its descendants. Resolves with whether all their threads have stopped. */
  async pause(): Promise<boolean> {
    if (this.pid === undefined || this.#endedAt !== undefined) return false
    this.#isPaused = true
    return (await freeze(this.pid, () => this.#isPaused)) === 0 && this.#isPaused
  }

  /** Continues it, and returns whether it was paused. */
  resume(): boolean {
    if (!this.#isPaused) return false
    this.#isPaused = false
    thaw(this.pid!)
    return true
  }

  /** Kills it and its descendants without warning. */
  kill(): Promise<ProcessExit> {
    return this.stop(0)
  }

  /** How it has ended. */
  get exit(): ProcessExit {
    const { exitCode: code, signalCode: signal } = this.#child
    const facts = { at: this.#endedAt ?? Date.now(), code, signal, sent: this.#sent, tookMs: this.#tookMs }
    const hasCleanCode = this.#sent.length > 0 && code !== null && this.#shutdown.isCleanCode(code)
    return describeExit({
      ...facts,
      ...(hasCleanCode && { hasCleanCode }),
      process: this.name,
      output: this.#tail,
      limit: 'client.exec.stopTimeout',
    })
  }

  /** How it is about to end, because another process of its node has crashed. */
  get exitWithNode(): ProcessExit {
    const facts = { at: Date.now(), code: null, signal: 'SIGKILL', process: this.name, output: this.#tail }
    return { ...describeExit({ ...facts, sent: ['SIGKILL'] }), askedBy: 'trellis' }
  }

  /** Sends its stop signal, and at the deadline SIGKILL. `gone` aborts when the whole node has been killed. */
  stop(deadline: number, gone?: AbortSignal): Promise<ProcessExit> {
    this.#stopped ??= this.#stop(deadline, gone)
    return this.#stopped
  }

  async #stop(deadline: number, gone?: AbortSignal): Promise<ProcessExit> {
    if (this.#endedAt === undefined && !gone?.aborted) {
      const askedAt = Date.now()
      // A paused process could not handle its signal.
      if (askedAt < deadline) this.resume()
      const left = askedAt < deadline ? await this.#terminate(deadline, gone) : this.#descendants([])
      if ((this.#endedAt === undefined || left.length > 0) && !gone?.aborted) {
        this.#send('SIGKILL')
        for (const pid of left) sendSignal(pid, 'SIGKILL')
      }
      await this.#exited.promise
      this.#endedAt = Date.now()
      this.#tookMs = Math.round(Math.max(0, this.#endedAt - askedAt) / workLimitMs(1))
    }
    this.#closeSoon()
    await this.closed
    return this.exit
  }

  /**
   * Waits for the process and its descendants, and returns those of them that still run. They get the signal when it has ended before
   * them, as a shell script does that has started the client without `exec`.
   */
  async #terminate(deadline: number, gone?: AbortSignal): Promise<number[]> {
    let descendants = this.#descendants([])
    const { stopSignal = 'SIGTERM' } = this.#shutdown
    this.#send(stopSignal)
    const hasTime = (): boolean => Date.now() < deadline && !gone?.aborted
    while (this.#endedAt === undefined && hasTime()) {
      await Promise.race([this.#exited.promise, pause(STOP_POLL_MS)])
      descendants = this.#descendants(descendants)
    }
    if (hasTime()) for (const pid of descendants) sendSignal(pid, stopSignal)
    while (descendants.length > 0 && hasTime()) {
      await pause(STOP_POLL_MS)
      descendants = this.#descendants(descendants)
    }
    return descendants
  }

  /** `known`: earlier ones, which may have lost their parent since. */
  #descendants(known: readonly number[]): number[] {
    const own = this.#endedAt === undefined && this.pid !== undefined ? [this.pid] : []
    return [...new Set(processTree([...own, ...known]))].filter(pid => pid !== this.pid && isProcessRunning(pid))
  }

  #send(signal: NonNullable<ProcessExit['sent']>[number]): void {
    this.#sent.push(signal)
    this.#child.kill(signal)
  }

  #closeSoon(): void {
    const { stdout, stderr } = this.#child
    setTimeout(() => [stdout, stderr].map(stream => stream.destroy()), LAST_WORDS_MS).unref()
  }
}
