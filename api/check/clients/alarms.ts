// Rules of `client.exec.alarms`.
import { linearPattern } from '../../../foundation/text/linear-pattern.ts'
import { type AlarmSettings, ASSERTION_ALARM, builtInAlarms } from '../../client/alarm.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'

/** Checks the names and the regular expressions of a client's alarms. The paths of the violations begin with `exec`. */
export const checkAlarmSettings = (settings: AlarmSettings = {}): RuleViolation[] =>
  Object.entries(settings).flatMap(([name, rule]) => {
    const path: Path = ['exec', 'alarms', name]
    const isShort = typeof rule === 'string'
    const fields = isShort ? { match: rule } : rule || {}
    if (fields.match === undefined && !builtInAlarms.includes(name))
      return [{ path, message: `is none of ${builtInAlarms.join(', ')}`, fix: 'correct the name, or add `match`' }]
    if (fields.match !== undefined && name === ASSERTION_ALARM)
      return [{ path, message: 'is not read from the output', fix: 'write `except`, or choose another name' }]
    return Object.entries(fields).flatMap(([field, source]) => {
      const message = source && whyNoPattern(source)
      const fix = "write a pattern such as '[Cc]orrupt|bad block \\d+', with `\\` before a literal bracket"
      return message ? [{ path: isShort ? path : [...path, field], message, fix }] : []
    })
  })

/** Returns why the text cannot be the pattern of an alarm. */
function whyNoPattern(source: string): string | undefined {
  try {
    return linearPattern(source).test('') ? 'matches an empty line' : undefined
  } catch (error) {
    const { message } = error as Error
    const reason = message.split(': ').at(-1) ?? message
    return /linear time/.test(reason)
      ? 'has a backreference, a lookahead, a flag or a count above 16, which cannot be matched in linear time'
      : `is not a regular expression of JavaScript (${reason.toLowerCase()})`
  }
}
