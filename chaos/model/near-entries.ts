// The entries of a calendar that are short enough for a search to wait for. Pure.

import type { CalendarEntry } from '../../api/calendar.ts'
import { boundaryReachMs } from './run-length.ts'
import type { TestnetFacts } from './testnet-facts.ts'

/** Returns the time of one period, of a wait, or until a fork at a height, in milliseconds. A fork at a time has none. */
export function entryMs({ unit, every, lasts, at }: CalendarEntry, { blockIntervalMs }: TestnetFacts): number {
  if (unit === 'ms') return every ?? lasts ?? Number.POSITIVE_INFINITY
  return (every ?? lasts ?? at ?? 0) * blockIntervalMs
}

const nearEntries = (testnet: TestnetFacts): CalendarEntry[] =>
  (testnet.calendar ?? []).filter(entry => entryMs(entry, testnet) <= boundaryReachMs({ heal: {} }, testnet))

export const nearPeriods = (testnet: TestnetFacts): CalendarEntry[] => nearEntries(testnet).filter(({ every }) => every)

export const nearForks = (testnet: TestnetFacts): CalendarEntry[] =>
  nearEntries(testnet).filter(({ every, at }) => at && !every)

/** Returns the length of the longest near period or window, in milliseconds; 0 without any. */
export const longestNearMs = (testnet: TestnetFacts): number =>
  Math.max(0, ...nearEntries(testnet).flatMap(entry => ((entry.every ?? entry.lasts) ? entryMs(entry, testnet) : [])))
