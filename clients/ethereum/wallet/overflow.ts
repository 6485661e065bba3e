// Notices when the mempool of geth or one of its forks is full. These clients answer a transaction with its hash even
// when they drop it, so this file reads their metrics, or else looks up recent transactions.

import { z } from 'zod'
import type { SendResult } from '../../../api/workload/operations.ts'
import { scrapeClient, selectMetrics } from '../../../runtime/observe/read-metrics.ts'
import type { BatchingRpc } from './batches.ts'

const READ_EVERY_MS = 2_000
/** These metrics count the transactions for which there was no room (core/txpool/legacypool). */
const selectors = ['overflowed', 'underpriced', 'throttle', 'pending_ratelimit', 'queued_ratelimit'].map(
  name => `txpool_${name}`,
)
/**
 * Without metrics, a mempool counts as full if it has lost at least 10 of the 16 newest transactions while it holds at
 * least 2 transactions, in 2 samples in a row. A full mempool excuses lost transactions, so a few losses, or losses
 * from an empty mempool, must not count. This misses a short overflow, after which geth takes the transactions up again
 * within a minute.
 */
const SAMPLE = { size: 16, missing: 10, waiting: 2, inRow: 2, remembered: 256 }

const knownSchema = z.object({ blockNumber: z.string().nullish() }).nullable()
const statusSchema = z.object({ pending: z.coerce.number() })

/**
 * Returns a function that takes each answer to a transaction, and tells whether the mempool has overflowed since it
 * last said so. It never waits for the client.
 */
export function watchOverflow(rpc: BatchingRpc, metricsUrl: string | undefined): (sent: SendResult) => boolean {
  let dropped = Infinity
  let fullSamples = 0
  let dueAt = 0
  let hasOverflowed = false
  let showsPool = false
  let unsampled = 0
  const accepted: string[] = []

  /** Counts how many of these transactions wait in the node's mempool, and how many the node does not know. */
  async function countAtNode(ids: readonly string[]) {
    const answers = await Promise.all(ids.map(id => rpc.ask(knownSchema, 'eth_getTransactionByHash', id)))
    const waiting = answers.filter(answer => answer && !answer.blockNumber).length
    // Some clients find a transaction only once it is in a block, so a missing one proves nothing there.
    showsPool ||= waiting > 0
    return { waiting, missing: answers.filter(answer => !answer).length }
  }

  /** Takes one sample, as SAMPLE describes. */
  async function looksFull(): Promise<boolean> {
    unsampled = 0
    if ((await countAtNode(accepted.slice(-SAMPLE.size))).missing < SAMPLE.missing) return false
    const { waiting } = await countAtNode(accepted)
    const status = await rpc.ask(statusSchema, 'txpool_status').catch(() => undefined)
    return showsPool && Math.max(waiting, status?.pending ?? 0) >= SAMPLE.waiting
  }

  /** Updates `hasOverflowed` from the client's metrics, or from a sample if it has none. */
  async function read(): Promise<void> {
    dueAt = Date.now() + READ_EVERY_MS
    const counts = Object.values(selectMetrics(await scrapeClient(metricsUrl), { selectors, withGauges: false }))
    if (counts.length > 0) {
      const sum = counts.reduce((a, b) => a + b)
      hasOverflowed ||= sum > dropped
      dropped = sum
    } else if (unsampled >= SAMPLE.size) {
      fullSamples = (await looksFull().catch(() => false)) ? fullSamples + 1 : 0
      hasOverflowed ||= fullSamples >= SAMPLE.inRow
    }
  }

  return ({ outcome, id }) => {
    if (outcome === 'ok' && id !== undefined && accepted.push(id) > SAMPLE.remembered) accepted.shift()
    if (outcome === 'ok') unsampled++
    if (Date.now() >= dueAt) void read()
    const answer = hasOverflowed
    hasOverflowed = false
    return answer
  }
}
