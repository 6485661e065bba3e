// Derives identities faster than testnet/identity.ts, for expanding large testnets repeatedly: with Node's own
// cryptography, which takes a quarter of the time, and with a cache.

import { dropOldest } from '../foundation/bounded-map.ts'
import { deriveKeySeed, privateKeyOf, rawPublicKeyOf } from '../foundation/ed25519.ts'
import { type Derive, type DerivedIdentity, IDENTITY_SALT, type Purpose, peerIdOf } from './identity.ts'

/** About 20 MB. A testnet of 5,000 nodes with 4,096 miners has 9,200 and the accounts of its load nodes. */
const MAX_IDENTITIES = 50_000

class NativeIdentity implements DerivedIdentity {
  readonly seed: string
  #publicKey: string | undefined
  #peerId: string | undefined

  constructor(testnetSeed: string, purpose: Purpose) {
    this.seed = deriveKeySeed(testnetSeed, IDENTITY_SALT, purpose)
  }

  get publicKey(): string {
    this.#publicKey ??= rawPublicKeyOf(privateKeyOf(this.seed)).toString('hex')
    return this.#publicKey
  }

  get peerId(): string {
    this.#peerId ??= peerIdOf(this.publicKey)
    return this.#peerId
  }
}

/** Caches the last MAX_IDENTITIES. The cache contains secrets, so it must not leave the process. */
export function identities(): Derive {
  const known = new Map<string, DerivedIdentity>()
  return (testnetSeed, purpose) => {
    const key = JSON.stringify([testnetSeed, purpose])
    const kept = known.get(key)
    if (kept) return kept
    dropOldest(known, MAX_IDENTITIES - 1)
    const made = new NativeIdentity(testnetSeed, purpose)
    known.set(key, made)
    return made
  }
}
