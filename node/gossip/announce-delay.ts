// How long a node waits before it announces a block to the peers that its usual gossip left out. The wait lets that
// gossip arrive first, so that an announcement causes a download only where peers hold blocks back (ADR 6).
import type { Defences } from '../../api/control/attack.ts'
import type { PeerInfo } from '../port/stack.ts'

/** The delay has a lower limit, because on fast links validation takes longer than the transfer. */
export const MIN_ANNOUNCE_DELAY_MS = 30
/** The delay has an upper limit, because peers can inflate their round trips. */
export const MAX_ANNOUNCE_DELAY_MS = 500

/**
 * Returns a wait that is a fifth longer than a hop. `hopRoundTrips` is how many round trips a block takes for one hop.
 */
export function announceDelayMs(peers: readonly Pick<PeerInfo, 'latencyMs'>[], hopRoundTrips: number): number {
  const measured = peers.flatMap(({ latencyMs }) => latencyMs ?? []).sort((a, b) => a - b)
  // A majority of attackers cannot raise the lower quartile.
  const roundTripMs = measured[Math.floor(measured.length / 4)] ?? 0
  return Math.min(MAX_ANNOUNCE_DELAY_MS, Math.max(MIN_ANNOUNCE_DELAY_MS, 1.2 * hopRoundTrips * roundTripMs))
}

/** A hop takes three messages: the offer, its answer and the block. */
const OFFER_ROUND_TRIPS = 1.5

/**
 * Returns a function that computes the delay for a stack that offers a block before it sends it. The *sweep* is the
 * offer to all remaining peers after that delay. Returns undefined if the defence `eagerGossip` is off.
 */
export const sweepDelayOf = (
  defences: Defences | undefined,
  peers: () => readonly PeerInfo[],
): (() => number) | undefined =>
  defences?.eagerGossip === false ? undefined : () => announceDelayMs(peers(), OFFER_ROUND_TRIPS)
