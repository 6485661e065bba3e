import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { compile } from '../../faults/compile.ts'
import type { Shape } from '../../faults/partition/shapes/index.ts'
import { shapes } from '../../faults/partition/shapes/index.ts'
import type { FaultAction } from '../../faults/table.ts'
import { type ConnectedNode, Connectivity, cutUnder, Reachability } from './connectivity.ts'
import type { Direction } from './grudge.ts'

const nodesOf = (count: number) =>
  Array.from({ length: count }, (_, index) => ({
    name: `n${index}`,
    group: index % 3 === 0 ? 'a' : 'b',
    role: 'miner',
    region: 'r',
  }))
const partition = (shape: Shape, direction: Direction = 'both'): FaultAction => ({
  kind: 'partition',
  shape,
  direction,
  ...(shape === 'groups' && { groups: [['a'], ['b']] }),
})
const cuts = (seed: string, count: number, actions: readonly FaultAction[], names?: readonly string[]) =>
  compile(
    {
      seed,
      faults: actions.map((action, index) => ({
        name: `f${index}`,
        atMs: 0,
        durationMs: 1,
        select: { ...(names && { names }) },
        action,
      })),
    },
    nodesOf(count),
  )
const star = (count: number): ConnectedNode[] => {
  const names = nodesOf(count).map(({ name }) => name)
  return names.map((name, index) => ({ name, peers: index === 0 ? names.slice(1) : ['n0'] }))
}

test('finds the same connected nodes as following every link', async () => {
  const action = fc
    .record({
      shape: fc.constantFrom(...shapes),
      direction: fc.constantFrom('both' as const, 'in' as const, 'out' as const),
    })
    .map(({ shape, direction }) => partition(shape, ['bridge', 'majorities-ring'].includes(shape) ? 'both' : direction))
  await fc.assert(
    fc.property(
      fc.string(),
      fc.integer({ min: 4, max: 12 }),
      fc.array(action, { maxLength: 3 }),
      fc.array(fc.nat(11), { maxLength: 3 }),
      (seed, count, list, stopped) => {
        const faults = cuts(seed, count, list)
        const names = nodesOf(count).map(({ name }) => name)
        const down = new Set(stopped.map(index => `n${index}`))
        const network = new Reachability(nodesOf(count), faults, down)
        for (const name of names) {
          const heard = new Set([name])
          for (const next of heard)
            for (const other of names)
              if (!down.has(next) && !down.has(other) && !cutUnder(faults, other, next)) heard.add(other)
          expect(network.heardBy(name)).toEqual(heard)
        }
      },
    ),
    { numRuns: 100 },
  )
})

test('finds the two halves of a thousand nodes quickly', () => {
  const sides = new Reachability(nodesOf(1_000), cuts('s', 1_000, [partition('halves')])).sides()
  expect(sides.map(({ length }) => length)).toEqual([500, 500])
  expect(sides[0]![0]).toBe('n0')
})

test('the leaves of a star reach each other through its hub only', () => {
  expect(new Reachability(star(6)).sides()).toHaveLength(1)
  expect(new Reachability(star(6), cuts('s', 6, [partition('isolate')], ['n0'])).sides()).toHaveLength(6)
  expect(new Reachability(star(6), [], new Set(['n0'])).sides()).toEqual([['n1'], ['n2'], ['n3'], ['n4'], ['n5']])
})

test('light nodes do not forward', () => {
  const nodes = [
    { name: 'a', peers: ['l'] },
    { name: 'l', role: 'light', peers: ['a', 'b'] },
    { name: 'b', peers: ['l'] },
  ]
  const network = new Reachability(nodes)
  expect([...network.heardBy('b')].sort()).toEqual(['b', 'l'])
  expect([...network.heardBy('l')].sort()).toEqual(['a', 'b', 'l'])
})

test('a message waits at a node until there is a link', () => {
  const nodes = nodesOf(4)
  // n0 and n2 are cut from n1 and n3 from 10 to 20; n2 is down until 15.
  const [halves] = cuts('s', 4, [partition('halves')])
  const network = new Connectivity(nodes, [{ fault: halves!, from: 10, to: 20 }], [{ node: 'n2', from: 0, to: 15 }])
  const reaching = (name: string, since: number, until: number) => [...network.reaching(name, since, until)].sort()
  expect(reaching('n0', 11, 12)).toEqual(['n0'])
  expect(reaching('n0', 5, 12)).toEqual(['n0', 'n1', 'n3'])
  // n2 hears after 15 of what n0 had before 10.
  expect(reaching('n2', 5, 16)).toEqual(['n0', 'n1', 'n2', 'n3'])
  expect(reaching('n2', 11, 16)).toEqual(['n0', 'n2'])
  expect(reaching('n2', 11, 25)).toEqual(['n0', 'n1', 'n2', 'n3'])
})
