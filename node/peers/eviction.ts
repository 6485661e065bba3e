// Chooses the peer to disconnect when there are too many.

import { networkGroup } from '../../foundation/net/address-host.ts'
import { required } from '../../foundation/required.ts'
import type { PeerInfo } from '../port/stack.ts'
import { type BlockDeliveries, byUsefulness } from './usefulness.ts'

const PROTECTED_BY_BLOCKS = 4
const PROTECTED_BY_GROUP = 4
const PROTECTED_BY_LATENCY = 4
const PROTECTED_BY_AGE = 8
/**
 * With fewer peers the counts shrink in proportion. If all peers were protected, the first to come would stay for ever.
 */
const FULL_PROTECTION_FROM = 40

/**
 * Chooses the inbound peer to disconnect, or null if there is none. It follows Bitcoin's AttemptToEvictConnection.
 * Peers that an attacker cannot cheaply imitate are protected: useful ones, those from rare networks, near ones and old
 * ones. Of the rest, it takes the youngest in the largest network groups.
 */
export function chooseEviction(inbound: readonly PeerInfo[], deliveries: BlockDeliveries): PeerInfo | null {
  if (inbound.length === 0) return null
  const groups = Map.groupBy(inbound, peer => networkGroup(peer.host))
  const groupSize = (peer: PeerInfo): number =>
    required(groups.get(networkGroup(peer.host)), 'the group of', peer.host).length
  const byAge = inbound.toSorted((a, b) => a.connectedAt - b.connectedAt)
  const useful = byAge.filter(({ id }) => deliveries.has(id))
  const measured = byAge.filter(({ latencyMs }) => latencyMs !== null)
  const rankings: [PeerInfo[], number][] = [
    [byUsefulness(useful, deliveries), PROTECTED_BY_BLOCKS],
    [byAge.toSorted((a, b) => groupSize(a) - groupSize(b)), PROTECTED_BY_GROUP],
    [measured.toSorted((a, b) => latencyOf(a) - latencyOf(b)), PROTECTED_BY_LATENCY],
    [byAge, PROTECTED_BY_AGE],
  ]
  const share = Math.min(1, inbound.length / FULL_PROTECTION_FROM)
  const unprotected = new Set(inbound)
  for (const [ranking, count] of rankings)
    for (const peer of ranking.filter(each => unprotected.has(each)).slice(0, Math.round(count * share)))
      unprotected.delete(peer)
  const largest = Math.max(...[...unprotected].map(groupSize))
  return youngest([...unprotected].filter(peer => groupSize(peer) === largest))
}

/**
 * Chooses the outbound peer that adds least to the others. It takes the most crowded network groups, then the most
 * crowded distance among them, and there the slowest peer. So the peers that stay are near, and spread over networks
 * and regions.
 */
export function leastUseful(outbound: readonly PeerInfo[]): PeerInfo | null {
  const crowd = crowded(
    crowded(outbound, peer => networkGroup(peer.host)),
    distance,
  )
  return crowd.length === 0 ? null : crowd.reduce((a, b) => (latencyOf(b) > latencyOf(a) ? b : a))
}

const latencyOf = ({ latencyMs }: PeerInfo): number => latencyMs ?? Number.POSITIVE_INFINITY
/** Regions are not known here, so round trips within a factor of two count as one region. */
const distance = (peer: PeerInfo): number => Math.floor(Math.log2(Math.max(1, latencyOf(peer))))

/** Returns the peers of the largest groups. */
function crowded(peers: readonly PeerInfo[], groupOf: (peer: PeerInfo) => unknown): PeerInfo[] {
  const groups = [...Map.groupBy(peers, groupOf).values()]
  const largest = Math.max(...groups.map(group => group.length))
  return groups.filter(group => group.length === largest).flat()
}

export const youngest = (peers: readonly PeerInfo[]): PeerInfo =>
  peers.reduce((a, b) => (b.connectedAt > a.connectedAt ? b : a))
