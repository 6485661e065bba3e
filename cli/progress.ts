// Progress on stderr: what a command waits for. A terminal shows one block of lines that changes in place. Elsewhere a line
// is printed when its text changed, by default at most one per second, and again if it stays the same for half a minute.
import { stripVTControlCharacters } from 'node:util'
import { cut, widthOf } from '../foundation/text/width.ts'

const PLAIN_INTERVAL_MS = 1_000
/** How often a log is shown that a command which waits for the same thing is alive. */
const REPEAT_AFTER_MS = 30_000

export interface ProgressSink {
  write(text: string): void
  readonly live: boolean
  columns(): number
  /** The least time between two lines where it is not live. */
  readonly intervalMs?: number | undefined
}

export class ProgressDisplay {
  readonly #sink: ProgressSink
  readonly #now: () => number
  #shown = 0
  #last = ''
  #subject = ''
  #lastAt = Number.NEGATIVE_INFINITY
  #changedAt = 0

  constructor(sink: ProgressSink, now: () => number = Date.now) {
    this.#sink = sink
    this.#now = now
  }

  /**
   * Replaces the changing lines; may be several. A log gets them only if its last line is `intervalMs` old, and half a minute if that
   * line had the same `subject`, which is the part of the text whose change is worth a line.
   */
  update(text: string, intervalMs = this.#sink.intervalMs ?? PLAIN_INTERVAL_MS, subject = text): void {
    if (this.#sink.live) {
      if (text === this.#last) return
      this.#erase()
      const columns = this.#sink.columns()
      // A line that wraps could not be erased again.
      const lines = text
        .split('\n')
        .map(line => (widthOf(line) >= columns ? cut(stripVTControlCharacters(line), columns - 1) : line))
      this.#sink.write(`${lines.join('\n')}\n`)
      this.#shown = lines.length
    } else {
      const leastMs = subject === this.#subject ? Math.max(intervalMs, REPEAT_AFTER_MS) : intervalMs
      if (this.#now() - this.#lastAt < leastMs) return
      const isNew = text !== this.#last
      if (isNew) this.#changedAt = this.#now()
      this.#sink.write(isNew ? `${text}\n` : `${text} (for ${Math.round((this.#now() - this.#changedAt) / 1_000)} s)\n`)
    }
    this.#last = text
    this.#subject = subject
    this.#lastAt = this.#now()
  }

  /** Prints a line that stays. */
  line(text: string): void {
    this.#erase()
    this.#sink.write(`${text}\n`)
    if (this.#sink.live) this.#last = ''
  }

  /** Erases the changing lines. */
  clear(): void {
    this.#erase()
    this.#last = ''
    this.#subject = ''
  }

  #erase(): void {
    // From the first column: a terminal shows a Ctrl-C as `^C` and leaves the cursor behind it.
    if (this.#shown > 0) this.#sink.write(`\r\u001b[${this.#shown}A\u001b[0J`)
    this.#shown = 0
  }
}

export function stderrProgress(live: boolean, intervalMs?: number): ProgressDisplay {
  return new ProgressDisplay({
    live,
    intervalMs,
    write: text => void process.stderr.write(text),
    columns: () => process.stderr.columns || 80,
  })
}
