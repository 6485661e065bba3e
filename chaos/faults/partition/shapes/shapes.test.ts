import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { seededRng } from '../../../../foundation/math/random.ts'
import { directions, drops, type Grudge } from '../../../model/network/grudge.ts'
import type { SelectableNode } from '../../../model/select.ts'
import { halves, randomHalves } from './halves.ts'
import type { PartitionAction } from './index.ts'
import { cutOf, shapes } from './index.ts'
import { minoritySize } from './minority.ts'

const nodesOf = (count: number): SelectableNode[] =>
  Array.from({ length: count }, (_, index) => ({
    name: `n${index}`,
    group: index % 3 === 0 ? 'a' : 'b',
    role: 'miner',
    region: 'r',
  }))
const names = (nodes: readonly SelectableNode[]): string[] => nodes.map(({ name }) => name)
const shape = (name: PartitionAction['shape'], direction: PartitionAction['direction'] = 'both'): PartitionAction => ({
  kind: 'partition',
  shape: name,
  direction,
  ...(name === 'groups' && { groups: [['a'], ['b']] }),
})
const cut = (
  name: PartitionAction['shape'],
  count: number,
  seed: string,
  direction: PartitionAction['direction'] = 'both',
): Grudge => cutOf(shape(name, direction), nodesOf(count), nodesOf(count), seededRng(seed)).grudge
const heardBy = (grudge: Grudge, node: string, count: number): string[] =>
  names(nodesOf(count)).filter(other => !drops(grudge, other, node))
const pairsOf = (count: number): (readonly [string, string])[] => {
  const all = names(nodesOf(count))
  return all.flatMap(a => all.map(b => [a, b] as const))
}

const count = fc.integer({ min: 4, max: 40 })
const seed = fc.string()

describe('every shape', () => {
  test.each(shapes)(
    '%s in both directions is symmetric, cuts no node from itself and derives from the seed',
    async name => {
      await fc.assert(
        fc.property(count, seed, (n, s) => {
          const grudge = cut(name, n, s)
          expect(names(nodesOf(n)).filter(a => drops(grudge, a, a))).toEqual([])
          expect(pairsOf(n).filter(([a, b]) => drops(grudge, a, b) !== drops(grudge, b, a))).toEqual([])
          expect(cut(name, n, s)).toEqual(grudge)
          expect([...grudge.values()].some(set => set.size > 0)).toBe(true)
        }),
        { numRuns: 30 },
      )
    },
  )

  test.each(['halves', 'random-halves', 'isolate', 'minority-third', 'groups'] as const)(
    '%s: in and out are the two one-way parts of both',
    async name => {
      await fc.assert(
        fc.property(count, seed, (n, s) => {
          const [both, inward, outward] = directions.map(direction => cut(name, n, s, direction))
          const wrong = pairsOf(n).filter(([a, b]) => {
            const isIn = drops(inward!, a, b)
            const isOut = drops(outward!, a, b)
            return (isIn || isOut) !== drops(both!, a, b) || (isIn && isOut) || isIn !== drops(outward!, b, a)
          })
          expect(wrong).toEqual([])
        }),
        { numRuns: 20 },
      )
    },
  )
})

test('halves differ by at most one node and divide each group as evenly', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 99 }), seed, (n, s) => {
      const all = names(nodesOf(n))
      for (const [left, right] of [halves(all), randomHalves(all, seededRng(s))]) {
        expect(Math.abs(left!.length - right!.length)).toBeLessThanOrEqual(1)
        expect([...left!, ...right!].sort()).toEqual([...all].sort())
      }
    }),
  )
  expect(halves(['bootstrap-0', 'miner-0', 'miner-1', 'miner-2', 'miner-3', 'load-0'])).toEqual([
    ['bootstrap-0', 'miner-1', 'miner-3'],
    ['miner-0', 'miner-2', 'load-0'],
  ])
})

test('bridge: one node hears all nodes, the others only their half and the bridge', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 3, max: 40 }), seed, (n, s) => {
      const grudge = cut('bridge', n, s)
      const heard = new Map(names(nodesOf(n)).map(name => [name, heardBy(grudge, name, n).length]))
      const bridges = [...heard].filter(([, total]) => total === n)
      expect(bridges).toHaveLength(1)
      const sizes = new Set([...heard].filter(([name]) => name !== bridges[0]![0]).map(([, total]) => total))
      for (const size of sizes) expect([Math.floor(n / 2) + 1, n - Math.floor(n / 2)]).toContain(size)
    }),
  )
})

test('majorities-ring: each node hears a majority, no two the same, and some links are cut', async () => {
  await fc.assert(
    fc.property(count, seed, (n, s) => {
      const grudge = cut('majorities-ring', n, s)
      const majorities = names(nodesOf(n)).map(name => heardBy(grudge, name, n))
      for (const heard of majorities) expect(heard.length).toBeGreaterThan(n / 2)
      expect(new Set(majorities.map(heard => heard.sort().join())).size).toBe(n)
    }),
    { numRuns: 50 },
  )
  // Five nodes: each loses exactly two, as in Jepsen's example.
  expect([...cut('majorities-ring', 5, 's').values()].map(set => set.size)).toEqual([2, 2, 2, 2, 2])
})

test('isolate and minority-third', () => {
  expect([1, 3, 4, 6, 7, 9, 10, 100].map(minoritySize)).toEqual([0, 0, 1, 1, 2, 2, 3, 33])
  const grudge = cut('minority-third', 8, 's')
  expect([...grudge.values()].map(set => set.size).sort()).toEqual([2, 2, 2, 2, 2, 2, 6, 6])
  const all = nodesOf(5)
  const one = cutOf(shape('isolate'), [all[2]!], all, seededRng('s')).grudge
  expect(heardBy(one, 'n2', 5)).toEqual(['n2'])
  expect(heardBy(one, 'n0', 5)).toEqual(['n0', 'n1', 'n3', 'n4'])
  const deaf = cutOf(shape('isolate', 'in'), [all[2]!], all, seededRng('s')).grudge
  expect(heardBy(deaf, 'n2', 5)).toEqual(['n2'])
  expect(heardBy(deaf, 'n0', 5)).toEqual(['n0', 'n1', 'n2', 'n3', 'n4'])
})
