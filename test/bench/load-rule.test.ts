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
  { blocks: 'at even intervals', gapsMs: [1_000], sustained: 200 },
  { blocks: 'of a lottery', gapsMs: [100, 4_000, 300, 200, 400], sustained: 200 },
  { blocks: 'that are too rare', gapsMs: [5_000], sustained: 0 },
])('a chain with a limit of 250 and blocks $blocks sustains $sustained', async ({ gapsMs, sustained }) => {
  expect(await highestSustained([100, 200, 300, 400], chainOf(gapsMs, 250), () => {})).toBe(sustained)
})

test('a chain that falls behind slowly counts with what it commits', async () => {
  expect(await highestSustained([200, 260], chainOf([1_000], 250), () => {})).toBe(250)
})

test('reports a step that throws and goes on, until two fail in a row', async () => {
  const lines: string[] = []
  const offer = (rate: number) => (rate === 200 ? chainOf([1_000], 250)(rate) : Promise.reject(new Error('no answer')))
  expect(await highestSustained([100, 200, 300, 400, 500], offer, line => lines.push(line))).toBe(200)
  expect(lines).toHaveLength(4)
  expect(lines[0]).toBe('100 tx/s failed: no answer')
})
