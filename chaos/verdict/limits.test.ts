// The figures of a phase, and when chance or missing samples leave a limit on them open.
import { expect, test } from 'vitest'
import {
  all,
  anotherFault,
  finalizes,
  finding,
  gaps,
  idle,
  judgeWith,
  limited,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
  silent,
  slightDelay,
  staggered,
  testnet,
  withoutEvents,
} from '../../test/fixtures/chaos/record-changes.ts'
import { healthySample, names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { Figure, Limit } from '../experiment/limits.ts'

const nothing: RecordChange = () => {}
const turns = testnet({ blocks: 'turns' })
const idleD = idle(times.injected, ['d'])
const silentD = (from: number, to: number) => silent(from, to, ['d'])
const kill = (node: string) => anotherFault({ kind: 'kill' }, [node], 22_000, 24_000)
const killedD = all(
  anotherFault({ kind: 'kill' }, ['d'], times.injected, times.lifted),
  silentD(times.inject, times.gone),
)
const upgrade = anotherFault({ kind: 'replace', command: 'other' }, ['d'], 22_000, 34_000)
const lightweightD: RecordChange = run => void Object.assign(run.testnet.nodes[3]!, { weight: 0.5 })
const ofNodes = (names: string[], figure: Figure, range: object) => ({ select: { names }, figure, ...range })
/** During the cut the answers of c, which always has the highest head, have the age that `ageAt` returns. */
const oldAnswers =
  (ageAt: (at: number) => number): RecordChange =>
  run => {
    run.samples = run.samples.map(sample => {
      const { round, at, node } = sample
      return node === 'c' && at > 25_000 && at < 39_000 ? healthySample(round, at - ageAt(at), node) : sample
    })
  }
const polledC = oldAnswers(() => 2_500)
const frozenC = oldAnswers(at => at - 25_000)
const anyLag = { figure: 'lag', atMost: 50 } as const

// During the cut the chain grows at 46 % of its rate, and a, b, c and d produce 5, 3, 5 and 2 blocks.
test.each<[Omit<Limit, 'during'>, string, boolean | null, RecordChange]>([
  [{ figure: 'blockRate', atLeast: 0.9 }, 'turns leave nothing to chance', false, turns],
  [{ figure: 'blockRate', atLeast: 0.9 }, '9 of 80 blocks come', false, testnet({ blockIntervalMs: 250 })],
  [{ figure: 'blockRate', atMost: 0.4 }, 'a few more blocks come', null, nothing],
  [{ figure: 'blockRate', atMost: 0.01 }, 'far more blocks come', false, nothing],
  [{ figure: 'producers', atLeast: 4 }, 'one validator of a lottery has no block', null, idleD],
  [{ figure: 'producers', atLeast: 5 }, 'even luck would not give that many', false, idleD],
  [{ figure: 'producers', atLeast: 3 }, 'enough others have one', true, idleD],
  [{ figure: 'producers', atLeast: 4 }, 'one validator missed three turns', false, all(turns, idleD)],
  [
    { figure: 'producers', atLeast: 4 },
    'one has too little weight for three turns',
    null,
    all(turns, idleD, lightweightD),
  ],
  [
    { figure: 'finality', is: 'advances' },
    'the remaining samples meet it',
    true,
    all(finalizes(2), silentD(25_000, times.gone)),
  ],
  [
    { figure: 'finality', is: 'advances' },
    'clients that have finalized before do not',
    false,
    testnet({ finality: 'reported', checkpointInterval: 1, finalityDistance: 2 }),
  ],
  [{ figure: 'blockRate', atLeast: 0.6 }, '9 of 40 blocks come', null, testnet({ blockIntervalMs: 500 })],
  [{ figure: 'producers', atLeast: 1 }, 'no block is recorded', null, withoutEvents('block')],
  [{ figure: 'blockShare', atLeast: 0.13, atMost: 0.34 }, 'all shares are in range', true, nothing],
  [{ figure: 'blockShare', atLeast: 0.14 }, 'the smallest is a little below', null, nothing],
  [{ figure: 'blockShare', atLeast: 0.1 }, 'one validator has no block', null, idleD],
  [{ figure: 'blockShare', atMost: 0.05 }, 'one validator has all blocks', false, idle(0, ['b', 'c', 'd'])],
  [{ figure: 'longestPause', atMost: 1_000 }, 'all nodes lost events', null, gaps(25_000, 30_000, names)],
  [{ figure: 'longestPause', atMost: 1_000 }, 'one node lost none', false, gaps(25_000, 30_000, ['a', 'b', 'c'])],
  [{ figure: 'longestPause', atMost: 1_000 }, 'all lost events earlier', false, gaps(5_000, 10_000, names)],
  [{ figure: 'longestPause', atMost: 1_000 }, 'all lost events later', false, gaps(45_000, 50_000, names)],
  [{ figure: 'longestPause', atMost: 2_000 }, 'the remaining events meet it', true, gaps(25_000, 30_000, names)],
  [{ figure: 'longestPause', atMost: 60_000 }, 'no block is recorded', null, withoutEvents('block')],
  [{ figure: 'missedSlots', atMost: 99 }, 'the chain has no slots', null, nothing],
  [{ figure: 'transactionRate', atMost: 99 }, 'no block has a transaction', null, nothing],
  [{ figure: 'finality', is: 'stalls' }, 'the chain has no finality', null, testnet({ finality: 'none' })],
  [{ figure: 'finality', is: 'stalls' }, 'a silent node answers again in time', true, silentD(25_000, 30_000)],
  [{ figure: 'finalityLag', atMost: 50 }, 'a node is silent', null, silentD(25_000, 30_000)],
  [{ figure: 'finalityLag', atMost: 5 }, 'the remaining samples break it', false, silentD(25_000, 30_000)],
  [{ figure: 'lag', atLeast: 5 }, 'the remaining samples just meet it', true, silentD(25_000, 30_000)],
  [{ figure: 'lag', atMost: 5 }, 'the missing samples could break it', null, silentD(25_000, 30_000)],
  [{ figure: 'longestPause', atLeast: 1_500 }, 'blocks come every two seconds', true, nothing],
  [{ figure: 'longestPause', atLeast: 1_500 }, 'unseen blocks could shorten it', null, gaps(25_000, 30_000, names)],
  [{ figure: 'longestPause', atLeast: 9_000 }, 'the remaining events break it', false, gaps(25_000, 30_000, names)],
  [ofNodes(['a', 'c'], 'lag', { atMost: 0 }), 'these nodes lead', true, nothing],
  [ofNodes(['a', 'c'], 'lag', { atMost: 0 }), 'another node is silent', true, silentD(25_000, 30_000)],
  [ofNodes(['a', 'd'], 'lag', { atMost: 0 }), 'one of them lags', false, nothing],
  [ofNodes(['a', 'd'], 'lag', { atLeast: 2 }), 'only one of them lags', false, nothing],
  [ofNodes(['d'], 'lag', { atMost: 50 }), 'that node is silent', null, silentD(25_000, 30_000)],
  [ofNodes(['a', 'd'], 'lag', { atMost: 0 }), 'one of them is killed', true, killedD],
  [ofNodes(['d'], 'lag', { atMost: 0 }), 'that node is killed', null, killedD],
  [ofNodes(['c'], 'lag', { atMost: 0 }), 'it leads, but its answers are old', true, polledC],
  [ofNodes(['d'], 'lag', { atMost: 4 }), 'it lags, and answers of another node are old', false, polledC],
  [ofNodes(['c'], 'lag', { atLeast: 1 }), 'only its answers are old', null, polledC],
  [ofNodes(['c'], 'lag', { atLeast: 4 }), 'old answers cannot hide that much', false, polledC],
  [ofNodes(['c'], 'lag', { atMost: 0 }), 'its sidecar repeats one answer', null, frozenC],
  [{ figure: 'lag', atLeast: 6 }, 'all answers are of one moment', false, nothing],
  [{ figure: 'lag', atLeast: 6 }, 'an old answer may hide one block', null, polledC],
  [ofNodes(['twin-0'], 'lag', { atMost: 0 }), 'it selects no node', null, nothing],
  [ofNodes(['d'], 'finalityLag', { atLeast: 3 }), 'nothing is finalized', true, nothing],
  [ofNodes(['d'], 'finalityLag', { atMost: 3 }), 'nothing is finalized', false, nothing],
  [ofNodes(['d'], 'reorgDepth', { atMost: 0 }), 'its reorg comes after the fault', true, nothing],
  [ofNodes(['a'], 'blockShare', { atLeast: 0.3 }), 'it has a third', true, nothing],
  [ofNodes(['d'], 'blockShare', { atLeast: 0.3 }), 'chance explains its share', null, nothing],
  [ofNodes(['a'], 'blockShare', { atMost: 0.05 }), 'it has all blocks', false, idle(0, ['b', 'c', 'd'])],
  [ofNodes(['a'], 'memory', { atMost: 1 }), 'no node reports memory', null, nothing],
  [anyLag, 'a node is silent for 3 s', null, silentD(25_000, 28_500)],
  [anyLag, 'a node is twice silent for less', true, all(silentD(25_000, 28_000), silentD(29_000, 32_000))],
  [anyLag, 'a node is silent before and after', true, all(silentD(5_000, 21_000), silentD(39_000, 50_000))],
  [anyLag, 'a killed node is slow to start', true, all(kill('d'), silentD(27_000, 35_000))],
  [anyLag, 'it falls silent long after the kill', null, all(kill('d'), silentD(27_500, 35_000))],
  [anyLag, 'the kill hit another node', null, all(kill('c'), silentD(22_000, 30_000))],
  [anyLag, 'a node is silent at each swap', true, all(upgrade, silentD(22_000, 26_000), silentD(34_000, 38_000))],
  [anyLag, 'it is silent between the swaps', null, all(upgrade, silentD(26_000, 30_000))],
])('the limit %j, when %s, holds: %s', (limit, _, passed, change) =>
  expect(finding('during', all(limited(limit), change)).passed).toBe(passed),
)

test('a limit after the faults applies without one on the lag', () =>
  expect(finding('during', limited({ figure: 'longestPause', during: 'recovery', atMost: 500 })).passed).toBe(false))

test.each([
  [
    ['b', 'd'],
    { atLeast: 5, atMost: 5 },
    true,
    'after: deepest reorg of b, d: 5 blocks, expected at least 5 blocks and at most 5 blocks',
  ],
  [['a', 'b'], { atLeast: 1 }, false, 'after: deepest reorg of a: 0 blocks, expected at least 1 block'],
])('the reorgs of %j within %j: %s', (nodes, range, passed, value) =>
  expect(finding('during', limited({ ...ofNodes(nodes, 'reorgDepth', range), during: 'recovery' }))).toMatchObject({
    passed,
    value,
  }),
)

test.each([
  [{ atLeast: 5, atMost: 5 }, true, true],
  [{ atLeast: 6, atMost: 9 }, false, true],
  [{ atLeast: 1, atMost: 4 }, true, false],
])('each bound on the reorgs of all nodes is judged by one finding: %j', (bounds, lower, upper) => {
  const change = all(reorgsUpTo(undefined), limited({ figure: 'reorgDepth', during: 'recovery', ...bounds }))
  expect([finding('during', change).passed, finding('reorg-depth', change).passed]).toEqual([lower, upper])
})

test('a limit on a fault that was not injected is open', () =>
  expect(finding('during', limited({ ...anyLag, during: 'later' }))).toMatchObject({ passed: null, needed: true }))

const phaseWith = (name: string, change: RecordChange) => judgeWith(change).phases.find(phase => phase.name === name)!

test('each phase has the figures of its own time', () => {
  const producers = (...counts: number[]) => names.map((node, index) => ({ node, blocks: counts[index] }))
  expect(judgeWith().phases).toMatchObject([
    { ms: 19_000, finalized: 12, lag: 0, finalityLag: 7, longestPauseMs: 1_000, producers: producers(5, 5, 5, 4) },
    { ms: 20_000, finalized: 0, lag: 5, finalityLag: 17, longestPauseMs: 2_000, producers: producers(5, 3, 5, 2) },
    { ms: 19_850, finalized: 24, lag: 5, finalityLag: 27, blockRate: 1, producers: producers(5, 5, 4, 5) },
  ])
})

test('blocks that all nodes lose count neither as missed before the faults, nor against the rate after them', () => {
  const regrown = samplesOf(times.gone, Infinity, names, status => {
    const height = status.head.height - 25
    const hashAt = (at: number): string => `${at > 4 ? 'n' : 'm'}${at}`
    const recent = Array.from({ length: height }, (_, depth) => hashAt(height - depth))
    Object.assign(status, { head: { hash: hashAt(height), height }, recent })
  })
  const { phases } = judgeWith(all(testnet({ blocks: 'slots' }), regrown, silent(30_000, 41_200, names)))
  expect(phases[0]!.missedSlots).toBe(0)
  expect(phases[2]!.blockRate).toBeCloseTo(0.95, 1)
})

test('a node that is stuck on the chain of the others is named with its lag', () => {
  const stuck = samplesOf(times.gone, Infinity, ['d'], status => {
    Object.assign(status, { head: { hash: 'm20', height: 20 }, recent: ['m20'] })
  })
  expect(finding('one-head', stuck).evidence).toEqual([expect.stringContaining('c, d (29 blocks behind)')])
})

const heldUntil =
  (...ends: number[]): RecordChange =>
  run => {
    for (const [turn, hit] of run.windows[0]!.hits!.entries()) hit.until = ends[turn]!
  }

test.each<[string, number, RecordChange]>([
  ['one fault lies within another', 20_000, anotherFault(slightDelay, names, 25_000, 30_000)],
  ['two faults overlap', 24_900, anotherFault(slightDelay, names, 35_000, 45_000)],
  ['a break lies between two faults', 25_000, anotherFault(slightDelay, names, 5_000, 10_000)],
  ['staggered targets are down together', 9_900, all(staggered(['b', 'd']), heldUntil(35_000, 40_000))],
  ['they are never down together', 20_000, staggered(['b', 'd'])],
])('when %s, the faults are in force for %i ms', (_, ms, change) => expect(phaseWith('during', change).ms).toBe(ms))

test('a node that syncs does not count for the lag of finality', () => {
  const syncing = samplesOf(times.gone, Infinity, ['d'], status => {
    Object.assign(status, { head: { hash: 'm35', height: 35 }, finalized: { hash: 'm0', height: 0 } })
  })
  const late: RecordChange = run => {
    run.samples = run.samples.filter(({ at }) => at < times.gone || at >= 50_000)
  }
  expect(phaseWith('after', all(syncing, late)).finalityLag).toBe(13)
})

test('a canary that still waits counts until the end, and a lost one does not count', () => {
  const mixed: RecordChange = ({ canaries: [a, b, c, d] }) => {
    Object.assign(a!, { fate: 'pool', blocks: [] })
    Object.assign(b!, { fate: 'missing', blocks: [], submittedAt: 30_000 })
    Object.assign(c!, { submittedAt: 35_000 })
    Object.assign(d!, { fate: 'lost', blocks: [], submittedAt: 21_000 })
  }
  expect(judgeWith(mixed).phases.map(({ inclusion }) => inclusion)).toEqual([
    null,
    { medianMs: 30_000, p99Ms: 35_000 },
    null,
  ])
})

test('the CPU time of a node adds up over its processes, within the phase', () => {
  const restarted: RecordChange = run => {
    const readings = [
      [10_000, 0, 9],
      [20_000, 9_000, 9],
      [25_000, 10_000, 3],
      [30_000, 4_000, 2],
    ] as const
    run.usage = readings.map(([at, cpuMs, size]) => ({ node: 'a', at, cpuMs, memoryBytes: size, diskBytes: size }))
  }
  expect(phaseWith('during', restarted).usage).toEqual([{ node: 'a', cpuShare: 0.5, memoryBytes: 3, diskBytes: 3 }])
})
