import { expect, test } from 'vitest'
import { CALM_INTERVAL_MS, EAGER_INTERVAL_MS, SearchPace } from './search-pace.ts'

const middle = () => 0.5

/** Seconds at which searches are due, looked at each second. */
function searches(pace: SearchPace, from: number, to: number, eager = true): number[] {
  const times = []
  for (let second = from; second <= to; second++) if (pace.due(second * 1_000, eager, middle)) times.push(second)
  return times
}

test('searches without results become as rare as those of a node with enough peers', () => {
  expect(searches(new SearchPace(), 0, 100)).toEqual([0, 2, 6, 14, 30, 60, 90])
  expect(searches(new SearchPace(), 0, 100, false)).toEqual([0, 30, 60, 90])
})

test('a new peer makes the next search immediate, and one that returns does not', () => {
  const pace = new SearchPace()
  searches(pace, 0, 60)
  pace.hasten(61_000, 'new')
  expect(searches(pace, 60, 75)).toEqual([61, 63, 67, 75])
  pace.hasten(76_000, 'new')
  expect(searches(pace, 76, 85)).toEqual([])
})

test('nodes that start together do not search together', () => {
  const [early, late] = [0, 0.999].map(draw => {
    const pace = new SearchPace()
    pace.due(0, true, () => draw)
    for (let now = 0; ; now += 10) if (pace.due(now, true, middle)) return now
  })
  expect(early).toBeGreaterThanOrEqual(0.75 * EAGER_INTERVAL_MS)
  expect(late).toBeGreaterThan(early! + 0.4 * EAGER_INTERVAL_MS)
  expect(late).toBeLessThan(CALM_INTERVAL_MS)
})
