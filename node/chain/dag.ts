// Holds what a DAG needs beyond a chain: the rules for merging, and the bodies of recent blocks.
// In a DAG a block has one *selected* parent, and may also merge the tips of side branches. Its *merge set* is the
// blocks that come into the history through this merge.
import { MAX_PARENTS } from './bounds.ts'
import type { MergePlan } from './build.ts'
import { MergeRules } from './merge.ts'
import { RecentBodies } from './recent-bodies.ts'
import type { MergedBlock } from './state/execute.ts'
import type { BlockTree, ForkChoice } from './tree.ts'
import type { BlockRecord, Bodies, Hash, MissingBodies, SignedTransaction } from './types.ts'

export class Dag {
  readonly merges: MergeRules
  readonly #tree: BlockTree
  readonly #bodies: RecentBodies

  constructor(tree: BlockTree, better: ForkChoice, checkpointInterval: number, maxBodyBytes: number) {
    this.merges = new MergeRules(tree, better, checkpointInterval)
    this.#tree = tree
    this.#bodies = new RecentBodies(maxBodyBytes)
  }

  /** Keeps the body of an executed block, which others may merge soon. */
  keep(hash: Hash, transactions: readonly SignedTransaction[]): void {
    this.#bodies.set(hash, transactions)
  }

  /** Returns the blocks of a merge set, ready for execution. `stored` are bodies that were read from the store. */
  blocksOf(set: readonly Hash[], stored?: Bodies): MergedBlock[] | MissingBodies {
    const blocks: MergedBlock[] = []
    for (const hash of set) {
      const record = this.#tree.get(hash)
      const transactions = stored?.get(hash) ?? this.#bodies.get(hash)
      if (!record || !transactions) return { kind: 'missing-bodies', bodies: set }
      blocks.push({ producer: record.header.message.producer, transactions })
    }
    return blocks
  }

  /** Plans what a block on `selected` merges. A tip whose bodies are no longer in memory is left to other producers. */
  mergingOn(selected: BlockRecord): MergePlan {
    const { tips, set } = this.merges.choose(selected, MAX_PARENTS - 1, found => Array.isArray(this.blocksOf(found)))
    return { tips, blocks: this.blocksOf(set) as MergedBlock[] }
  }
}
