// The built-in patterns of alarms, with the changes of `exec.alarms`.
import { type AlarmSettings, builtInAlarms } from '../../../api/alarm.ts'
import { alarmPatterns } from '../../../foundation/alarm-patterns.ts'
import { linearPattern } from '../../../foundation/linear-pattern.ts'

export interface AlarmRule {
  /** A line that matches one of these begins a report. */
  readonly patterns: readonly RegExp[]
  readonly except: RegExp | undefined
}

/** Returns the rules that are switched on by name, the built-in ones first. */
export function alarmRules(settings: AlarmSettings = {}): ReadonlyMap<string, AlarmRule> {
  const written = new Map(Object.entries(settings))
  const builtIn = new Map(Object.entries(alarmPatterns))
  const compile = (source: string | undefined) => (source === undefined ? undefined : linearPattern(source))
  const rules = new Map<string, AlarmRule>()
  for (const name of new Set([...builtInAlarms, ...written.keys()])) {
    const rule = written.get(name) ?? {}
    if (rule === false) continue
    const { match, except } = typeof rule === 'string' ? { match: rule, except: undefined } : rule
    const patterns = [builtIn.get(name), compile(match)].filter(pattern => pattern !== undefined)
    rules.set(name, { patterns, except: compile(except) })
  }
  return rules
}
