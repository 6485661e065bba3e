// The expected values are those of scipy.stats.

import { expect, test } from 'vitest'
import { poissonAtLeast, poissonAtMost, ratioTest, studentAbove } from './significance.ts'

const expectNear = (value: number, expected: number): void => expect(value / expected).toBeCloseTo(1, 4)

test.each([
  [0, 18, 1.522998e-8, 1],
  [2, 10, 0.002769396, 0.9995006],
  [21, 10, 0.9993003, 0.001588261],
  [35, 10, 1, 6.060324e-10],
  [850, 1_000, 6.235662e-7, 0.9999995],
  [5_000, 5_000, 0.5037612, 0.5018806],
])('the tails of %i events of a Poisson process with the mean %i', (count, mean, atMost, atLeast) => {
  expectNear(poissonAtMost(count, mean), atMost)
  expectNear(poissonAtLeast(count, mean), atLeast)
})

test.each([
  [1, 1, 0.25],
  [1_000, 1, 0.0003183098],
  [3, 2, 0.04773298],
  [-1, 3, 0.8044989],
  [100, 3, 1.102261e-6],
  [10, 10, 7.947766e-7],
  [7, 21, 3.266487e-7],
  [5, 500, 3.973208e-7],
])("the tail of Student's t above %d with %i degrees of freedom", (t, degrees, p) =>
  expectNear(studentAbove(t, degrees), p),
)

const before = [900, 1_100, 1_000, 950]
const after = [1_700, 1_900, 2_100, 1_500, 1_800]

test('the test of a ratio is the t-test of its logarithm', () => {
  expectNear(ratioTest(1_800 / 987.5, before, after), 4.008549e-5)
  expectNear(ratioTest(1.2, after), 0.01522475)
})

test('it shows nothing for a ratio up to 1, or with too few times', () =>
  expect([
    ratioTest(1, after),
    ratioTest(Number.NaN, after),
    ratioTest(9, [1_000], [1_800]),
    ratioTest(9, [0, 0]),
  ]).toEqual([1, 1, 1, 1]))
