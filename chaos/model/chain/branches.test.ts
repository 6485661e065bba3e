import { describe, expect, test } from 'vitest'
import type { Branch } from '../../../api/observing/branch.ts'
import { branchHistory } from './branch-history.ts'
import { BranchNames, branchByNode, branchNumber, chainsOf } from './branches.ts'
import type { NodeChain } from './convergence.ts'
import { ForkTree } from './fork-tree.ts'

/** A chain as text, one letter per block. The hash of a block is its letter and its height: `ttx` ends in `x2`. */
const view = (name: string, chain: string, window: number): NodeChain => ({
  name,
  height: chain.length - 1,
  recent: [...chain]
    .map((letter, height) => `${letter}${height}`)
    .reverse()
    .slice(0, window),
})

type Round = Readonly<Record<string, string>>

function watch(rounds: readonly Round[], window = 64, names = new BranchNames()): Branch[][] {
  return rounds.map(round => names.of(Object.entries(round).map(([name, chain]) => view(name, chain, window))))
}
const brief = (branches: readonly Branch[]): string =>
  branches.map(({ name, members, isBehind }) => `${name} ${members.join('')}${isBehind ? ' behind' : ''}`).join(', ')
const last = (rounds: readonly Round[], window?: number): string => brief(watch(rounds, window).at(-1)!)
/** Two sides that grow by one block a round. */
const apart = (blocks: number): Round[] =>
  Array.from({ length: blocks }, (_, made) => ({ a: `tt${'x'.repeat(made)}`, b: `tt${'y'.repeat(made)}` }))

test.each<[string, Round[], string]>([
  ['one chain with a node behind', [{ a: 'ttttt', b: 'tt' }], 'trunk ab'],
  ['single competing blocks', [{ a: 'ttxxxx', b: 'tty' }], 'trunk ab'],
  ['a fork', [{ a: 'ttxx', b: 'ttyyy', c: 'ttx' }], 'x2 ac, y2 b'],
  [
    'a merge',
    [
      { a: 'ttxx', b: 'ttxx', c: 'ttyyy' },
      { a: 'ttyyyy', b: 'ttyyyy', c: 'ttyyyy' },
    ],
    'y2 abc',
  ],
  [
    'a node that changes sides',
    [
      { a: 'ttxx', b: 'ttyy' },
      { a: 'ttyyy', b: 'ttxxx' },
    ],
    'x2 b, y2 a',
  ],
  ['a third side without blocks', [{ a: 'ttxx', b: 'ttyy', c: 'tt' }], 'trunk c behind, x2 a, y2 b'],
  ['three sides with two forks', [{ a: 'ttwxx', b: 'ttwyy', c: 'ttzzz' }], 'x3 a, y3 b, z2 c'],
  [
    'three sides of which two have merged',
    [
      { a: 'ttwxxx', b: 'ttwyyy', c: 'ttzz' },
      { a: 'ttwxxxx', b: 'ttwxxxx', c: 'ttzz' },
    ],
    'x3 ab, z2 c',
  ],
  [
    'a short fork inside a side, which another observer may have missed',
    [
      { a: 'ttxuu', b: 'ttxvv', c: 'ttyyy' },
      { a: 'ttxuuu', b: 'ttxuuu', c: 'ttyyy' },
    ],
    'x2 ab, y2 c',
  ],
  ['a side that is silent', [{ a: 'ttxx', b: 'ttyy' }, { a: 'ttxxx' }], 'x2 a'],
  ['a client without blocks, whose genesis is a placeholder', [{ a: 'ttt', b: 'g' }], 'trunk ab'],
  ['no answers', [{ a: 'ttt' }, {}], ''],
])('names %s', (_, rounds, expected) => expect(last(rounds)).toBe(expected))

