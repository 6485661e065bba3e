// Decides whether a time that a client reports comes from a skewed clock or from the true one. Pure.

/** A time may be this much older than the moment at which it was read, because a block has the time of its slot. */
const MAX_AGE_MS = 2_000

/**
 * A time that the client wrote. It read its clock between `from` and `to`, which are true times, or a little earlier.
 */
export interface ClientTime {
  readonly time: number
  /** The precision of the time: the fraction that the client left out is below this. */
  readonly stepMs: number
  readonly from: number
  readonly to: number
}

/** Guesses the precision of a time for which it is not known. */
export const stepOf = (time: number): number => (time % 1_000 === 0 ? 1_000 : 1)

/** Returns the clock that explains the time better; undefined when both do, or neither does. */
export function clockShown(
  { time, stepMs, from, to }: ClientTime,
  offsetMs: number,
): 'skewed' | 'unskewed' | undefined {
  // For a clock with this offset, the age is how long before `from` the client must have read it. It is infinite if the
  // client would have read it after `to`. One more millisecond allows for rounding.
  const ageWith = (offset: number): number =>
    time - offset > to + 1 ? Number.POSITIVE_INFINITY : Math.max(0, from - (time - offset + stepMs))
  const skewed = ageWith(offsetMs)
  const unskewed = ageWith(0)
  if (skewed === unskewed || Math.min(skewed, unskewed) > MAX_AGE_MS) return undefined
  return skewed < unskewed ? 'skewed' : 'unskewed'
}
