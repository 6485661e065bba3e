// Exponential backoff. Pure: randomness is an argument.
import type { Rng } from '../math/random.ts'

export interface Backoff {
  readonly baseMs: number
  readonly maxMs: number
}

/**
 * Returns `baseMs` after the first failure, and doubles that with each further one, up to `maxMs`. Returns 0 if nothing
 * has failed.
 */
export const exponentialDelayMs = ({ baseMs, maxMs }: Backoff, failures: number): number =>
  failures <= 0 ? 0 : Math.min(maxMs, baseMs * 2 ** (failures - 1))

/**
 * Returns a random delay between half and all of the exponential one, so that clients that failed together do not
 * retry together.
 */
export function retryDelayMs(backoff: Backoff, failures: number, rng: Rng): number {
  const half = exponentialDelayMs(backoff, failures) / 2
  return half === 0 ? 0 : half + half * rng()
}
