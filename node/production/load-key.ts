// Keys for signing load. libsodium gives the same signatures as OpenSSL (foundation/secrets/ed25519.ts) in less than
// half the time.
import sodium from 'sodium-native'
import type { SigningKey } from '../../foundation/secrets/ed25519.ts'

/** Derives the ed25519 key from a 32-byte seed (64 hex digits). */
export function loadKey(seedHex: string): SigningKey {
  const publicKey = new Uint8Array(sodium.crypto_sign_PUBLICKEYBYTES)
  const secretKey = Buffer.alloc(sodium.crypto_sign_SECRETKEYBYTES)
  // The library's types ask for buffers, but it takes any array of bytes.
  sodium.crypto_sign_seed_keypair(publicKey as Buffer, secretKey, Buffer.from(seedHex, 'hex'))
  return {
    publicKey,
    sign: message => {
      const signature = new Uint8Array(sodium.crypto_sign_BYTES)
      sodium.crypto_sign_detached(signature as Buffer, message as Buffer, secretKey)
      return signature
    },
  }
}
