// The rules for what a block of a DAG may merge: blocks that were made beside its ancestors. The rules read only the
// block's own past, so all nodes agree, whatever the order of arrival and whatever is final.
// A block's merge set is its past without the past of its selected (first) parent. The term is from Sompolinsky,
// Wyborski and Zohar, "PHANTOM and GHOSTDAG", 2020. The whole set descends from the last checkpoint below the block,
// its floor. So finality never discards what a later block may still merge, and no node looks back more than one
// interval.
import { required } from '../../foundation/required.ts'
import { MAX_MERGE_SET } from './bounds.ts'
import { type BlockTree, byHeight, type ForkChoice, mergedParents } from './tree.ts'
import type { BlockRecord, Hash, Invalid } from './types.ts'

export type MergeVerdict =
  /** The merge set in the order of its execution. */
  | { readonly kind: 'ok'; readonly set: readonly Hash[] }
  | { readonly kind: 'unknown-parent'; readonly parent: Hash }
  | Invalid

const refused = (message: string): Invalid => ({ kind: 'invalid', code: 'bad-merge', message })

export class MergeRules {
  readonly #tree: BlockTree
  readonly #better: ForkChoice
  readonly #checkpointInterval: number

  constructor(tree: BlockTree, better: ForkChoice, checkpointInterval: number) {
    this.#tree = tree
    this.#better = better
    this.#checkpointInterval = checkpointInterval
  }

  /** Checks the parents that a block names beside the selected one. */
  check(selected: BlockRecord, others: readonly Hash[]): MergeVerdict {
    if (others.length === 0) return { kind: 'ok', set: [] }
    const floor = this.#floor(selected)
    let before = selected
    for (const hash of others) {
      const record = this.#tree.get(hash)
      if (!record) return { kind: 'unknown-parent', parent: hash }
      // A fixed order gives a set of parents one encoding, and rules out duplicates.
      if (!this.#better(before, record)) return refused(`parent ${hash} is not in the order of the fork choice`)
      const fault = this.#faultOf(record, selected, floor)
      if (fault) return refused(`parent ${hash} ${fault}`)
      before = record
    }
    return this.#setOf(selected, others, floor)
  }

  /** Chooses at most `max` tips for a block on `selected` to merge, with its merge set. `usable` may refuse a set. */
  choose(
    selected: BlockRecord,
    max: number,
    usable: (set: readonly Hash[]) => boolean,
  ): { readonly tips: readonly Hash[]; readonly set: readonly Hash[] } {
    const floor = this.#floor(selected)
    const candidates = this.#tree
      .tipsFrom(floor.height + 1)
      .filter(tip => this.#better(selected, tip) && !this.#faultOf(tip, selected, floor))
      .sort((a, b) => (this.#better(a, b) ? -1 : 1))
    let chosen = { tips: [] as readonly Hash[], set: [] as readonly Hash[] }
    for (const { hash } of candidates) {
      if (chosen.tips.length >= max) break
      const tips = [...chosen.tips, hash]
      const verdict = this.#setOf(selected, tips, floor)
      if (verdict.kind === 'ok' && usable(verdict.set)) chosen = { tips, set: verdict.set }
    }
    return chosen
  }

  /** True when a block on `selected` may merge one that is built on its ancestor `parent`. */
  reaches(selected: BlockRecord, parent: BlockRecord): boolean {
    return parent.height >= this.#floor(selected).height && this.#tree.isAncestor(parent, selected)
  }

  /** Returns the last checkpoint among the selected parent and its ancestors. */
  #floor(selected: BlockRecord): BlockRecord {
    const height = selected.height - (selected.height % this.#checkpointInterval)
    return required(this.#tree.ancestorAt(selected, height), 'the checkpoint at height', height)
  }

  /** Returns why a block on `selected` may not have `record` as a further parent, or undefined if it may. */
  #faultOf(record: BlockRecord, selected: BlockRecord, floor: BlockRecord): string | undefined {
    // This rule makes every parent lower than its child, so that sorting by height gives a topological order.
    if (record.height > selected.height) return `has height ${record.height}, the selected one ${selected.height}`
    if (record.height <= floor.height || !this.#tree.isAncestor(floor, record))
      return `does not descend from the checkpoint at height ${floor.height}`
    return undefined
  }

  /** Computes the merge set of a block with these parents. Refuses a set that is too large, and a redundant parent. */
  #setOf(selected: BlockRecord, others: readonly Hash[], floor: BlockRecord): MergeVerdict {
    const past = this.#pastOf(selected, floor)
    const set = new Map<Hash, BlockRecord>()
    const below = new Set<Hash>()
    const stack = [...others]
    for (let hash = stack.pop(); hash !== undefined; hash = stack.pop()) {
      if (past.has(hash) || set.has(hash)) continue
      const record = this.#tree.get(hash)
      if (!record) return { kind: 'unknown-parent', parent: hash }
      set.set(hash, record)
      if (set.size > MAX_MERGE_SET) return refused(`merges more than ${MAX_MERGE_SET} blocks`)
      for (const parent of [record.parent, ...mergedParents(record.header.message)]) {
        below.add(parent)
        stack.push(parent)
      }
    }
    const needless = others.find(hash => past.has(hash) || below.has(hash))
    if (needless !== undefined) return refused(`parent ${needless} is an ancestor of another parent`)
    return { kind: 'ok', set: [...set.values()].sort(byHeight).map(({ hash }) => hash) }
  }

  /** Returns the block and its past, down to the floor. */
  #pastOf(block: BlockRecord, floor: BlockRecord): Set<Hash> {
    const past = new Set<Hash>([floor.hash])
    for (let at = block; at.height > floor.height; at = this.#tree.getKnown(at.parent)) {
      past.add(at.hash)
      for (const merged of at.merged) past.add(merged)
    }
    return past
  }
}
