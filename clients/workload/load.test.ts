import { afterEach, expect, test } from 'vitest'
import { pause } from '../../foundation/pause.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { createMetrics } from '../../runtime/observe/metrics.ts'
import { type LoadSender, runLoad } from './load.ts'

let stop = (): void => {}
afterEach(() => stop())
const patiently = { timeout: 30_000 }

/** Returns the reader of the counts by result. */
function run(sender: LoadSender, rate: number): () => Promise<Record<string, number>> {
  const metrics = createMetrics({ testnet: 'net', node: 'a-0', group: 'a' })
  const ended = new AbortController()
  stop = () => {
    ended.abort()
    metrics.stop()
  }
  const load = { rate, payloadBytes: 0, accounts: Array.from({ length: 32 }, () => ''), index: 0 }
  let height = 0
  // Each block stays for two rounds.
  const recent = () => [++height, height - 1].map(height => ({ height, hash: String(height) }))
  const log = { warn: () => {} } as unknown as Log
  void runLoad({ load, sender, isReady: () => true, recent, metrics, log }, ended.signal)
  return async () => {
    await metrics.scrape()
    const { values } = await metrics.get('trellis_node_load_transactions_total').get()
    return Object.fromEntries(values.map(({ labels, value }) => [labels.result, value]))
  }
}

test('counts each of its own transactions once, by its result', async () => {
  const ids = ['good', 'bad', 'pending']
  const counts = run(
    {
      send: async () => [ids.length > 0 ? { kind: 'accepted', id: ids.shift()! } : { kind: 'known', id: 'other' }],
      results: async () => ['good', 'good', 'other', 'bad'].map(id => ({ id, succeeded: id !== 'bad' })),
    },
    100,
  )
  await expect.poll(counts, patiently).toMatchObject({ succeeded: 1, failed: 1 })
})

test('skips what a slow client does not take, with few requests and no account in two of them', async () => {
  const busy = new Set<number>()
  let [most, twice] = [0, 0]
  const send: LoadSender['send'] = async accounts => {
    twice += accounts.filter(account => busy.has(account)).length
    for (const account of accounts) busy.add(account)
    most = Math.max(most, busy.size)
    await pause(100)
    for (const account of accounts) busy.delete(account)
    return accounts.map(() => ({ kind: 'known', id: '' }))
  }
  const counts = run({ batch: 2, send, results: async () => [] }, 10_000)
  await expect.poll(async () => (await counts()).skipped, patiently).toBeGreaterThan(0)
  expect({ most, twice }).toEqual({ most: 8, twice: 0 })
})
