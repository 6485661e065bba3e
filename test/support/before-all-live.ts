import { beforeAll } from 'vitest'
import { retryOnOverload } from '../../tools/ci/repeats.ts'

/**
 * Runs `run` before all tests of a file or group, and once more after an overloaded run, because Vitest repeats only tests.
 * Start the testnet in a `beforeAll` before it, or stop it in `run`.
 */
export function beforeAllLive(run: () => Promise<unknown>, timeoutMs?: number): void {
  // biome-ignore lint/correctness/noEmptyPattern: Vitest reads the fixtures from this pattern
  beforeAll(async ({}, group) => {
    await run().catch(async (error: Error) => {
      if (!retryOnOverload.condition.test(error.message)) throw error
      group.meta.repeatedAfter = error.message
      await run()
    })
  }, timeoutMs)
}
