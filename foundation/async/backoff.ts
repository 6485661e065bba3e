// Exponential backoff. Pure: randomness is an argument.
import type { Rng } from '../math/random.ts'

export interface Backoff {
  readonly baseMs: number
  readonly maxMs: number
}

/** Returns the base after the first failure, and doubles it with each further one, up to the maximum. 0 without a failure. */
export const exponentialDelayMs = ({ baseMs, maxMs }: Backoff, failures: number): number =>
  failures <= 0 ? 0 : Math.min(maxMs, baseMs * 2 ** (failures - 1))

/** Draws between half and all of the exponential delay, so that those who failed together do not retry together. */
export function retryDelayMs(backoff: Backoff, failures: number, rng: Rng): number {
  const half = exponentialDelayMs(backoff, failures) / 2
  return half === 0 ? 0 : half + half * rng()
}
