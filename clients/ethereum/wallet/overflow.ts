// Notices a full mempool of geth and its forks. They answer with a hash even then, and only their metrics show it.

import { scrapeClient, selectMetrics } from '../../../runtime/observe/read-metrics.ts'

const READ_EVERY_MS = 2_000
/** These count the transactions that had no room (core/txpool/legacypool). */
const selectors = ['overflowed', 'underpriced', 'throttle', 'pending_ratelimit', 'queued_ratelimit'].map(
  name => `txpool_${name}`,
)

/**
 * Returns a function that tells whether the mempool has overflowed since it last said so. It never waits for the
 * client.
 */
export function watchOverflow(metricsUrl: string | undefined): () => boolean {
  let [dropped, dueAt, hasOverflowed] = [Infinity, 0, false]

  async function read(): Promise<void> {
    dueAt = Date.now() + READ_EVERY_MS
    const counts = Object.values(selectMetrics(await scrapeClient(metricsUrl), { selectors, withGauges: false }))
    if (counts.length === 0) return
    const sum = counts.reduce((a, b) => a + b)
    hasOverflowed ||= sum > dropped
    dropped = sum
  }

  return () => {
    if (Date.now() >= dueAt) void read()
    const answer = hasOverflowed
    hasOverflowed = false
    return answer
  }
}
