// What identifies an object and what is signed: every signed root names the kind of the object and the genesis, so a
// signature made for one kind or one testnet is invalid in another.
// Headers and bodies have SSZ hash-tree-roots (Merkle proofs for light nodes); a transaction is hashed flat over its
// SSZ bytes, which costs 5 compressions instead of the 40 of a root through a 64 KiB payload tree that no proof uses.
import { digest } from '@chainsafe/as-sha256'
import { setHasher } from '@chainsafe/persistent-merkle-tree'
import { hasher } from '@chainsafe/persistent-merkle-tree/hasher/as-sha256'
import { MAX_TRANSACTION_BYTES } from './bounds.ts'
import { equalBytes, toHex } from './hex.ts'
import { bodyRootsType, headerType, transactionType, voteType, voteValue } from './ssz.ts'
import type { Hash, Header, SignedTransaction, Transaction, Vote } from './types.ts'

// The WebAssembly hasher is twice as fast as the default in pure JavaScript (1.2 against 2.8 microseconds a node).
setHasher(hasher)

const KIND_BYTES = 16
const ROOT_BYTES = 32

function kind(name: string): Uint8Array {
  const bytes = new Uint8Array(KIND_BYTES)
  bytes.set(new TextEncoder().encode(name))
  return bytes
}
const kinds = {
  transaction: kind('trellis/tx'),
  header: kind('trellis/header'),
  ticket: kind('trellis/ticket'),
  vote: kind('trellis/vote'),
}

function signingRoot(name: Uint8Array, genesis: Uint8Array, content: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(KIND_BYTES + ROOT_BYTES + content.length)
  bytes.set(name)
  bytes.set(genesis, KIND_BYTES)
  bytes.set(content, KIND_BYTES + ROOT_BYTES)
  return digest(bytes)
}

const headerRoots = new WeakMap<Header, Uint8Array>()

/** Returns the header's hash-tree-root, which is the block's hash (32 bytes). It does not cover the signature. */
export function blockRoot(header: Header): Uint8Array {
  let root = headerRoots.get(header)
  if (!root) {
    root = headerType.hashTreeRoot(header as Parameters<typeof headerType.hashTreeRoot>[0])
    headerRoots.set(header, root)
  }
  return root
}
export const blockHash = (header: Header): Hash => toHex(blockRoot(header))

// One buffer serves all transactions, because it is hashed immediately. Allocating one for each would cost as much as
// the hash.
const rootBytes = new Uint8Array(KIND_BYTES + ROOT_BYTES + MAX_TRANSACTION_BYTES)
rootBytes.set(kinds.transaction)
const rootOutput = { uint8Array: rootBytes, dataView: new DataView(rootBytes.buffer) }

interface TransactionDigest {
  readonly genesis: Uint8Array
  readonly root: Uint8Array
  readonly id: Hash
  /** The transaction's leaf in a body is cached, because competing blocks need it again. */
  leaf: { readonly signature: Uint8Array; readonly root: Uint8Array } | undefined
}
/**
 * The key under which a transaction caches its hashes. The property is not enumerable, so a changed copy does not
 * inherit it. A WeakMap of all transactions made the import of a block a tenth slower.
 */
const DIGEST = Symbol('digest')

/** Returns the hashes of a transaction, which are computed once and cached on the object. */
function digestOf(
  message: Transaction & { readonly [DIGEST]?: TransactionDigest },
  genesis: Uint8Array,
): TransactionDigest {
  const known = message[DIGEST]
  return known && (known.genesis === genesis || equalBytes(known.genesis, genesis))
    ? known
    : hashTransaction(message, genesis)
}

function hashTransaction(message: Transaction, genesis: Uint8Array): TransactionDigest {
  rootBytes.set(genesis, KIND_BYTES)
  const end = transactionType.value_serializeToBytes(rootOutput, KIND_BYTES + ROOT_BYTES, message)
  const root = digest(rootBytes.subarray(0, end))
  const value = { genesis, root, id: toHex(root), leaf: undefined }
  Object.defineProperty(message, DIGEST, { value, configurable: true })
  return value
}

/**
 * Returns the 32 bytes that the sender signs. They are also the transaction's id, so the id does not depend on the
 * signature.
 */
export const transactionRoot = (message: Transaction, genesis: Uint8Array): Uint8Array =>
  digestOf(message, genesis).root
export const transactionId = (signed: SignedTransaction, genesis: Uint8Array): Hash =>
  digestOf(signed.message, genesis).id

const SIGNATURE_BYTES = 64
// One buffer serves all leaves, because it is hashed immediately.
const leafBytes = new Uint8Array(ROOT_BYTES + SIGNATURE_BYTES)

/** Returns a transaction's leaf in the body's tree: sha256(id, signature). */
export function bodyLeaf(id: Uint8Array, signature: Uint8Array): Uint8Array {
  leafBytes.set(id)
  leafBytes.set(signature, ROOT_BYTES)
  return digest(leafBytes)
}

/** Returns the root of the SSZ list of the transactions' leaves, which binds their signatures too. */
export const bodyRoot = (body: readonly SignedTransaction[], genesis: Uint8Array): Uint8Array =>
  bodyRootsType.hashTreeRoot(
    body.map(({ message, signature }) => {
      const known = digestOf(message, genesis)
      if (known.leaf?.signature !== signature) known.leaf = { signature, root: bodyLeaf(known.root, signature) }
      return known.leaf.root
    }),
  )

/** Returns what the producer signs for its block. */
export const headerSigningRoot = (header: Header, genesis: Uint8Array): Uint8Array =>
  signingRoot(kinds.header, genesis, blockRoot(header))
/** Returns what a producer signs to get its lottery ticket on a parent. */
export const ticketSigningRoot = (parent: Uint8Array, genesis: Uint8Array): Uint8Array =>
  signingRoot(kinds.ticket, genesis, parent)
export const voteSigningRoot = (vote: Vote, genesis: Uint8Array): Uint8Array =>
  signingRoot(kinds.vote, genesis, voteType.hashTreeRoot(voteValue(vote)))
