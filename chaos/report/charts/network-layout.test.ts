import { expect, test } from 'vitest'
import { networkLayout } from './network-layout.ts'

test.each([
  [1, 1, 960, 340],
  [7, 2, 336, 380],
  [50, 3, 336, 380],
  [64, 64, 336, 380],
  [1_000, 1, 780, 410],
  [1_000, 5, 1_040, 540],
])('%i nodes in %i regions fit %i x %i pixels without touching', (count, regions, width, height) => {
  const all = Array.from({ length: count }, (_, index) => ({ name: `n${index}`, region: `r${index % regions}` }))
  const { nodes, nodeRadius } = networkLayout(all, width, height)
  const spots = [...nodes.values()]
  expect(nodeRadius).toBeGreaterThan(1)
  expect(spots.filter(({ x, y }) => Math.min(x, y, width - x, height - y) >= nodeRadius)).toHaveLength(count)
  expect(spots.filter(a => spots.some(b => a !== b && Math.hypot(a.x - b.x, a.y - b.y) < 2 * nodeRadius))).toEqual([])
})
