// Combines the built-in patterns of alarms with the changes in `exec.alarms`. An *alarm* is a panic, data race or
// violated assertion that a client reports.
import { type AlarmSettings, builtInAlarms, TRANSACTION_PANIC_ALARM } from '../../../api/client/alarm.ts'
import { alarmPatterns } from '../../../foundation/text/alarm-patterns.ts'
import { linearPattern } from '../../../foundation/text/linear-pattern.ts'

export interface AlarmRule {
  /** A line that matches one of these begins a report. */
  readonly patterns: readonly RegExp[]
  /** This is the pattern that the user has written, if any. */
  readonly match: RegExp | undefined
  readonly except: RegExp | undefined
}

/** Returns the rules that are switched on, by their names. The built-in ones come first. */
export function alarmRules(settings: AlarmSettings = {}): ReadonlyMap<string, AlarmRule> {
  const written = new Map(Object.entries(settings))
  const builtIn = new Map(Object.entries(alarmPatterns))
  const compile = (source: string | undefined) => (source === undefined ? undefined : linearPattern(source))
  const rules = new Map<string, AlarmRule>()
  for (const name of new Set([...builtInAlarms, ...written.keys()])) {
    const rule = written.get(name) ?? {}
    if (rule === false) continue
    const { match, except } = typeof rule === 'string' ? { match: rule, except: undefined } : rule
    const own = compile(match)
    const patterns = [builtIn.get(name), own].filter(pattern => pattern !== undefined)
    rules.set(name, { patterns, match: own, except: compile(except) })
  }
  return rules
}

/**
 * Returns the name of the alarm that the line begins. The alarm `transaction-panic` fails no run, so the user's
 * patterns take precedence over it.
 */
export function findAlarm(rules: ReadonlyMap<string, AlarmRule>, line: string): string | undefined {
  const [first] = rules.entries().find(([, { patterns }]) => patterns.some(pattern => pattern.test(line))) ?? []
  if (first !== TRANSACTION_PANIC_ALARM) return first
  return rules.entries().find(([name, { match }]) => name !== first && match?.test(line))?.[0] ?? first
}
