// A Bloom filter of a node's transaction pool. The node sends it to a new peer, which answers with only the
// transactions that the node lacks. A filter is a hash key followed by the bits, the lowest of each byte first. Each
// request has its own key, so a transaction that one filter matches by chance comes from the next peer.

import type { Rng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import type { SignedTransaction } from '../chain/index.ts'
import { HASH_KEY_BYTES, keyedHash, MAX_KEYED_HASH_BYTES } from './keyed-hash.ts'

/** Capability of a node that accepts a filter as the request of the method `pool`. */
export const POOL_FILTER = 'pool-filter'

/** With 32 bits and 16 probes for each transaction, a filter hardly ever hides another. */
const BYTES_PER_TRANSACTION = 4
const PROBES = 16
/** The bits come in words as long as an id, so a filter with its key never has the length of a list of ids. */
const WORD_BYTES = 32
const MAX_FILTER_BYTES = 8_192
/** The most transactions in one filter. */
export const MAX_FILTERED = 1_024

export const isPoolFilter = ({ length }: Uint8Array): boolean =>
  length > WORD_BYTES && length <= MAX_FILTER_BYTES && length % WORD_BYTES === HASH_KEY_BYTES

/** Returns a filter of at most MAX_FILTERED transactions. */
export function poolFilterOf(transactions: readonly SignedTransaction[], rng: Rng): Uint8Array {
  const words = 1 + Math.floor((transactions.length * BYTES_PER_TRANSACTION) / WORD_BYTES)
  const filter = new Uint8Array(HASH_KEY_BYTES + words * WORD_BYTES)
  filter.set(Array.from({ length: HASH_KEY_BYTES }, () => Math.floor(rng() * 256)))
  for (const bit of transactions.flatMap(transaction => bitsOf(filter, transaction)))
    filter[bit >> 3] = byteOf(filter, bit) | (1 << (bit & 7))
  return filter
}

/** True for every transaction that the filter was made of, and rarely for another. */
export const isInFilter = (filter: Uint8Array, transaction: SignedTransaction): boolean =>
  bitsOf(filter, transaction).every(bit => (byteOf(filter, bit) & (1 << (bit & 7))) !== 0)

/** Returns the byte that has one of the bits of `bitsOf`, which all lie within the filter. */
const byteOf = (filter: Uint8Array, bit: number): number => required(filter[bit >> 3], 'filter bit', bit)

/**
 * All probes of a transaction are derived from one hash, with the generator of Park and Miller ("Random number
 * generators: good ones are hard to find", 1988).
 */
const MODULUS = 2 ** 31 - 1
const MULTIPLIER = 16_807

/** Returns the positions of the filter's bits that stand for this transaction. */
function bitsOf(filter: Uint8Array, transaction: SignedTransaction): number[] {
  let state = keyedHash(transaction, filter.subarray(0, HASH_KEY_BYTES), MAX_KEYED_HASH_BYTES) % MODULUS
  return Array.from({ length: PROBES }, () => {
    state = (state * MULTIPLIER) % MODULUS
    return 8 * HASH_KEY_BYTES + (state % (8 * (filter.length - HASH_KEY_BYTES)))
  })
}
