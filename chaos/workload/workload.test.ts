import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { BlockRef } from '../../api/observing/observation.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import { historyWith } from '../../test/fixtures/chaos/record-changes.ts'
import { Workload } from './workload.ts'

test('a run that ends while it reads several blocks leaves none of them unread', async () => {
  const { record, rounds } = historyWith()
  const round = rounds.at(-1)!
  const over = new AbortController()
  const wallet = {
    terms: async () => ({ accounts: 0, keys: [], queries: [], batch: 1, whyNoSending: 'it only reads' }),
    // The run ends with the first answer, which is that for the head.
    async results({ hash, height }: BlockRef) {
      await delay(1)
      over.abort()
      return { hash, height, parent: `m${height - 1}`, transactions: [] }
    },
  } as unknown as Wallet
  const read: number[] = []
  const workload = new Workload({
    record: { ...record, operations: [] },
    append: entry => void (entry.kind === 'block-reading' && read.push(entry.reading.height)),
    setFacts: () => {},
    now: Date.now,
    lengthMs: 60_000,
    wallet: node => (node === 'a' ? wallet : undefined),
    lastRound: () => round,
    isStopped: () => false,
    heightOf: () => undefined,
  })
  await workload.run(over.signal)
  const head = round.views[0]!.height
  expect(new Set(read)).toEqual(new Set(Array.from({ length: 9 }, (_, depth) => head - depth)))
})
