// Ranks peers by the blocks that they delivered: a peer that hides the chain from us cannot rank high.
import type { PeerId, PeerInfo } from '../port/stack.ts'

/** When each connected peer last was the first to deliver a block, milliseconds since the epoch. */
export type BlockDeliveries = ReadonlyMap<PeerId, number>

/**
 * The number of peers that are dialled first after a restart, as in Bitcoin. More would leave few slots for new peers.
 */
export const MAX_ANCHORS = 2

/** Sorts the peers by their latest delivery, and then by how long they have been connected. */
export const byUsefulness = (peers: readonly PeerInfo[], deliveries: BlockDeliveries): PeerInfo[] =>
  peers.toSorted((a, b) => (deliveries.get(b.id) ?? 0) - (deliveries.get(a.id) ?? 0) || a.connectedAt - b.connectedAt)

/** Chooses the anchors, which are the outbound peers to dial first after a restart. */
export function chooseAnchors(connected: readonly PeerInfo[], deliveries: BlockDeliveries, slots: number): PeerId[] {
  const outbound = connected.filter(({ direction }) => direction === 'outbound')
  return byUsefulness(outbound, deliveries)
    .slice(0, Math.min(MAX_ANCHORS, slots))
    .map(({ id }) => id)
}
