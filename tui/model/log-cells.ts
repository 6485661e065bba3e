// Formats a line of a node's log. The page in the browser shows the same text.
import { type LogLevel, readJsonLogLine } from '../../api/observing/json-log.ts'
import { utcTimeText } from '../../foundation/text/format.ts'
import type { Style } from '../../foundation/text/theme.ts'
import type { CellRow } from './cells.ts'

const levelTones: Partial<Record<LogLevel, Style>> = { error: 'bad', warn: 'warn' }

/** Returns the time, level, message and fields of a JSON log line. Any other line stays as it is. */
export function logCells(line: string): CellRow {
  const entry = readJsonLogLine(line)
  if (!entry) return [{ text: line }]
  // The header already names the node.
  const { node: _node, ...fields } = entry.fields
  const fieldTexts = Object.entries(fields)
    .filter(([, value]) => value !== '')
    .map(([name, value]) => ` ${name}=${fieldText(value)}`)
  return [
    { text: `${utcTimeText(entry.at)} `, tone: 'dim' },
    { text: `${entry.level.padEnd(5)} `, tone: levelTones[entry.level] ?? 'dim' },
    { text: `${entry.message} ` },
    { text: fieldTexts.join(''), tone: 'dim' },
  ]
}

function fieldText(value: unknown): string {
  if (typeof value === 'string') return shortenId(value)
  return JSON.stringify(value, (_name, inner) => (typeof inner === 'string' ? shortenId(inner) : inner))
}

/** Shortens a hash to its beginning and a libp2p peer id to its end. Other texts stay as they are. */
function shortenId(text: string): string {
  if (/^[0-9a-f]{32,}$/.test(text)) return text.slice(0, 8)
  return /^12D3KooW\w{44}$/.test(text) ? text.slice(-8) : text
}
