// Chooses the nodes whose files an archive keeps, when there are more than it may hold. Pure.

/** Returns at most `max` nodes in their order, taken from the groups in turn, so that a large group does not crowd out a small one. */
export function chooseNodes<T extends { readonly name: string; readonly group: string }>(
  nodes: readonly T[],
  max: number,
): T[] {
  if (nodes.length <= max) return [...nodes]
  const taken = new Map<string, number>()
  const ranked = nodes.map((node, at) => {
    const rank = taken.get(node.group) ?? 0
    taken.set(node.group, rank + 1)
    return { node, at, rank }
  })
  return ranked
    .sort((a, b) => a.rank - b.rank || a.at - b.at)
    .slice(0, max)
    .sort((a, b) => a.at - b.at)
    .map(({ node }) => node)
}
