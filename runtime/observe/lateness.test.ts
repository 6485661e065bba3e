import { setTimeout as delay } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { Lateness } from './lateness.ts'

test('reports a blocked event loop, during the block and afterwards', async () => {
  const now = () => performance.now()
  const lateness = new Lateness(now)
  try {
    const until = now() + 1_200
    while (now() < until);
    expect(lateness.worstMs).toBeGreaterThan(650)
    await delay(20)
    expect(lateness.worstMs).toBeGreaterThan(650)
  } finally {
    lateness.stop()
  }
})

test('forgets a pause after five seconds, also when every later tick is late', () => {
  vi.useFakeTimers()
  let waitMs = 20_000
  const lateness = new Lateness(Date.now, handle => setTimeout(handle, waitMs))
  try {
    vi.advanceTimersByTime(20_000)
    waitMs = 200
    vi.advanceTimersByTime(5_000)
    expect(lateness.worstMs).toBe(20_000)
    vi.advanceTimersByTime(600)
    expect(lateness.worstMs).toBe(200)
  } finally {
    lateness.stop()
    vi.useRealTimers()
  }
})
