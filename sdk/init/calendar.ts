// Chooses which of the periods and forks that `trellis init` has found go into the calendar of the Testnet it writes.
import { calendarSchema, MAX_CALENDAR_ENTRIES } from '../../api/testnet/calendar.ts'
import type { FoundSetting } from '../../clients/observer/study/calendar-study.ts'

const PREFIX = 'calendar.'

export const isOfCalendar = (path: string): boolean => path.startsWith(PREFIX)

/**
 * Leaves out the entries that a calendar cannot hold, such as a period of 0 or a fork that never comes, and those
 * beyond its size limit. Settings outside the calendar are kept.
 */
export function validSettings(found: readonly FoundSetting[]): FoundSetting[] {
  const entries = found.filter(({ path, value }) => {
    const entry = isOfCalendar(path) && calendarSchema.safeParse({ [path.slice(PREFIX.length)]: value }).data
    return entry && Object.values(entry).every(({ every, at, lasts }) => every ?? at ?? lasts)
  })
  return [...entries.slice(0, MAX_CALENDAR_ENTRIES), ...found.filter(({ path }) => !isOfCalendar(path))]
}
