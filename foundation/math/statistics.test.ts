import { expect, test } from 'vitest'
import { nearestRank } from './statistics.ts'

test.each([
  [[], [0.5], [undefined]],
  [[7], [0, 0.5, 1], [7, 7, 7]],
  [
    [4, -1, 3, 2],
    [0, 0.25, 0.5, 0.75, 1],
    [-1, -1, 2, 3, 4],
  ],
  [
    [3, 1, 2],
    [0.5, 1],
    [2, 3],
  ],
] as const)('the nearest ranks of %j at %j are %j', (values, wanted, expected) => {
  expect(wanted.map(part => nearestRank(values, part))).toEqual(expected)
})
