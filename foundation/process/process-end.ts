// Describes in one line how a process ended, with the line of its output that best explains why.

import { alarmPatterns, GO_FATAL_ERROR, headlineOf, LOG_ENTRY } from '../text/alarm-patterns.ts'
import { isErrorLevel, readLogMessage } from '../text/log-message.ts'
import { withoutControls } from '../text/printable.ts'
import { abridged } from '../text/truncated.ts'

/** The quotation from a program's output is cut to this length. */
const MAX_WORDS_CHARS = 300
/** An error further from the end is probably not why the process ended. */
const MAX_LINES_AFTER_ERROR = 60
/** A healthy client logs errors too, so an error in its log counts only within this many lines of the end. */
const MAX_SHUTDOWN_LINES = 10

/**
 * These reports have their reason in the first line, above the stack. Within a log entry they do not count: that panic
 * was recovered.
 */
const FATAL_REPORTS = [alarmPatterns.panic, alarmPatterns.sanitizer, GO_FATAL_ERROR]
const ERROR = /^(?:\w*error|fatal)(?: \[\w+\])?:|^(?:Exception in thread|Caused by:) /i
/** Lines of a stack trace, and what Node.js writes below one. */
const TRACE = /^(?:\s+at |\s+\.\.\. \d+ more$|\s*[}\]]?\s*$|Node\.js v\d)/

/** The headings of the help that programs print beside an error. All other lines of it are indented. */
const USAGE = { start: /^usage:\s*$/i, rest: /^(?:\s|$|[A-Z][A-Za-z ]*:\s*$|Use ".*" for more)/ }

/** Returns the lines without the help for the program's flags, unless it printed nothing else. */
export function withoutUsage(lines: readonly string[]): readonly string[] {
  let isUsage = false
  const others = lines.filter(line => {
    isUsage = USAGE.start.test(line) || (isUsage && USAGE.rest.test(line))
    return !isUsage
  })
  return others.some(line => line.trim() !== '') ? others : lines
}

/**
 * Returns how a process ended, as in `ended with exit code 2: panic: ...`. The quotation is the most useful line of its
 * output: a panic or the report of a sanitizer, or else its last error, or else its last line.
 */
export function endText(code: number | null, signal: string | null, output: string): string {
  const written = withoutControls(output)
  const how = signal ? `was ended by ${signal}` : `ended with exit code ${code}`
  const lines = withoutUsage(written.split('\n')).filter(line => !TRACE.test(line))
  const reportAt = lines.findIndex(line => !LOG_ENTRY.test(line) && FATAL_REPORTS.some(report => report.test(line)))
  const report = reportAt < 0 ? undefined : headlineOf(lines.slice(reportAt))
  const error = report ?? lines.slice(-MAX_LINES_AFTER_ERROR).findLast(line => ERROR.test(line))
  const cause = code === 0 ? undefined : error
  const words = (cause ?? (code ? lastWords(lines) : lines.at(-1)))?.trim()
  return `${how}${words ? `: ${abridged(words, MAX_WORDS_CHARS)}` : ''}`
}

/** Returns the last line. A client may log an error and then shut down in order, so that error is quoted first. */
function lastWords(lines: readonly string[]): string | undefined {
  const entries = lines.slice(-MAX_SHUTDOWN_LINES).map(line => ({ line, ...readLogMessage(line) }))
  const last = entries.at(-1)
  const error = entries.findLast(({ hasLevel, level }) => hasLevel && isErrorLevel(level))
  if (!error || !last?.hasLevel || last === error) return last?.line
  // The search compares errors up to "; then", so the text must already be short enough that the caller does not cut
  // those words out.
  const then = `; then ${abridged(last.line, MAX_WORDS_CHARS / 3)}`
  return abridged(error.line, MAX_WORDS_CHARS - then.length) + then
}
