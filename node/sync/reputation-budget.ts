// Peers that have lost their reputation share one small budget, so that more identities get no more bytes. The budget of a single
// peer (limits.ts) cannot stop a flood: it must let an honest peer synchronise at full speed.
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { Millis } from '../chain/types.ts'
import { RateLimiter } from '../peers/rate.ts'
import { HALF_LIFE_MS, MAX_SCORED_PEERS, RETURN_ABOVE } from '../peers/score.ts'
import type { PeerId } from '../port/stack.ts'
import type { ServedMethod } from './limits.ts'

/** Bytes. */
export const sharedRate = { perSecond: 2 * 1024 * 1024, burst: 2 * 1024 * 1024 }

export interface ReputationSources {
  /** -100..0. */
  readonly scoreOf: (peer: PeerId) => number
  /** Of our head. */
  readonly height: () => number
}

export class ReputationBudget {
  readonly #sources: ReputationSources
  readonly #shared = new RateLimiter<'all'>(sharedRate, 1)
  /** Bodies sent to each peer, over all its connections. */
  readonly #bodies = new Map<PeerId, { readonly count: number; readonly at: Millis }>()

  constructor(sources: ReputationSources) {
    this.#sources = sources
  }

  /** Whether the peer has recently fetched twice as many bodies as the chain has, which synchronisation does not need. */
  isGreedy(peer: PeerId, now: Millis): boolean {
    return this.#fetched(peer, now) > 2 * this.#sources.height()
  }

  /** Milliseconds until the peer is served again. A status never waits: the connection depends on it. */
  waitMs(peer: PeerId, method: ServedMethod, now: Millis): number {
    return method !== 'status' && this.#shares(peer, now) ? this.#shared.waitMs('all', now, 0) : 0
  }

  /** Charges one frame of an answer. */
  sent(peer: PeerId, method: ServedMethod, bytes: number, now: Millis): void {
    if (this.#shares(peer, now)) this.#shared.book('all', now, bytes)
    if (method !== 'bodies') return
    const count = this.#fetched(peer, now) + 1
    this.#bodies.delete(peer)
    this.#bodies.set(peer, { count, at: now })
    dropOldest(this.#bodies, MAX_SCORED_PEERS)
  }

  /** It decays like a score, because an honest peer may lose its data and fetch the chain again. */
  #fetched(peer: PeerId, now: Millis): number {
    const bodies = this.#bodies.get(peer)
    return bodies === undefined ? 0 : bodies.count * 0.5 ** ((now - bodies.at) / HALF_LIFE_MS)
  }

  #shares(peer: PeerId, now: Millis): boolean {
    return this.isGreedy(peer, now) || this.#sources.scoreOf(peer) <= RETURN_ABOVE
  }
}
