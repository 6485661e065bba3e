// Keeps libp2p's peer store small. The library keeps the record of every peer that it has heard of.
import type { Libp2p } from '@libp2p/interface'

/** When the store has more than `maxPeers` records, deletes those of disconnected peers until half as many are left. */
export function boundPeerStore(libp2p: Libp2p, maxPeers: number): void {
  let stored = 0
  const trim = async (): Promise<void> => {
    const peers = await libp2p.peerStore.all()
    const strangers = peers.filter(({ id }) => !id.equals(libp2p.peerId) && libp2p.getConnections(id).length === 0)
    for (const { id } of strangers.slice(0, Math.max(0, peers.length - maxPeers / 2))) await libp2p.peerStore.delete(id)
  }
  libp2p.addEventListener('peer:discovery', () => {
    if (++stored <= maxPeers) return
    stored = maxPeers / 2
    // If trimming fails, the next time makes up for it.
    trim().catch(() => undefined)
  })
}
