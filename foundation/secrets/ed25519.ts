// Keys of ed25519 in the form that Node's cryptography takes, from their raw bytes.
import { createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto'

const KEY_BYTES = 32
/**
 * These bytes precede the raw key in its DER encoding (RFC 8410), which is PKCS #8 for a private key and
 * SubjectPublicKeyInfo for a public one.
 */
const PRIVATE_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex')
const PUBLIC_PREFIX = Buffer.from('302a300506032b6570032100', 'hex')

/** Returns the private key of a seed of 64 hex digits. */
export const privateKeyOf = (seed: string): KeyObject =>
  createPrivateKey({ key: Buffer.concat([PRIVATE_PREFIX, Buffer.from(seed, 'hex')]), format: 'der', type: 'pkcs8' })

/** Returns the public key of these 32 bytes. @throws the error of node:crypto if they are not a key */
export const publicKeyOf = (raw: Uint8Array): KeyObject =>
  createPublicKey({ key: Buffer.concat([PUBLIC_PREFIX, raw]), format: 'der', type: 'spki' })

/** Returns the 32 bytes of the public key that belongs to a private one. */
export const rawPublicKeyOf = (key: KeyObject): Buffer =>
  createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(-KEY_BYTES)

export interface SigningKey {
  readonly publicKey: Uint8Array
  sign(message: Uint8Array): Uint8Array
}

/** Returns the ed25519 key of a 32-byte seed (64 hex digits). Signatures are deterministic (RFC 8032). */
export function signingKey(seedHex: string): SigningKey {
  const key = privateKeyOf(seedHex)
  return {
    publicKey: new Uint8Array(rawPublicKeyOf(key)),
    sign: message => new Uint8Array(sign(null, message, key)),
  }
}
