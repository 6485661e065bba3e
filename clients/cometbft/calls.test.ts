import { expect, test } from 'vitest'
import { firstBatchOf } from './calls.ts'

test.each([
  ['light calls up to its size', [10, 10, 10, 10, 10], 4],
  ['only the heavy calls that fit after a light one', [10, 300_000, 300_000, 300_000], 2],
  ['light calls after a heavy one', [400_000, 10, 10], 3],
  ['a call that is too long, but no other', [600_000, 10], 1],
])('a batch takes %s', (_name, lengths, count) => {
  const all = lengths.map(length => ({ tx: 'A'.repeat(length) }))
  expect(firstBatchOf(all, 4)).toHaveLength(count)
})
