// Finds the reports of defects, such as panics and data races, in one output stream of a client's process. It gathers
// the lines of each report, and alarms.ts turns them into events.
import { PANIC_ALARM } from '../../../api/client/alarm.ts'
import { headlineOf, LOG_ENTRY, PANIC_FRAME } from '../../../foundation/text/alarm-patterns.ts'
import { type AlarmRule, findAlarm } from './rules.ts'

/** Only this many characters at the start of a line are searched. */
const MAX_LINE_CHARS = 4_096
const MAX_REPORT_LINES = 128
/** A report stays open for this time, because a sanitizer pauses while it looks up the symbols of a stack. */
const REPORT_MS = 2_000
/** The frame of a panic comes at most this many lines after the message that was logged with its stack. */
const MAX_LINES_BEFORE_FRAME = 16

const LAST_LINE = /^={18}$|^SUMMARY: |^note: run with `RUST_BACKTRACE/
const SOURCE_PLACE = /[ /\t]([\w.-]{1,100}\.(?:go|rs|cc?|cpp|h|hpp):\d+)/
/** The frames of a stack are indented. Those of the runtime say nothing about the client. */
const FRAME_OF_CLIENT = /^\s(?!.*(?:\bruntime\/|sanitizer|\/rustc\/))/

export interface DefectReport {
  readonly name: string
  readonly at: number
  readonly text: string
  readonly lines: readonly string[]
}

export interface ReportReaderParts {
  readonly rules: ReadonlyMap<string, AlarmRule>
  /** Returns the cause if the client's API knows this line as one with which the client gives up. */
  readonly crashIn: (line: string) => string | undefined
  /** Returns whether the node has been killed. */
  readonly isKilled: () => boolean
  /**
   * This is called as soon as a report has begun, because the node may be killed at any moment. It is called again when
   * the report is whole.
   */
  readonly onReport: (report: DefectReport, isWhole: boolean) => void
}

export class ReportReader {
  readonly #parts: ReportReaderParts
  /** These are the lines of the current log entry. */
  #entry: string[] = []
  #open: (Omit<DefectReport, 'text'> & { cause: string | undefined; lines: string[] }) | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(parts: ReportReaderParts) {
    this.#parts = parts
  }

  /** Takes the next line of the output, which may begin, continue or end a report. */
  read(whole: string): void {
    const { rules, crashIn } = this.#parts
    const line = whole.slice(0, MAX_LINE_CHARS)
    const isNewEntry = LOG_ENTRY.test(line)
    const cause = crashIn(line)
    const name = cause !== undefined && rules.has(PANIC_ALARM) ? PANIC_ALARM : findAlarm(rules, line)
    if (isNewEntry) this.#entry = []
    if (isNewEntry || name !== undefined) this.end()
    if (this.#open) {
      this.#open.lines.push(line)
      if (LAST_LINE.test(line) || this.#open.lines.length >= MAX_REPORT_LINES) this.end()
      return
    }
    if (this.#entry.push(line) > MAX_LINES_BEFORE_FRAME) this.#entry.shift()
    if (name !== undefined) this.#begin(name, cause, [line])
    else if (rules.has(PANIC_ALARM) && PANIC_FRAME.test(line)) {
      // A Go program has recovered a panic and logged its stack. The report begins with the message above that stack.
      const stackAt = this.#entry.findLastIndex(earlier => /goroutine \d+ \[/.test(earlier))
      // The message is on the line of the stack's heading, or on the one above it.
      const wordsAt = this.#entry[stackAt]?.startsWith('goroutine ') ? stackAt - 1 : stackAt
      this.#begin(PANIC_ALARM, undefined, stackAt < 0 ? [line] : this.#entry.slice(Math.max(0, wordsAt)))
    }
  }

  /** Ends the report that is being gathered. */
  end(): void {
    clearTimeout(this.#timer)
    this.#send(true)
    this.#open = undefined
  }

  /** Opens a report of the alarm `name` with its first lines. */
  #begin(name: string, cause: string | undefined, lines: string[]): void {
    this.#entry = []
    // A panic during a kill does not count. The node's processes die one after another, and one may panic because
    // another is gone.
    if (name === PANIC_ALARM && this.#parts.isKilled()) return
    // Loggers write a stack as one line with escapes.
    const unescaped = lines.flatMap(line => line.replaceAll('\\t', '\t').split('\\n'))
    this.#open = { name, at: Date.now(), cause, lines: unescaped }
    this.#timer = setTimeout(() => this.end(), REPORT_MS).unref()
    // The first notice waits for the other lines of this chunk of output, which usually are the whole report.
    queueMicrotask(() => this.#send(false))
  }

  /** Passes the open report to `onReport`, with a headline and the first place in the client's source. */
  #send(isWhole: boolean): void {
    if (!this.#open) return
    const { cause, ...report } = this.#open
    const headline = headlineOf(report.lines)
    // The frames above that of a panic belong to the code that has recovered it.
    const frames = report.lines.slice(report.lines.findLastIndex(line => PANIC_FRAME.test(line)) + 1)
    const [place] = frames.flatMap(line => (FRAME_OF_CLIENT.test(line) && SOURCE_PLACE.exec(line)?.[1]) || [])
    const text = cause ?? (place === undefined || SOURCE_PLACE.test(headline) ? headline : `${headline} (${place})`)
    this.#parts.onReport({ ...report, text }, isWhole)
  }
}
