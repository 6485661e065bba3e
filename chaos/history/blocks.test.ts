import { expect, test } from 'vitest'
import { historyWith } from '../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { blockGaps, keptBlocks } from './blocks.ts'

test('an old block without a time that a node syncs late does not hide the gaps of the later blocks', () => {
  const sound = historyWith()
  const old = keptBlocks(sound).find(({ notBefore }) => notBefore === Number.NEGATIVE_INFINITY)!
  const known = new Map(sound.blocks.known).set(old.hash, { ...old, madeAt: times.done })
  const time = { from: 0, to: times.done }
  expect(Math.max(...blockGaps(sound, time))).toBeGreaterThan(0)
  expect(blockGaps({ ...sound, blocks: { ...sound.blocks, known } }, time)).toEqual(blockGaps(sound, time))
})
