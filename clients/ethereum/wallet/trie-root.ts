// Computes the root of the Merkle Patricia trie in which a block keeps its transactions or its receipts (Yellow Paper,
// appendix D). Pure.

import { hash } from 'node:crypto'
import { RLP, type RLPInput } from 'micro-eth-signer/core/rlp.js'
import { required } from '../../../foundation/required.ts'

const NIBBLES = [...'0123456789abcdef']
const HASH_BYTES = 32

interface Entry {
  /** The key is in hex. No key is the beginning of another, so a branch has no value of its own. */
  readonly key: string
  readonly value: Uint8Array
}

/** Returns the Keccak-256 hash. The implementation in Node.js takes a third of the time of @noble/hashes. */
export const keccak = (bytes: Uint8Array): Uint8Array => hash('keccak-256', bytes, 'buffer')

/** Returns the root of the trie that maps the position of each value to that value. The list must not be empty. */
export function trieRoot(values: readonly Uint8Array[]): Uint8Array {
  const entries = values.map((value, index) => ({ key: RLP.encode(index).toHex(), value }))
  return keccak(RLP.encode(nodeOf(entries, 0)))
}

/** Returns the node above these entries, whose keys agree in their first `depth` nibbles. */
function nodeOf(entries: readonly Entry[], depth: number): RLPInput {
  const { key, value } = required(entries[0], 'the first entry of a trie node')
  if (entries.length === 1) return [hexPrefix(key.slice(depth), true), value]
  let end = depth
  while (entries.every(other => other.key[end] === key[end])) end++
  if (end > depth) return [hexPrefix(key.slice(depth, end), false), referenceTo(nodeOf(entries, end))]
  const children = Map.groupBy(entries, other => other.key[depth])
  const references = NIBBLES.map(nibble => {
    const below = children.get(nibble)
    return below ? referenceTo(nodeOf(below, depth + 1)) : null
  })
  return [...references, null]
}

/** Returns how a parent refers to a node: by its hash, or by the node itself if that is shorter than a hash. */
function referenceTo(node: RLPInput): RLPInput {
  const encoded = RLP.encode(node)
  return encoded.length < HASH_BYTES ? node : keccak(encoded)
}

/** Encodes a part of a key with the flags for a leaf and for an odd length (appendix C). */
function hexPrefix(nibbles: string, isLeaf: boolean): Uint8Array {
  const flags = isLeaf ? 2 : 0
  return Uint8Array.fromHex(nibbles.length % 2 === 1 ? `${flags + 1}${nibbles}` : `${flags}0${nibbles}`)
}
