import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { unlessAborted } from './unless-aborted.ts'

test('work that fails after an earlier abort leaves no unhandled rejection', async () => {
  const work = Promise.withResolvers()
  const onUnhandled = vi.fn()
  process.on('unhandledRejection', onUnhandled)
  onTestFinished(() => void process.off('unhandledRejection', onUnhandled))
  await expect(unlessAborted(work.promise, AbortSignal.abort('stopped'))).rejects.toBe('stopped')
  work.reject(new Error('late'))
  await setImmediate()
  expect(onUnhandled).not.toHaveBeenCalled()
})
