// Shows a running experiment on stderr. A terminal gets a block that is redrawn, and a log gets a line when something
// changes.
import type { RunProgress } from '../chaos/progress/progress.ts'
import type { ProgressDisplay } from './progress.ts'
import type { Terminal } from './terminal.ts'
import { progressBlock, progressLine } from './views/chaos-progress.ts'

/** A log gets a line this often while a fault is active, and at most this often while a phase waits for something. */
const PLAIN_EVERY_MS = 5_000
/** Injecting or lifting a fault gets no line of its own, unless it takes longer than this. */
const MOMENT_MS = 2_500
/** A terminal redraws the countdown this often. */
const REDRAW_MS = 500

export class RunDisplay {
  readonly #progress: ProgressDisplay
  readonly #terminal: Terminal
  readonly #hasVirtualTime: boolean
  readonly #timer: NodeJS.Timeout
  #last: RunProgress | undefined
  #updatedAt = 0
  #printedNotes = 0
  #step = ''
  #stepBeganAt = 0

  /** With `hasVirtualTime`, as in a simulated run, the countdown moves only when an update arrives. */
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
    this.#printedNotes = 0
    this.#step = ''
  }

  close(): void {
    clearInterval(this.#timer)
    this.#progress.clear()
  }

  /**
   * Prints new notes, and then the progress. For a log, a *step* is a phase together with its active faults, and a new
   * step is printed without the usual interval.
   */
  #show(): void {
    const last = this.#last
    if (last === undefined) return
    for (const note of last.notes.slice(this.#printedNotes)) this.#progress.line(`note: ${note}`)
    this.#printedNotes = last.notes.length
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
