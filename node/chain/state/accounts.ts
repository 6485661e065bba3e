// The state, which is a persistent Merkle map from address to account. Its nodes are immutable and shared between
// states, and roots are computed on demand, so a reorg only picks another root.
// It is a compact sparse binary tree over sha256(address). An empty subtree is zero, and a subtree with one account is
// that account's leaf. So the depth follows log2 of the number of accounts, and one set of accounts has one root. A
// leaf hashes 49 bytes and a branch 64, so neither can be taken for the other. Hashing the address keeps an attacker
// from deepening the tree with chosen addresses.

import { byteArrayIntoHashObject, digest } from '@chainsafe/as-sha256'
import { BranchNode, HashComputationLevel, LeafNode, type Node, zeroNode } from '@chainsafe/persistent-merkle-tree'
import { hasher } from '@chainsafe/persistent-merkle-tree/hasher/as-sha256'
import { required } from '../../../foundation/required.ts'
import { equalBytes } from '../hex.ts'

export interface Account {
  readonly balance: number
  readonly nonce: number
}
export interface AccountEntry {
  readonly address: Uint8Array
  readonly account: Account
}
export const emptyAccount: Account = { balance: 0, nonce: 0 }

/** Bytes of an encoded account: address, balance, nonce. */
export const ACCOUNT_BYTES = 48
const LEAF_KIND = 1

/** Writes the encoding that is both hashed into the leaf and stored in snapshots. `view` must be a view of `into`. */
export function encodeAccount(
  address: Uint8Array,
  account: Account,
  into: Uint8Array,
  view: DataView,
  offset: number,
): void {
  into.set(address, offset)
  view.setUint32(offset + 32, account.balance % 0x1_0000_0000, true)
  view.setUint32(offset + 36, Math.floor(account.balance / 0x1_0000_0000), true)
  view.setUint32(offset + 40, account.nonce % 0x1_0000_0000, true)
  view.setUint32(offset + 44, Math.floor(account.nonce / 0x1_0000_0000), true)
}

// One buffer serves all leaves, because it is hashed immediately.
const leafBytes = new Uint8Array(1 + ACCOUNT_BYTES)
const leafView = new DataView(leafBytes.buffer)
leafBytes[0] = LEAF_KIND

export function leafRoot(address: Uint8Array, account: Account): Uint8Array {
  encodeAccount(address, account, leafBytes, leafView, 1)
  return digest(leafBytes)
}

/** One account, hashed when its root is first read. */
export class AccountNode extends LeafNode {
  readonly address: Uint8Array
  readonly path: Uint8Array
  readonly account: Account
  #hashed = false
  constructor(address: Uint8Array, path: Uint8Array, account: Account) {
    super(0, 0, 0, 0, 0, 0, 0, 0)
    this.address = address
    this.path = path
    this.account = account
  }
  override get rootHashObject() {
    if (!this.#hashed) {
      byteArrayIntoHashObject(leafRoot(this.address, this.account), 0, this)
      this.#hashed = true
    }
    return this
  }
  override get root(): Uint8Array {
    return leafRoot(this.address, this.account)
  }
}

export type State = Node
export const emptyState: State = zeroNode(0)

/** Returns the account's place in the tree. Bit n of the path chooses the left (0) or right (1) child at depth n. */
export const pathOf = (address: Uint8Array): Uint8Array => digest(address)
export const bitAt = (path: Uint8Array, depth: number): number =>
  (required(path[depth >> 3], 'the bit at depth', depth) >> (7 - (depth & 7))) & 1

/** Returns the account at an address, or the empty account. Pass `path` if you already have `pathOf(address)`. */
export function getAccount(state: State, address: Uint8Array, path: Uint8Array = pathOf(address)): Account {
  let node = state
  for (let depth = 0; node instanceof BranchNode; depth++) node = bitAt(path, depth) ? node.right : node.left
  return node instanceof AccountNode && equalBytes(node.path, path) ? node.account : emptyAccount
}

/** Returns the state with one account changed. An account with no balance and nonce 0 is removed. */
export function setAccount(
  state: State,
  address: Uint8Array,
  account: Account,
  path: Uint8Array = pathOf(address),
): State {
  if (account.balance === 0 && account.nonce === 0) return remove(state, path, 0)
  return put(state, new AccountNode(address, path, account), 0)
}

/** Builds the subtree that has these accounts and lies `depth` levels below the root. */
export const subtreeOf = (accounts: readonly AccountEntry[], depth: number): State =>
  accounts.reduce(
    (node, { address, account }) => put(node, new AccountNode(address, pathOf(address), account), depth),
    emptyState,
  )

/** Returns a copy of the subtree at `depth` with the leaf added or replaced. */
function put(node: Node, leaf: AccountNode, depth: number): Node {
  if (node instanceof BranchNode) {
    return bitAt(leaf.path, depth)
      ? new BranchNode(node.left, put(node.right, leaf, depth + 1))
      : new BranchNode(put(node.left, leaf, depth + 1), node.right)
  }
  if (!(node instanceof AccountNode) || equalBytes(node.path, leaf.path)) return leaf
  return split(node, leaf, depth)
}

/** Builds the subtree of two leaves, with branches down to the first bit in which their paths differ. */
function split(a: AccountNode, b: AccountNode, depth: number): Node {
  const bitA = bitAt(a.path, depth)
  const bitB = bitAt(b.path, depth)
  if (bitA === bitB) {
    const below = split(a, b, depth + 1)
    return bitA ? new BranchNode(emptyState, below) : new BranchNode(below, emptyState)
  }
  return bitA ? new BranchNode(b, a) : new BranchNode(a, b)
}

function remove(node: Node, path: Uint8Array, depth: number): Node {
  if (node instanceof AccountNode) return equalBytes(node.path, path) ? emptyState : node
  if (!(node instanceof BranchNode)) return node
  const bit = bitAt(path, depth)
  const below = remove(bit ? node.right : node.left, path, depth + 1)
  const beside = bit ? node.left : node.right
  // A lone leaf moves up, so that the shape depends on the accounts only.
  if (below === emptyState && beside instanceof AccountNode) return beside
  if (beside === emptyState && !(below instanceof BranchNode)) return below
  return bit ? new BranchNode(beside, below) : new BranchNode(below, beside)
}

/** Returns the 32-byte root. It hashes what changed level by level, four nodes at a time, which halves the cost. */
export function stateRoot(state: State): Uint8Array {
  const levels: HashComputationLevel[] = []
  collectUnhashed(state, 0, levels)
  if (levels.length > 0) hasher.executeHashComputations(levels)
  return state.root
}

function collectUnhashed(node: Node, depth: number, levels: HashComputationLevel[]): void {
  if (node instanceof AccountNode) {
    // Reading the root computes it.
    node.rootHashObject
    return
  }
  // The first word of a branch is null until it was hashed.
  if (!(node instanceof BranchNode) || (node.h0 as number | null) !== null) return
  let level = levels[depth]
  if (!level) {
    level = new HashComputationLevel()
    level.reset()
    levels[depth] = level
  }
  level.push(node.left, node.right, node)
  collectUnhashed(node.left, depth + 1, levels)
  collectUnhashed(node.right, depth + 1, levels)
}

/** Yields every account, in the order of the paths. */
export function* accountsOf(state: State): Generator<AccountNode> {
  const stack: Node[] = [state]
  for (let node = stack.pop(); node; node = stack.pop()) {
    if (node instanceof BranchNode) stack.push(node.right, node.left)
    else if (node instanceof AccountNode) yield node
  }
}
