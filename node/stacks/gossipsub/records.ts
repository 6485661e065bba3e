// The signed address records of connected peers.
import type { Libp2p } from '@libp2p/interface'
import type { PeerRecord } from '../../peers/exchange.ts'
import type { PeerAddress, PeerId } from '../../port/stack.ts'
import { MAX_RECORD_BYTES } from '../limits.ts'

/**
 * Stores records of connected peers only, so their number is bounded, and this node passes on only addresses of
 * live peers.
 */
export class RecordTable {
  readonly #records = new Map<PeerId, Uint8Array>()

  /**
   * Takes the records from identify. `isConnected` filters records that arrive after the peer has disconnected;
   * `onRecord` receives the addresses at which the peer can be dialled.
   */
  listen(libp2p: Libp2p, isConnected: (peer: PeerId) => boolean, onRecord: (peer: PeerAddress) => void): void {
    libp2p.addEventListener('peer:identify', event => {
      const id = event.detail.peerId
      libp2p.peerStore.get(id).then(
        peer => {
          const bytes = peer.peerRecordEnvelope
          if (bytes === undefined || bytes.byteLength > MAX_RECORD_BYTES || !isConnected(id.toString())) return
          this.#records.set(id.toString(), bytes)
          const addresses = peer.addresses.filter(address => address.isCertified)
          onRecord({ id: id.toString(), addresses: addresses.map(address => address.multiaddr.toString()) })
        },
        () => undefined,
      )
    })
    libp2p.addEventListener('peer:disconnect', event => this.#records.delete(event.detail.toString()))
  }

  all(): PeerRecord[] {
    return [...this.#records].map(([id, bytes]) => ({ id, bytes }))
  }
}
