// Shows a running experiment on stderr: a block that is redrawn on a terminal, elsewhere a line when something changed.
import type { RunProgress } from '../chaos/progress/progress.ts'
import type { ProgressDisplay } from './progress.ts'
import type { Terminal } from './terminal.ts'
import { progressBlock, progressLine } from './views/chaos-progress.ts'

/** How often a line is printed while a fault is in force, and at most while a phase waits for changing things. */
const PLAIN_EVERY_MS = 5_000
/** The moments in which a fault is injected or lifted get no line of their own, unless they take longer than this. */
const MOMENT_MS = 2_500
/** How often the countdown is redrawn. */
const REDRAW_MS = 500

export class RunDisplay {
  readonly #progress: ProgressDisplay
  readonly #terminal: Terminal
  readonly #hasVirtualTime: boolean
  readonly #timer: NodeJS.Timeout
  #last: RunProgress | undefined
  #updatedAt = 0
  #notes = 0
  #step = ''
  #stepBeganAt = 0

  /** The countdown of a simulated run moves only with its updates. */
  constructor(progress: ProgressDisplay, terminal: Terminal, { hasVirtualTime = false } = {}) {
    this.#hasVirtualTime = hasVirtualTime
    this.#progress = progress
    this.#terminal = terminal
    this.#timer = setInterval(() => this.#show(), REDRAW_MS)
  }

  update(progress: RunProgress): void {
    this.#last = progress
    this.#updatedAt = Date.now()
    this.#show()
  }

  /** Erases the run that has ended, so that the next one can be shown. */
  reset(): void {
    if (this.#last) this.#progress.clear()
    this.#last = undefined
    this.#notes = 0
    this.#step = ''
  }

  close(): void {
    clearInterval(this.#timer)
    this.#progress.clear()
  }

  #show(): void {
    const last = this.#last
    if (last === undefined) return
    for (const note of last.notes.slice(this.#notes)) this.#progress.line(`note: ${note}`)
    this.#notes = last.notes.length
    if (last.phase === 'done') return
    const timeOfRun = this.#hasVirtualTime ? this.#updatedAt : Date.now()
    if (this.#terminal.live) {
      this.#progress.update(progressBlock(last, timeOfRun, this.#terminal.errorPaint))
      return
    }
    const active = last.faults.flatMap(({ state }, index) => (state === 'active' ? index : []))
    const step = `${last.phase} ${active}`
    const isNewStep = step !== this.#step
    if (isNewStep) this.#stepBeganAt = Date.now()
    this.#step = step
    const isBetweenFaults = last.phase === 'inject' && active.length === 0 && Date.now() < this.#stepBeganAt + MOMENT_MS
    const isFaultEnding = last.faults.some(({ until }) => until && until <= timeOfRun && timeOfRun < until + MOMENT_MS)
    if (isBetweenFaults || (isFaultEnding && !isNewStep)) return
    const line = progressLine(last, timeOfRun)
    this.#progress.update(line, isNewStep ? 0 : PLAIN_EVERY_MS, active.length > 0 ? line : `${step} ${last.message}`)
  }
}
