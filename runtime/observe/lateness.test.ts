import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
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
    expect(lateness.worstSince(now())).toBeLessThan(650)
  } finally {
    lateness.stop()
  }
})
