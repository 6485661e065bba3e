/**
 * Sorts names topologically. In `order`, each name comes after the names that it needs, and otherwise keeps its place.
 * A needed name that is not a key of `needs` is ignored. If there are cycles, `cycle` lists the first, as
 * in `['a', 'b', 'a']`.
 */
export function dependencyOrder(needs: ReadonlyMap<string, readonly string[]>) {
  const order = new Set<string>()
  let cycle: string[] | undefined
  const visit = (name: string, path: readonly string[]): void => {
    if (path.includes(name)) cycle ??= [...path.slice(path.indexOf(name)), name]
    const neededNames = needs.get(name)
    if (path.includes(name) || order.has(name) || !neededNames) return
    for (const needed of neededNames) visit(needed, [...path, name])
    order.add(name)
  }
  for (const name of needs.keys()) visit(name, [])
  return { order: [...order], cycle }
}
