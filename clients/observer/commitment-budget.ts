// Bounds the time that a process spends on computing what the headers of blocks commit to.

import { RateLimiter } from '../../foundation/async/rate-limiter.ts'

/** In transactions. Those of Ethereum cost most, and at this rate take about 3 % of a core. */
const limiter = new RateLimiter<'process'>({ perSecond: 500, burst: 5_000 }, 1)

/**
 * Returns whether to check a block with so many transactions, and if so charges them. A block of any size gets its turn,
 * and the next ones wait until it is paid off. An empty block proves nothing about how a chain hashes its content.
 */
export function admitsBlock(transactions: number): boolean {
  const now = performance.now()
  if (transactions === 0 || limiter.waitMs('process', now, 1) > 0) return false
  limiter.book('process', now, transactions)
  return true
}
