// Reads the severity and the kind of a log line of any program: JSON, logfmt, a header with a level, or a plain print.
// Lines have the same *kind* if they differ only in values such as numbers and hashes. Pure.

import { tryParseJson } from '../json/json.ts'

/** The severities are ordered from the worst. `info` also stands for debug and trace. */
export const severities = ['fatal', 'error', 'warn', 'info'] as const
export type Severity = (typeof severities)[number]

export const isErrorLevel = (level: Severity): boolean => level === 'fatal' || level === 'error'

export interface LogMessage {
  /** This is the level that the line declares. If it declares none, the level is guessed from its words. */
  readonly level: Severity
  /** This is true if the line declares a level. It then begins a new entry, and does not continue the previous line. */
  readonly hasLevel: boolean
  /** The words of its message and of its error, without times, numbers, hashes, addresses and paths. */
  readonly kind: string
}

/** The rest of a longer line does not change its kind. */
const MAX_READ_CHARS = 1_000
/** A level is declared within so many characters. */
const MAX_HEADER_CHARS = 80
/**
 * The header before a line's fields has at most a level and the name of a module. If it has more words, it is
 * the message.
 */
const MAX_HEADER_WORDS = 2
/** The most lines that `cachingLogReader` caches. */
const MAX_SHAPES = 20_000

const fieldNames = {
  level: ['level', 'lvl', 'severity', 'levelname', '_level'],
  message: ['msg', 'message', '_msg', 'event'],
  error: ['err', 'error', 'reason', 'exception'],
} as const

const FIELD = /(?:^|\s)([\w.-]+)=("(?:[^"\\]|\\.)*"?|\S*)/g
const LEVEL_WORDS =
  'FATAL|FTL|PANIC|CRIT|CRITICAL|CRT|SEVERE|ERROR|ERRO?|EROR|WARN|WARNING|WRN|NOTICE|INFO?|DEBUG?|DBU?G|TRACE|TRC'
const levelPatterns = [
  // `E[2026-...` of CometBFT, and `E0102 15:04:05` of glog.
  /^([DIWEF])(?:\[\d|\d{4} )/,
  // A letter after the time, as monerod and etcd write it.
  /^[\d :.-]{8,}\s([TDINWECF])\s/,
  new RegExp(`(?<![\\w/-])(${LEVEL_WORDS})(?![\\w/-])`),
  // `[error]`, `[net:error]`, and a word between tabs.
  new RegExp(`(?:\\[(?:\\w+:)?|\\t)(${LEVEL_WORDS})[\\]\\t]`, 'i'),
]
const FATAL_WORDS = /\b(?:panic(?:ked)?|fatal|traceback|segmentation fault|assertion|terminate called|uncaught)\b/i
const ERROR_WORDS = /(?:error|exception)\b/i
const WARNING_WORDS =
  /\b(?:warn|fail|cannot|can't|could not|unable|refus|reject|invalid|mismatch|corrupt|time(?:d )?out|lost\b|ban(?:ned|ning)?\b|drop|giv(?:ing|e) up|ignor)/i

/**
 * Returns a `readLogMessage` with a cache. Most lines of a log differ only in their numbers and hashes, and those are
 * parsed once.
 */
export function cachingLogReader(): typeof readLogMessage {
  const known = new Map<string, LogMessage>()
  return text => {
    // In JSON a number may be the level.
    if (text.startsWith('{')) return readLogMessage(text)
    const shape = text.slice(0, MAX_READ_CHARS).replace(/[\da-fA-F]{8,}|\d[\d.:-]*/g, '0')
    const message = known.get(shape) ?? readLogMessage(text)
    if (known.size < MAX_SHAPES) known.set(shape, message)
    return message
  }
}

/** Returns the severity and the kind of one line of a log. */
export function readLogMessage(text: string): LogMessage {
  const { header, fields } = partsOf(text)
  const field = (name: keyof typeof fieldNames): unknown => fieldNames[name].map(fields).find(Boolean)
  // After a sentence, a field `msg` is something that the sentence is about, such as a message of the protocol.
  const message = wordsOf(header).length > MAX_HEADER_WORDS ? header : `${header} ${textOf(field('message'))}`
  const declared = severityOf(field('level')) ?? severityOf(levelIn(header))
  const level = declared ?? guessSeverity(message)
  // If the message has no words, as in a line of only fields, the words of the whole line are used.
  const words = wordsOf(message).join(' ') || wordsOf(text).join(' ')
  return {
    level,
    hasLevel: declared !== undefined,
    kind: `${level} ${words}: ${wordsOf(textOf(field('error'))).join(' ')}`,
  }
}

/** Splits a line into its fields and the text around them. */
function partsOf(text: string): { header: string; fields: (name: string) => unknown } {
  const json = text.startsWith('{') ? (tryParseJson(text) as Record<string, unknown> | undefined) : undefined
  // Rust's `tracing` has the message in `fields`.
  if (json) return { header: '', fields: name => json[name] ?? (json.fields as typeof json | undefined)?.[name] }
  const fields = new Map<string, string>()
  const header = text.slice(0, MAX_READ_CHARS).replace(FIELD, (_, name: string, value: string) => {
    fields.set(name, value)
    return ''
  })
  return { header, fields: name => fields.get(name) }
}

/** Returns the text of a field, which is a string or an error object with a `message`. */
function textOf(value: unknown): string {
  if (typeof value === 'string') return value
  const message = (value as { message?: unknown } | undefined)?.message
  return typeof message === 'string' ? message : ''
}

/** Returns the level that a header declares, as it is written there, or an empty string. */
function levelIn(header: string): string {
  const start = header.slice(0, MAX_HEADER_CHARS)
  for (const pattern of levelPatterns) {
    const level = pattern.exec(start)?.[1]
    if (level !== undefined) return level
  }
  return ''
}

function severityOf(level: unknown): Severity | undefined {
  // The numbers of pino and bunyan.
  if (typeof level === 'number') return severities[(60 - level) / 10] ?? 'info'
  if (typeof level !== 'string') return undefined
  if (/^"?[fpc]/i.test(level)) return 'fatal'
  if (/^"?(?:e|sev)/i.test(level)) return 'error'
  if (/^"?w/i.test(level)) return 'warn'
  return /^"?[nidt]/i.test(level) ? 'info' : undefined
}

function guessSeverity(message: string): Severity {
  if (FATAL_WORDS.test(message)) return 'fatal'
  if (ERROR_WORDS.test(message)) return 'error'
  return WARNING_WORDS.test(message) ? 'warn' : 'info'
}

/**
 * Returns the words of a text without those that vary: tokens with a digit or a slash, hex, long ids and units. A final
 * `s` is cut off, so that plurals match.
 */
const wordsOf = (text: string): string[] =>
  text
    .slice(0, MAX_READ_CHARS)
    .split(/[^\w./\u00c0-\uffff-]+/)
    .filter(token => token.length > 2 && token.length <= 40 && !/[\d/]|^[a-f.]{6,}$|^[.-]+$|^[kmg]i?b$/i.test(token))
    .map(word => (word.endsWith('s') ? word.slice(0, -1) : word))
