// A line of a log: one JSON object with a time, a level and a message. Nodes, operators and runners write it
// (runtime/observe/log.ts); every part that shows or searches logs reads it here.

import { z } from 'zod'
import { tryParseJson } from '../../foundation/json/json.ts'

/** The most severe level comes first. */
export const logLevels = ['error', 'warn', 'info', 'debug'] as const
export type LogLevel = (typeof logLevels)[number]

/** The fields that every line has; an event adds further ones. */
const head = z.object({ time: z.iso.datetime(), level: z.enum(logLevels), msg: z.string() })
export type LogHead = z.infer<typeof head>
const wholeLine = z.looseObject(head.shape)

/** Returns whether every line has a field of this name, so that an event cannot use it for one of its own. */
export const isHeadField = (name: string): name is keyof LogHead => Object.hasOwn(head.shape, name)

export interface JsonLogLine {
  /** When the line was written, in milliseconds since the epoch. */
  readonly at: number
  readonly level: LogLevel
  readonly message: string
  /** The event's own fields, in the order of the line. */
  readonly fields: Readonly<Record<string, unknown>>
}

/** Parses a line of a log. Returns undefined for other text, such as a stack trace. */
export function readJsonLogLine(text: string): JsonLogLine | undefined {
  const { success, data } = wholeLine.safeParse(tryParseJson(text))
  if (!success) return undefined
  const { time, level, msg, ...fields } = data
  return { at: Date.parse(time), level, message: msg, fields }
}

/**
 * Returns why a process ended, as far as its log says: the last error, or else the last line. Returns undefined if
 * there is no line.
 */
export function lastWords(lines: readonly string[]): string | undefined {
  const error = lines.findLast(line => readJsonLogLine(line)?.level === 'error')
  const text = error ?? lines.at(-1)
  const read = text === undefined ? undefined : readJsonLogLine(text)
  if (!read) return text
  return typeof read.fields.error === 'string' ? `${read.message}: ${read.fields.error}` : read.message
}
