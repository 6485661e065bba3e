// The validated headers whose blocks sync has not imported yet. They form trees whose roots build on blocks that the
// chain has, and parents are inserted first. Each branch has a number, so that the test whether a block is on a peer's
// chain visits branches instead of blocks.
import type { Block, Hash, Millis, SignedHeader } from '../chain/types.ts'
import type { PeerId } from '../port/stack.ts'

/** A header as the scheduler sees it; the decoder derives hash and parent. */
export interface HeaderLink {
  readonly hash: Hash
  readonly parent: Hash
  readonly height: number
  readonly difficulty: number
  readonly header: SignedHeader
}

/** wanted -> requested -> held (the body has arrived) -> queued (its parent is ahead of it) -> importing. */
type EntryState = 'wanted' | 'requested' | 'held' | 'queued' | 'importing'

export interface HeaderEntry extends HeaderLink {
  /** The cumulative work from genesis. */
  readonly work: bigint
  readonly branch: number
  readonly headerFrom: PeerId
  state: EntryState
  /** The number of open requests for the body. */
  requests: number
  block: Block | null
  bytes: number
  bodyFrom: PeerId | null
  /** The block is in import, but its source has sent a wrong body since. */
  tainted: boolean
  attempts: number
}

interface Branch {
  readonly id: number
  /** The parent branch, or null if this branch starts on a block that the chain knows. */
  readonly parent: number | null
  readonly forkHeight: number
  tip: HeaderEntry
  count: number
  grownAt: Millis
}

export interface HeaderTree {
  /** The entries in insertion order, which is parents first. */
  readonly entries: Map<Hash, HeaderEntry>
  readonly children: Map<Hash, Hash[]>
  readonly branches: Map<number, Branch>
  nextBranch: number
}

export function createTree(): HeaderTree {
  return { entries: new Map(), children: new Map(), branches: new Map(), nextBranch: 0 }
}

/** Adds a validated header. `parentWork` is the parent's cumulative work; the parent is in the tree or in the chain. */
export function insertHeader(
  tree: HeaderTree,
  link: HeaderLink,
  parentWork: bigint,
  from: PeerId,
  now: Millis,
): HeaderEntry {
  const parent = tree.entries.get(link.parent)
  const extended = parent && tree.branches.get(parent.branch)
  const branch = extended && extended.tip === parent ? extended : undefined
  const entry: HeaderEntry = {
    ...link,
    work: parentWork + BigInt(link.difficulty),
    branch: branch?.id ?? tree.nextBranch++,
    headerFrom: from,
    state: 'wanted',
    requests: 0,
    block: null,
    bytes: 0,
    bodyFrom: null,
    tainted: false,
    attempts: 0,
  }
  if (branch) {
    branch.tip = entry
    branch.count++
    branch.grownAt = now
  } else {
    const fork = parent ? { parent: parent.branch, forkHeight: parent.height } : { parent: null, forkHeight: -1 }
    tree.branches.set(entry.branch, { id: entry.branch, ...fork, tip: entry, count: 1, grownAt: now })
  }
  tree.entries.set(entry.hash, entry)
  const siblings = tree.children.get(entry.parent)
  if (siblings) siblings.push(entry.hash)
  else tree.children.set(entry.parent, [entry.hash])
  return entry
}

/** Removes one entry: its block is in the chain, or its branch is being dropped. */
export function removeEntry(tree: HeaderTree, entry: HeaderEntry): void {
  tree.entries.delete(entry.hash)
  const siblings = tree.children.get(entry.parent)?.filter(hash => hash !== entry.hash)
  if (siblings && siblings.length > 0) tree.children.set(entry.parent, siblings)
  else tree.children.delete(entry.parent)
  const branch = tree.branches.get(entry.branch)
  if (!branch) return
  branch.count--
  if (branch.count === 0) tree.branches.delete(branch.id)
  // A subtree is dropped children first, so the parent of a removed tip is the new end of its branch.
  else if (branch.tip === entry) branch.tip = tree.entries.get(entry.parent) ?? branch.tip
}

export function childrenOf(tree: HeaderTree, hash: Hash): HeaderEntry[] {
  return (tree.children.get(hash) ?? []).flatMap(child => tree.entries.get(child) ?? [])
}

/** Returns the entry and all its descendants, parents first. */
export function subtree(tree: HeaderTree, root: HeaderEntry): HeaderEntry[] {
  const found = [root]
  // The loop also visits the entries that it appends.
  for (const { hash } of found) found.push(...childrenOf(tree, hash))
  return found
}

/** True when `entry` is `tip` or below it. */
export function isAncestor(tree: HeaderTree, entry: HeaderEntry, tip: HeaderEntry): boolean {
  const levels = levelsBelow(tree, tip)
  return entry.height <= (levels.get(entry.branch) ?? -1)
}

/** Returns for every branch on the way down from `tip` the greatest height that belongs to tip's chain. */
export function levelsBelow(tree: HeaderTree, tip: HeaderEntry): Map<number, number> {
  const levels = new Map<number, number>()
  let height = tip.height
  for (let id: number | null = tip.branch; id !== null;) {
    const branch: Branch | undefined = tree.branches.get(id)
    if (!branch) break
    levels.set(id, height)
    height = branch.forkHeight
    id = branch.parent
  }
  return levels
}

/** Returns hashes from `tip` downwards, with growing gaps, for a locator that starts above the chain. */
export function treeLocator(tree: HeaderTree, tip: HeaderEntry, max: number): Hash[] {
  const hashes: Hash[] = []
  let entry: HeaderEntry | undefined = tip
  for (let index = 0, next = 0, stride = 1; entry && hashes.length < max; index++) {
    if (index === next) {
      hashes.push(entry.hash)
      if (hashes.length >= 4) stride *= 2
      next += stride
    }
    entry = tree.entries.get(entry.parent)
  }
  return hashes
}

/** Returns the tips of the branches, the most work first. */
export function tips(tree: HeaderTree): HeaderEntry[] {
  return [...tree.branches.values()].map(branch => branch.tip).sort(byMostWork)
}

function byMostWork(a: HeaderEntry, b: HeaderEntry): number {
  if (a.work === b.work) return a.hash < b.hash ? -1 : 1
  return a.work > b.work ? -1 : 1
}
