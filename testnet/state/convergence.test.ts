import { expect, test } from 'vitest'
import type { TestnetCondition } from '../../api/cluster/conditions.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import { localConditions, type Observation } from './convergence.ts'
import { statusHeadGroups } from './head-groups.ts'

/** A chain as a text, one letter a block from genesis on: `abc` has its head `abc` at height 2. */
function status(name: string, chain: string, { finalized = 1, peers = 2, headAgeMs = 500 } = {}): NodeStatus {
  const recent = Array.from({ length: chain.length }, (_, back) => ({
    hash: chain.slice(0, chain.length - back),
    height: chain.length - 1 - back,
  }))
  return {
    name,
    now: 0,
    head: { ...recent[0], timestamp: -headAgeMs },
    recent,
    finalized: { hash: 'a', height: finalized },
    peers: { inbound: peers, outbound: 0 },
  } as unknown as NodeStatus
}

const at = (...statuses: NodeStatus[]): Observation => ({ at: 0, nodes: new Map(statuses.map(one => [one.name, one])) })
const two = (a: string, b: string, options = {}): Observation => at(status('x', a, options), status('y', b, options))

test.each<{ name: string; now: Observation; missing: TestnetCondition[]; says?: RegExp }>([
  { name: 'as it should be', now: two('abcd', 'abcd'), missing: [] },
  { name: 'one behind', now: two('abcd', 'abc'), missing: [] },
  { name: 'a fork at the tip', now: two('abcd', 'abcx'), missing: [] },
  {
    name: 'a deeper fork',
    now: two('abcde', 'abxyz'),

    missing: ['Converged'],
    says: /2 heads: 1 node at 4, 1 node at 4/,
  },
  {
    name: 'far behind',
    now: two('abcdefgh', 'ab'),

    missing: ['Converged'],
    says: /from 1 to 7/,
  },
  {
    name: 'no new block for 30 s',
    now: two('abc', 'abc', { headAgeMs: 30_000 }),

    missing: ['Converged'],
    says: /waiting for it to advance/,
  },
  {
    name: 'a node that lost its disk',
    now: at(status('x', 'abcd'), { ...status('y', 'abcd'), storeFailure: 'the disk is full' }),

    missing: ['Provisioned'],
    says: /cannot store data: y/,
  },
  {
    name: 'a node that lost its disk long ago and still reports its head of that time',
    now: at(status('x', 'abcdefgh'), { ...status('y', 'axy'), storeFailure: 'the disk is full' }),

    missing: ['Provisioned'],
    says: /one head, height 7/,
  },
  {
    name: 'no node with a disk',
    now: at({ ...status('x', 'abcd'), storeFailure: 'full' }, { ...status('y', 'abxy'), storeFailure: 'full' }),

    missing: ['Provisioned', 'Converged'],
    says: /cannot store data: x, y/,
  },
  { name: 'only the genesis block', now: two('a', 'a'), missing: ['Converged'] },
  {
    name: 'nothing finalized',
    now: two('abcd', 'abcd', { finalized: 0 }),

    missing: ['Finalizing'],
    says: /nothing finalized yet/,
  },
  {
    name: 'finality lags',
    now: two('abcdefghijklm', 'abcdefghijklm'),

    missing: ['Finalizing'],
    says: /11 behind the head/,
  },
  {
    name: 'alone',
    now: two('abcd', 'abcd', { peers: 0 }),

    missing: ['Connected', 'Converged'],
    says: /without peers: x, y/,
  },
  {
    name: 'a program that gets blocks over short connections',
    now: at({ ...status('x', 'abcd', { peers: 0 }), stack: 'exec' }, status('y', 'abcd')),
    missing: ['Connected', 'Converged'],
    says: /without peers: x; blocks arrive, .* let it print `peers`/,
  },
  {
    name: 'alone, with the reason',
    now: at(
      { ...status('x', 'abcd', { peers: 0 }), dialFailure: 'no connection in 5000 ms' },
      status('y', 'abcd', { peers: 0 }),
    ),

    missing: ['Connected', 'Converged'],
    says: /without peers: x, y; x cannot connect: no connection in 5000 ms/,
  },
  {
    name: 'silent',
    now: {
      at: 0,
      nodes: new Map([
        ['x', status('x', 'abc')],
        ['y', null],
      ]),
    },
    missing: ['Provisioned', 'Connected', 'Converged'],
    says: /no answer from y/,
  },
])('$name: missing $missing', ({ now, missing, says = /./ }) => {
  const list = localConditions(now, { blockIntervalMs: 1_000, checkpointInterval: 2 })
  expect(list.filter(({ holds }) => !holds).map(({ name }) => name)).toEqual(
    missing.length > 0 ? [...missing, 'Ready'] : [],
  )
  expect(list.map(({ reason }) => reason).join('\n')).toMatch(says)
})

test('head groups begin with the highest head', () => {
  const groups = statusHeadGroups([
    status('a', 'abcdef'),
    status('b', 'abxyz'),
    status('c', 'abcdef'),
    status('d', 'abxy'),
  ])
  expect(groups).toMatchObject([
    { hash: 'abcdef', height: 5, members: ['a', 'c'] },
    { hash: 'abxyz', height: 4, members: ['b', 'd'] },
  ])
  expect(statusHeadGroups([])).toEqual([])
  expect(statusHeadGroups([status('a', 'abc'), { ...status('b', 'axy'), storeFailure: 'full' }])).toMatchObject([
    { members: ['a'] },
  ])
})

test.each([
  [['z'], ['Provisioned', 'Ready']],
  [[], ['Provisioned', 'Connected', 'Converged', 'Ready']],
])('with the attackers %j, a silent node z turns %j false', (attackers, missing) => {
  const nodes = new Map([...two('abcd', 'abcd').nodes, ['z', null]])
  const all = localConditions({ at: 0, nodes, attackers }, { blockIntervalMs: 1_000, checkpointInterval: null })
  expect(all.filter(({ holds }) => !holds).map(({ name }) => name)).toEqual(missing)
})

test.each([true, false])(
  'with emptyBlocks %s, a chain at its genesis is ready only if it waits for transactions',
  emptyBlocks => {
    const all = localConditions(two('a', 'a', { finalized: 0 }), {
      blockIntervalMs: 1_000,
      checkpointInterval: 4,
      emptyBlocks,
    })
    expect(all.every(({ holds }) => holds)).toBe(!emptyBlocks)
  },
)

test.each([
  [60_000, true],
  [300_000, false],
])('a chain without a declared interval whose head is %d ms old is ready: %s', (headAgeMs, holds) => {
  const terms = { blockIntervalMs: 1_000, checkpointInterval: null, isIntervalMeasured: true }
  expect(localConditions(two('abc', 'abc', { headAgeMs }), terms).at(-1)).toMatchObject({ name: 'Ready', holds })
})
