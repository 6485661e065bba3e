// Limits the rate at which each peer's sync requests are served, for each method. A request costs as many items, such
// as headers, as it asks for. The model is Lodestar's limiter.

import { type Rate, RateLimiter } from '../../foundation/async/rate-limiter.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { Millis } from '../chain/types.ts'
import type { Method, PeerId } from '../port/stack.ts'

/** The methods that sync serves. Peer exchange has its own limit, in node/peers/exchange.ts. */
export type ServedMethod = Exclude<Method, 'peers'>

/** `bytes` is charged after an answer is sent; a peer in debt waits with all its requests. */
export type Charge = ServedMethod | 'bytes'

/**
 * The quotas are generous to a peer that syncs at full speed, and far below what would hurt the others. Depending on
 * the method, they count requests, headers, blocks, certificates, transactions, proofs or parts of a snapshot.
 */
export const defaultQuotas: Readonly<Record<Charge, Rate>> = {
  status: { perSecond: 20, burst: 40 },
  headers: { perSecond: 16_384, burst: 32_768 },
  bodies: { perSecond: 4_096, burst: 8_192 },
  finality: { perSecond: 128, burst: 640 },
  pool: { perSecond: 1_024, burst: 4_096 },
  /** The proof of a transaction reads and hashes a whole body. */
  proofs: { perSecond: 16, burst: 64 },
  /** A part has up to 512 headers or 1,024 accounts. */
  snapshot: { perSecond: 64, burst: 256 },
  bytes: { perSecond: 64 * 1024 * 1024, burst: 256 * 1024 * 1024 },
}

/** The most peers that are remembered for each method. It exceeds the connections that a node may have. */
export const MAX_LIMITED_PEERS = 2_048
/** More refusals than this within REFUSAL_WINDOW_MS are an offence. */
export const MAX_REFUSALS = 5
export const REFUSAL_WINDOW_MS = 10_000

export type LimitVerdict =
  | { readonly kind: 'allowed' }
  /** `punish` says that the peer continued although it was refused before. */
  | { readonly kind: 'limited'; readonly retryAfterMs: number; readonly punish: boolean }

export class RequestLimits {
  readonly #limiters: Readonly<Record<Charge, RateLimiter<PeerId>>>
  readonly #refusals = new Map<PeerId, { count: number; since: Millis }>()

  constructor(quotas: Readonly<Record<Charge, Rate>> = defaultQuotas) {
    const limiter = (rate: Rate) => new RateLimiter<PeerId>(rate, MAX_LIMITED_PEERS)
    const limiters = Object.entries<Rate>(quotas).map(([charge, rate]) => [charge, limiter(rate)] as const)
    this.#limiters = Object.fromEntries(limiters) as Record<Charge, RateLimiter<PeerId>>
  }

  /** Returns limits with quotas that no peer can exhaust. */
  static unlimited(): RequestLimits {
    const rate = { perSecond: Number.MAX_SAFE_INTEGER, burst: Number.MAX_SAFE_INTEGER }
    const quotas = Object.fromEntries(Object.keys(defaultQuotas).map(charge => [charge, rate]))
    return new RequestLimits({ ...defaultQuotas, ...quotas })
  }

  /** The number of entries in all tables, for assertions. */
  get size(): number {
    return Object.values(this.#limiters).reduce((sum, { size }) => sum + size, this.#refusals.size)
  }

  /** Charges `cost` items (at least 1) when they are allowed. A cost above the burst never is. */
  charge(peer: PeerId, method: ServedMethod, cost: number, now: Millis): LimitVerdict {
    const items = Math.max(1, cost)
    const debt = this.#limiters.bytes.waitMs(peer, now, 0)
    const wait = Math.max(debt, this.#limiters[method].waitMs(peer, now, items))
    if (wait > 0) return { kind: 'limited', retryAfterMs: Math.ceil(wait), punish: this.refused(peer, now) }
    this.#limiters[method].book(peer, now, items)
    return { kind: 'allowed' }
  }

  /** Charges bytes that were sent. */
  chargeBytes(peer: PeerId, bytes: number, now: Millis): void {
    this.#limiters.bytes.book(peer, now, bytes)
  }

  /** Counts a refusal; true when the peer has had too many. */
  refused(peer: PeerId, now: Millis): boolean {
    const past = this.#refusals.get(peer)
    if (past && now - past.since < REFUSAL_WINDOW_MS) {
      past.count++
      return past.count > MAX_REFUSALS
    }
    this.#refusals.delete(peer)
    this.#refusals.set(peer, { count: 1, since: now })
    dropOldest(this.#refusals, MAX_LIMITED_PEERS)
    return false
  }
}
