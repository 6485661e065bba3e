// Bounds the time that a process spends on computing what the headers of blocks commit to.

import { RateLimiter } from '../../foundation/async/rate-limiter.ts'

/** The budget is in transactions. Those of Ethereum cost most, and at this rate take about 3 % of a core. */
const limiter = new RateLimiter<'process'>({ perSecond: 500, burst: 5_000 }, 1)

/**
 * Returns whether to check a block with this many transactions, and if so charges them to the budget. A block of any
 * size can be admitted, and the next ones then wait until it is paid off. An empty block is never checked, because it
 * proves nothing about how a chain hashes its content.
 */
export function admitForCommitmentCheck(transactions: number): boolean {
  const now = performance.now()
  if (transactions === 0 || limiter.waitMs('process', now, 1) > 0) return false
  limiter.book('process', now, transactions)
  return true
}
