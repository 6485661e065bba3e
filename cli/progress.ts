// Shows on stderr what a command is waiting for. A terminal gets one block of lines that is redrawn in place. A log
// gets a line when the text changes, by default at most once a second, and the same line again after half a minute.

import { ownCode } from '../foundation/text/own-codes.ts'
import { printable } from '../foundation/text/printable.ts'
import { cut, widthOf } from '../foundation/text/width.ts'
import { writeErr } from './terminal.ts'

const PLAIN_INTERVAL_MS = 1_000
/** While a command waits for the same thing, a log gets a line this often, to show that the command is alive. */
const REPEAT_AFTER_MS = 30_000

export interface ProgressSink {
  write(text: string): void
  /** Whether the output is a terminal, in which lines can be redrawn. */
  readonly live: boolean
  columns(): number
  /** This is the shortest time between two lines in a log. */
  readonly intervalMs?: number | undefined
}

/** Shows one progress text that each update replaces, and prints lasting lines above it. */
export class ProgressDisplay {
  readonly #sink: ProgressSink
  readonly #now: () => number
  #shownLines = 0
  #lastText = ''
  #subject = ''
  #writtenAt = Number.NEGATIVE_INFINITY
  #changedAt = 0

  constructor(sink: ProgressSink, now: () => number = Date.now) {
    this.#sink = sink
    this.#now = now
  }

  /**
   * Replaces the progress text, which may have several lines. A log gets the text only if `intervalMs` have passed
   * since the last update that was logged, or at least half a minute if that update had the same `subject`. `subject`
   * is the part of the text whose change deserves a new line.
   */
  update(text: string, intervalMs = this.#sink.intervalMs ?? PLAIN_INTERVAL_MS, subject = text): void {
    if (this.#sink.live) {
      if (text === this.#lastText) return
      this.#erase()
      const columns = this.#sink.columns()
      // A line that wraps could not be erased again.
      const lines = text.split('\n').map(line => {
        const shown = printable(line).replaceAll('\t', ' ')
        return widthOf(shown) >= columns ? cut(shown, columns - 1) : line.replaceAll('\t', ' ')
      })
      this.#sink.write(`${lines.join('\n')}\n`)
      this.#shownLines = lines.length
    } else {
      const leastMs = subject === this.#subject ? Math.max(intervalMs, REPEAT_AFTER_MS) : intervalMs
      if (this.#now() - this.#writtenAt < leastMs) return
      const isNew = text !== this.#lastText
      if (isNew) this.#changedAt = this.#now()
      this.#sink.write(isNew ? `${text}\n` : `${text} (for ${Math.round((this.#now() - this.#changedAt) / 1_000)} s)\n`)
    }
    this.#lastText = text
    this.#subject = subject
    this.#writtenAt = this.#now()
  }

  /** Prints a line that later updates do not erase. */
  line(text: string): void {
    this.#erase()
    this.#sink.write(`${text}\n`)
    if (this.#sink.live) this.#lastText = ''
  }

  /** Erases the progress text. */
  clear(): void {
    this.#erase()
    this.#lastText = ''
    this.#subject = ''
  }

  #erase(): void {
    // Return to the first column first, because a terminal echoes Ctrl-C as `^C` and leaves the cursor behind it.
    if (this.#shownLines > 0) this.#sink.write(['1G', `${this.#shownLines}A`, '0J'].map(ownCode).join(''))
    this.#shownLines = 0
  }
}

export function stderrProgress(live: boolean, intervalMs?: number): ProgressDisplay {
  return new ProgressDisplay({
    live,
    intervalMs,
    write: writeErr,
    columns: () => process.stderr.columns || 80,
  })
}
