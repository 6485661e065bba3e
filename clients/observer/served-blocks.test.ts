import { expect, test } from 'vitest'
import type { ClientBlock } from './chain-api.ts'
import { servedBlocks } from './served-blocks.ts'

/** An API that answers with at most two blocks. */
const having = (heights: number[]) => ({
  blocks: async (from: number, to: number) =>
    heights
      .filter(height => height >= from && height <= to)
      .slice(0, 2)
      .map(height => ({ height }) as ClientBlock),
})
const heightsOf = async (api: Parameters<typeof servedBlocks>[0]) =>
  (await servedBlocks(api, 1, 5)).map(({ height }) => height)

test.each([
  ['all blocks', [1, 2, 3, 4, 5]],
  ['a hole', [1, 2, 5]],
  ['only its oldest blocks', [1, 2, 3]],
  ['no block', []],
])('a short answer is not taken for the end of a client that has %s', async (_, heights) => {
  expect(await heightsOf(having([...heights, 6]))).toEqual(heights)
})

test('a remembered block is left out when the client lacks it, but not when the request fails', async () => {
  const reread = async (block: ClientBlock) => (block.height === 2 ? undefined : block)
  expect(await heightsOf({ ...having([1, 2, 3]), reread })).toEqual([1, 3])
  await expect(heightsOf({ ...having([1]), reread: () => Promise.reject(new Error('busy')) })).rejects.toThrow('busy')
})
