// Computes where the boundaries of a chain's calendar lie, and how far away they are. The calendar lists the chain's
// periods and forks, and a boundary is the end of a period or the place of a fork. Pure.

import type { CalendarEntry } from '../../../api/testnet/calendar.ts'
import { age, plural } from '../../../foundation/text/format.ts'

/**
 * The margin around a boundary, in blocks. If a chain cannot make the block at a boundary, its head stays below it. And
 * a change in that block, such as a new validator set, may take effect only this many blocks later.
 */
export const BOUNDARY_BLOCKS = 2

/** Where a chain is. `time` is that of its own clocks, in milliseconds since 1970. */
export interface ChainPosition {
  readonly height: number
  readonly time: number
}

/** The end of a period, or a fork. `at` is a height or a time, as the unit says. */
export type Boundary = Pick<CalendarEntry, 'name' | 'unit'> & { readonly at: number }

/**
 * Returns whether the entry is a period or a fork. An entry with only `lasts`, such as unbonding, has no boundaries.
 */
export const hasBoundaries = ({ every, at }: CalendarEntry): boolean => (every ?? at) !== undefined

/** Returns whether a run continues beyond the entry's next boundary, provided that the boundary is near. */
export const isAwaited = (entry: CalendarEntry): boolean => hasBoundaries(entry) && entry.wait !== false

const valueAt = (unit: CalendarEntry['unit'], { height, time }: ChainPosition): number =>
  unit === 'blocks' ? height : time

/** Returns the first boundary of the entry beyond this position; undefined when none is to come. */
export function nextBoundary(entry: CalendarEntry, position: ChainPosition): Boundary | undefined {
  const { name, unit, every, at: first = every } = entry
  const now = valueAt(unit, position)
  if (first === undefined) return undefined
  if (now < first) return { name, unit, at: first }
  if (every === undefined) return undefined
  return { name, unit, at: first + (Math.floor((now - first) / every) + 1) * every }
}

/** Returns the last boundary of the entry at or below this position; undefined when there was none. */
export function lastBoundary(entry: CalendarEntry, position: ChainPosition): Boundary | undefined {
  const { name, unit, every, at: first = every } = entry
  const now = valueAt(unit, position)
  if (first === undefined || now < first) return undefined
  return { name, unit, at: every === undefined ? first : now - ((now - first) % every) }
}

/** Returns the next boundary of each entry that has one, the nearest first. */
export const nextBoundaries = (
  calendar: readonly CalendarEntry[],
  position: ChainPosition,
  blockIntervalMs: number,
): Boundary[] =>
  calendar
    .flatMap(entry => nextBoundary(entry, position) ?? [])
    .sort((a, b) => msUntil(a, position, blockIntervalMs) - msUntil(b, position, blockIntervalMs))

export const hasReached = (position: ChainPosition, { unit, at }: Boundary): boolean => valueAt(unit, position) >= at

/** Returns the milliseconds that a length of the calendar takes at this pace. */
export const calendarLengthMs = (unit: CalendarEntry['unit'], length: number, blockIntervalMs: number): number =>
  unit === 'blocks' ? length * blockIntervalMs : length

/**
 * Returns the milliseconds that a chain at this pace needs from the position to the boundary; negative for one
 * behind it.
 */
export const msUntil = ({ unit, at }: Boundary, position: ChainPosition, blockIntervalMs: number): number =>
  calendarLengthMs(unit, at - valueAt(unit, position), blockIntervalMs)

/** Returns the position `blocks` blocks later, or earlier if the count is negative. */
export const movedBy = ({ height, time }: ChainPosition, blocks: number, blockIntervalMs: number): ChainPosition => ({
  height: height + blocks,
  time: time + blocks * blockIntervalMs,
})

/** Returns `epoch at height 50`, or `rewards at 2030-01-01T00:00:00Z`. */
export const boundaryText = ({ name, unit, at }: Boundary): string => `${name} at ${placeText(unit, at)}`

/** Returns `epoch every 50 blocks`, `unbonding lasts 21d`, or the like. */
export function entryText({ name, unit, every, at, lasts }: CalendarEntry): string {
  if (lasts !== undefined) return `${name} lasts ${calendarLengthText(unit, lasts)}`
  const period = every === undefined ? '' : ` every ${calendarLengthText(unit, every)}`
  return `${name}${period}${at === undefined ? '' : ` ${period ? 'from' : 'at'} ${placeText(unit, at)}`}`
}

/** Returns `12 blocks`, or `3h12m`. */
export const untilText = ({ unit, at }: Boundary, position: ChainPosition): string =>
  calendarLengthText(unit, at - valueAt(unit, position))

const placeText = (unit: CalendarEntry['unit'], at: number): string =>
  unit === 'blocks' ? `height ${at}` : new Date(at).toISOString().replace('.000', '')

/** Returns `50 blocks`, or `21d`. */
export const calendarLengthText = (unit: CalendarEntry['unit'], length: number): string =>
  unit === 'blocks' ? plural(length, 'block') : age(length)
