import { privateKeyFromRaw } from '@libp2p/crypto/keys'
import type { Ed25519PrivateKey } from '@libp2p/interface'
import { privateKeyOf, rawPublicKeyOf } from '../../foundation/secrets/ed25519.ts'

/** A node's durable identity as libp2p's key. libp2p would derive the public key in JavaScript, which takes 60 ms. `seed`: 64 hex digits. */
export const networkKeyOf = (seed: string): Ed25519PrivateKey =>
  privateKeyFromRaw(Buffer.concat([Buffer.from(seed, 'hex'), rawPublicKeyOf(privateKeyOf(seed))])) as Ed25519PrivateKey
