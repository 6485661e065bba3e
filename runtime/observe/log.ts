// Structured logs, with one JSON line for each event in the form of api/observing/json-log.ts. The values of fields
// that look like secrets are never written.
import { isHeadField, type LogHead, type LogLevel, logLevels } from '../../api/observing/json-log.ts'
import { truncated } from '../../foundation/text/truncated.ts'

export type LogFields = Readonly<Record<string, unknown>>

/** The longest line, in characters without the line break. A longer one loses its fields, and says so. */
export const MAX_LINE = 8_192
/** Longest string of one field; the rest is cut off. */
const MAX_STRING = 2_048
/** At most this many elements of an array or fields of an object are written, and only to this depth. */
const MAX_ELEMENTS = 32
const MAX_DEPTH = 3

const secretName = /(token|secret|password|authorization|privatekey|seed|^keys?$)/i

export interface LogParts {
  /** Takes one line with its line break. */
  readonly write: (line: string) => void
  readonly level?: LogLevel
  readonly fields?: LogFields
  /** Milliseconds since the epoch. */
  readonly now?: () => number
}

export class Log {
  readonly #parts: LogParts
  readonly #level: number

  constructor(parts: LogParts) {
    this.#parts = parts
    this.#level = logLevels.indexOf(parts.level ?? 'info')
  }

  /** Returns a log that adds `fields` to every line. */
  child(fields: LogFields, level: LogLevel | undefined = this.#parts.level): Log {
    const all = { ...this.#parts.fields, ...fields }
    return new Log({ ...this.#parts, ...(level && { level }), fields: all })
  }

  /** Returns a log that also passes each line to `copy`. */
  copiedTo(copy: (line: string) => void): Log {
    const write = (line: string): void => {
      this.#parts.write(line)
      copy(line)
    }
    return new Log({ ...this.#parts, write })
  }

  enabled(level: LogLevel): boolean {
    return logLevels.indexOf(level) <= this.#level
  }

  error(message: string, fields?: LogFields): void {
    this.#log('error', message, fields)
  }

  warn(message: string, fields?: LogFields): void {
    this.#log('warn', message, fields)
  }

  info(message: string, fields?: LogFields): void {
    this.#log('info', message, fields)
  }

  debug(message: string, fields?: LogFields): void {
    this.#log('debug', message, fields)
  }

  #log(level: LogLevel, message: string, fields: LogFields | undefined): void {
    if (!this.enabled(level)) return
    const now = this.#parts.now ?? Date.now
    const head: LogHead = { time: new Date(now()).toISOString(), level, msg: cut(message) }
    let line = JSON.stringify({ ...head, ...plainFields({ ...this.#parts.fields, ...fields }, 0) })
    if (line.length > MAX_LINE) {
      line = JSON.stringify({ ...head, ...plainFields(this.#parts.fields ?? {}, 0), cutLength: line.length })
    }
    if (line.length > MAX_LINE) line = JSON.stringify({ ...head, cutLength: line.length })
    this.#parts.write(`${line}\n`)
  }
}

function plainFields(fields: LogFields, depth: number): Record<string, unknown> {
  const plain: Record<string, unknown> = {}
  let count = 0
  for (const name in fields) {
    if (count++ === MAX_ELEMENTS) {
      plain.more = true
      break
    }
    const key = depth === 0 && isHeadField(name) ? `${name}_` : truncated(name, 64)
    plain[key] = secretName.test(name) ? '[hidden]' : plainValue(fields[name], depth)
  }
  return plain
}

function plainValue(value: unknown, depth: number): unknown {
  if (typeof value === 'string') return cut(value)
  if (typeof value === 'bigint') return value.toString()
  if (typeof value === 'function' || typeof value === 'symbol') return undefined
  if (value === null || typeof value !== 'object') return value
  if (value instanceof Error) return cut(`${value.name}: ${value.message}`)
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? null : value.toISOString()
  if (value instanceof Uint8Array) return cut(Buffer.from(value.subarray(0, MAX_STRING / 2)).toString('hex'))
  if (depth >= MAX_DEPTH) return '…'
  if (Array.isArray(value)) {
    const shown = value.slice(0, MAX_ELEMENTS).map(element => plainValue(element, depth + 1))
    return value.length > MAX_ELEMENTS ? [...shown, `… ${value.length - MAX_ELEMENTS} more`] : shown
  }
  return plainFields(value as LogFields, depth + 1)
}

const cut = (text: string): string => truncated(text, MAX_STRING)
