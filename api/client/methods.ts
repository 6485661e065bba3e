// The lists of `client.exec` that say which methods of a client applications may call. Pure.
// An entry is the name of a method, or a prefix that ends with `*`.

export interface MethodLists {
  readonly closedMethods?: readonly string[] | undefined
  /** These are closed besides `closedMethods` in a cluster, where strangers may call. */
  readonly closedInPods?: readonly string[] | undefined
  /** The exceptions from both lists. */
  readonly openMethods?: readonly string[] | undefined
}

/** Returns whether an entry stands for a method, or for all methods of another entry. */
const covers = (entry: string, name: string): boolean =>
  entry.endsWith('*') ? name.startsWith(entry.slice(0, -1)) : name === entry

/** The entry that fits the method most closely decides. If two fit equally well, the method is closed. */
export function isClosed(method: string, { closedMethods = [], openMethods = [] }: MethodLists): boolean {
  const closeness = (entries: readonly string[]): number =>
    Math.max(
      0,
      ...entries.filter(entry => covers(entry, method)).map(entry => (entry === method ? Infinity : entry.length)),
    )
  const closed = closeness(closedMethods)
  return closed > 0 && closed >= closeness(openMethods)
}

/**
 * Adds the lists of a Testnet to those of its preset. An entry of the preset is dropped only if the Testnet says the
 * opposite about all its methods.
 */
export function addMethodLists(below: MethodLists, above: MethodLists): MethodLists {
  const isIn = (entries: readonly string[] | undefined, entry: string): boolean =>
    entries?.some(other => covers(other, entry)) ?? false
  const merged = (field: keyof MethodLists, opposite: keyof MethodLists, more: readonly string[] = []): MethodLists => {
    if (!below[field] && !above[field]) return {}
    const kept = below[field]?.filter(entry => !isIn(above[opposite], entry)) ?? []
    return { [field]: [...new Set([...kept, ...(above[field] ?? []), ...more])] }
  }
  // These stay open on one machine, so in pods they need an entry that fits as closely.
  const openOnlyHere = below.openMethods?.filter(
    entry => isIn(above.closedInPods, entry) && !isIn(above.openMethods, entry),
  )
  return {
    ...merged('closedMethods', 'openMethods'),
    ...merged('closedInPods', 'openMethods', openOnlyHere),
    ...merged('openMethods', 'closedMethods'),
  }
}

/** Returns all that is closed to other pods. */
export const closedToPods = ({ closedMethods = [], closedInPods = [] }: MethodLists): string[] => [
  ...closedMethods,
  ...closedInPods,
]
