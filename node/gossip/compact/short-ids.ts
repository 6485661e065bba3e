// Replaces the transactions of a block with short ids, and finds them again. The key of the ids is a hash of the
// whole block.
import { type Block, fromHex, type SignedTransaction } from '../../chain/index.ts'
import type { MessageId } from '../flood.ts'
import { HASH_KEY_BYTES, keyedHash, MAX_KEYED_HASH_BYTES } from '../keyed-hash.ts'
import { type CompactBlock, MIN_SHORT_ID_BYTES } from './messages.ts'

/** Share of blocks in which a short id may match a second transaction of the pool. That costs a round trip. */
const MAX_COLLISION_RATE = 1 / 50

/** The transactions of a block in their order; undefined where one is missing. */
export type PartialBody = readonly (SignedTransaction | undefined)[]

const keyOf = (id: MessageId): Uint8Array => fromHex(id).subarray(0, HASH_KEY_BYTES)

/**
 * Returns the shortest ids that differ from each other, and rarely match others in a pool of `poolCount` transactions.
 * `received` are the ids with which the block arrived, which are reused if they are long enough.
 */
export function shortIdsOf(
  { transactions }: Block,
  id: MessageId,
  poolCount: number,
  received?: Pick<CompactBlock, 'width' | 'shortIds'>,
): Pick<CompactBlock, 'width' | 'shortIds'> {
  const isRare = (range: number): boolean => (transactions.length * poolCount) / range <= MAX_COLLISION_RATE
  if (received && isRare(256 ** received.width)) return received
  const key = keyOf(id)
  const hashes = transactions.map(transaction => keyedHash(transaction, key, MAX_KEYED_HASH_BYTES))
  const suffices = (range: number): boolean =>
    isRare(range) && new Set(hashes.map(hash => hash % range)).size === hashes.length
  let width = MIN_SHORT_ID_BYTES
  while (width < MAX_KEYED_HASH_BYTES && !suffices(256 ** width)) width++
  const shortIds = Buffer.alloc(width * hashes.length)
  for (const [index, hash] of hashes.entries()) shortIds.writeUIntLE(hash % 256 ** width, index * width, width)
  return { width, shortIds }
}

/** Returns for each short id the candidate that has it. An id that several candidates have counts as missing. */
export function matchShortIds(
  { id, width, shortIds }: CompactBlock,
  candidates: readonly SignedTransaction[],
): PartialBody {
  const key = keyOf(id)
  const packed = Buffer.from(shortIds)
  const wanted = Array.from({ length: packed.length / width }, (_, index) => packed.readUIntLE(index * width, width))
  const isWanted = new Set(wanted)
  const found = new Map<number, SignedTransaction | undefined>()
  for (const candidate of candidates) {
    const shortId = keyedHash(candidate, key, width)
    if (isWanted.has(shortId)) found.set(shortId, found.has(shortId) ? undefined : candidate)
  }
  return wanted.map(shortId => found.get(shortId))
}
