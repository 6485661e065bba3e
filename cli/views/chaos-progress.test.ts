import { expect, test } from 'vitest'
import { BranchNames } from '../../chaos/model/chain/branches.ts'
import type { NodeChain } from '../../chaos/model/chain/convergence.ts'
import type { FaultProgress, RunProgress } from '../../chaos/progress/progress.ts'
import { plain } from '../../foundation/text/theme.ts'
import { progressBlock, progressLine } from './chaos-progress.ts'

/** A chain as text, one letter per block from genesis on: `abc` is at height 2. */
const view = (name: string, chain: string): NodeChain => ({
  name,
  height: chain.length - 1,
  recent: Array.from({ length: chain.length }, (_, back) => chain.slice(0, chain.length - back)),
})

function progress(
  state: FaultProgress['state'],
  chains: Record<string, string>,
  more: Partial<RunProgress> = {},
): RunProgress {
  const views = Object.entries(chains).map(([name, chain]) => view(name, chain))
  const sides = [
    ['a', 'c'],
    ['b', 'd'],
  ]
  return {
    phase: 'inject',
    message: 'the end of the last fault',
    until: 20_000,
    heads: new BranchNames().of(views),
    views,
    silent: [],
    faults: [{ name: 'halves', state, until: 10_000, targets: ['a', 'b', 'c', 'd'], sides }],
    notes: [],
    ...more,
  }
}

test.each<[string, RunProgress, string[]]>([
  [
    'sides that still follow one chain',
    progress('active', { a: 'xyz', b: 'xy', c: 'xy', d: 'xy' }),
    ['  side 1  trunk at 2: a, c', '  side 2  trunk at 1: b, d', '  no fork seen yet'],
  ],
  [
    'sides whose chains differ in one block',
    progress('active', { a: 'xyz', b: 'xyw', c: 'xyz', d: 'xyw' }),
    ['  side 1  trunk at 2: a, c', '  side 2  trunk at 2: b, d', '  no fork seen yet'],
  ],
  [
    'sides keep their order whichever is ahead',
    progress('active', { a: 'xyaa', b: 'xybbb', c: 'xya', d: 'xyb' }),
    ['  side 1  branch xya at 3: a, c', '  side 2  branch xyb at 4: b, d', '  ▲ different chains after height 1'],
  ],
  [
    'a side that does not answer',
    progress('active', { a: 'xy', c: 'xy' }, { silent: ['b', 'd'] }),
    ['  side 1  trunk at 1: a, c', '  side 2  no answer: b, d', '  no fork seen yet', '  ▲ no answer from b, d'],
  ],
  [
    'healing, not healed',
    progress('over', { a: 'xaa', b: 'xbb', c: 'xaa', d: 'xbb' }, { phase: 'heal' }),
    ['  side 1  branch xa at 2: a, c', '  side 2  branch xb at 2: b, d', '  ▲ different chains after height 0'],
  ],
  [
    'healed',
    progress('over', { a: 'xaa', b: 'xaa', c: 'xaa', d: 'xaa' }, { phase: 'heal' }),
    ['  ● 4 nodes on head xaa at 2'],
  ],
  ['no known nodes', progress('active', {}), []],
  [
    'before the fault',
    progress('waiting', { a: 'xa', b: 'xa' }, { phase: 'steady-state' }),
    ['  ● 2 nodes on head xa at 1'],
  ],
])('%s', (_, now, shown) => {
  const lines = progressBlock(now, 0, plain).split('\n')
  expect(lines.slice(2)).toEqual(shown)
  // The line for logs shows the same heads.
  for (const line of shown) {
    const words = /(\S+ at \d+)/.exec(line)?.[1]
    if (words && line.includes('side')) expect(progressLine(now, 0)).toContain(words)
  }
})

test('the heal after two partitions shows the sides of the last one', () => {
  const now = progress('over', { a: 'xaa', b: 'xbb', c: 'xaa', d: 'xbb' }, { phase: 'heal' })
  const sides = [['a'], ['b', 'c', 'd']]
  const earlier: FaultProgress = { name: 'earlier', state: 'over', until: 5_000, targets: sides.flat(), sides }
  const lines = progressBlock({ ...now, faults: [earlier, ...now.faults] }, 0, plain).split('\n')
  expect(lines.filter(line => line.startsWith('  side'))).toEqual([
    '  side 1  branch xa at 2: a, c',
    '  side 2  branch xb at 2: b, d',
  ])
})

test('countdowns come first, so that a narrow terminal shows them', () => {
  const now = progress('active', { a: 'xy', b: 'xy' })
  const [phase, fault] = progressBlock(now, 1_000, plain).split('\n')
  expect(phase).toBe('fault: waiting for the end of the last fault')
  expect(fault).toBe('  ▲ halves active, 9 s left, cuts 2 from 2 nodes')
  expect(progressLine(now, 1_000)).toMatch(/^fault halves, 9 s left \| side 1: trunk at 1 \(a, c\) \| side 2: /)
})

test.each([
  ['d to join the validator set', 'fault joins: waiting for d to join the validator set'],
  ['the end of the last fault', 'fault joins'],
])('the line of a fault without a countdown, while the run waits for %s', (message, line) => {
  const joins = { name: 'joins', state: 'active', until: 10_000, targets: ['d'], sides: [], mayEndEarly: true } as const
  expect(progressLine(progress('active', {}, { message, faults: [joins] }), 0)).toBe(line)
})
