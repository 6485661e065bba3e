// Decides whether a node was on the branch of a block when it answered a query. Samples show a node's head only now and
// then, so these functions work with a *range*: all heads that the node can have had in a span of time
// (head-ranges.ts).

import type { Operation } from '../../../api/workload/operations.ts'
import type { RunHistory } from '../history.ts'
import { blockTreeOf, buildsOn, sharedBlock, type TreeBlock } from './block-tree.ts'
import { type HeadRange, headRangesOf, indexWithinMs } from './head-ranges.ts'

type Query = Pick<Operation, 'node' | 'start' | 'end'>

/**
 * Returns the heads that the node can have had from `promises.indexWithin` before a query until its end. A node's index
 * of transactions may take that long to add a new block, and as long to remove a reverted one.
 */
export const indexRangeOf = (history: RunHistory, { node, start, end }: Query): HeadRange =>
  headRangesOf(history)(node, start - indexWithinMs(history.record.testnet), end)

/** Tells whether a head has the block, or the record does not link the two. */
const mayBuildOn = (head: TreeBlock, block: TreeBlock): boolean =>
  block.height <= head.height && (sharedBlock(head, block) ?? block) === block

/**
 * Tells whether the node showed a chain with the block at the time of a query. It also returns true if no head of the
 * node is known for that time.
 */
export function wasOnBranch(history: RunHistory, { node, start, end }: Query, block: TreeBlock): boolean {
  const { heads } = headRangesOf(history)(node, start, end)
  return heads.length === 0 || heads.some(head => mayBuildOn(head, block))
}

/**
 * Tells whether the node certainly had no block at this height during the range. A node may have executed `readLag`
 * blocks, and at least one, beyond the highest head that it showed, so the height must be above those.
 */
export function isAboveHeads(history: RunHistory, range: HeadRange, height: number): boolean {
  const { readLag = 1 } = history.record.testnet
  const highest = Math.max(...range.heads.map(head => head.height))
  const skipped = blockTreeOf(history).between(highest, height - 1)
  return range.isCertain && !range.wasSlowed && skipped.length >= Math.max(1, readLag)
}

/** Tells whether the block can have been on the node's chain in a range, if only between two samples. */
export function mayHaveHad(history: RunHistory, range: HeadRange, block: TreeBlock): boolean {
  const { floor, heads, low, rounds, isCertain, wasSlowed, mayHaveUnseen } = range
  if (!isCertain || wasSlowed || heads.some(head => mayBuildOn(head, block))) return true
  // From here on, no head that the node showed has the block. If the block continues the last head, the node may have
  // executed it without showing it yet. A node whose head has moved may be catching up, and be any distance ahead. A
  // node whose head stood still can be only `readLag` blocks ahead.
  const lastHead = heads.at(-1)
  if (!lastHead || buildsOn(block, lastHead)) return heads.length > 1 || !isAboveHeads(history, range, block.height)
  // The node may also have had a block that the record does not link to its chain, or one that builds on `floor`.
  if (!floor || !sharedBlock(block, floor) || buildsOn(block, floor)) return true
  // The block is on a branch that forks below `floor`. The node may have switched to that branch and back between two
  // polls, but only if the samples show some node on it, with a head at `low` or higher.
  const tree = blockTreeOf(history)
  const isRival = (head: TreeBlock | undefined): boolean =>
    head !== undefined && buildsOn(head, block) && head.height >= low
  return mayHaveUnseen && rounds.some(({ digests }) => digests.values().some(it => isRival(tree.find(it.head.hash))))
}
