import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { histogram } from './distribution.ts'

test('a histogram has round ranges, also empty ones, and bars in proportion', () => {
  expect(histogram([3, 4, 5, 5, 6, 10, 19], String)).toEqual([
    `  up to  5 │${'█'.repeat(24)} 4`,
    `  up to 10 │${'█'.repeat(12)} 2`,
    '  up to 15 │ 0',
    `  up to 20 │${'█'.repeat(6)} 1`,
  ])
})

test('a histogram counts every value once, in at most eight bars', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(1_000_000), { minLength: 1 }), values => {
      const counts = histogram(values, String).map(line => Number(line.split(' ').at(-1)))
      expect(counts.length).toBeLessThanOrEqual(8)
      expect(counts.reduce((sum, count) => sum + count)).toBe(values.length)
    }),
  )
})
