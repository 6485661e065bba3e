// How long a node waits before it announces a block to the peers that its usual gossip left out. The wait lets that gossip
// arrive first, so that an announcement causes a download only where peers hold blocks back (ADR 6).
import type { Defences } from '../../api/control/attack.ts'
import type { PeerInfo } from '../port/stack.ts'

/** On fast links a hop takes the time of validation, not that of the link. */
export const MIN_ANNOUNCE_DELAY_MS = 30
/** Peers can inflate their round trips. */
export const MAX_ANNOUNCE_DELAY_MS = 500

/** `hopRoundTrips`: the round trips that a block takes from one node to the next. The wait is a fifth longer than a hop. */
export function announceDelayMs(peers: readonly Pick<PeerInfo, 'latencyMs'>[], hopRoundTrips: number): number {
  const measured = peers.flatMap(({ latencyMs }) => latencyMs ?? []).sort((a, b) => a - b)
  // The lower quartile: a majority of attackers cannot raise it.
  const roundTripMs = measured[Math.floor(measured.length / 4)] ?? 0
  return Math.min(MAX_ANNOUNCE_DELAY_MS, Math.max(MIN_ANNOUNCE_DELAY_MS, 1.2 * hopRoundTrips * roundTripMs))
}

/** An offer, its answer and the block. */
const OFFER_ROUND_TRIPS = 1.5

/** Returns the delay for stacks that offer a block before they send it; undefined without `eagerGossip`. */
export const sweepDelayOf = (
  defences: Defences | undefined,
  peers: () => readonly PeerInfo[],
): (() => number) | undefined =>
  defences?.eagerGossip === false ? undefined : () => announceDelayMs(peers(), OFFER_ROUND_TRIPS)
