// The alarms of a client: reports of defects in its output, and its violated assertions (docs/guides/assertions.md).
import { z } from 'zod'
import { alarmPatterns } from '../../foundation/text/alarm-patterns.ts'

/** A panic is the only alarm that means that the client has stopped on purpose, as it may when its disk fails. */
export const PANIC_ALARM = 'panic'
/** This is the only alarm that fails no run. The client has turned a panic into the error of one transaction. */
export const TRANSACTION_PANIC_ALARM = 'transaction-panic'
export const ASSERTION_ALARM = 'assertion'
export const builtInAlarms: readonly string[] = [...Object.keys(alarmPatterns), ASSERTION_ALARM]

export const MAX_ALARM_LINES = 32
export const MAX_ALARM_CHARS = 300
/** The most assertions that a sidecar and a record list. */
export const MAX_ASSERTIONS = 1_000
/** For each name of an alarm and each node, this many of the first alarms are kept, and as many of the latest. */
const KEPT_AT_EACH_END = 8
const MAX_RULES = 16

const text = z.string().max(MAX_ALARM_CHARS)
const name = z.string().regex(/^[a-z][a-z0-9-]{0,31}$/, 'expected up to 32 lowercase letters, digits and dashes')

export const alarmSchema = z.object({
  kind: z.literal('alarm'),
  /** When the client raised the alarm, which may be before the start of the sidecar that reports it. */
  at: z.number(),
  name,
  /** The name of the process in `exec.processes`. It is absent for the main process. */
  process: z.string().max(63).optional(),
  /** What happened, in one line. */
  text,
  /** No run had reached the node when it raised the alarm, so no fault can have caused it. */
  isUnprovoked: z.literal(true).optional(),
  /** The lines of the client's report. The sidecar sends the alarm again when the report has grown. */
  lines: z.array(text).max(MAX_ALARM_LINES),
})
export type Alarm = z.infer<typeof alarmSchema>

/**
 * An assertion of the kind `sometimes` or `reachable`, with which a client names a state that tests should reach. The
 * sidecar sends this event when it learns of the assertion, and again when the client first reaches that state.
 */
export const assertionSchema = z.object({
  kind: z.literal('assertion'),
  at: z.number(),
  message: text,
  isReached: z.boolean(),
})
export type AssertionEvent = z.infer<typeof assertionSchema>

/**
 * Returns the index at which to store the alarm in `kept`, which has the alarms of the same name and node. Returns
 * undefined if the alarm is not kept.
 */
export function placeOfAlarm(kept: readonly Alarm[], alarm: Alarm): number | undefined {
  const same = kept.findIndex(({ at, lines }) => at === alarm.at && lines[0] === alarm.lines[0])
  if (same >= 0) return same
  if (kept.length < 2 * KEPT_AT_EACH_END) return kept.length
  const oldest = Math.min(...kept.slice(KEPT_AT_EACH_END).map(({ at }) => at))
  return alarm.at > oldest ? kept.findLastIndex(({ at }) => at === oldest) : undefined
}

const pattern = z.string().min(1).max(512)
const rule = z.strictObject({
  match: pattern.optional().describe('A regular expression for the first line of a report.'),
  except: pattern.optional().describe('A regular expression. A report is ignored if one of its lines matches.'),
})

export const alarmSettings = z
  .record(
    name,
    z.union([pattern, z.literal(false), rule], {
      error: 'expected a regular expression, `false`, or the fields `match` and `except`',
    }),
  )
  .refine(rules => Object.keys(rules).length <= MAX_RULES, `has more than ${MAX_RULES} alarms; join some with \`|\``)
export type AlarmSettings = z.infer<typeof alarmSettings>

/** Returns the settings in which the alarm `panic` also ignores reports that match the pattern `exception`. */
export function exceptPanic(settings: AlarmSettings | undefined, exception: string): AlarmSettings {
  const written = settings?.[PANIC_ALARM] ?? {}
  const own = typeof written === 'string' ? { match: written } : written
  return {
    ...settings,
    [PANIC_ALARM]: own && { ...own, except: own.except ? `${own.except}|${exception}` : exception },
  }
}