describe('beyond the blocks that nodes report', () => {
  test('names last, also after the blocks of the fork were dropped', () => {
    expect(brief(watch(apart(200), 4, new BranchNames(16)).at(-1)!)).toBe('x2 a, y2 b')
  })
  test('names last across gaps between the answers', () => {
    expect(last([apart(4)[3]!, apart(30)[29]!, apart(60)[59]!], 4)).toBe('x2 a, y2 b')
  })
  test('a merge in a gap has no winner', () => {
    const merged = `tt${'y'.repeat(30)}`
    expect(watch([apart(4)[3]!, { a: merged, b: merged }], 4).at(-1)).toMatchObject([{ name: 'trunk', rivals: [] }])
  })
  test('a fork in a gap is two chains', () => {
    expect(chainsOf(watch([apart(1)[0]!, apart(30)[29]!], 4).at(-1)!)).toHaveLength(2)
  })
  test('a late observer marks its names, keeps them, and sees who won', () => {
    const merged = `tt${'y'.repeat(31)}`
    const seen = watch([...apart(30).slice(20), { a: merged, b: merged }], 4)
    expect(new Set(seen.slice(0, -1).map(brief))).toEqual(new Set(['~x18 a, ~y18 b']))
    expect(seen.at(-1)).toMatchObject([{ name: '~y18', forkHeight: null, rivals: ['~x18'] }])
  })
  test('a side that halts stays on the one chain', () => {
    const rounds = Array.from({ length: 200 }, (_, made) => ({ a: 't'.repeat(3 + made), b: 'ttt' }))
    expect(brief(watch(rounds, 4, new BranchNames(16)).at(-1)!)).toBe('trunk ab')
  })
  test('a side that forks where blocks were dropped is a second chain', () => {
    const rounds = Array.from({ length: 200 }, (_, made) => ({ a: `tt${'x'.repeat(made)}`, b: 'tt' }))
    const seen = watch([...rounds, { ...rounds.at(-1), b: 'ttyy' }], 4, new BranchNames(16))
    expect(chainsOf(seen.at(-1)!)).toHaveLength(2)
  })
})

test('a branch keeps its colour when a third one appears', () => {
  const [two, three] = watch([
    { a: 'ttxx', b: 'ttyy', c: 'tt' },
    { a: 'ttxx', b: 'ttyy', c: 'ttww' },
  ])
  expect(two!.map(({ colour }) => colour)).toEqual([0, 1, 2])
  expect(three!.map(({ name, colour }) => `${name} ${colour}`)).toEqual(['w2 3', 'x2 1', 'y2 2'])
})

test('nothing refers to the oldest forks of a chain that has had many', () => {
  const tree = new ForkTree()
  let chain = 'tt'
  for (let forks = 0; forks < 400; forks++) {
    for (const side of ['yy', 'xx']) tree.add(view('a', chain + side, 4))
    chain += 'xx'
  }
  const reached = new Set([tree.rootOf(`x${chain.length - 1}`)!])
  for (const { fork = [], below } of reached) for (const root of fork.concat(below ?? [])) reached.add(root)
  expect(reached.size).toBe(2 * 256)
})

test('a name skips the zeros of proof of work, and is a number for the metric', () => {
  const chains = ['00003fa2ff', '0000091c0f'].map(first => ({
    name: first,
    height: 3,
    recent: [`${first}+`, first, 'p'],
  }))
  expect(new BranchNames().of(chains).map(({ name }) => branchNumber(name))).toEqual([0x3fa2, 0x91c0])
})

test.each<[string, Round[], string]>([
  ['is open until the merge', [{ a: 'ttxx', b: 'ttyy' }], 'x2 open, y2 open'],
  ['is open while a side is silent', [{ a: 'ttxx', b: 'ttyy' }, { a: 'ttxxx' }], 'x2 shared, y2 open'],
  [
    'of a branch that split again is that of its parts',
    [
      { a: 'ttxx', b: 'ttxx', c: 'ttyy' },
      { a: 'ttxxuu', b: 'ttxxvv', c: 'ttyy' },
      { a: 'ttyyyy', b: 'ttyyyy', c: 'ttyyyy' },
    ],
    'x2 abandoned, y2 won, u4 abandoned, v4 abandoned',
  ],
])('the fate %s', (_, rounds, expected) => {
  const samples = watch(rounds).map((branches, at) => ({
    at,
    branches,
    nodes: new Map([...branchByNode(branches)].map(([node, { name }]) => [node, name])),
  }))
  const { fates } = branchHistory(samples)
  expect([...fates.values()].map(({ name, fate }) => `${name} ${fate}`).join(', ')).toBe(expected)
})
