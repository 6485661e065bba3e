// Binds a node's certificate to its durable identity: the identity's ed25519 key signs the certificate's key.
import { sign, verify } from 'node:crypto'
import { peerIdFromString } from '@libp2p/peer-id'
import { privateKeyOf, publicKeyOf } from '../../foundation/secrets/ed25519.ts'
import type { PeerId } from '../port/stack.ts'

export const ENDORSEMENT_BYTES = 64

/** Builds the signed message. Its prefix keeps the signature from being valid for anything else. */
const message = (genesisHash: string, certificateKey: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from(`trellis certificate ${genesisHash} `), certificateKey])

/** Signs that the owner of `seed` (64 hex digits) uses the certificate with this key on this chain. */
export function endorse(seed: string, genesisHash: string, certificateKey: Uint8Array): Uint8Array {
  return new Uint8Array(sign(null, message(genesisHash, certificateKey), privateKeyOf(seed)))
}

/** True when the peer has endorsed the certificate's key. False for a malformed peer id. */
export function isEndorsed(
  peer: PeerId,
  genesisHash: string,
  certificateKey: Uint8Array,
  endorsement: Uint8Array,
): boolean {
  const key = keyOfPeer(peer)
  return key !== undefined && verify(null, message(genesisHash, certificateKey), key, endorsement)
}

function keyOfPeer(peer: PeerId) {
  try {
    const raw = peerIdFromString(peer).publicKey?.raw
    if (raw?.byteLength !== 32) return undefined
    return publicKeyOf(raw)
  } catch {
    return undefined
  }
}
