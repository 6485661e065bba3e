// Answers questions about chains beyond the 64 blocks of a sample, by following all parents that the record contains.

import type { BlockRef } from '../../../api/observing/observation.ts'
import { blocksAbove, hashAt, type NodeChain } from '../../model/chain/convergence.ts'
import type { RunHistory } from '../history.ts'
import { ancestorAt, headOfChain } from './blocks.ts'

type Parents = Pick<RunHistory, 'blocks'>

/** Returns whether a node's chain contains the block; undefined when the record does not reach back to its height. */
export function chainContains(history: Parents, chain: NodeChain, { hash, height }: BlockRef): boolean | undefined {
  if (height > chain.height) return false
  const hashThere = hashAt(chain, height) ?? ancestorAt(history, headOfChain(chain), height)
  return hashThere === undefined ? undefined : hashThere === hash
}

/**
 * Returns a function like `chainContains` for one block and many chains that continue each other. It is faster, because
 * it walks back only to a head that it has already seen.
 */
export function containmentTest(history: Parents, block: BlockRef): (chain: NodeChain) => boolean | undefined {
  const known = new Map<string, boolean | undefined>()
  return chain => {
    const above = blocksAbove(chain, block.height)
    // If the listed blocks do not reach down to the block, the answer for any of them holds for the whole chain.
    const seen = above >= chain.recent.length ? chain.recent.find(hash => known.has(hash)) : undefined
    const answer = seen === undefined ? chainContains(history, chain, block) : known.get(seen)
    // Only hashes above the block's height get the answer. A lower one also belongs to chains without the block.
    for (const hash of chain.recent.slice(0, Math.max(0, above))) known.set(hash, answer)
    return answer
  }
}

/**
 * Returns whether one of two blocks descends from the other; undefined when the record does not reach back far enough.
 */
export function areOnOneChain(history: Parents, a: BlockRef, b: BlockRef): boolean | undefined {
  const [lower, upper] = a.height <= b.height ? [a, b] : [b, a]
  const ancestor = ancestorAt(history, upper, lower.height)
  return ancestor === undefined ? undefined : ancestor === lower.hash
}
