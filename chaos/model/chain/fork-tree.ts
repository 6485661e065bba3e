// The blocks that nodes have reported, as a tree whose forks are marked. chaos/model/chain/branches.ts names the
// branches from it. Pure.
import { required } from '../../../foundation/required.ts'
import { heightAtDepth, type NodeChain } from './convergence.ts'

/** The first block after a fork, or the oldest known block of a chain. */
export interface Root {
  readonly hash: string
  readonly height: number
  /** The roots that have the same parent block, including this one. It is undefined if the parent is not known. */
  readonly fork: readonly Root[] | undefined
  /** The height of its parent block; null when that is not known. */
  readonly forkHeight: number | null
  /** The root of its parent block. */
  below: Root | undefined
  /** The height of the highest known block that descends from this root. */
  top: number
  /** The height of the highest block of this root that was dropped from the tree. */
  forgotten: number
}

interface Block {
  readonly hash: string
  readonly height: number
  parent: string | undefined
  readonly children: string[]
  /** Its children that are roots. */
  readonly fork: Root[]
  /** The newest root among itself and its ancestors. */
  root: Root
}

/** Children of one block beyond this number count as chains of unknown origin. An honest node makes only one child. */
const MAX_CHILDREN = 64
/** A chain remembers this many forks, and forgets the older ones. */
const MAX_FORKS = 256

const newRoot = (hash: string, height: number, parent?: Block): Root => ({
  hash,
  height,
  fork: parent?.fork,
  forkHeight: parent?.height ?? null,
  below: parent?.root,
  top: height,
  forgotten: -1,
})

export class ForkTree {
  /** The blocks by hash, the least recently reported first. */
  readonly #blocks = new Map<string, Block>()

  /**
   * Adds the blocks of a chain, which must have at least one. If the chain begins above all known blocks of the root
   * `before`, it is assumed to continue that root.
   */
  add(chain: NodeChain, before?: Root): void {
    const { height, recent } = chain
    const head = this.#blocks.get(required(recent[0], 'the head of chain', chain.name))
    if (head) return void this.#markRecentlyReported(head)
    const oldestKnown = recent.findLastIndex(hash => this.#blocks.has(hash))
    const known = this.#blocks.get(recent[oldestKnown] ?? '')
    // The blocks are added upwards from `deepest`. If the oldest known one already has a parent, the blocks below it
    // were added before and have been dropped since, so they are not added again.
    const deepest = known?.parent === undefined ? recent.length - 1 : oldestKnown
    const first = known?.root ?? (before && heightAtDepth(chain, deepest) > before.top ? before : undefined)
    let below: Block | undefined
    for (let depth = deepest; depth >= 0; depth--) {
      const hash = required(recent[depth], 'the block at depth', depth)
      const at = heightAtDepth(chain, depth)
      // A block is not linked at a height at which `trim` has dropped blocks of this root. A rival may have been among
      // them, and the new block would then wrongly inherit the root of its parent.
      const parent =
        below?.height === heightAtDepth(chain, depth + 1) &&
        at > below.root.forgotten &&
        below.children.length < MAX_CHILDREN
          ? below
          : undefined
      const block = this.#blocks.get(hash) ?? {
        hash,
        height: at,
        parent: undefined,
        children: [],
        fork: [],
        root: (below ? parent?.root : first) ?? newRoot(hash, at),
      }
      this.#markRecentlyReported(block)
      if (parent && block.parent === undefined && block.height === at) this.#link(parent, block)
      below = block
    }
    for (const root of lineageOf(required(below, 'the head of chain', chain.name).root))
      root.top = Math.max(root.top, height)
  }

  /** Returns the newest root on the chain that ends in this block; undefined for a block that is not in the tree. */
  rootOf(hash: string): Root | undefined {
    return this.#blocks.get(hash)?.root
  }

  /** Drops the blocks that were not reported for the longest time, until at most `max` are left. */
  trim(max: number): void {
    for (const { hash, height, root } of this.#blocks.values()) {
      if (this.#blocks.size <= max) return
      root.forgotten = Math.max(root.forgotten, height)
      this.#blocks.delete(hash)
    }
  }

  #markRecentlyReported(block: Block): void {
    this.#blocks.delete(block.hash)
    this.#blocks.set(block.hash, block)
  }

  #childrenOf({ children }: Block): Block[] {
    return children.flatMap(hash => this.#blocks.get(hash) ?? [])
  }

  /** Connects a block to its parent, and marks the forks that this reveals. */
  #link(parent: Block, child: Block): void {
    child.parent = parent.hash
    parent.children.push(child.hash)
    if (child.root !== parent.root) this.#changeRoot(child, parent.root)
    // The new child makes its parent a block with children, which can complete a fork after the grandparent.
    for (const block of [parent, this.#blocks.get(parent.parent ?? '')]) if (block) this.#markFork(block)
  }

  /**
   * Marks a fork after this block if at least two of its children have children of their own. Each such child becomes a
   * root. Single blocks that compete for a height are not a fork, as in chaos/model/chain/convergence.ts.
   */
  #markFork(block: Block): void {
    const continued = this.#childrenOf(block).filter(({ children }) => children.length > 0)
    if (continued.length < 2) return
    for (const child of continued.filter(({ root }) => root === block.root)) {
      const root = newRoot(child.hash, child.height, block)
      block.fork.push(root)
      this.#changeRoot(child, root)
    }
  }

  /** Gives a block and its descendants another root, up to the next forks. */
  #changeRoot(first: Block, root: Root): void {
    const old = first.root
    const blocks = [first]
    // The list grows while it is read. A block with another root begins a later fork, which only gets a new `below`.
    for (const block of blocks) {
      const isOwn = block.root === old
      root.top = Math.max(root.top, isOwn ? block.height : block.root.top)
      if (isOwn) {
        block.root = root
        blocks.push(...this.#childrenOf(block))
      } else if (block.root !== root) block.root.below = root
    }
  }
}

/** Returns a root and those below it, the newest first. */
export function lineageOf(newest: Root): Root[] {
  const roots = [newest]
  for (let root = newest.below; root && roots.length < MAX_FORKS; root = root.below) roots.push(root)
  // A lineage ends after `MAX_FORKS` roots. The link below the oldest one is removed, so that older roots can be
  // garbage collected. The other roots of its fork lose that link too, because they can be reached through `fork`.
  for (const root of required(roots.at(-1), 'the oldest root').fork ?? roots.slice(-1)) root.below = undefined
  return roots
}
