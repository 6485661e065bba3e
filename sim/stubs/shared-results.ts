// Caches the results of pure functions, such as the check of a signature, for all nodes of a simulation. Many nodes
// call them with the same arguments, so this saves real CPU time.
import { runMap } from '../run-map.ts'

/** The most results of each function. Beyond that all are forgotten, which costs only time. */
const MAX_RESULTS = 65_536

/** Returns a key that is equal for arguments with the same bytes. */
export const keyOfBytes = (...parts: readonly Uint8Array[]): string => Buffer.concat(parts).toString('latin1')

/** Returns `compute` with a cache. Callers must never change its results. */
export function sharingResults<Args extends unknown[], Result>(
  keyOf: (...args: Args) => string,
  compute: (...args: Args) => Result,
): (...args: Args) => Result {
  const results = runMap<string, Result>()
  return (...args) => {
    const key = keyOf(...args)
    const known = results.get(key)
    if (known !== undefined) return known
    if (results.size >= MAX_RESULTS) results.clear()
    const result = compute(...args)
    results.set(key, result)
    return result
  }
}
