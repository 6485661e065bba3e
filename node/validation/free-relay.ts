// Limits the transactions that a node takes from empty accounts. They are valid if they pay no fee, and anyone can make
// any number of them. Source: Bitcoin Core's former `-limitfreerelay`, which also had one budget for all peers.

import { RateLimiter } from '../../foundation/async/rate-limiter.ts'
import { bytesInBody } from '../chain/body.ts'
import type { SignedTransaction } from '../chain/index.ts'

/** The rate, in bytes, for all peers together. */
const freeRate = { perSecond: 1_024, burst: 16_384 }

export class FreeRelayLimit {
  readonly #limiter = new RateLimiter<'all'>(freeRate, 1)

  /** Whether a message with such a transaction fits the budget. All of it counts, because all of it is forwarded. */
  admits(message: readonly SignedTransaction[], now: number): boolean {
    const bytes = message.reduce((sum, transaction) => sum + bytesInBody(transaction), 0)
    return this.#limiter.take('all', now, bytes)
  }
}
