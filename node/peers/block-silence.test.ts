import { expect, test } from 'vitest'
import { BlockSilence } from './block-silence.ts'

test.each([
  { own: 0, blockIntervalMs: 2_000, seconds: 16 },
  { own: 0, blockIntervalMs: 100, seconds: 8 },
  { own: 50, blockIntervalMs: 2_000, seconds: 32 },
  { own: 100, blockIntervalMs: 2_000, seconds: undefined },
])(
  'with $own % of the weight and blocks every $blockIntervalMs ms, waits $seconds s',
  ({ own, blockIntervalMs, seconds }) => {
    const validators = [
      { publicKey: 'own', weight: own },
      { publicKey: 'other', weight: 100 - own },
    ]
    const silence = new BlockSilence({ validators, blockIntervalMs }, -5_000)
    silence.received(0)
    silence.produced('own')
    expect([...Array(1_000).keys()].find(second => silence.isTooLong(1_000 * second))).toBe(seconds)
  },
)
