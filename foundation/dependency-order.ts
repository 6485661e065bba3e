/**
 * Returns the names so that each comes after those that it needs, and otherwise in the given order. Unknown names among the needed
 * ones are ignored. `cycle` is the first one that was met, with its first name again at its end.
 */
export function dependencyOrder(needs: ReadonlyMap<string, readonly string[]>) {
  const order = new Set<string>()
  let cycle: string[] | undefined
  const visit = (name: string, path: readonly string[]): void => {
    if (path.includes(name)) cycle ??= [...path.slice(path.indexOf(name)), name]
    if (path.includes(name) || order.has(name) || !needs.has(name)) return
    for (const needed of needs.get(name)!) visit(needed, [...path, name])
    order.add(name)
  }
  for (const name of needs.keys()) visit(name, [])
  return { order: [...order], cycle }
}
