// How many blocks each node reverted.

import type { BlockRef } from '../../../api/observation.ts'
import type { TimeSpan } from '../../connectivity.ts'
import type { NodeChain } from '../../convergence.ts'
import { headOfChain, parentOf } from './blocks.ts'
import { chainContains } from './chains.ts'
import type { RunHistory } from './history.ts'

/** Returns by node the most blocks that it reverted at once in the time. Samples count too, because events may be missing. */
export function deepestReorgs(history: RunHistory, span: TimeSpan): Map<string, number> {
  const deepest = reorgsBetweenSamples(history, span)
  for (const { node, event } of history.events('reorg'))
    if (event.at >= span.from && event.at < span.to) deepest.set(node, Math.max(deepest.get(node) ?? 0, event.depth))
  return deepest
}

function reorgsBetweenSamples(history: RunHistory, { from, to }: TimeSpan): Map<string, number> {
  const deepest = new Map<string, number>()
  const last = new Map<string, { readonly view: NodeChain; readonly startedAt: number }>()
  for (const { at, views, digests } of history.rounds) {
    for (const view of views) {
      const before = last.get(view.name)
      const startedAt = digests.get(view.name)!.startedAt
      last.set(view.name, { view, startedAt })
      // A new process may have lost its data, which reverts nothing. It reports reorganisations as events.
      if (before?.startedAt !== startedAt || at < from || at >= to || before.view.recent === view.recent) continue
      const depth = revertedBlocks(history, before.view, view)
      if (depth > (deepest.get(view.name) ?? 0)) deepest.set(view.name, depth)
    }
  }
  return deepest
}

/** Counts the blocks of a chain that a later one is known not to contain. A client that prunes lists too few to show that by itself. */
function revertedBlocks(history: RunHistory, before: NodeChain, after: NodeChain): number {
  let depth = 0
  // Height 0 may be the sidecar's placeholder for a genesis that the client does not name.
  for (let block: BlockRef | undefined = headOfChain(before); block && block.height > 0; depth++) {
    if (chainContains(history, after, block) !== false) break
    block = parentOf(history.blocks, block)
  }
  return depth
}
