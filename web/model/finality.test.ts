import { expect, test } from 'vitest'
import { finalityStillMs } from './finality.ts'

/** One sample a second: finality advances every 4 s for `steps` steps, and then stands still for `stillSeconds`. */
const history = (steps: number, stillSeconds: number) =>
  Array.from({ length: 4 * steps + stillSeconds + 1 }, (_, second) => ({
    at: 1_000 * second,
    finalized: Math.min(steps, Math.floor(second / 4)),
  }))
const finalizing = (code: string) => [{ name: 'Finalizing', holds: code === 'Finalizing', code, reason: '' }]

test.each([
  ['a usual pause', history(5, 8), finalizing('Finalizing'), undefined],
  ['a pause of three steps', history(5, 12), finalizing('Finalizing'), 12_000],
  ['a slow chain whose steps were not seen yet', history(1, 200), finalizing('Finalizing'), undefined],
  ['a page that was opened while finality lags', history(0, 6), finalizing('FinalityLags'), 6_000],
  ['finality that lags but advances', history(5, 3), finalizing('FinalityLags'), undefined],
  ['a chain without finality', history(0, 60), [], undefined],
])('%s', (_, samples, conditions, stillMs) => expect(finalityStillMs(samples, conditions)).toBe(stillMs))
