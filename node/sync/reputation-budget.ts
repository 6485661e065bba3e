// Peers that have lost their reputation share one small budget, so that more identities get no more bytes. The budget of a single
// peer (limits.ts) cannot stop a flood: it must let an honest peer synchronise at full speed.
import type { Millis } from '../chain/types.ts'
import { RateLimiter } from '../peers/rate.ts'
import { RETURN_ABOVE } from '../peers/score.ts'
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
  /** Bodies sent to each connected peer. */
  readonly #bodies = new Map<PeerId, number>()

  constructor(sources: ReputationSources) {
    this.#sources = sources
  }

  /** The count starts again, because the peer may have lost its data. */
  connected(peer: PeerId): void {
    this.#bodies.set(peer, 0)
  }

  disconnected(peer: PeerId): void {
    this.#bodies.delete(peer)
  }

  /** Whether the peer has fetched twice as many bodies as the chain has, which synchronisation does not need. */
  isGreedy(peer: PeerId): boolean {
    return (this.#bodies.get(peer) ?? 0) > 2 * this.#sources.height()
  }

  /** Milliseconds until the peer is served again. A status never waits: the connection depends on it. */
  waitMs(peer: PeerId, method: ServedMethod, now: Millis): number {
    return method !== 'status' && this.#shares(peer) ? this.#shared.waitMs('all', now, 0) : 0
  }

  /** Charges one frame of an answer. */
  sent(peer: PeerId, method: ServedMethod, bytes: number, now: Millis): void {
    if (this.#shares(peer)) this.#shared.book('all', now, bytes)
    const bodies = this.#bodies.get(peer)
    if (method === 'bodies' && bodies !== undefined) this.#bodies.set(peer, bodies + 1)
  }

  #shares(peer: PeerId): boolean {
    return this.isGreedy(peer) || this.#sources.scoreOf(peer) <= RETURN_ABOVE
  }
}
