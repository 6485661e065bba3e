// One run (a *life*) of a single program of a client, from its start to its end. It copies the program's output into
// the node's log, and makes sure that a shutdown or a kill also reaches the program's descendants.

import { describeExit, type EndRequest, type ProcessExit, signalsOf } from '../../api/observing/node-exit.ts'
import { pause } from '../../foundation/async/pause.ts'
import { freeze, thaw } from '../../foundation/process/freeze.ts'
import { GoCrash } from '../../foundation/process/go-crash.ts'
import { isProcessRunning, processTree } from '../../foundation/process/process-usage.ts'
import { sendSignal } from '../../foundation/process/signals.ts'
import { required } from '../../foundation/required.ts'
import type { NodeChild } from '../node-child.ts'
import { endOfChild, type LifeEnd, type NodeLife } from './node-life.ts'
import { OutputLines, type OutputParts } from './output-lines.ts'

/** The end of the client's output that is kept to say why it ended: enough for a panic with its stack. */
const MAX_TAIL_CHARS = 32_768
/** After a program has ended, its output is read only for this long, even if one of its children keeps it open. */
const LAST_WORDS_MS = 1_000
const STOP_POLL_MS = 50

interface ProgramLifeParts extends Omit<OutputParts, 'onLine'>, Pick<NodeLife, 'stopSignal'> {
  /** Returns the reader of the lines of one output. */
  readonly stream: (() => OutputParts['onLine']) | undefined
  /** Whether a shutdown with this exit code is clean, although it is none of the usual ones. */
  readonly isCleanCode: (code: number) => boolean
}

export class ProgramLife implements NodeLife {
  readonly startedAt = Date.now()
  readonly stopSignal: NonNullable<NodeLife['stopSignal']>
  readonly ended: Promise<LifeEnd>
  readonly closed: Promise<unknown>
  /** The end of what it has written. */
  output = ''
  readonly #child: NodeChild
  readonly #parts: ProgramLifeParts
  readonly #asked = Promise.withResolvers<void>()
  #request: 'shutdown' | 'kill' | undefined
  #descendants: number[] = []
  readonly #crash = new GoCrash()
  /** This is when the last line came on stderr. */
  #stderrAt = 0

  constructor(child: NodeChild, parts: ProgramLifeParts) {
    this.#child = child
    this.#parts = parts
    this.stopSignal = parts.stopSignal ?? 'SIGTERM'
    for (const stream of [child.stdout, child.stderr]) {
      const read = parts.stream?.()
      const onLine = (line: string): void => {
        if (stream === child.stderr) this.#stderrAt = Date.now()
        // The two pipes are read in any order, so the last lines on stdout may come just after a crash on stderr.
        if (stream === child.stderr || Date.now() - this.#stderrAt > LAST_WORDS_MS) this.#crash.read(line)
        read?.(line)
      }
      const lines = new OutputLines({ ...parts, onLine })
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output = (this.output + text).slice(-MAX_TAIL_CHARS)
        lines.take(text)
      })
      child.once('close', () => lines.close())
    }
    this.closed = new Promise(resolve => child.once('close', resolve))
    this.ended = this.#awaitEnd().finally(() => {
      setTimeout(() => [child.stdout, child.stderr].map(stream => stream.destroy()), LAST_WORDS_MS).unref()
    })
  }

  get pid(): number | null {
    const { pid = null, exitCode, signalCode } = this.#child
    return exitCode === null && signalCode === null ? pid : null
  }

  get roots(): number[] {
    return this.pid === null ? [] : [this.pid]
  }

  terminate(): void {
    // Many clients take a second signal as the order to give up their shutdown.
    if (this.#request) return
    this.#request = 'shutdown'
    this.#findDescendants()
    this.#child.kill(this.stopSignal)
    this.#asked.resolve()
  }

  kill(): void {
    this.#request = 'kill'
    const descendants = this.#findDescendants()
    this.#child.kill('SIGKILL')
    for (const pid of descendants) sendSignal(pid, 'SIGKILL')
    this.#asked.resolve()
  }

  pause(isWanted: () => boolean): Promise<number> {
    return freeze(required(this.pid, 'the pid of the program'), isWanted)
  }

  resume(): void {
    this.roots.forEach(thaw)
  }

  describe({ at, code, signal, failure }: LifeEnd, request?: EndRequest): ProcessExit {
    const { name, isCleanCode } = this.#parts
    if (failure) return { at, code, reason: `${name ? `process ${name} ` : ''}cannot be started: ${failure}` }
    const hasCleanCode = request !== undefined && code !== null && isCleanCode(code)
    const facts = {
      at,
      code,
      signal,
      ...signalsOf(request, at),
      ...(hasCleanCode && { hasCleanCode }),
    }
    const { output } = this
    return describeExit({
      ...facts,
      process: name,
      output,
      words: this.#crash.before(output),
      limit: 'client.exec.stopTimeout',
    })
  }

  /**
   * Waits for the process, and in a shutdown for its descendants too. If the process ends before them, they get the
   * signal themselves. That happens with a shell script that has started the client without `exec`.
   */
  async #awaitEnd(): Promise<LifeEnd> {
    const exited = endOfChild(this.#child)
    const early = await Promise.race([exited, this.#asked.promise])
    // A script may have left its client in the background, which then still has the output open.
    if (early?.code === 0) await Promise.race([this.closed, this.#asked.promise])
    if (early && !this.#request) return early
    while (!(await Promise.race([exited, pause(STOP_POLL_MS)]))) this.#findDescendants()
    for (const pid of this.#findDescendants()) sendSignal(pid, this.#request === 'kill' ? 'SIGKILL' : this.stopSignal)
    while (this.#request === 'shutdown' && this.#findDescendants().length > 0) await pause(STOP_POLL_MS)
    return { ...(await exited), at: Date.now() }
  }

  /** Returns the descendants that still run, including those that have lost their parent since an earlier call. */
  #findDescendants(): number[] {
    const all = new Set(processTree([...this.roots, ...this.#descendants]))
    this.#descendants = [...all].filter(pid => pid !== this.#child.pid && isProcessRunning(pid))
    return this.#descendants
  }
}
