import { expect, test } from 'vitest'
import { blockIntervalIn } from './findings.ts'

test.each<[string, number[], number | undefined]>([
  ['regular blocks', [0, 2, 4, 6, 8, 10], 2_000],
  ['a pause at the start', [0, 40, 45, 50, 55, 60], 5_000],
  ['blocks that share a second', Array.from({ length: 21 }, (_, index) => Math.floor(index / 2)), 500],
  ['too few blocks', [0, 5, 10], undefined],
  ['too short a time', [0, 1, 2, 3, 4, 5], undefined],
])('the interval of %s', (_, seconds, expected) => {
  expect(blockIntervalIn(seconds.map(each => each * 1_000))).toBe(expected)
})
