// The block records the chain holds, as a tree, with the main chain indexed by height.

import type { Genesis } from '../../api/configs/node-config.ts'
import { required } from '../../foundation/required.ts'
import { toHex } from './hex.ts'
import { blockHash } from './roots.ts'
import type { BlockRecord, Checkpoint, Hash, Header, SignedHeader } from './types.ts'

interface Entry {
  readonly record: BlockRecord
  readonly children: Hash[]
  /** The number of blocks that merge this one. They name it as a parent, but not as the selected one. */
  mergers: number
}

export const checkpointOf = ({ hash, height }: BlockRecord): Checkpoint => ({ hash, height })

/**
 * True when the first is the better head. A total order, so the best of a set does not depend on the order of its
 * members.
 */
export type ForkChoice = (a: BlockRecord, b: BlockRecord) => boolean

/** Most work wins, the lower hash on a tie. */
const better: ForkChoice = (a, b) => (a.work === b.work ? a.hash < b.hash : a.work > b.work)

/**
 * In a DAG, producers also finish blocks beside the head. On equal work the earlier block stays the head, because
 * otherwise every second such block would cause a reorg. No producer gains by an early timestamp, because the lottery's
 * rules check its wait.
 */
const betterInDag: ForkChoice = (a, b) =>
  a.work === b.work && a.timestamp !== b.timestamp ? a.timestamp < b.timestamp : better(a, b)

export const forkChoiceOf = ({ consensus }: Pick<Genesis, 'consensus'>): ForkChoice =>
  consensus === 'dag' ? betterInDag : better

/** Returns the parent that a block builds on. The genesis block has none, and a peer's header must be checked first. */
export const selectedParent = ({ parents }: Header): Uint8Array => required(parents[0], 'the selected parent')

/** Returns the parents other than the selected one. */
export const mergedParents = ({ parents }: Header): Hash[] => parents.slice(1).map(toHex)

/** Makes the record of a header from its cumulative work and its merge set, which is in the order of execution. */
export function recordOf(header: SignedHeader, work: bigint, merged: readonly Hash[] = []): BlockRecord {
  const { parents, height, timestamp, producer, difficulty } = header.message
  // Genesis has no parent; its record names zero.
  const parent = toHex(parents[0] ?? new Uint8Array(32))
  return {
    hash: blockHash(header.message),
    parent,
    height,
    timestamp,
    producer: toHex(producer),
    difficulty,
    work,
    merged,
    header,
  }
}

/**
 * Orders blocks by height and hash. Parents are lower than their children, so all nodes get the same topological order.
 */
export const byHeight = (a: BlockRecord, b: BlockRecord): number => a.height - b.height || (a.hash < b.hash ? -1 : 1)

export class BlockTree {
  readonly #entries = new Map<Hash, Entry>()
  readonly #main = new Map<number, Hash>()

  constructor(root: BlockRecord) {
    this.#entries.set(root.hash, { record: root, children: [], mergers: 0 })
    this.#main.set(root.height, root.hash)
  }

  get size(): number {
    return this.#entries.size
  }

  get(hash: Hash): BlockRecord | undefined {
    return this.#entries.get(hash)?.record
  }

  /** Returns a block that the caller knows to be in the tree. */
  getKnown(hash: Hash): BlockRecord {
    return required(this.get(hash), 'block', hash)
  }

  children(hash: Hash): readonly Hash[] {
    return this.#entries.get(hash)?.children ?? []
  }

  records(): IterableIterator<Entry> {
    return this.#entries.values()
  }

  /** Returns the blocks at or above a height that no block builds on or merges. */
  tipsFrom(height: number): BlockRecord[] {
    const tips: BlockRecord[] = []
    for (const { record, children, mergers } of this.#entries.values()) {
      if (children.length === 0 && mergers === 0 && record.height >= height) tips.push(record)
    }
    return tips
  }

  /**
   * Adds a block whose selected parent is in the tree. Merged blocks may be absent, because a snapshot has only the
   * main chain.
   */
  add(record: BlockRecord): void {
    this.#entries.set(record.hash, { record, children: [], mergers: 0 })
    required(this.#entries.get(record.parent), 'parent block', record.parent).children.push(record.hash)
    this.#countMergers(record, 1)
  }

  delete(hash: Hash): void {
    const entry = this.#entries.get(hash)
    if (!entry) return
    this.#entries.delete(hash)
    this.#countMergers(entry.record, -1)
    const siblings = this.#entries.get(entry.record.parent)?.children
    const index = siblings?.indexOf(hash) ?? -1
    if (siblings && index >= 0) siblings.splice(index, 1)
    if (this.#main.get(entry.record.height) === hash) this.#main.delete(entry.record.height)
  }

  #countMergers(record: BlockRecord, change: 1 | -1): void {
    for (const merged of mergedParents(record.header.message)) {
      const entry = this.#entries.get(merged)
      if (entry) entry.mergers += change
    }
  }

  mainAt(height: number): BlockRecord | undefined {
    const hash = this.#main.get(height)
    return hash === undefined ? undefined : this.get(hash)
  }

  isMain(record: BlockRecord): boolean {
    return this.#main.get(record.height) === record.hash
  }

  /** Returns the block or its ancestor at a height. Returns undefined above the block, or below what is kept. */
  ancestorAt(record: BlockRecord, height: number): BlockRecord | undefined {
    let current: BlockRecord | undefined = record
    while (current && current.height > height) {
      if (this.isMain(current)) return this.mainAt(height)
      current = this.get(current.parent)
    }
    return current?.height === height ? current : undefined
  }

  isAncestor(ancestor: Checkpoint, of: BlockRecord): boolean {
    return this.ancestorAt(of, ancestor.height)?.hash === ancestor.hash
  }

  /** Returns the highest block that both descend from, or undefined if it was pruned. */
  commonAncestor(a: BlockRecord, b: BlockRecord): BlockRecord | undefined {
    const height = Math.min(a.height, b.height)
    let left = this.ancestorAt(a, height)
    let right = this.ancestorAt(b, height)
    while (left && right && left.hash !== right.hash) {
      left = this.get(left.parent)
      right = this.get(right.parent)
    }
    return left && right
  }

  /**
   * Makes the main chain end in `head`. Returns the blocks that left it (head first) and that joined it (oldest first).
   */
  setHead(from: BlockRecord, head: BlockRecord): { reverted: Hash[]; applied: Hash[]; ancestor: BlockRecord } {
    const applied: Hash[] = []
    let ancestor = head
    while (!this.isMain(ancestor)) {
      applied.push(ancestor.hash)
      ancestor = this.getKnown(ancestor.parent)
    }
    applied.reverse()
    const reverted: Hash[] = []
    for (let old: BlockRecord | undefined = from; old && old.hash !== ancestor.hash; old = this.get(old.parent)) {
      reverted.push(old.hash)
      this.#main.delete(old.height)
    }
    for (const [index, hash] of applied.entries()) this.#main.set(ancestor.height + 1 + index, hash)
    return { reverted, applied, ancestor }
  }

  /** Returns the block and all its descendants. */
  subtree(root: Hash): Set<Hash> {
    const found = new Set<Hash>()
    const stack = [root]
    for (let hash = stack.pop(); hash !== undefined; hash = stack.pop()) {
      if (!this.#entries.has(hash)) continue
      found.add(hash)
      stack.push(...this.children(hash))
    }
    return found
  }
}
