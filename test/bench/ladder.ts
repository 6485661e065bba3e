// Raises the size of a testnet until it fails.
import type { BenchOptions } from './row.ts'

/** Resolves with the seconds in which a testnet of this size healed, or with what went wrong. */
export type SizeTrial = (size: number) => Promise<number | string>

/** Returns the last of the sizes before the first that fails; 0 if none. `what` names the nodes in the log. */
export async function largestSize(
  what: string,
  sizes: readonly number[],
  trial: SizeTrial,
  say: BenchOptions['say'],
): Promise<number> {
  let largest = 0
  for (const size of sizes) {
    const outcome = await trial(size)
    say(`${size} ${what}: ${typeof outcome === 'string' ? outcome : `healed in ${outcome.toFixed(1)} s`}`)
    if (typeof outcome === 'string') break
    largest = size
  }
  return largest
}
