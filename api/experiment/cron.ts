// Computes when a schedule is due. A schedule has five fields as in crontab(5), and a time zone of the IANA database.
import { Cron } from 'croner'

const MINUTE_MS = 60_000
const days = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat']
const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
/** The regular expressions of the five fields: minute, hour, day of the month, month and day of the week. */
const fields = [
  '0*[0-5]?[0-9]',
  '0*([01]?[0-9]|2[0-3])',
  '(0*([1-9]|[12][0-9]|3[01])w?|lw?)',
  `(0*([1-9]|1[0-2])|${months.join('|')})`,
  `(0*[0-7]|${days.join('|')})(#[1-5]|l)?`,
].map(value => {
  const item = `(([*?]|${value}-${value})(/[0-9]+)?|${value})`
  return `${item}(,${item})*`
})
/**
 * This pattern matches every valid expression in lower case. The only invalid ones that it matches have a wrong step,
 * range or date. It works in JavaScript and in RE2.
 */
export const CRON_PATTERN = `^ *(${fields.join(' +')}|@(annually|monthly|weekly|yearly|daily|hourly)) *$`

/** Returns what is wrong with the expression or the time zone, or undefined if both are valid. */
export function problemOf(
  cron: string,
  timeZone: string,
): { of: 'zone' | 'cron' | 'date'; message: string } | undefined {
  try {
    new Intl.DateTimeFormat('en', { timeZone })
  } catch (error) {
    return { of: 'zone', message: (error as Error).message }
  }
  try {
    if (patternOf(cron, timeZone).nextRun(new Date(0)) === null) return { of: 'date', message: 'matches no date' }
  } catch (error) {
    return { of: 'cron', message: (error as Error).message.replace(/^CronPattern: /, '') }
  }
  // croner knows further forms, such as `@midnight`, which the API server would refuse.
  const isKnownForm = new RegExp(CRON_PATTERN).test(cron.toLowerCase())
  return isKnownForm ? undefined : { of: 'cron', message: 'uses a form that Trellis does not support' }
}

/** Returns the first scheduled time after `after`, in milliseconds since the epoch, or undefined if there is none. */
export const nextTime = (cron: string, timeZone: string, after: number): number | undefined =>
  patternOf(cron, timeZone).nextRun(new Date(after))?.getTime()

/** Returns the last scheduled time that is after `after` and not after `until`, or undefined if there is none. */
export function lastTime(cron: string, timeZone: string, after: number, until: number): number | undefined {
  let last = nextTime(cron, timeZone, after)
  if (last === undefined || last > until) return undefined
  // The loop bisects, because very many scheduled times may have passed in a long outage. No scheduled time lies
  // between `end` and `until`.
  for (let end = until; end - last >= MINUTE_MS;) {
    const middle: number = Math.floor((last + end) / 2)
    const next = nextTime(cron, timeZone, middle)
    if (next !== undefined && next > middle && next <= until) last = next
    else end = middle
  }
  return last
}

/**
 * With `no-wildcard`, a list of times such as `30 2,14 * * *` is neither skipped nor repeated when the clocks change,
 * as in cron(8).
 */
const patternOf = (cron: string, timeZone: string): Cron =>
  new Cron(cron, { timezone: timeZone, mode: '5-part', fixedTimeRule: 'no-wildcard', paused: true })
