// Chains that reach further back than the 64 blocks of a sample, from all parents that the record contains.

import type { BlockRef } from '../../../api/observation.ts'
import {
  blocksAbove,
  chainOf,
  type HeadGroup,
  hashAt,
  headGroups,
  type NodeChain,
  type SampleRound,
} from '../../convergence.ts'
import { ancestorAt, ancestry, headOfChain } from './blocks.ts'
import type { RunHistory } from './history.ts'

type Parents = Pick<RunHistory, 'blocks'>

/** Returns whether a node's chain contains the block; undefined when the record does not reach back to its height. */
export function chainContains(history: Parents, chain: NodeChain, { hash, height }: BlockRef): boolean | undefined {
  if (height > chain.height) return false
  const own = hashAt(chain, height) ?? ancestorAt(history, headOfChain(chain), height)
  return own === undefined ? undefined : own === hash
}

/** Groups nodes by their chain. A node that is far behind on the chain of the others is in their group. */
export function chainGroups(history: Parents, { views }: SampleRound): HeadGroup[] {
  const lowest = Math.min(...views.map(({ height }) => height)) - 1
  const deepened = new Map<string, NodeChain>()
  // Height 0 may be the sidecar's placeholder for a genesis that the client does not name.
  const empty = views.some(({ height }) => height > 0) ? views.filter(({ height }) => height === 0) : []
  const deepen = (view: NodeChain): NodeChain => {
    const head = headOfChain(view)
    const chain = deepened.getOrInsertComputed(head.hash, () => chainOf('', ancestry(history, head, lowest)))
    return chain.recent.length > view.recent.length ? { ...chain, name: view.name } : view
  }
  const groups = headGroups(views.filter(view => !empty.includes(view)).map(deepen))
  return groups.map((group, index) =>
    index === 0 ? { ...group, members: [...group.members, ...empty.map(({ name }) => name)] } : group,
  )
}

/** Returns `chainContains` for many chains that grow from each other: it walks back only to a head that it has seen. */
export function containing(history: Parents, block: BlockRef): (chain: NodeChain) => boolean | undefined {
  const known = new Map<string, boolean | undefined>()
  return chain => {
    const above = blocksAbove(chain, block.height)
    const seen = above >= chain.recent.length ? chain.recent.find(hash => known.has(hash)) : undefined
    const answer = seen === undefined ? chainContains(history, chain, block) : known.get(seen)
    for (const hash of chain.recent.slice(0, Math.max(0, above))) known.set(hash, answer)
    return answer
  }
}

/** Returns whether one of two blocks descends from the other; undefined when the record does not reach back far enough. */
export function areOnOneChain(history: Parents, a: BlockRef, b: BlockRef): boolean | undefined {
  const [lower, upper] = a.height <= b.height ? [a, b] : [b, a]
  const ancestor = ancestorAt(history, upper, lower.height)
  return ancestor === undefined ? undefined : ancestor === lower.hash
}
