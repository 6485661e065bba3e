// A node with enough peers whose head stands still may have only attackers as peers, so it dials others.
// Source: the extra outbound peer of Bitcoin's stale tip check.
import { type Rng, sample } from '../../foundation/random.ts'
import type { PeerInfo } from '../port/stack.ts'
import type { BookEntry } from './address-book.ts'
import { hostOf, networkGroup } from './host.ts'

/** Block intervals without a new head. A healthy lottery takes longer for one block in 22,000. */
export const STALE_AFTER_BLOCKS = 10
export const STALE_DIAL_INTERVAL_MS = 1_000
/** Outbound connections above the target that the search may make; they are trimmed later. */
export const STALE_SLACK = 8

/** A peer of an address group without connections, whose last dial did not fail. Lost peers are dialled anyway. */
export function peerElsewhere(
  entries: readonly BookEntry[],
  connected: readonly PeerInfo[],
  rng: Rng,
): BookEntry | undefined {
  const groups = new Set(connected.map(({ host }) => networkGroup(host)))
  const elsewhere = entries.filter(
    ({ addresses, failures, lostAt }) =>
      failures === 0 && lostAt === null && !groups.has(networkGroup(hostOf(addresses[0]!))),
  )
  return sample(elsewhere, 1, rng)[0]
}
