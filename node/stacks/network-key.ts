import { privateKeyFromRaw } from '@libp2p/crypto/keys'
import type { Ed25519PrivateKey } from '@libp2p/interface'
import { privateKeyOf, rawPublicKeyOf } from '../../foundation/secrets/ed25519.ts'

/**
 * Derives a node's durable libp2p key from its seed (64 hex digits). It supplies the public key, which libp2p would
 * take 60 ms to derive in JavaScript.
 */
export const networkKeyOf = (seed: string): Ed25519PrivateKey =>
  privateKeyFromRaw(Buffer.concat([Buffer.from(seed, 'hex'), rawPublicKeyOf(privateKeyOf(seed))])) as Ed25519PrivateKey
