import { expect, test } from 'vitest'
import { readyPollMs } from './readiness.ts'

test.each([
  [0, 50],
  [2_000, 200],
  [60_000, 500],
])('a node that has been starting for %i ms is asked again after %i ms', (startingForMs, pauseMs) => {
  expect(readyPollMs(startingForMs)).toBe(pauseMs)
})
