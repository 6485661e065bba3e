// Reads the times that a client writes, and decides which clock they show. Pure.

const DAY_MS = 86_400_000
/** Time zones differ by multiples of this. */
const ZONE_STEP_MS = 15 * 60_000
/** A time may be so much older than the moment at which it was read: output is buffered, and a block has the time of its slot. */
const MAX_AGE_MS = 2_000
/** The start of a line that is searched. */
const MAX_LINE_CHARS = 512

/** A time that the client wrote. It read its clock between `from` and `to`, which are true times, or a little earlier. */
export interface ClientTime {
  readonly time: number
  /** The fraction that it left out was below this. */
  readonly stepMs: number
  readonly from: number
  readonly to: number
}

/** For a time whose precision is not known. */
export const stepOf = (time: number): number => (time % 1_000 === 0 ? 1_000 : 1)

/** Returns the clock that explains the time better; undefined when both do, or neither does. */
export function clockShown(
  { time, stepMs, from, to }: ClientTime,
  offsetMs: number,
): 'skewed' | 'unskewed' | undefined {
  // No time is read before it was written. One more millisecond allows for rounding.
  const ageWith = (offset: number): number =>
    time - offset > to + 1 ? Number.POSITIVE_INFINITY : Math.max(0, from - (time - offset + stepMs))
  const [skewed, unskewed] = [ageWith(offsetMs), ageWith(0)]
  if (skewed === unskewed || Math.min(skewed, unskewed) > MAX_AGE_MS) return undefined
  return skewed < unskewed ? 'skewed' : 'unskewed'
}

const timeOfDay = /(?<![\d:])(\d\d):(\d\d):(\d\d)(?:[.,](\d{1,3}))?/
/** Seconds or milliseconds since the epoch. */
const unixTime = /(?<![\w.])([12]\d{9})(?:\.(\d{1,3})\d*|(\d{3}))?(?!\w)/

/** Returns the first time in a line that was read at `now`. A time of day is taken for one in the zone that is `zoneMs` ahead of UTC. */
export function timeInLine(line: string, now: number, zoneMs: number): ClientTime | undefined {
  const start = line.slice(0, MAX_LINE_CHARS)
  const withFraction = (time: number, digits = ''): ClientTime => {
    const stepMs = 10 ** (3 - digits.length)
    return { time: time + Number(digits) * stepMs, stepMs, from: now, to: now }
  }
  const [, hours, minutes, seconds, fraction] = timeOfDay.exec(start) ?? []
  if (hours) {
    const ofDay = 1_000 * (3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds)) - zoneMs
    return withFraction(ofDay + DAY_MS * Math.round((now - ofDay) / DAY_MS), fraction)
  }
  const [, whole, decimals, milliseconds] = unixTime.exec(start) ?? []
  return whole ? withFraction(1_000 * Number(whole), decimals ?? milliseconds) : undefined
}

/** Returns the zone in which a line that was written without a skew has the time `now`; undefined when it has no such time. */
export function zoneOfLine(line: string, now: number): number | undefined {
  const found = timeOfDay.test(line) ? timeInLine(line, now, 0) : undefined
  if (!found) return undefined
  const zoneMs = ZONE_STEP_MS * Math.round((found.time - now) / ZONE_STEP_MS)
  return Math.abs(found.time - zoneMs - now) <= MAX_AGE_MS ? zoneMs : undefined
}
