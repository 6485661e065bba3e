import { expect, test } from 'vitest'
import { Chance } from './chance.ts'
import { trendOf } from './trend.ts'

const pointsOf = (values: readonly number[]) => values.map((value, at) => ({ at, value }))

test('a few outliers do not change the slope', () => {
  expect(trendOf(pointsOf([0, 2, 4, 900, 8, 10, 12, 14, 16, -500]))?.slope).toBe(2)
})

test('has no slope without two different times', () => {
  expect(trendOf([])).toBeUndefined()
  expect(trendOf([1, 2].map(value => ({ at: 5, value })))).toBeUndefined()
})

test('the interval contains the true slope in about 95 of 100 noisy series', () => {
  const chance = new Chance('trend')
  const trends = Array.from({ length: 1_000 }, () =>
    trendOf(pointsOf(Array.from({ length: 16 }, (_, at) => 3 * at + chance.wait(20)))),
  )
  const covering = trends.filter(trend => trend && trend.low <= 3 && 3 <= trend.high).length
  expect(covering).toBeGreaterThan(930)
  expect(covering).toBeLessThan(985)
})
