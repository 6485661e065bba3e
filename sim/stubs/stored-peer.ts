// Replaces the codec and the keys of @libp2p/peer-store. Its datastore is a map in memory, which can keep objects as
// well as bytes, and libp2p reads and writes it for every connection and every answer of the DHT.
import type { Peer as StoredPeer } from '../../node_modules/@libp2p/peer-store/dist/src/pb/peer.js'
import * as keys from '../../node_modules/@libp2p/peer-store/dist/src/utils/peer-id-to-datastore-key.js'
import { keyOfBytes, sharingResults } from './shared-results.ts'

export const { NAMESPACE_COMMON } = keys
export const peerIdToDatastoreKey = sharingResults(id => id.toString(), keys.peerIdToDatastoreKey)

const sharedCopy = sharingResults(keyOfBytes, (bytes: Uint8Array) => new Uint8Array(bytes))
/** Copies bytes that are a view, which would keep its whole buffer alive. */
const detached = (bytes: Uint8Array) => (bytes.byteOffset === 0 ? bytes : sharedCopy(bytes))

/** Each read returns a new record with its own metadata. The store never changes the other fields in place. */
export const Peer = {
  encode: (peer: StoredPeer) => ({
    ...peer,
    peerRecordEnvelope: peer.peerRecordEnvelope && detached(peer.peerRecordEnvelope),
    metadata: [...peer.metadata].map(([name, value]) => [name, detached(value)] as const),
  }),
  decode: (peer: { readonly metadata: readonly [string, Uint8Array][] }) => ({
    ...peer,
    metadata: new Map(peer.metadata),
  }),
}
