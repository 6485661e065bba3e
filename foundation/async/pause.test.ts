import { expect, test } from 'vitest'
import { pause } from './pause.ts'

test('waits for the given time', async () => {
  const began = performance.now()
  await pause(30)
  expect(performance.now() - began).toBeGreaterThan(28)
})

test('ends without an error when the signal aborts, before the wait or during it', async () => {
  const began = performance.now()
  await pause(60_000, AbortSignal.timeout(10))
  await pause(60_000, AbortSignal.abort())
  expect(performance.now() - began).toBeLessThan(10_000)
})
