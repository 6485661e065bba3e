// A line of a node's log, in the same form on one machine, in a cluster and in the simulator. In a file it is written
// as `TIME SOURCE TEXT`, and its time and source are called its *stamp*. The code is pure.

import { withoutControls } from '../../foundation/text/printable.ts'
import { type JsonLogLine, readJsonLogLine } from './json-log.ts'

export interface LogLine {
  /** When it was written, in milliseconds on the clock of the run's record. */
  readonly at: number
  readonly node: string
  /**
   * `client` means that the program under test wrote the line, which may be the built-in node. `trellis` means that its
   * sidecar or supervisor did.
   */
  readonly source: 'client' | 'trellis'
  /** The text has no line break and no other control character but tabs. */
  readonly text: string
}

/** The rest of a longer line is cut. */
export const MAX_LOG_LINE_CHARS = 8_192

const STAMP = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z) (client|trellis) /

/** Returns what precedes the text of a line in a log file. */
export const logStamp = (at: number, source: LogLine['source']): string => `${new Date(at).toISOString()} ${source} `

/** Returns the text of the line with which Trellis marks a place at which a log has lost lines. */
export const gapText = (why: string): string => `lines are missing here: ${why}`

export const marksGap = ({ source, text }: LogLine): boolean => source === 'trellis' && text.startsWith(gapText(''))

/** Returns the lines of one node as the text of a file, which `parseLog` reads. */
export const formatLog = (lines: readonly Omit<LogLine, 'node'>[]): string =>
  lines.map(({ at, source, text }) => `${logStamp(at, source)}${text}\n`).join('')

/** Returns a text as a line of a log has it. Tabs stay, because they indent stack traces. */
export const logText = (text: string): string => withoutControls(text).replaceAll('\n', ' ')

/** Appends a note that says how many characters of the line were cut, if any were. */
export const withCutNote = (text: string, cutChars: number): string =>
  cutChars > 0 ? `${text}… [${cutChars} more characters were cut]` : text

/** How to read the lines without a stamp, which the node's own process writes. */
interface UnstampedLines {
  /** The source is `client` for the built-in node, and `trellis` for a sidecar. */
  readonly source: LogLine['source']
  /** The time of the last write to the log. */
  readonly endAt: number
}

/**
 * Returns the lines of a node's log file. Our JSON lines become plain text. A line without any time, such as a crash
 * report of Node.js, gets the time of the next line.
 */
export function parseLog(file: string, node: string, own: UnstampedLines = { source: 'trellis', endAt: 0 }): LogLine[] {
  const lines: LogLine[] = []
  let at = own.endAt
  for (const line of file.split('\n').reverse()) {
    const stamp = STAMP.exec(line)
    const json = line.startsWith('{"time":') ? readJsonLogLine(line) : undefined
    const written = json?.at ?? Date.parse(stamp?.[1] ?? '')
    if (!Number.isNaN(written)) at = written
    if (stamp)
      lines.push({ at, node, source: stamp[2] as LogLine['source'], text: logText(line.slice(stamp[0].length)) })
    else if (line !== '')
      lines.push({
        at,
        node,
        source: json && isAboutFaults(json) ? 'trellis' : own.source,
        text: logText(json ? jsonLogText(json) : shortened(line)),
      })
  }
  return lines.reverse()
}

/**
 * Returns whether the line says that a fault began or ended. The built-in node logs such lines, as a sidecar does for a
 * client, but they do not count as output of the program under test.
 */
export const isAboutFaults = ({ message }: JsonLogLine): boolean => message === 'faults'

const shortened = (text: string): string =>
  withCutNote(text.slice(0, MAX_LOG_LINE_CHARS), text.length - MAX_LOG_LINE_CHARS)

/**
 * Returns one of our JSON lines as text, without its time and node: `WARN peer lost peer=miner-1 reason="no answer"`.
 */
export function jsonLogText({ level, message, fields: { node: _, ...fields } }: JsonLogLine): string {
  const values = Object.entries(fields).map(
    ([name, value]) =>
      ` ${name}=${typeof value === 'string' && /^[^\s"]+$/.test(value) ? value : JSON.stringify(value)}`,
  )
  return `${level.toUpperCase()} ${message}${values.join('')}`
}

/**
 * Returns lines of a log file as the node's processes wrote them: without stamps, and without those of the supervisor.
 */
export const asWritten = (lines: readonly string[]): string[] =>
  lines.flatMap(line => (STAMP.exec(line)?.[2] === 'trellis' ? [] : line.replace(STAMP, '')))

/** Returns the logs of a run's testnets as one. The nodes of all but the first get the name of their testnet. */
export const joinLogs = (testnets: readonly string[], logs: readonly (readonly LogLine[])[]): LogLine[] =>
  logs
    .flatMap((lines, index) =>
      index > 0 ? lines.map(it => ({ ...it, node: `${testnets[index]}/${it.node}` })) : lines,
    )
    .sort((a, b) => a.at - b.at)
