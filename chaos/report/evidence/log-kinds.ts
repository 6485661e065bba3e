// Joins the lines of a stack trace into one entry, and finds the kinds of lines that only appear once the faults have
// begun. foundation/text/log-message.ts decides which lines are of one kind. This file is pure.

import type { LogLine } from '../../../api/observing/log-line.ts'
import { required } from '../../../foundation/required.ts'
import {
  cachingLogReader,
  isErrorLevel,
  type LogMessage,
  readLogMessage,
  type Severity,
  severities,
} from '../../../foundation/text/log-message.ts'
import { withoutControls } from '../../../foundation/text/printable.ts'

/** A line with those that continue it. Its `text` has them all. */
export interface LogEntry extends LogLine, Pick<LogMessage, 'level' | 'kind'> {
  /**
   * This says in one line what happened. It is the first line. If an error ends with a colon, the line that completes
   * it is added.
   */
  readonly headline: string
}

/** A kind of entry, with one entry as its example. The `text` is the example's headline. */
export interface NewKind extends LogLine {
  readonly level: Severity
  /** There are this many entries of the kind. */
  readonly count: number
  /** These nodes wrote them, in the order of their first entries. */
  readonly nodes: readonly string[]
}

/** A line continues an entry only within this time after the entry began, and only up to this size. */
const MAX_ENTRY = { ms: 1_000, chars: 20_000 }

/**
 * This matches the lines that are not indented in the stack traces of Go, its race detector, Rust, Python, Java, Node
 * and the sanitizers.
 */
const TRACE_LINE =
  /^(?:[Gg]oroutine \d|created by |\[signal |runtime stack:|exit status \d|[\w/-]+\.[\w./*()[\]-]+\(.*\)$|panic\(|(?:Previous )?(?:read|write|Read|Write|READ|WRITE) (?:at|of) |stack backtrace:|note: |During handling |The above exception |Caused by|Node\.js v|[-=*]{5,}$|[}\]]$)/

/** The lines of a node's further processes begin with their name, as in `[signer] `. */
const PROCESS_NAME = /^\[(?!fatal|error|warn|info|debug|trace)[a-z][a-z\d-]*\] /

/** Returns the entries of lines that are in the order of time. */
export function logEntriesOf(lines: readonly LogLine[]): LogEntry[] {
  const entries: LogEntry[] = []
  const lastIndexOf = new Map<string, number>()
  const read = cachingLogReader()
  for (const { at, node, source, text: raw } of lines) {
    const text = withoutControls(raw)
    const [name = ''] = PROCESS_NAME.exec(text) ?? []
    const writer = `${source} ${node} ${name}`
    const line = text.slice(name.length)
    const message = read(line)
    const index = lastIndexOf.get(writer)
    if (index !== undefined && !message.hasLevel) {
      const joined = continued(required(entries[index], 'log entry', index), at, line)
      if (joined) {
        entries[index] = joined
        continue
      }
    }
    if (line.trim() !== '') {
      lastIndexOf.set(writer, entries.length)
      entries.push({ at, node, source, text, headline: text, level: message.level, kind: message.kind })
    }
  }
  return entries
}

/** Returns the entry with this line added, or undefined when the line begins a new one. */
function continued(entry: LogEntry, at: number, line: string): LogEntry | undefined {
  if (at - entry.at > MAX_ENTRY.ms || entry.text.length > MAX_ENTRY.chars) return undefined
  const text = `${entry.text}\n${line}`
  if (/^(?:\s|$)/.test(line) || TRACE_LINE.test(line)) return { ...entry, text }
  // An error that ends with a colon takes the next unindented line into its headline. That is the exception after
  // Python's `Traceback (most recent call last):`, or the reason after Rust's `panicked at src/main.rs:7:5:`.
  if (!entry.headline.endsWith(':') || !isErrorLevel(entry.level)) return undefined
  const headline = `${entry.headline} ${line}`
  return { ...entry, text, headline, kind: readLogMessage(headline).kind }
}

const firstOf = (alike: readonly LogEntry[]): LogEntry => required(alike[0], 'the first entry of a kind')

/**
 * Returns the entries of each kind that no client had written before the first fault. The worst level comes first, and
 * within a level the kind that appeared first.
 */
export function entriesOfNewKinds(entries: readonly LogEntry[], firstFaultAt: number): LogEntry[][] {
  const ofClients = entries.filter(({ source }) => source === 'client')
  const rank = (alike: LogEntry[]): number => severities.indexOf(firstOf(alike).level)
  return [...Map.groupBy(ofClients, ({ kind }) => kind).values()]
    .filter(alike => firstOf(alike).at >= firstFaultAt)
    .sort((a, b) => rank(a) - rank(b))
}

/** Sums up the entries of one kind, of which `example` is quoted. */
export function newKindOf(alike: readonly LogEntry[], example = firstOf(alike)): NewKind {
  const { at, node, source, headline, level } = example
  const nodes = [...new Set(alike.map(entry => entry.node))]
  return { at, node, source, text: headline, level, count: alike.length, nodes }
}
