import { expect, test } from 'vitest'
import { clockShown } from './client-times.ts'

const now = Date.parse('2026-03-01T23:59:59.500Z')

test.each([
  ['ahead by the offset', 29_990, 1, 30_000, 'skewed'],
  ['the true time', -10, 1, 30_000, 'unskewed'],
  ['behind by a small offset', -110, 1, -100, 'skewed'],
  ['too new for a clock that is behind', -10, 1, -100, 'unskewed'],
  ['a whole second that fits both clocks', -500, 1_000, 200, undefined],
  ['the time of something else', 12_000, 1, 30_000, undefined],
])('a time that is %s', (_, aheadMs, stepMs, offsetMs, expected) => {
  expect(clockShown({ time: now + aheadMs, stepMs, from: now, to: now }, offsetMs)).toBe(expected)
})
