import { expect, test } from 'vitest'
import { type BlockInterval, blockIntervalIn } from './findings.ts'

test.each<[string, number[], BlockInterval | undefined]>([
  ['regular blocks', [0, 2, 4, 6, 8, 10], { ms: 2_000, isEven: true }],
  ['a pause at the start', [0, 40, 45, 50, 55, 60], { ms: 5_000, isEven: true }],
  ['a busy start', [0, 5, 8, 14, 16, 18], { ms: 3_600, isEven: false }],
  ['the same a little later', [0, 5, 8, 14, 16, 18, 20, 22, 24], { ms: 2_000, isEven: true }],
  [
    'blocks that share a second',
    Array.from({ length: 21 }, (_, index) => Math.floor(index / 2)),
    { ms: 500, isEven: true },
  ],
  ['too few blocks', [0, 5, 10], undefined],
  ['too short a time', [0, 1, 2, 3, 4, 5], undefined],
])('the interval of %s', (_, seconds, expected) => {
  expect(blockIntervalIn(seconds.map(each => each * 1_000))).toEqual(expected)
})
