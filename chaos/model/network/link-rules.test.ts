import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { seededRng } from '../../../foundation/math/random.ts'
import { compile } from '../../faults/compile.ts'
import type { FaultAction } from '../../faults/table.ts'
import type { Select } from '../select.ts'
import { selectNodes } from '../select.ts'
import { plannedOutages, plannedSpan } from '../timeline.ts'
import type { ExperimentFault } from '../values.ts'
import { Reachability } from './connectivity.ts'
import { endOf, lengthOf, linkBetween, linkUnder, rowsOf } from './link-rules.ts'

const nodes = ['a', 'b', 'c', 'd'].map((name, index) => ({
  name,
  group: index < 2 ? 'left' : 'right',
  role: index === 0 ? 'bootstrap' : 'miner',
  region: index % 2 === 0 ? 'eu' : 'us',
}))
const peers = nodes.map(({ name }, index) => ({ name, host: `127.0.0.${index + 2}`, peerId: `id-${name}` }))
const fault = (
  name: string,
  action: FaultAction,
  select: Select = {},
  atMs = 0,
  durationMs = 1_000,
): ExperimentFault => ({ name, atMs, durationMs, select, action })
const cut: FaultAction = { kind: 'partition', shape: 'groups', direction: 'both', groups: [['left'], ['right']] }
const slow: FaultAction = { kind: 'latency', delayMs: 50, jitterMs: 0, correlation: 0 }

test('the link rules do not depend on the order of the faults', () => {
  const faults = compile(
    {
      seed: 's',
      faults: [
        fault('cut', cut),
        fault('slow', slow),
        fault('thin', { kind: 'bandwidth', rate: 1_000 }, { names: ['a'] }),
      ],
    },
    nodes,
  )
  for (const from of nodes) {
    for (const to of nodes)
      expect(linkBetween(faults, from.name, to.name)).toEqual(linkBetween([...faults].reverse(), from.name, to.name))
  }
  expect(linkBetween(faults, 'a', 'c')).toEqual({ drop: true, delayMs: 50, rate: 1_000 })
  expect(linkBetween(faults, 'c', 'd')).toEqual({ drop: false, delayMs: 50 })
  expect(linkBetween(faults, 'a', 'a')).toEqual({ drop: false })
})

test('drops are in the rows of both ends, latency in the sender’s only, and equal links share a class', () => {
  const [dropped, delayed] = compile(
    { seed: 's', faults: [fault('cut', cut), fault('slow', slow, { names: ['a'] })] },
    nodes,
  )
  const rows = rowsOf(dropped!, peers, 'x.cut', 5_000)
  expect([...rows.keys()]).toEqual(['a', 'b', 'c', 'd'])
  expect(rows.get('a')).toEqual({
    id: 'x.cut',
    endsAt: 5_000,
    classes: [
      { direction: 'out', link: { drop: true }, peers: [peers[2], peers[3]] },
      { direction: 'in', link: { drop: true }, peers: [peers[2], peers[3]] },
    ],
  })
  const slowRows = rowsOf(delayed!, peers, 'x.slow', 5_000)
  expect(slowRows.get('a')!.classes).toEqual([
    { direction: 'out', link: { drop: false, delayMs: 50 }, peers: peers.slice(1) },
  ])
  expect(slowRows.get('b')!.classes).toEqual([
    { direction: 'out', link: { drop: false, delayMs: 50 }, peers: [peers[0]] },
  ])
})

test('a one-way cut gives the sender an out row and the receiver an in row, and nothing else', () => {
  const [oneWay] = compile({ seed: 's', faults: [fault('cut', { ...cut, direction: 'out' })] }, nodes)
  const rows = rowsOf(oneWay!, peers, 'x', 1)
  expect(rows.get('a')!.classes.map(({ direction }) => direction)).toEqual(['out'])
  expect(rows.get('c')!.classes.map(({ direction }) => direction)).toEqual(['in'])
  const network = new Reachability(nodes, [oneWay!])
  expect([...network.heardBy('a')].sort()).toEqual(['a', 'b', 'c', 'd'])
  expect([...network.heardBy('c')].sort()).toEqual(['c', 'd'])
  expect(network.sides()).toEqual([
    ['a', 'b'],
    ['c', 'd'],
  ])
})

