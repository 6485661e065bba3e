// Splits a state into chunks that are verified one by one. A chunk describes one subtree: by its accounts if they are
// few, else by the roots of its halves. So the receiver, who starts with the state root, knows the root of every chunk
// before it asks for it.
import { digest2Bytes32 } from '@chainsafe/as-sha256'
import { BranchNode } from '@chainsafe/persistent-merkle-tree'
import { equalBytes } from '../hex.ts'
import { type AccountEntry, accountsOf, type State, stateRoot, subtreeOf } from './accounts.ts'

/** A chunk has at most 48 KiB of accounts, which limits what a false chunk makes a node download and hash in vain. */
export const MAX_CHUNK_ACCOUNTS = 1_024

/** The way from the state root to a subtree: `0` for each left half, `1` for each right one. */
export type SubtreePath = string

export interface SubtreeRef {
  readonly path: SubtreePath
  readonly root: Uint8Array
}

export type StateChunk =
  | { readonly kind: 'accounts'; readonly accounts: readonly AccountEntry[] }
  | { readonly kind: 'halves'; readonly left: Uint8Array; readonly right: Uint8Array }

/** Returns the chunk that describes a subtree, or undefined if the state has no such subtree. */
export function stateChunkAt(state: State, path: SubtreePath): StateChunk | undefined {
  let node = state
  for (const side of path) {
    if (!(node instanceof BranchNode)) return undefined
    node = side === '0' ? node.left : node.right
  }
  const accounts = [...accountsOf(node).take(MAX_CHUNK_ACCOUNTS + 1)]
  if (accounts.length <= MAX_CHUNK_ACCOUNTS) return { kind: 'accounts', accounts }
  return { kind: 'halves', left: node.left.root, right: node.right.root }
}

/** Builds a state from chunks in any order. It keeps verified chunks only, so the size of that state bounds it. */
export class StateAssembly {
  readonly #subtrees = new Map<SubtreePath, State>()

  /** Returns the subtrees to fetch below this one; undefined when the chunk does not have the expected root. */
  add({ path, root }: SubtreeRef, chunk: StateChunk): SubtreeRef[] | undefined {
    if (chunk.kind === 'halves') {
      if (!equalBytes(digest2Bytes32(chunk.left, chunk.right), root)) return undefined
      return [chunk.left, chunk.right].map((half, side) => ({ path: `${path}${side}`, root: half }))
    }
    const subtree = subtreeOf(chunk.accounts, path.length)
    if (!equalBytes(stateRoot(subtree), root)) return undefined
    this.#subtrees.set(path, subtree)
    return []
  }

  /** Returns the state. Call it only after adding every subtree that `add` returned. */
  state(): State {
    const at = (path: SubtreePath): State => this.#subtrees.get(path) ?? new BranchNode(at(`${path}0`), at(`${path}1`))
    return at('')
  }
}
