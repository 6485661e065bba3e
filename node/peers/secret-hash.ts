// Numbers that a node can repeat and its peers cannot predict.
import { sha256 } from '@noble/hashes/sha2.js'

/** Returns 32 bits of the SHA-256 of the secret and the parts. */
export function secretHash(secret: string, ...parts: readonly (string | number)[]): number {
  const digest = sha256(new TextEncoder().encode(JSON.stringify([secret, ...parts])))
  return new DataView(digest.buffer, digest.byteOffset).getUint32(0)
}
