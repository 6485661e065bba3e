// Replaces the signatures of @libp2p/crypto: each address record is signed and verified once for all nodes.
import * as real from '../../node_modules/@libp2p/crypto/dist/src/keys/ed25519/index.js'
import { keyOfBytes, sharingResults } from './shared-results.ts'

export * from '../../node_modules/@libp2p/crypto/dist/src/keys/ed25519/index.js'

export const hashAndSign = sharingResults((key, message) => keyOfBytes(key, message.subarray()), real.hashAndSign)
export const hashAndVerify = sharingResults(
  (key, signature, message) => `${signature.length} ${keyOfBytes(key, signature, message.subarray())}`,
  real.hashAndVerify,
)
