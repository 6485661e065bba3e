import { expect, test } from 'vitest'
import { pageStarts } from '../../journal/record.ts'
import { countRefusals, readOldBlocks } from './history.ts'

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
  ['an error for its oldest blocks', height => height > 50, true, 20, 'no block from 1'],
  ['an error for all but its newest blocks', height => height > 95, true, 1, 'no block from 1'],
  ['none of some blocks in the middle', height => height < 45 || height > 50, false, 94, undefined],
  ['an error for some blocks in the middle', height => height < 45 || height > 50, true, 60, 'no block from 41'],
  ['no block', () => false, false, 0, undefined],
])('reads the history of a node that serves %s', async (_, has, refuses, count, problem) => {
  const blocks = async (from: number, limit: number) => {
    const heights = Array.from({ length: limit }, (_, index) => from + index)
    if (refuses && !heights.every(has)) throw new Error(`no block from ${from}`)
    return heights.filter(has).map(height => ({ height, hash: `${height}`, parent: `${height - 1}` }))
  }
  const reading = await readOldBlocks({ blocks }, 100, new AbortController().signal)
  expect([reading.blocks.length, reading.problem]).toEqual([count, problem])
})

test('reads all blocks of a node that needs a second for each', async () => {
  const blocks = async (from: number, limit: number, { timeoutMs = 0 }: { readonly timeoutMs?: number }) => {
    if (limit * 1_000 > timeoutMs) throw new Error('timeout')
    return Array.from({ length: limit }, (_, index) => ({ height: from + index, hash: 'h', parent: 'p' }))
  }
  const reading = await readOldBlocks({ blocks }, 100, new AbortController().signal)
  expect(reading.blocks.map(({ height }) => height)).toEqual(Array.from({ length: 100 }, (_, index) => index + 1))
})

test('counts the readings of each node that were refused in a row', () => {
  const reading = (node: string, problem?: string) => ({
    node,
    at: 0,
    blocks: [],
    problem,
    ...(problem === 'busy' && { refusals: 1 }),
  })
  const first = countRefusals([reading('a', 'busy'), reading('b', 'busy'), reading('c')], [])
  const second = countRefusals([reading('c', 'busy'), reading('b', 'timeout'), reading('a', 'busy')], first)
  expect(second.map(({ refusals }) => refusals)).toEqual([1, undefined, 2])
})
