// Short numbers for long keys, used in the names of the kernel's sets, counters and classes.

export type Numbers = ReadonlyMap<string, number>

/**
 * Numbers the keys: known keys keep their number, new ones get the lowest free numbers from 1 on. A number that was in
 * use before is not reused at once, because its object is still being removed.
 */
export function assignNumbers(keys: readonly string[], before: Numbers): Map<string, number> {
  const after = new Map<string, number>()
  for (const key of keys) {
    const had = before.get(key)
    if (had !== undefined) after.set(key, had)
  }
  const taken = new Set(before.values())
  let next = 1
  for (const key of keys) {
    if (after.has(key)) continue
    while (taken.has(next)) next++
    after.set(key, next)
    taken.add(next)
  }
  return after
}
