// How many blocks each node reverted.

/** Returns by node the most blocks that it reverted at once in the time. Samples count too, because events may be missing. */
export function deepestReorgs(observations: Observations, span: TimeSpan): Map<string, number> {
  const deepest = reorgsBetweenSamples(observations, span)
  for (const { node, event } of observations.events('reorg'))
    if (event.at >= span.from && event.at < span.to) deepest.set(node, Math.max(deepest.get(node) ?? 0, event.depth))
  return deepest
}

function reorgsBetweenSamples(observations: Observations, { from, to }: TimeSpan): Map<string, number> {
  const deepest = new Map<string, number>()
  const last = new Map<string, NodeChain & { readonly startedAt: number }>()
  for (const { at, views, digests } of observations.rounds) {
    for (const view of views) {
      const before = last.get(view.name)
      const startedAt = digests.get(view.name)!.startedAt
      last.set(view.name, { ...view, startedAt })
      // A new process may have lost its data, which reverts nothing. It reports reorganisations as events.
      if (before?.startedAt !== startedAt || at < from || at >= to || before.recent === view.recent) continue
      const depth = revertedBlocks(observations, before, view)
      if (depth > (deepest.get(view.name) ?? 0)) deepest.set(view.name, depth)
    }
  }
  return deepest
}

/** Counts the blocks of a chain that a later one is known not to contain. A client that prunes lists too few to show that by itself. */
function revertedBlocks(observations: Observations, before: NodeChain, after: NodeChain): number {
  let depth = 0
  // Height 0 may be the sidecar's placeholder for a genesis that the client does not name.
  for (let block: BlockRef | undefined = headOfChain(before); block && block.height > 0; depth++) {
    if (chainContains(observations, after, block) !== false) break
    block = parentOf(observations.blocks, block)
  }
  return depth
}
