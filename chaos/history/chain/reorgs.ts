// Finds the deepest reorg of each node in a part of a run, from its samples and its `reorg` events.

import type { BlockRef } from '../../../api/observing/observation.ts'
import { required } from '../../../foundation/required.ts'
import type { NodeChain } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import type { RunHistory } from '../history.ts'
import { timelinesOf } from '../nodes/timeline.ts'
import { isWithin } from '../spans.ts'
import { headOfChain, parentOf } from './blocks.ts'
import { chainContains } from './chains.ts'

/**
 * Returns, for each node, the most blocks that it reverted in one reorg during the span. Samples count too, because
 * events may be missing.
 */
export function deepestReorgs(history: RunHistory, span: TimeSpan): Map<string, number> {
  const sampled = [...timelinesOf(history).values()].flatMap(({ name: node, answers }) =>
    answers.slice(1).flatMap(({ round, chain, status }, index) => {
      const before = required(answers[index], 'answer', index)
      // A new process may have lost its data, which is not a reorg. It reports its real reorgs as events.
      const hasMoved = before.status.startedAt === status.startedAt && before.chain.recent !== chain.recent
      const isCounted = hasMoved && isWithin([span], required(history.rounds[round], 'round', round).at)
      return isCounted ? { node, depth: revertedBlocks(history, before.chain, chain) } : []
    }),
  )
  const reported = history.events('reorg').filter(({ event }) => isWithin([span], event.at))
  const all = [...sampled, ...reported.map(({ node, event: { depth } }) => ({ node, depth }))]
  // The map keeps the last entry of each node, which after the sorting is its deepest reorg.
  return new Map(all.sort((a, b) => a.depth - b.depth).flatMap(({ node, depth }) => (depth > 0 ? [[node, depth]] : [])))
}

/**
 * Counts the blocks of a chain that a later chain is known not to contain. It follows the recorded parents, because a
 * client that prunes lists too few blocks.
 */
function revertedBlocks(history: RunHistory, before: NodeChain, after: NodeChain): number {
  let depth = 0
  // Height 0 may be the sidecar's placeholder for a genesis that the client does not name.
  for (let block: BlockRef | undefined = headOfChain(before); block && block.height > 0; depth++) {
    if (chainContains(history, after, block) !== false) break
    block = parentOf(history.blocks, block)
  }
  return depth
}
