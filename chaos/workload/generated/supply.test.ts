import { expect, test } from 'vitest'
import { DraftSupply } from './supply.ts'

const drafts = [0, 0, 1_000, 1_100].map((atMs, label) => ({ atMs, draft: { label, type: 'Send', content: {} } }))

test.each([
  { name: 'get their outcomes in time', openUntil: 500, taken: { 0: [0, 1], 1000: [2], 1250: [3] } },
  { name: 'get their outcomes late', openUntil: 2_000, taken: { 0: [0, 1], 2000: [2], 2250: [3] } },
  { name: 'never get an outcome', openUntil: Infinity, taken: { 0: [0, 1], 4000: [2], 4250: [3] } },
])('written drafts keep their order if the earlier ones $name', ({ openUntil, taken }) => {
  const supply = new DraftSupply({ fault: 'list', nodes: [], shape: 'steady', source: { drafts } }, 0)
  const labelsAt: Record<number, number[]> = {}
  for (let now = 0; now <= 5_000; now += 250) {
    const due = supply.takeWritten(now, 10, { isOpen: () => now < openUntil, patienceMs: 3_000 })
    if (due.length > 0) labelsAt[now] = due.map(({ label }) => label)
  }
  expect(labelsAt).toEqual(taken)
})

test('written drafts that are overdue after a stall still go in turn', () => {
  const supply = new DraftSupply({ fault: 'list', nodes: [], shape: 'steady', source: { drafts } }, 0)
  const take = (now: number) =>
    supply.takeWritten(now, 10, { isOpen: () => true, patienceMs: 3_000 }).map(({ label }) => label)
  expect([20_000, 20_250, 20_500].map(take)).toEqual([[0, 1], [], [2]])
})
