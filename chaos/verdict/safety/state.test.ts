import { expect, test } from 'vitest'
import { grows, pausing } from '../../../test/fixtures/chaos/growing-runs.ts'
import { all, finding, headAt, reporting, silent } from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'

const stateless = (nodes: string[], from = 0) => reporting(from, Infinity, nodes, { state: undefined })
const setOf = (weight: number, fromHeight = 1) => ({ validators: { fromHeight, members: [{ key: 'a', weight }] } })
const weight = (nodes: string[], from: number, weight: number) => reporting(from, Infinity, nodes, setOf(weight))
const early = all(weight(names, 0, 1), weight(['b'], 45_500, 2))
/** Every block has another weight. On these heights, b reports that of the next block. */
const moving = (isAhead: (height: number) => boolean) =>
  all(
    reporting(0, Infinity, names, ({ head: { height } }) => setOf(1 + height, height)),
    reporting(0, Infinity, ['b'], ({ head: { height } }) => setOf(1 + height + Number(isAhead(height)), height)),
  )
const haltedWith = (to: number, fromHeight = 1) =>
  all(
    grows({ gapAfter: pausing(20_000, Infinity) }),
    weight(names, 0, 1),
    reporting(30_000, to, ['b'], setOf(2, fromHeight)),
  )
const otherRoot = (from: number, to: number) =>
  reporting(from, to, ['b'], ({ state }) => ({ state: { ...state!, root: 'other' } }))
const alone = reporting(40_000, Infinity, ['b'], ({ state }) => ({ state: { ...state!, hash: `own-${state!.hash}` } }))

testFinding('state', [
  ['one root for each block', 'passed', 'the same after each of', silent(45_000, 46_000, ['b'])],
  [
    'another root',
    'proof',
    /^b diverged 5.3 s after .* 2 state roots at height 35; state-m35 on a, c, d; other on b/,
    otherRoot(45_500, 46_500),
  ],
  [
    'only two nodes report the first block that differs',
    'proof',
    /^b diverged .* at height 35;/,
    otherRoot(45_500, 48_500),
    reporting(45_000, 46_500, ['c', 'd'], { state: undefined }),
  ],
  ['another validator set', 'proof', /2 validator sets at height 35; set 1 on a, c, d; set 2 on b/, early],
  ['a new set that one node reports a block earlier', 'passed', '', early, weight(names, 47_000, 2)],
  [
    'other weights, which change with every block',
    'proof',
    '2 validator sets at height 35',
    moving(height => height >= 35),
  ],
  [
    'another set on the head at which the chain has halted',
    'proof',
    '2 validator sets at height 20',
    haltedWith(Infinity),
  ],
  ['the same where only that node knows the next set', 'unmeasured', '', haltedWith(Infinity, 21)],
  ['the same for three seconds', 'unmeasured', '', haltedWith(33_000)],
  ['weights that are now and then read a block later', 'passed', '', moving(height => height % 3 > 0)],
  ['a network that never heals', 'passed', '', headAt(40_000, Infinity, ['b'], 'r25', 25)],
  ['a last root from the round of the heal', 'passed', '', stateless(['b'], 41_500)],
  ['no root of a node since the heal', 'too-short', 'no state of b since the heal', stateless(['b'], 40_000)],
  ['the same where two nodes report roots', 'too-short', 'no state', stateless(['a', 'd']), stateless(['b'], 40_000)],
  ['roots of blocks that no other node reports', 'too-short', 'no state of b since the heal', alone],
  ['no roots', 'unmeasured', 'no state root', stateless(names)],
  ['those of one node only', 'unmeasured', 'a, b, c reported no', stateless(['a', 'b', 'c'])],
  ['those of all nodes but one', 'unmeasured', 'a reported no', stateless(['a'])],
])

test('counts the blocks that were compared, and those that differ', () => {
  // The heights 0 to 49, and five blocks of the losing branch.
  expect(finding('state', otherRoot(57_500, 59_500)).figures).toEqual({ blocks: 55, differing: 2 })
})
