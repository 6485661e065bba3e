// Provides maps for module-level state that must last for only one run. One simulator process does many runs, so it
// clears these maps between them.
const maps: Map<unknown, unknown>[] = []

/** Creates a map that is empty at the start of each run. Call it when the module is loaded. */
export function runMap<Key, Value>(): Map<Key, Value> {
  const map = new Map<Key, Value>()
  maps.push(map)
  return map
}

export function clearRunMaps(): void {
  for (const map of maps) map.clear()
}
