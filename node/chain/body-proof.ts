// Merkle proofs that a transaction is in a block, for clients that know only the block's header.
import { digest64 } from '@chainsafe/as-sha256'
import { Tree } from '@chainsafe/persistent-merkle-tree'
import { MAX_TRANSACTIONS_PER_BLOCK } from './bounds.ts'
import { equalBytes } from './hex.ts'
import { bodyLeaf, transactionId, transactionRoot } from './roots.ts'
import { bodyRootsType } from './ssz.ts'
import type { Hash, SignedTransaction } from './types.ts'

/** The number of levels above a leaf: those of the SSZ list, and the one that mixes in the list's length. */
export const BODY_PROOF_SIBLINGS = bodyRootsType.depth

export interface TransactionProof {
  /** The position of the transaction in the block. */
  readonly index: number
  /** The signature is part of the leaf, so a proof of the id needs it. */
  readonly signature: Uint8Array
  /** Sibling roots along the path, from the leaf up. */
  readonly siblings: readonly Uint8Array[]
}

/** Proves that the transaction with this id is in the body. Returns undefined if it is not. */
export function proveTransaction(
  body: readonly SignedTransaction[],
  id: Hash,
  genesis: Uint8Array,
): TransactionProof | undefined {
  const index = body.findIndex(signed => transactionId(signed, genesis) === id)
  const transaction = body[index]
  if (!transaction) return undefined
  const leaves = body.map(({ message, signature }) => bodyLeaf(transactionRoot(message, genesis), signature))
  const tree = new Tree(bodyRootsType.value_toTree(leaves))
  const siblings = tree.getSingleProof(bodyRootsType.getPathInfo([index]).gindex)
  return { index, signature: transaction.signature, siblings }
}

/** True when the proof shows the transaction `id` (32 bytes) in the body with this root. */
export function verifyTransactionProof(root: Uint8Array, id: Uint8Array, proof: TransactionProof): boolean {
  const { index, signature, siblings } = proof
  if (id.length !== 32 || signature.length !== 64 || siblings.length !== BODY_PROOF_SIBLINGS) return false
  if (index < 0 || index >= MAX_TRANSACTIONS_PER_BLOCK || siblings.some(sibling => sibling.length !== 32)) return false
  let hash = bodyLeaf(id, signature)
  const pair = new Uint8Array(64)
  for (const [level, sibling] of siblings.entries()) {
    // The last sibling is the list's length, which is on the right: the index has no bit for it.
    const right = (index >> level) & 1
    pair.set(sibling, right ? 0 : 32)
    pair.set(hash, right ? 32 : 0)
    hash = digest64(pair)
  }
  return equalBytes(hash, root)
}
