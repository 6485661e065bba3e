// The one rule for signatures of blocks, votes and transactions: that of libsodium (ADR 20).
import sodium from 'sodium-native'
import type { SignatureJob } from '../chain/types.ts'

/** False too for a key or a signature of the wrong length, of small order, or not in its canonical encoding. */
export const isSigned = ({ publicKey, message, signature }: SignatureJob): boolean =>
  publicKey.length === sodium.crypto_sign_PUBLICKEYBYTES &&
  signature.length === sodium.crypto_sign_BYTES &&
  // Its types ask for buffers, but it takes any array of bytes.
  sodium.crypto_sign_verify_detached(signature as Buffer, message as Buffer, publicKey as Buffer)
