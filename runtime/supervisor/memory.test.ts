import { expect, test } from 'vitest'
import { isLimitOutOfReach, wasKilledBelowLimit } from './memory.ts'

test.each([
  ['a leak up to the limit', { peak: 100, available: 900 }, false, false],
  ['a machine that another program had filled for a moment', { peak: 40, available: 900 }, false, true],
  ['a full machine, after cached files have reached the limit', { peak: 100, available: 30 }, true, true],
  ['a kernel that keeps no peak', { peak: Number.NaN, available: 900 }, false, false],
])('tells the limit from the machine for %s', (_, figures, isOutOfReach, isBelow) => {
  const memory = { limit: 100, used: 10, ...figures }
  expect(isLimitOutOfReach(memory)).toBe(isOutOfReach)
  expect(wasKilledBelowLimit(memory)).toBe(isBelow)
})
