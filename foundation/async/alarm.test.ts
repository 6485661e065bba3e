import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { alarmAt } from './alarm.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const DAY_MS = 24 * 3_600_000

test.each([0.5, 1, 30, 60])('calls once after %d days, also when that exceeds the longest timer', days => {
  const act = vi.fn()
  alarmAt(Date.now() + days * DAY_MS, act)
  vi.advanceTimersByTime(days * DAY_MS - 1)
  expect(act).not.toHaveBeenCalled()
  vi.advanceTimersByTime(1)
  expect(act).toHaveBeenCalledOnce()
  vi.advanceTimersByTime(DAY_MS)
  expect(act).toHaveBeenCalledOnce()
})

test('notices within a minute that the clock was set forward', () => {
  const act = vi.fn()
  alarmAt(Date.now() + DAY_MS, act)
  vi.setSystemTime(Date.now() + 2 * DAY_MS)
  vi.advanceTimersByTime(60_000)
  expect(act).toHaveBeenCalledOnce()
})

test('can be cancelled', () => {
  const act = vi.fn()
  const off = alarmAt(Date.now() + DAY_MS, act)
  vi.advanceTimersByTime(DAY_MS / 2)
  off()
  vi.advanceTimersByTime(DAY_MS)
  expect(act).not.toHaveBeenCalled()
})
