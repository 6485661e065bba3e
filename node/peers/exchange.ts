// Peer exchange: which signed address records to send, and which received addresses to keep.
// The answer to method `peers` is one frame per record. The stack verifies their signatures before an address
// arrives here.

import { RateLimiter } from '../../foundation/async/rate-limiter.ts'
import { type Rng, sample } from '../../foundation/math/random.ts'
import { isShared } from '../../foundation/net/address-host.ts'
import { type PeerAddress, type PeerId, type PeerInfo, RequestRefused } from '../port/stack.ts'
import { secretHash } from './secret-hash.ts'

/** A signed record as the stack keeps it. */
export interface PeerRecord {
  readonly id: PeerId
  readonly bytes: Uint8Array
}

/**
 * The most records in one answer. Bitcoin sends at most 23 % of what it knows, so that one request does not reveal the
 * network.
 */
export const MAX_EXCHANGED = 32
/** The rate of answers to one peer. A joining node asks every few seconds. */
export const EXCHANGE_RATE = { perSecond: 1, burst: 4 }
const MAX_ASKERS = 2_048
export const MAX_ADDRESSES = 8
export const MAX_ADDRESS_LENGTH = 256

/** How long one host gets the same sample. Bitcoin caches its answers for a day; testnets change faster. */
const STABLE_ANSWER_MS = 600_000

/**
 * Returns the records that may be shown to the asker. Neither more requests nor more identities on its host reveal
 * others.
 */
export function stableSample(
  records: readonly PeerRecord[],
  asker: Pick<PeerInfo, 'id' | 'host'>,
  secret: string,
  now: number,
): readonly PeerRecord[] {
  if (records.length <= MAX_EXCHANGED) return records
  const viewer = isShared(asker.host) ? asker.id : asker.host
  const period = Math.floor(now / STABLE_ANSWER_MS)
  return records
    .map(record => ({ record, rank: secretHash(secret, 'answer', viewer, period, record.id) }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, MAX_EXCHANGED)
    .map(({ record }) => record)
}

export class ExchangeServer {
  readonly #limiter = new RateLimiter<PeerId>(EXCHANGE_RATE, MAX_ASKERS)

  /** Returns a random sample of the records, without the asker's own. @throws RequestRefused if it asks too often. */
  answer(records: () => readonly PeerRecord[], asker: PeerId, now: number, rng: Rng): Uint8Array[] {
    if (!this.#limiter.take(asker, now))
      throw new RequestRefused('rate-limited', 'peer exchange is answered once a second')
    return sample(
      records().filter(record => record.id !== asker),
      MAX_EXCHANGED,
      rng,
    ).map(record => record.bytes)
  }
}

/** Filters received addresses. It keeps each peer once, leaves out this node, and limits their number and length. */
export function acceptable(received: readonly PeerAddress[], self: PeerId): PeerAddress[] {
  const kept = new Map<PeerId, PeerAddress>()
  for (const peer of received) {
    if (kept.size >= MAX_EXCHANGED) break
    if (peer.id === self || kept.has(peer.id)) continue
    const addresses = [...new Set(peer.addresses.filter(a => a.length <= MAX_ADDRESS_LENGTH))].slice(0, MAX_ADDRESSES)
    if (addresses.length > 0) kept.set(peer.id, { id: peer.id, addresses })
  }
  return [...kept.values()]
}
