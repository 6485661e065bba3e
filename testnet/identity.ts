// Derives identities from a testnet's seed, so that they are known before any node exists and are the same on
// every machine.

import { publicKeyFromRaw } from '@libp2p/crypto/keys'
import { peerIdFromPublicKey } from '@libp2p/peer-id'
import { hkdf } from '@noble/hashes/hkdf.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, hexToBytes, utf8ToBytes } from '@noble/hashes/utils.js'
import { dropOldest } from '../foundation/bounded-map.ts'
import { signingKey } from '../foundation/secrets/ed25519.ts'

/** The salt of the key derivation. A change of it would change every identity of every testnet. */
const SALT = utf8ToBytes('trellis.dev/v1alpha1')
const KEY_BYTES = 32
/**
 * This bounds the cache to about 20 MB. A testnet of 5,000 nodes with 4,096 miners has 9,200 identities, and the
 * accounts of its load nodes.
 */
const MAX_IDENTITIES = 50_000

/** The purpose and the owner of a key. */
export type Purpose = `network/${string}` | `validator/${string}` | `load/${string}/${number}` | `canary/${number}`

/**
 * Returns the seed of an ed25519 key as 64 lowercase hex digits. It uses HKDF with SHA-256 (RFC 5869), with the purpose
 * as its `info`.
 */
function keySeed(testnetSeed: string, purpose: Purpose): string {
  return bytesToHex(hkdf(sha256, utf8ToBytes(testnetSeed), SALT, utf8ToBytes(purpose), KEY_BYTES))
}

/**
 * Returns the public key of an ed25519 seed (RFC 8032), both as 64 lowercase hex digits. It is also the address of
 * an account.
 */
export function publicKey(seed: string): string {
  return bytesToHex(signingKey(seed).publicKey)
}

/** Returns the libp2p peer id (`12D3KooW...`) of a network key's public part. */
export function peerIdOf(publicKey: string): string {
  return peerIdFromPublicKey(publicKeyFromRaw(hexToBytes(publicKey))).toString()
}

/** The keys for one purpose. Public parts are derived when they are first read. */
class DerivedIdentity {
  readonly seed: string
  #publicKey: string | undefined
  #peerId: string | undefined

  constructor(seed: string) {
    this.seed = seed
  }

  get publicKey(): string {
    this.#publicKey ??= publicKey(this.seed)
    return this.#publicKey
  }

  get peerId(): string {
    this.#peerId ??= peerIdOf(this.publicKey)
    return this.#peerId
  }
}

/** Large testnets are expanded repeatedly. The cache contains secrets, so it must not leave the process. */
const known = new Map<string, DerivedIdentity>()

/** Returns the keys for this purpose in the testnet with this seed. The same arguments always give the same keys. */
export function derive(testnetSeed: string, purpose: Purpose): DerivedIdentity {
  const key = JSON.stringify([testnetSeed, purpose])
  const identity = known.get(key) ?? new DerivedIdentity(keySeed(testnetSeed, purpose))
  dropOldest(known.set(key, identity), MAX_IDENTITIES)
  return identity
}
