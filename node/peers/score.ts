// Scores peers by misbehaviour. A score is at most 0 and decays towards it. Below one threshold the peer is
// disconnected, below another it is banned. Thresholds and half-life are those of Lodestar's peer score (-20, -50,
// ten minutes).

import type { PeerPenalty } from '../../api/observing/observation.ts'
import { required } from '../../foundation/required.ts'
import type { PeerId } from '../port/stack.ts'
import type { SyncOffence } from '../sync/offences.ts'

export const HALF_LIFE_MS = 600_000
export const MIN_SCORE = -100
export const DISCONNECT_BELOW = -20
export const BAN_BELOW = -50
/** A peer that was disconnected or banned may return when its score is above this: at the latest after 34 minutes. */
export const RETURN_ABOVE = -10
/** The most peers whose score is remembered. Those with the best scores are forgotten first. */
export const MAX_SCORED_PEERS = 4_096

/** Offences that the stacks and the importer report; node/sync/offences.ts has those of synchronisation. */
export type Offence =
  | SyncOffence
  | 'malformed-frame'
  | 'oversized-frame'
  | 'oversized-message'
  | 'message-flood'
  | 'ping-flood'
  | 'invalid-record'
  | 'false-item'
  | 'unserved-item'
  | 'gossip-graylisted'
  | 'rejected-block'
  | 'rejected-transaction'
  | 'rejected-vote'
  | 'wrong-network'
  | 'broken-promise'
  | 'false-denial'

/**
 * The points that each offence costs. 20 disconnect immediately, and 50 ban. What an honest peer may do by accident
 * costs far less.
 */
export const offenceWeights: Readonly<Record<Offence, number>> = {
  'malformed-frame': 10,
  'oversized-frame': 20,
  'oversized-message': 20,
  'message-flood': 5,
  'ping-flood': 10,
  'invalid-record': 10,
  'false-item': 20,
  'unserved-item': 2,
  'gossip-graylisted': 25,
  'rejected-block': 20,
  'rejected-transaction': 2,
  'rejected-vote': 5,
  'wrong-network': 50,
  'broken-promise': 10,
  'false-denial': 5,
  'sync-no-answer': 1,
  'sync-empty-answer': 5,
  'sync-malformed-answer': 10,
  'sync-unlinked-headers': 10,
  'sync-invalid-headers': 25,
  'sync-wrong-body': 20,
  'sync-wrong-proof': 25,
  'sync-wrong-snapshot': 25,
  'sync-invalid-block': 10,
  'sync-false-status': 10,
  'sync-rate-limited': 2,
  'sync-malformed-request': 10,
}
/** The cost of an offence that is not in the table. */
const UNKNOWN_OFFENCE_WEIGHT = 5

export type PeerStanding = 'good' | 'disconnect' | 'ban'

interface Entry {
  /** Score at `at`; it decays from there. */
  points: number
  at: number
  standing: PeerStanding
  reason: string
}

export class PeerScores {
  readonly #entries = new Map<PeerId, Entry>()

  /** Records an offence; `now` in milliseconds since the epoch. Returns the peer's new standing. */
  offend(peer: PeerId, offence: string, now: number): PeerStanding {
    const weight = Object.hasOwn(offenceWeights, offence) ? offenceWeights[offence as Offence] : UNKNOWN_OFFENCE_WEIGHT
    const before = this.standing(peer, now)
    const points = Math.max(MIN_SCORE, this.score(peer, now) - weight)
    const reached = standingAt(points)
    const standing = reached === 'good' || before === 'ban' ? before : reached
    this.#entries.delete(peer)
    if (this.#entries.size >= MAX_SCORED_PEERS) this.#forgetBest(now)
    this.#entries.set(peer, { points, at: now, standing, reason: offence })
    return standing
  }

  /** Returns the peer's score, from -100 to 0. */
  score(peer: PeerId, now: number): number {
    const entry = this.#entries.get(peer)
    return entry === undefined ? 0 : decayed(entry, now)
  }

  /** Returns the peer's standing. `disconnect` and `ban` last until the score has decayed above RETURN_ABOVE. */
  standing(peer: PeerId, now: number): PeerStanding {
    const entry = this.#entries.get(peer)
    if (entry === undefined || entry.standing === 'good') return 'good'
    return decayed(entry, now) > RETURN_ABOVE ? 'good' : entry.standing
  }

  /** Returns the standing as events name it, or undefined while it is good. */
  penalty(peer: PeerId, now: number): PeerPenalty | undefined {
    return ({ good: undefined, disconnect: 'score', ban: 'ban' } as const)[this.standing(peer, now)]
  }

  /** Returns why the peer may not be connected, or null. */
  blocked(peer: PeerId, now: number): string | null {
    const standing = this.standing(peer, now)
    if (standing === 'good') return null
    const { reason } = required(this.#entries.get(peer), 'the score of', peer)
    return `${standing === 'ban' ? 'banned' : 'score too low'}: ${reason}`
  }

  get size(): number {
    return this.#entries.size
  }

  #forgetBest(now: number): void {
    let best: PeerId | null = null
    let bestScore = Number.NEGATIVE_INFINITY
    for (const [peer, entry] of this.#entries) {
      const score = decayed(entry, now)
      if (score > bestScore) {
        best = peer
        bestScore = score
      }
    }
    if (best !== null) this.#entries.delete(best)
  }
}

function standingAt(points: number): PeerStanding {
  if (points <= BAN_BELOW) return 'ban'
  return points <= DISCONNECT_BELOW ? 'disconnect' : 'good'
}

function decayed(entry: Entry, now: number): number {
  return entry.points * 0.5 ** (Math.max(0, now - entry.at) / HALF_LIFE_MS)
}
