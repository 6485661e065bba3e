import { expect, onTestFinished, test } from 'vitest'
import type { Wallet } from '../../api/workload/wallet.ts'
import { createMetrics } from '../../runtime/observe/metrics.ts'
import { StandingLoad } from './standing-load.ts'

test('it waits for the end of a lease, and counts each of its own transactions once, by its result', async () => {
  const metrics = createMetrics({ testnet: 'net', node: 'a-0', group: 'a' })
  const ended = new AbortController()
  onTestFinished(() => {
    ended.abort()
    metrics.stop()
  })
  let firstAt: number | undefined
  const transactions = [{ id: 't0' }, { id: 't0' }, { id: 'other' }, { id: 't1', failure: 'no funds' }]
  const wallet: Wallet = {
    terms: async () => ({ accounts: 0, keys: [], queries: [], batch: 1 }),
    cursors: async () => [],
    query: async () => [],
    send: async ({ orders }) => {
      firstAt ??= performance.now()
      return orders.map(({ serial }) => ({ kind: 'send', outcome: 'ok', id: `t${serial}` }))
    },
    results: async block => ({ ...block, parent: '', transactions }),
  }
  let height = 0
  const recent = () => [++height, height - 1].map(height => ({ height, hash: String(height) }))
  const pace = { rate: 100, payloadBytes: 0, blockIntervalMs: 1_000 }
  const load = new StandingLoad({ ...pace, wallet: () => wallet, isReady: () => true, recent, metrics, log: console })
  const leasedAt = performance.now()
  load.yieldFor(400)
  void load.run(ended.signal)
  const counts = async () => {
    await metrics.scrape()
    const { values } = await metrics.get('trellis_node_load_transactions_total').get()
    return Object.fromEntries(values.map(({ labels, value }) => [labels.result, value]))
  }
  await expect.poll(counts, { timeout: 30_000 }).toMatchObject({ succeeded: 1, failed: 1 })
  expect(firstAt! - leasedAt).toBeGreaterThanOrEqual(400)
})
