import { expect, test } from 'vitest'
import { pageStarts, readOldBlocks } from './history.ts'

test.each([
  [1, [1]],
  [40, [1]],
  [41, [1, 41]],
  [160, [1, 41, 81, 121]],
  [1_000, [1, 321, 641, 961]],
])('the history of %i blocks is read from the heights %j', (top, starts) => {
  expect(pageStarts(top)).toEqual(starts)
})

test.each<[string, (height: number) => boolean, boolean, number, string | undefined]>([
  ['all blocks', () => true, false, 100, undefined],
  ['none of its oldest blocks', height => height > 50, false, 50, undefined],
  ['an error for its oldest blocks', height => height > 50, true, 20, undefined],
  ['an error for all but its newest blocks', height => height > 95, true, 1, undefined],
  [
    'none of some blocks in the middle',
    height => height < 45 || height > 50,
    false,
    74,
    'it does not serve its block 45',
  ],
  ['an error for some blocks in the middle', height => height < 45 || height > 50, true, 40, 'no such block'],
  ['no block', () => false, false, 0, 'it does not serve its block 100'],
])('reads the history of a node that serves %s', async (_, has, refuses, count, problem) => {
  const blocks = async (from: number, limit: number) => {
    const heights = Array.from({ length: limit }, (_, index) => from + index)
    if (refuses && !heights.every(has)) throw new Error('no such block')
    return heights.filter(has).map(height => ({ height, hash: `${height}`, parent: `${height - 1}` }))
  }
  const reading = await readOldBlocks({ blocks }, 100, new AbortController().signal)
  expect([reading.blocks.length, reading.problem]).toEqual([count, problem])
})

/** Serves the blocks of a chain that skips every fifth height. */
const withGaps = (has: (height: number) => boolean) => ({
  blocks: async (from: number, limit: number) =>
    Array.from({ length: limit }, (_, index) => from + index)
      .filter(height => height % 5 > 0 && has(height))
      .map(height => ({ height, hash: `${height}`, parent: `${height - (height % 5 === 1 ? 2 : 1)}` })),
})

test.each<[string, (height: number) => boolean, string | undefined]>([
  ['all blocks', () => true, undefined],
  ['all but one beside a gap', height => height !== 46, 'it does not serve the parent of its block 47'],
])('tells a gap from a missing block at a node that serves %s', async (_, has, problem) => {
  expect((await readOldBlocks(withGaps(has), 99, new AbortController().signal)).problem).toBe(problem)
})

test('an error for the oldest blocks is not taken for pruning where the chain does not prune', async () => {
  const { blocks } = withGaps(() => true)
  const client = {
    blocks: (from: number, limit: number) => (from === 1 ? Promise.reject(new Error('busy')) : blocks(from, limit)),
  }
  expect((await readOldBlocks(client, 99, new AbortController().signal, { prunes: false })).problem).toBe('busy')
})
