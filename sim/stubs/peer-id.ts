// Replaces @libp2p/peer-id: each id is decoded, and encoded as text, once.
import type { PublicKey } from '@libp2p/interface'
import * as real from '@libp2p/peer-id'
import { keyOfBytes, sharingResults } from './shared-results.ts'

export { peerIdFromCID, peerIdFromPrivateKey } from '@libp2p/peer-id'

export const peerIdFromString = sharingResults((text: string) => text, real.peerIdFromString)
export const peerIdFromMultihash = sharingResults(({ bytes }) => keyOfBytes(bytes), real.peerIdFromMultihash)
export const peerIdFromPublicKey = sharingResults((key: PublicKey) => keyOfBytes(key.raw), real.peerIdFromPublicKey)
