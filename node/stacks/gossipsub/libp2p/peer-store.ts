// Keeps libp2p's peer store small and cheap. It holds encoded records, so each read of it decodes one.
import type { Libp2p } from '@libp2p/interface'

/**
 * Keeps new streams from updating the peer store. For each stream, and so for each request, libp2p would decode and
 * encode the peer's whole record to add the protocol. Identify stores all protocols of a peer anyway.
 */
export function storeNoStreams({ peerStore, peerId }: Libp2p): void {
  const store: { merge(...args: Parameters<typeof peerStore.merge>): Promise<unknown> } = peerStore
  const merge = peerStore.merge.bind(peerStore)
  store.merge = async (peer, data, options) => {
    const isOfStream = Object.keys(data).join() === 'protocols' && !peer.equals(peerId)
    return isOfStream ? undefined : await merge(peer, data, options)
  }
}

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
