// A short hash of a transaction under a key, so that nobody can prepare transactions that collide.
import sodium from 'sodium-native'
import type { SignedTransaction } from '../chain/index.ts'

export const HASH_KEY_BYTES = 16
/** A JavaScript number cannot hold more whole bytes exactly. */
export const MAX_KEYED_HASH_BYTES = 6

const digest = Buffer.alloc(8)
/** Copying into this buffer is cheaper than passing a small array to native code (see chain/hex.ts). */
const input = Buffer.alloc(64)

/**
 * The first `width` bytes of SipHash-2-4 over the signature, little endian. A valid signature stands for the whole
 * transaction; its id does not cover the signature.
 */
export function keyedHash({ signature }: SignedTransaction, key: Uint8Array, width: number): number {
  input.set(signature)
  sodium.crypto_shorthash(digest, input, key as Buffer)
  return digest.readUIntLE(0, width)
}
