// Shows runs that execute side by side. A terminal gets a line for each run and the time that is left, and a log gets
// only the summary line.
import type { RunProgress } from '../chaos/progress/progress.ts'
import { age } from '../foundation/text/format.ts'
import type { StepListener } from '../sdk/driver.ts'
import type { ProgressDisplay } from './progress.ts'
import { phaseLine } from './views/chaos-progress.ts'

const REDRAW_MS = 500
const LOGGED_EVERY_MS = 30_000
/**
 * The remaining time is not estimated until this share of the suite is done, because the pace says little before that.
 */
const MIN_SHARE_FOR_ESTIMATE = 0.15
/** A run that takes longer than expected counts as done to this share, until it ends. */
const MAX_SHARE_OF_RUN = 0.95

export interface ShownRun {
  readonly label: string
  readonly expectedMs: number
}

export class SuiteDisplay {
  readonly #progress: ProgressDisplay
  readonly #isLive: boolean
  readonly #runs: readonly ShownRun[]
  readonly #running = new Map<ShownRun, { readonly beganAt: number; hasStarted: boolean; text: () => string }>()
  readonly #ended = new Set<ShownRun>()
  /**
   * Holds the printed lines, with their numbers masked. Every testnet prints the same lines as it starts, and they are
   * shown once.
   */
  readonly #printed = new Set<string>()
  readonly #beganAt = Date.now()
  readonly #timer: NodeJS.Timeout

  constructor(progress: ProgressDisplay, isLive: boolean, runs: readonly ShownRun[]) {
    this.#progress = progress
    this.#isLive = isLive
    this.#runs = runs
    this.#timer = setInterval(() => this.#show(), REDRAW_MS)
  }

  /** Gives the run a line in the display, until `end` is called. */
  begin(run: ShownRun): StepListener & { end(): void } {
    const state = { beganAt: Date.now(), hasStarted: false, text: () => 'starting' }
    this.#ended.delete(run)
    this.#running.set(run, state)
    return {
      update: text => {
        state.text = () => text.split('\n')[0] ?? ''
      },
      line: text => {
        const kind = text.replace(/\b[\da-f.]*\d[\da-f.]*\b/g, '#')
        if (state.hasStarted || !this.#printed.has(kind)) this.#progress.line(`${run.label}: ${text}`)
        this.#printed.add(kind)
      },
      end: () => {
        this.#running.delete(run)
        this.#ended.add(run)
      },
    }
  }

  update(run: ShownRun, progress: RunProgress): void {
    const state = this.#running.get(run)
    if (state) Object.assign(state, { hasStarted: true, text: () => phaseLine(progress, Date.now()) })
  }

  close(): void {
    clearInterval(this.#timer)
    this.#progress.clear()
  }

  #show(): void {
    const sum = `${this.#ended.size} of ${this.#runs.length} runs are over, ${this.#running.size} running${this.#timeLeft()}`
    const width = Math.max(0, ...this.#running.keys().map(({ label }) => label.length))
    const lines = [...this.#running].map(([{ label }, { text }]) => `  ${label.padEnd(width)}  ${text()}`)
    this.#progress.update(this.#isLive ? [sum, ...lines].join('\n') : sum, LOGGED_EVERY_MS)
  }

  /**
   * Estimates the remaining time from the pace so far. The estimate is never less than what a current run still needs.
   */
  #timeLeft(): string {
    const now = Date.now()
    const sumOf = (times: Iterable<number>): number => [...times].reduce((sum, ms) => sum + ms, 0)
    const begun = [...this.#running].map(([{ expectedMs }, { beganAt }]) => {
      const doneMs = Math.min(now - beganAt, MAX_SHARE_OF_RUN * expectedMs)
      return { doneMs, leftMs: expectedMs - doneMs }
    })
    const allMs = sumOf(this.#runs.map(({ expectedMs }) => expectedMs))
    const doneMs =
      sumOf(this.#ended.values().map(({ expectedMs }) => expectedMs)) + sumOf(begun.map(each => each.doneMs))
    if (doneMs < MIN_SHARE_FOR_ESTIMATE * allMs) return ''
    const leftMs = Math.max(((now - this.#beganAt) * (allMs - doneMs)) / doneMs, ...begun.map(each => each.leftMs))
    return `, about ${age(Math.ceil(leftMs / 10_000) * 10_000)} left`
  }
}
