// Exact arithmetic with shares. Floating point cannot represent most percentages: 0.28 of 25 would be
// 7.000000000000001. So a share is converted to a whole number of parts.

/** A whole has this many parts, so percentages with up to eight decimals are exact for counts below 100,000. */
const PARTS = 10_000_000_000
const partsOf = (share: number): number => Math.round(share * PARTS)

/** Returns `count * share`, rounded up to a whole number. The share is from 0 to 1. */
export const shareOf = (count: number, share: number): number => Math.ceil((count * partsOf(share)) / PARTS)

/**
 * Returns `part / share`, rounded down. That is the largest count of which `part` makes up at least this share. The
 * share is above 0 and at most 1.
 */
export const wholeOf = (part: number, share: number): number => Math.floor((part * PARTS) / partsOf(share))