test('rows contain exactly the links that the rules give', async () => {
  await fc.assert(
    fc.property(
      fc.string(),
      fc.constantFrom('halves', 'random-halves', 'isolate', 'minority-third', 'bridge', 'majorities-ring'),
      (seed, shape) => {
        const [compiled] = compile(
          { seed, faults: [fault('f', { kind: 'partition', shape, direction: 'both' })] },
          nodes,
        )
        const rows = rowsOf(compiled!, peers, 'x', 1)
        for (const from of nodes) {
          for (const to of nodes) {
            const listed = (holder: string, direction: string, peer: string): boolean =>
              rows
                .get(holder)
                ?.classes.some(
                  entry => entry.direction === direction && entry.peers.some(({ name }) => name === peer),
                ) ?? false
            const { drop } = linkUnder(compiled!, from.name, to.name)
            expect(listed(from.name, 'out', to.name)).toBe(drop)
            expect(listed(to.name, 'in', from.name)).toBe(drop)
          }
        }
      },
    ),
  )
})

test('adding a fault does not change the random choices of the others', () => {
  const isolate = fault('one', { kind: 'partition', shape: 'random-halves', direction: 'both' })
  const alone = compile({ seed: 's', faults: [isolate] }, nodes)[0]
  const second = compile({ seed: 's', faults: [fault('zero', slow, { count: 1 }), isolate] }, nodes)[1]
  expect(second).toEqual(alone)
})

test.each([
  [{}, ['a', 'b', 'c', 'd']],
  [{ groups: ['left'] }, ['a', 'b']],
  [{ groups: ['left'], roles: ['miner'] }, ['b']],
  [{ regions: ['us'] }, ['b', 'd']],
  [{ names: ['d', 'a'] }, ['a', 'd']],
  [{ names: ['nobody'] }, []],
] satisfies [Select, string[]][])('select %j', (select, expected) => {
  expect(selectNodes(nodes, select, seededRng('s')).map(({ name }) => name)).toEqual(expected)
})

test('a sample has the requested size, keeps the order, and depends on the seed only', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.integer({ min: 1, max: 6 }), (seed, count) => {
      const picked = selectNodes(nodes, { count }, seededRng(seed))
      expect(picked).toHaveLength(Math.min(count, 4))
      expect(picked).toEqual(nodes.filter(node => picked.includes(node)))
      expect(selectNodes(nodes, { count }, seededRng(seed))).toEqual(picked)
    }),
  )
  expect(selectNodes(nodes, { share: 0.3 }, seededRng('s'))).toHaveLength(2)
  const many = Array.from({ length: 25 }, (_, index) => ({ ...nodes[0]!, name: `n-${index}` }))
  expect(selectNodes(many, { share: 0.28 }, seededRng('s'))).toHaveLength(7)
  expect(selectNodes(nodes, { count: 1 }, seededRng('stable')).map(({ name }) => name)).toMatchInlineSnapshot(`
    [
      "b",
    ]
  `)
})

test('a staggered kill stops each target in its turn only', () => {
  const faults = compile(
    { seed: 's', faults: [fault('roll', { kind: 'kill', staggerMs: 1_000 }, { names: ['a', 'b', 'c'] }, 500, 700)] },
    nodes,
  )
  const [roll] = faults
  expect([lengthOf(roll!), endOf(faults)]).toEqual([2_700, 3_200])
  for (const [elapsed, stopped] of [
    [499, []],
    [500, ['a']],
    [1_200, []],
    [1_500, ['b']],
    [3_199, ['c']],
    [3_200, []],
  ] as const)
    expect(
      plannedOutages(faults).flatMap(({ node, from, to }) => (from <= elapsed && elapsed < to ? [node] : [])),
      String(elapsed),
    ).toEqual(stopped)
  expect(plannedSpan(roll!)).toEqual({ from: 500, to: 3_200 })
})
