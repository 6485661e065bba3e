// Groups items so that the type says what `Map.groupBy` leaves out: every group has a first item.

export type FilledGroup<T> = [T, ...T[]]

/** Groups the items by key, as `Map.groupBy` does. Groups and items keep the order in which they appeared. */
export function groupByKey<T, Key>(items: Iterable<T>, keyOf: (item: T) => Key): Map<Key, FilledGroup<T>> {
  const groups = new Map<Key, FilledGroup<T>>()
  for (const item of items) {
    const key = keyOf(item)
    const group = groups.get(key)
    if (group) group.push(item)
    else groups.set(key, [item])
  }
  return groups
}
