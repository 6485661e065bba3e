import { expect, test } from 'vitest'
import { historyWith } from '../../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { blockGaps, keptBlocks } from './blocks.ts'

test('an old block without a time that a node syncs late does not hide the gaps of the later blocks', () => {
  const sound = historyWith()
  const [old] = keptBlocks(sound)
  const gapsWith = (madeAt: number): number[] => {
    const known = new Map(sound.blocks.known).set(old!.hash, { ...old!, notBefore: -Infinity, madeAt })
    return blockGaps({ ...sound, blocks: { ...sound.blocks, known } }, { from: 0, to: times.done })
  }
  expect(Math.max(...gapsWith(old!.madeAt))).toBeGreaterThan(0)
  expect(gapsWith(times.done)).toEqual(gapsWith(old!.madeAt))
})
