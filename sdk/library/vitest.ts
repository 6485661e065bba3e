// `trellis/vitest`: importing it adds the matcher `toPass` to `expect`.
import { expect, type TestContext } from 'vitest'
import { type RunningTestnet, type RunVerdict, type StartOptions, start, type TestnetInput } from './index.ts'

/** This is longer than the deletion of a testnet's pods may take. */
const STOP_WITHIN_MS = 180_000

declare module 'vitest' {
  // A merged interface must repeat the parameters of Vitest's.
  interface Matchers<R extends void | Promise<void> = void | Promise<void>, T = unknown> {
    /**
     * Expects the verdict `passed`, and otherwise prints what happened. `not.toPass()` expects `failed`: an
     * inconclusive run proves nothing, so it satisfies neither.
     *
     * @example
     * expect(await run('experiment.yaml', { on: 'testnet.yaml', simulated: true })).toPass()
     */
    toPass(): R
  }
}

expect.extend({
  toPass(verdict: RunVerdict) {
    if (!Array.isArray(verdict?.findings))
      throw new TypeError('toPass expects a verdict of Trellis; if this is a promise, await it')
    const { isNot } = this
    return {
      pass: isNot ? verdict.result !== 'failed' : verdict.result === 'passed',
      message: () => `${verdict}\nexpected ${verdict.experiment} on ${verdict.testnet} to ${isNot ? 'fail' : 'pass'}`,
    }
  },
})

/**
 * Starts a testnet that stops when the test of this context ends. With `keep: 'on-failure'`, any failure of the test
 * keeps it running.
 *
 * @example
 * const net = await startInTest(context, 'testnet.yaml', { keep: 'on-failure' })
 * await net.until({ height: 3 })
 */
export async function startInTest(
  context: TestContext,
  testnet: TestnetInput,
  options: StartOptions = {},
): Promise<RunningTestnet> {
  const ended = new AbortController()
  let starting: Promise<RunningTestnet> | undefined
  // This is registered before the start, so that a test that times out during the start leaves nothing behind.
  context.onTestFinished(async ({ task }) => {
    ended.abort()
    const net = await starting?.catch(() => undefined)
    // The test may have stopped it already.
    if (options.keep === 'on-failure' && task.result?.state === 'fail') await net?.keep().catch(() => {})
    await net?.stop()
  }, STOP_WITHIN_MS)
  const signal = options.signal ? AbortSignal.any([ended.signal, options.signal]) : ended.signal
  starting = start(testnet, { ...options, signal })
  return await starting
}
