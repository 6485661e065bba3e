// Peers that have lost their reputation share one small budget, so that more identities get no more bytes. The budget
// of a single peer (limits.ts) cannot stop a flood: it must let an honest peer synchronise at full speed.
// A peer has lost its reputation if its score is at most `RETURN_ABOVE`, or if it is *greedy* (see `isGreedy`).

import { RateLimiter } from '../../foundation/async/rate-limiter.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { Millis } from '../chain/types.ts'
import { HALF_LIFE_MS, MAX_SCORED_PEERS, RETURN_ABOVE } from '../peers/score.ts'
import type { PeerId } from '../port/stack.ts'
import type { ServedMethod } from './limits.ts'

/** The rate, in bytes, that all peers without reputation share. */
export const sharedRate = { perSecond: 2 * 1024 * 1024, burst: 2 * 1024 * 1024 }

export interface ReputationSources {
  /** Returns a peer's score, from -100 to 0. */
  readonly scoreOf: (peer: PeerId) => number
  /** Returns the height of our head. */
  readonly height: () => number
}

interface SentBodies {
  /** The count over all connections of the peer, as of `at`. */
  readonly count: number
  readonly at: Millis
  readonly onThisConnection: number
  readonly isFlooding: boolean
}

export class ReputationBudget {
  readonly #sources: ReputationSources
  readonly #shared = new RateLimiter<'all'>(sharedRate, 1)
  readonly #bodies = new Map<PeerId, SentBodies>()

  constructor(sources: ReputationSources) {
    this.#sources = sources
  }

  /**
   * Whether the peer has recently fetched twice as many bodies as the chain has, which synchronisation does not need.
   */
  isGreedy(peer: PeerId, now: Millis): boolean {
    return this.#isTooMany(this.#fetched(peer, now))
  }

  /**
   * Tells whether the peer was greedy on its present connection. Only that is an offence, because an honest peer that
   * loses its data connects again. The result stays true until the peer reconnects. Otherwise the growing chain would
   * excuse a peer that the budget has slowed down.
   */
  isFlooding(peer: PeerId): boolean {
    return this.#bodies.get(peer)?.isFlooding ?? false
  }

  connected(peer: PeerId): void {
    const bodies = this.#bodies.get(peer)
    if (bodies) this.#bodies.set(peer, { ...bodies, onThisConnection: 0, isFlooding: false })
  }

  /** Returns the wait until the peer is served again. A status never waits, because the connection depends on it. */
  waitMs(peer: PeerId, method: ServedMethod, now: Millis): number {
    return method !== 'status' && this.#usesSharedBudget(peer, now) ? this.#shared.waitMs('all', now, 0) : 0
  }

  /** Charges one frame of an answer. */
  sent(peer: PeerId, method: ServedMethod, bytes: number, now: Millis): void {
    if (this.#usesSharedBudget(peer, now)) this.#shared.book('all', now, bytes)
    if (method !== 'bodies') return
    const count = this.#fetched(peer, now) + 1
    const onThisConnection = (this.#bodies.get(peer)?.onThisConnection ?? 0) + 1
    const isFlooding = this.isFlooding(peer) || this.#isTooMany(Math.min(count, onThisConnection))
    this.#bodies.delete(peer)
    this.#bodies.set(peer, { count, at: now, onThisConnection, isFlooding })
    dropOldest(this.#bodies, MAX_SCORED_PEERS)
  }

  /**
   * Returns how many bodies the peer has fetched. The count decays like a score, because an honest peer may lose its
   * data and fetch the chain again.
   */
  #fetched(peer: PeerId, now: Millis): number {
    const bodies = this.#bodies.get(peer)
    return bodies === undefined ? 0 : bodies.count * 0.5 ** ((now - bodies.at) / HALF_LIFE_MS)
  }

  #isTooMany(bodies: number): boolean {
    return bodies > 2 * this.#sources.height()
  }

  #usesSharedBudget(peer: PeerId, now: Millis): boolean {
    return this.isGreedy(peer, now) || this.#sources.scoreOf(peer) <= RETURN_ABOVE
  }
}
