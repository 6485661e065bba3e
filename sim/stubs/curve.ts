// In the place of @noble/curves/ed25519.js: every run derives the keys of all accounts, which libsodium does ten times as fast.
import { ed25519 as real } from '@noble/curves/ed25519.js'
import { toHex } from '../../node/chain/hex.ts'
import { loadKey } from '../../node/production/load-key.ts'

export * from '@noble/curves/ed25519.js'

export const ed25519 = { ...real, getPublicKey: (seed: Uint8Array): Uint8Array => loadKey(toHex(seed)).publicKey }
