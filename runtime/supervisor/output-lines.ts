// Splits one output of a client's process into lines, and writes each to the node's log with the time of its arrival.

import { logStamp, logText, MAX_LOG_LINE_CHARS, withCutNote } from '../../api/observing/log-line.ts'
import { required } from '../../foundation/required.ts'

/** An unfinished line is logged after this time, because its end may never come. The rest follows as another line. */
const UNFINISHED_MS = 250

export interface OutputParts {
  /** The name of the process. The main process has none. */
  readonly name: string | undefined
  /** Writes whole lines to the node's log. */
  readonly write: (lines: string) => void
  /** Takes each whole line after it was logged, without colour codes. A long one is cut. */
  readonly onLine: (line: string) => void
}

export class OutputLines {
  readonly #parts: OutputParts
  /** The unfinished line, with the number of its characters that are logged, and of those that are cut. */
  #open = { text: '', logged: 0, cut: 0 }
  #timer: NodeJS.Timeout | undefined

  constructor(parts: OutputParts) {
    this.#parts = parts
  }

  /** Takes the next chunk of the output, and logs the lines that it completes. */
  take(output: string): void {
    const pieces = output.split('\n')
    const rest = required(pieces.pop(), 'the last piece of the output')
    const ended = pieces.map(piece => {
      const line = this.#append(piece)
      this.#open = { text: '', logged: 0, cut: 0 }
      return line
    })
    if (ended.length > 0) this.#stopTimer()
    if (this.#append(rest).text.length > this.#open.logged)
      this.#timer ??= setTimeout(() => this.#logUnfinished(), UNFINISHED_MS).unref()
    this.#log(
      ended.flatMap(({ text, logged, cut }) =>
        logged > 0 && logged === text.length + cut ? [] : withCutNote(text.slice(logged), cut),
      ),
    )
    for (const { text } of ended) this.#parts.onLine(logText(text))
  }

  /** Ends the last line. */
  close(): void {
    if (this.#open.text !== '') this.take('\n')
  }

  #append(piece: string) {
    const room = MAX_LOG_LINE_CHARS - this.#open.text.length
    this.#open.text += piece.slice(0, room)
    this.#open.cut += Math.max(0, piece.length - room)
    return this.#open
  }

  #logUnfinished(): void {
    this.#stopTimer()
    this.#log([this.#open.text.slice(this.#open.logged)])
    this.#open.logged = this.#open.text.length
  }

  #stopTimer(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  #log(lines: readonly string[]): void {
    const { name, write } = this.#parts
    const prefix = `${logStamp(Date.now(), 'client')}${name ? `[${name}] ` : ''}`
    if (lines.length > 0) write(lines.map(line => `${prefix}${line}\n`).join(''))
  }
}
