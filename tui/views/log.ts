// The log of a node: time, level, message and fields of each line.

import { type LogLevel, readJsonLogLine } from '../../api/observing/json-log.ts'
import { plural, utcTimeText } from '../../foundation/text/format.ts'
import type { Style } from '../../foundation/text/theme.ts'
import type { DashboardState } from '../model/state.ts'
import { line, type ScreenLine, type Text } from './line.ts'

export function logText({ detail }: DashboardState): Text {
  if (!detail) return { title: 'waiting for the first answer', lines: [] }
  const { log } = detail
  return { title: log.length === 0 ? 'nothing logged yet' : `last ${plural(log.length, 'line')}`, lines: linesOf(log) }
}

/** A cache, because frames are drawn more often than a log is read. */
const drawn = new WeakMap<readonly string[], readonly ScreenLine[]>()

function linesOf(log: readonly string[]): readonly ScreenLine[] {
  const lines = drawn.get(log) ?? log.map(logLine)
  drawn.set(log, lines)
  return lines
}

const tones: Partial<Record<LogLevel, Style>> = { error: 'bad', warn: 'warn' }

export function logLine(text: string): ScreenLine {
  const read = readJsonLogLine(text)
  if (!read) return line(` ${text}`)
  // The header already names the node.
  const { node: _node, ...fields } = read.fields
  const more = Object.entries(fields).flatMap(([name, value]) =>
    value === '' ? [] : ` ${name}=${typeof value === 'string' ? shortened(value) : JSON.stringify(value, inner)}`,
  )
  return line(
    ['dim', ` ${utcTimeText(read.at)} `],
    [tones[read.level] ?? 'dim', `${read.level.padEnd(5)} `],
    `${read.message} `,
    ['dim', more.join('')],
  )
}

/** Shortens hashes and peer ids as the other views do. */
const shortened = (value: string): string =>
  /^[0-9a-f]{32,}$/.test(value) ? value.slice(0, 8) : /^12D3KooW\w{44}$/.test(value) ? value.slice(-8) : value
const inner = (_name: string, value: unknown): unknown => (typeof value === 'string' ? shortened(value) : value)
