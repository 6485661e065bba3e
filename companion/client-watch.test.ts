import { expect, onTestFinished, test, vi } from 'vitest'
import { ClientWatch, type ClientWatchParts } from './client-watch.ts'

test('a block is reported once, also when the client leaves its branch and returns to it', async () => {
  let chain = ['a1']
  const reported: string[] = []
  const blocks = () => chain.map((hash, below) => ({ hash, height: below + 1, parent: chain[below - 1], timestamp: 0 }))
  const api = {
    start: async () => {},
    head: async () => blocks().at(-1),
    blocks: async (from: number, to: number) => blocks().slice(from - 1, to),
    transactions: async () => [],
    peers: async () => [],
    pool: async () => ({ count: 0, bytes: 0 }),
  }
  const observer = { head() {}, block: ({ hash }: { hash: string }) => reported.push(hash) }
  const watch = new ClientWatch({ api, observer, now: () => 0, connections: () => [] } as unknown as ClientWatchParts)
  onTestFinished(() => watch.stop())
  await watch.start()
  for (const hashes of ['a1 a2', 'a1 b2 b3', 'a1 a2 a3 a4']) {
    chain = hashes.split(' ')
    watch.hurry()
    await vi.waitUntil(() => watch.head?.hash === chain.at(-1), 30_000)
  }
  expect(reported).toEqual(['a1', 'a2', 'b2', 'b3', 'a3', 'a4'])
})
