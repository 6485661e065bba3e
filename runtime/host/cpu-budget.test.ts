import { expect, test } from 'vitest'
import { MAX_STOP_MS, nextBudgetMs, nextPollMs } from './cpu-budget.ts'

/** Runs processes that want `wantedCores` for a minute. Their use is reported in ticks of 10 ms, as by Linux. */
function limited(milliCores: number, wantedCores: number) {
  let budgetMs = 0
  let usedMs = 0
  let stoppedMs = 0
  let stopMs = 0
  let longestStopMs = 0
  for (let now = 0; now < 60_000;) {
    const ms = nextPollMs(budgetMs, milliCores, 8)
    const before = Math.floor(usedMs / 10)
    stopMs = budgetMs < 0 ? stopMs + ms : 0
    longestStopMs = Math.max(longestStopMs, stopMs)
    if (budgetMs < 0) stoppedMs += ms
    else usedMs += wantedCores * ms
    budgetMs = nextBudgetMs(budgetMs, milliCores, ms, 10 * (Math.floor(usedMs / 10) - before))
    now += ms
  }
  return { milliCores: usedMs / 60, stoppedMs, longestStopMs }
}

test.each([
  [10, 1],
  [50, 1],
  [50, 8],
  [500, 1],
  [2_000, 8],
])('a limit of %im holds for processes that want %i cores', (milliCores, wantedCores) => {
  expect(limited(milliCores, wantedCores).milliCores / milliCores).toBeCloseTo(1, 1)
})

test('never stops a process that stays below the limit', () => {
  expect(limited(50, 0.02).stoppedMs).toBe(0)
})

test('forgives use that would need a very long stop', () => {
  expect(limited(10, 8).longestStopMs).toBeLessThanOrEqual(MAX_STOP_MS + 10)
})
