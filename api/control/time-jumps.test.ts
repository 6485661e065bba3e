import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { aheadMsAt, mergeJumps, trueTimeOf } from './time-jumps.ts'

const first = { at: 1_000, byMs: 50_000 }
const second = { at: 9_000, byMs: 200 }

test('a jump that several nodes report counts once, and two jumps add up', () => {
  const jumps = mergeJumps([second], undefined, [first, second])
  expect(jumps).toEqual([first, second])
  expect([999, 1_000, 9_000].map(at => aheadMsAt(jumps, at))).toEqual([0, 50_000, 50_200])
})

test('the time of the chain leads back to the true time', async () => {
  const jump = fc.record({ at: fc.integer({ min: 1, max: 1_000 }), byMs: fc.integer({ min: 1, max: 100_000 }) })
  await fc.assert(
    fc.property(fc.array(jump), fc.nat(2_000), (some, at) => {
      const jumps = mergeJumps(some)
      expect(trueTimeOf(jumps, at + aheadMsAt(jumps, at))).toBe(at)
    }),
  )
})

test('a clock that is a little off at a jump stays a little off', () => {
  expect(trueTimeOf([first], 1_300)).toBe(1_300)
  expect(trueTimeOf([first], 50_700)).toBe(700)
})
