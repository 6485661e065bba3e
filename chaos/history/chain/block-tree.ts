// Builds one tree of the blocks of all branches, from the samples, the events and the results that the workload has
// read. The checks of reads and transactions use it to tell which blocks descend from which.

import { hashKey } from '../../../api/values/hash.ts'
import { required } from '../../../foundation/required.ts'
import { oncePerHistory } from '../once.ts'
import { lastIndexUpTo } from '../spans.ts'
import { workloadOf } from '../workload/workload.ts'
import type { ReadBlock } from '../workload/workload-log.ts'

export interface TreeBlock {
  readonly height: number
  /** The results of the block's transactions, or undefined if no node gave them. */
  readonly results?: ReadBlock | undefined
  parent?: TreeBlock
  /** The block's highest descendant, or the block itself. Blocks with the same tip form a branch. */
  tip: TreeBlock
  /** The newest ancestor that has another tip. That is where this block's branch leaves a longer or equal one. */
  fork?: TreeBlock | undefined
}

/** The blocks of all branches at one height. */
interface Level {
  readonly height: number
  /** The newest block of each branch at this height. For a branch that skips the height, it is a lower block. */
  readonly blocks: TreeBlock[]
}

/** Returns the index of the last entry that is not above the height, or -1. The entries are ordered by height. */
export const indexAtHeight = (entries: readonly { readonly height: number }[], height: number): number =>
  lastIndexUpTo(entries, entry => entry.height, height)

/**
 * Returns the tree of a history. `blocks` and `levels` are ordered by height, and `find` takes a hash in any spelling.
 */
export const blockTreeOf = oncePerHistory(history => {
  const read = workloadOf(history).log.blocks
  const byHash = new Map<string, TreeBlock>()
  // A sidecar has a placeholder for a genesis that its client does not name, so all hashes of height 0 mean one block.
  const genesis = leaf(0)
  const add = (hash: string, height: number): TreeBlock =>
    byHash.getOrInsertComputed(hashKey(hash), key => (height > 0 ? leaf(height, read.get(key)) : genesis))
  const find = (hash: string): TreeBlock | undefined => byHash.get(hashKey(hash))
  /**
   * Like `find`, for a block that the workload has read or that has a recorded parent. It throws for an unknown hash.
   */
  const get = (hash: string): TreeBlock => required(find(hash), 'block', hash)
  for (const { hash, height } of read.values()) add(hash, height)
  for (const [hash, height] of history.blocks.heights) add(hash, height)
  for (const [hash, parent] of [...history.blocks.parents, ...read.values().map(it => [it.hash, it.parent] as const)]) {
    const block = get(hash)
    const below = add(parent, block.height - 1)
    if (below.height < block.height) block.parent = below
  }

  const blocks = [...new Set(byHash.values())].sort((a, b) => a.height - b.height)
  // From the top down, each block passes its tip to its parent, which keeps the highest.
  for (const { parent, tip } of blocks.toReversed()) if (parent && tip.height > parent.tip.height) parent.tip = tip
  const levels = [...Map.groupBy(blocks, it => it.height)].map(([height, blocks]): Level => ({ height, blocks }))
  /** Returns the heights that have blocks, above `low` and up to `high`. */
  const between = (low: number, high: number): Level[] =>
    levels.slice(indexAtHeight(levels, low) + 1, indexAtHeight(levels, high) + 1)
  for (const block of blocks) {
    const { parent, tip, height } = block
    block.fork = parent?.tip === tip ? parent.fork : parent
    // If the parent is at height 7 and the block at 10, the parent stands for this branch at the levels 8 and 9.
    if (parent) for (const skipped of between(parent.height, height - 1)) skipped.blocks.push(parent)
  }
  /** Returns the newest block at a height of each branch that grows at least to the height `reaching`. */
  const at = (height: number, reaching = 0): TreeBlock[] =>
    levels[indexAtHeight(levels, height)]?.blocks.filter(({ tip }) => tip.height >= Math.max(height, reaching)) ?? []
  return { blocks, levels, find, get, between, at }
})

/** Creates a block without parent or children, which is therefore its own tip. */
function leaf(height: number, results?: ReadBlock): TreeBlock {
  const block = { height, results } as TreeBlock
  block.tip = block
  return block
}

/** Returns the newest block that both chains contain; undefined when the record does not reach back to it. */
export function sharedBlock(a: TreeBlock | undefined, b: TreeBlock | undefined): TreeBlock | undefined {
  if (!a || !b) return undefined
  if (a.tip === b.tip) return a.height < b.height ? a : b
  // The chain whose branch began later steps back to its fork, until both are on one branch.
  return (a.fork?.height ?? -1) > (b.fork?.height ?? -1) ? sharedBlock(a.fork, b) : sharedBlock(a, b.fork)
}

/** Tells whether the chain that ends in `head` contains the block. */
export const buildsOn = (head: TreeBlock | undefined, block: TreeBlock): boolean => sharedBlock(head, block) === block
