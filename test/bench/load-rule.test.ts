import { expect, test } from 'vitest'
import { highestSustained, LOAD_MS, type LoadedBlock } from './load-rule.ts'

/** A chain whose blocks follow each other after these gaps, in turn, and that commits at most `limit` transactions a second. */
const chainOf = (gapsMs: readonly number[], limit: number) => async (rate: number) => {
  const blocks: LoadedBlock[] = []
  for (let atMs = 0; atMs < LOAD_MS; atMs += gapsMs[blocks.length % gapsMs.length]!)
    blocks.push({ atMs, committed: (Math.min(rate, limit) * atMs) / 1_000 })
  return blocks
}

test.each([
  { blocks: 'at even intervals', gapsMs: [1_000], limit: 250 },
  { blocks: 'at even intervals', gapsMs: [1_000], limit: 5_300 },
  { blocks: 'of a lottery', gapsMs: [100, 4_000, 300, 200, 400], limit: 730 },
])('finds the limit of $limit of a chain with blocks $blocks', async ({ gapsMs, limit }) => {
  const found = await highestSustained(chainOf(gapsMs, limit), () => {})
  expect(found).toBeGreaterThan(0.9 * limit)
  expect(found).toBeLessThanOrEqual(limit)
})

test('a chain whose blocks are too rare gets an error, and no figure', () =>
  expect(highestSustained(chainOf([5_000], 250), () => {})).rejects.toThrow('does not even sustain'))

test('reports a step that throws, and tries its rate once more', async () => {
  const lines: string[] = []
  const offer = (rate: number) => (lines[0] ? chainOf([1_000], 2_000)(rate) : Promise.reject(new Error('no answer')))
  expect(await highestSustained(offer, line => lines.push(line))).toBe(2_000)
  expect(lines[0]).toBe('1000 tx/s failed: no answer')
})
