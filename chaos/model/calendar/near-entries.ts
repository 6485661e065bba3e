// Selects the *near* entries of a chain's calendar, which are short enough for a search to wait for. An entry is a
// period (`every`) such as an epoch, a fork (`at`), or a window (`lasts`) such as the unbonding time. Pure.

import type { CalendarEntry } from '../../../api/testnet/calendar.ts'
import { boundaryReachMs } from '../run-length.ts'
import type { TestnetFacts } from '../testnet-facts.ts'
import { calendarLengthMs } from './calendar.ts'

/**
 * Returns the length of one period or of a window, or the time from genesis until a fork at a height, in milliseconds.
 * Returns Infinity for a fork at a time.
 */
export function entryMs({ unit, every, lasts, at }: CalendarEntry, { blockIntervalMs }: TestnetFacts): number {
  const untilFork = unit === 'blocks' ? (at ?? 0) : Number.POSITIVE_INFINITY
  return calendarLengthMs(unit, every ?? lasts ?? untilFork, blockIntervalMs)
}

const nearEntries = (testnet: TestnetFacts): CalendarEntry[] =>
  (testnet.calendar ?? []).filter(entry => entryMs(entry, testnet) <= boundaryReachMs({ heal: {} }, testnet))

export const nearPeriods = (testnet: TestnetFacts): CalendarEntry[] => nearEntries(testnet).filter(({ every }) => every)

export const nearForks = (testnet: TestnetFacts): CalendarEntry[] =>
  nearEntries(testnet).filter(({ every, at }) => at && !every)

export const nearWindows = (testnet: TestnetFacts): CalendarEntry[] => nearEntries(testnet).filter(({ lasts }) => lasts)

/**
 * Returns the length of the longest of these entries in milliseconds, or 0 without any. By default the entries are the
 * near periods.
 */
export const longestEntryMs = (testnet: TestnetFacts, entries = nearPeriods(testnet)): number =>
  Math.max(0, ...entries.map(entry => entryMs(entry, testnet)))
