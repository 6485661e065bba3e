import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { retryDelayMs } from './backoff.ts'

test('doubles from the base, within half of it, and never above the maximum', async () => {
  const rng = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true })
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 2_000 }), rng, (failures, random) => {
      const pause = retryDelayMs({ baseMs: 10, maxMs: 1_000 }, failures, () => random)
      const full = Math.min(1_000, 10 * 2 ** (failures - 1))
      expect(pause).toBeGreaterThanOrEqual(full / 2)
      expect(pause).toBeLessThanOrEqual(full)
    }),
  )
  expect(retryDelayMs({ baseMs: 10, maxMs: 1_000 }, 0, () => 1)).toBe(0)
})
