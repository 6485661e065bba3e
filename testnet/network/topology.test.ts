import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { seededRng } from '../../foundation/math/random.ts'
import { followings, peerings, type StaticShape } from './topology.ts'

const named = (count: number) => Array.from({ length: count }, (_, index) => `n-${index}`)

test.each([
  ['full', 4, { 'n-0': ['n-1', 'n-2', 'n-3'], 'n-2': ['n-0', 'n-1', 'n-3'] }],
  ['ring', 4, { 'n-0': ['n-1', 'n-3'], 'n-2': ['n-1', 'n-3'] }],
  ['star', 4, { 'n-0': ['n-1', 'n-2', 'n-3'], 'n-2': ['n-0'] }],
  ['full', 1, { 'n-0': [] }],
  ['star', 1, { 'n-0': [] }],
] as const)('%s of %d', (shape, count, expected) => {
  const peers = peerings(shape, named(count), 2, seededRng('x'))
  for (const [name, list] of Object.entries(expected)) expect(peers.get(name)).toEqual(list)
})

test('every shape is connected at any time, symmetric, without loops and the same for the same seed; random keeps its degree', async () => {
  const world = fc.record({
    shape: fc.constantFrom<StaticShape>('full', 'ring', 'star', 'random'),
    count: fc.integer({ min: 3, max: 60 }),
    wanted: fc.integer({ min: 2, max: 32 }),
    seed: fc.string(),
    /** When nodes join; the others exist from the beginning. */
    times: fc.array(fc.nat(3), { maxLength: 60 }),
  })
  await fc.assert(
    fc.property(world, ({ shape, count, wanted, seed, times }) => {
      const degree = Math.min(wanted, count - 1)
      const names = named(count)
      const joining = new Map(names.map((name, index) => [name, times[index] ?? 0]))
      const joinsAt = (name: string): number => joining.get(name)!
      const peers = peerings(shape, names, degree, seededRng(seed), joinsAt)
      expect(peerings(shape, names, degree, seededRng(seed), joinsAt)).toEqual(peers)
      for (const [name, list] of peers) {
        expect(list).not.toContain(name)
        expect(new Set(list).size).toBe(list.length)
        for (const other of list) expect(peers.get(other)).toContain(name)
        if (shape === 'random') {
          expect(list.length).toBeGreaterThanOrEqual(degree)
          expect(list.length).toBeLessThanOrEqual(Math.min(64, degree + 6))
        }
      }
      for (const time of [0, 1, 2, 3]) {
        const there = new Set(names.filter(name => joinsAt(name) <= time))
        const reached = new Set([...there].slice(0, 1))
        for (const name of reached) for (const other of peers.get(name)!) if (there.has(other)) reached.add(other)
        expect(reached.size).toBe(there.size)
      }
    }),
    { numRuns: 50 },
  )
})

test('each light node follows two full nodes, in turn', () => {
  const follow = followings(['l-0', 'l-1', 'l-2'], named(3))
  expect(Object.fromEntries(follow)).toEqual({ 'l-0': ['n-0', 'n-1'], 'l-1': ['n-2', 'n-0'], 'l-2': ['n-1', 'n-2'] })
  expect(followings(['l-0'], named(1)).get('l-0')).toEqual(['n-0'])
})
