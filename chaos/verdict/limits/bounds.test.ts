// When chance, lateness or missing samples leave a limit on a figure open.
import { describe, expect, test } from 'vitest'
import { grows, lateBy, pausing, testFindingAfter } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  during,
  finalizes,
  finding,
  gaps,
  idle,
  limited,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
  silent,
  testnet,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { healthySample, names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import type { Figure, Limit } from '../../model/limits.ts'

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
  [anyLag, 'a node is twice silent for less', true, all(silentD(25_000, 27_500), silentD(29_000, 31_500))],
  [anyLag, 'a node is silent before and after', true, all(silentD(5_000, 21_000), silentD(39_000, 50_000))],
  [anyLag, 'a killed node is slow to start', true, all(kill('d'), silentD(27_000, 35_000))],
  [anyLag, 'it falls silent long after the kill', null, all(kill('d'), silentD(27_500, 35_000))],
  [anyLag, 'the kill hit another node', null, all(kill('c'), silentD(22_000, 30_000))],
  [anyLag, 'a node is silent at each swap', true, all(upgrade, silentD(22_000, 26_000), silentD(34_000, 38_000))],
  [anyLag, 'it is silent between the swaps', null, all(upgrade, silentD(26_000, 30_000))],
])('the limit %j, when %s, holds: %s', (limit, _, passed, change) =>
  expect(finding('limits', all(reorgsUpTo(undefined), limited(limit), change)).passed).toBe(passed),
)

test('a limit after the faults applies without one on the lag', () =>
  expect(finding('limits', limited({ figure: 'longestPause', during: 'recovery', atMost: 500 })).passed).toBe(false))

test.each([
  [
    ['b', 'd'],
    { atLeast: 5, atMost: 5 },
    true,
    'after: deepest reorg of b, d: 5 blocks, expected at least 5 blocks and at most 5 blocks',
  ],
  [
    ['a', 'b'],
    { atLeast: 1 },
    false,
    'a limit was broken after the faults: deepest reorg of a: 0 blocks, expected at least 1 block',
  ],
])('the reorgs of %j within %j: %s', (nodes, range, passed, value) =>
  expect(
    finding(
      'limits',
      all(reorgsUpTo(undefined), limited({ ...ofNodes(nodes, 'reorgDepth', range), during: 'recovery' })),
    ),
  ).toMatchObject({
    passed,
    value,
  }),
)

test('a limit on a fault that was not injected is open', () =>
  expect(finding('limits', limited({ ...anyLag, during: 'later' }))).toMatchObject({ passed: null }))

describe('the depth of reorgs', () => {
  const gap = gaps(40_000, 42_000, ['b'])
  const noReorgs = withoutEvents('reorg')
  const reorgOfA =
    (at: number, depth: number): RecordChange =>
    run => {
      const { event } = run.events.find(({ event }) => event.kind === 'reorg')!
      run.events.push({ node: 'a', event: Object.assign({ ...event }, { at, depth }) })
    }
  const laterFault: RecordChange = run =>
    void Object.assign(run.windows[0]!, { injectedAt: 45_000, liftedAt: 50_000, endedAt: 50_000 })
  const restarted = samplesOf(times.merged, Infinity, ['b', 'd'], status =>
    Object.assign(status, { startedAt: times.merged }),
  )
  const unknownHead = samplesOf(50_000, 50_500, ['b'], status =>
    Object.assign(status, { head: { ...status.head, hash: 'unknown' }, recent: ['unknown'] }),
  )
  testFinding('limits', [
    ['is at the limit', 'passed', '5 blocks', reorgsUpTo(5)],
    ['is above it, however late the machine is', 'promise', '5 blocks', reorgsUpTo(4), lateBy(0.9)],
    [
      'is below a lower bound',
      'promise',
      'at least 6',
      limited({ figure: 'reorgDepth', during: 'recovery', atLeast: 6 }),
    ],
    ['is larger in an event than in the samples', 'promise', '9 blocks', reorgOfA(45_000, 9)],
    ['leaves out events before the faults', 'passed', '5 blocks', reorgOfA(10_000, 9)],
    ['leaves out samples before them', 'passed', ': 0 blocks', noReorgs, laterFault],
    ['is none for a new process', 'passed', ': 0 blocks', noReorgs, restarted],
    ['shows in the samples', 'passed', '5 blocks', noReorgs, gap],
    [
      'does so where they list only the last block',
      'passed',
      '5 blocks',
      noReorgs,
      samplesOf(0, Infinity, ['b', 'd'], status => status.recent!.splice(1)),
    ],
    ['is none for a head without recorded ancestors', 'passed', '5 blocks', unknownHead],
    [
      'is unknown without events and samples',
      'missing-data',
      'b did not answer',
      gap,
      silent(times.gone, Infinity, ['b']),
    ],
  ])
})

describe('a limit that is relative to the time before the faults', () => {
  const pause = (atMostTimes: number) => limited({ figure: 'longestPause', atMostTimes })
  const memory = (...readings: [string, number, number][]): RecordChange =>
    all(limited({ figure: 'memory', atMostTimes: 1.5, select: { names: ['a', 'b'] } }), run => {
      run.usage = readings.map(([node, at, memoryBytes]) => ({ node, at, memoryBytes, cpuMs: 0, diskBytes: 0 }))
    })
  testFindingAfter('limits', reorgsUpTo(undefined), [
    ['holds', 'passed', 'at most 2.0 s, which is 2 times', pause(2)],
    ['is broken', 'promise', 'at most 1.5 s', pause(1.5)],
    ['is a lower bound', 'promise', 'at least 8', turns, limited({ figure: 'blockRate', atLeastTimes: 0.85 })],
    [
      'compares each node with itself',
      'promise',
      'memory of a: 200',
      memory(['a', 9_000, 100], ['b', 9_000, 900], ['a', 30_000, 200], ['b', 30_000, 900]),
    ],
    [
      'needs the figure of that time',
      'missing-data',
      'not measured before',
      memory(['a', 30_000, 200], ['b', 30_000, 900]),
    ],
  ])
})

describe('the transactions in the blocks of each producer', () => {
  const filled =
    (ofD: number): RecordChange =>
    ({ events }) => {
      for (const { event } of events)
        if (event.kind === 'block')
          Object.assign(event, { transactions: event.producer === 'd' && event.at > times.gone ? ofD : 10 })
    }
  const limit = (bounds: object) => limited({ figure: 'transactionsPerBlock', during: 'recovery', ...bounds })
  testFindingAfter('limits', grows(), [
    ['are enough', 'passed', '6 to 10', filled(6), limit({ atLeast: 5 })],
    ['are none for one', 'promise', 'of d: 0', filled(0), limit({ atLeast: 5 })],
    ['are fewer than before', 'promise', 'of d: 4', filled(4), limit({ atLeastTimes: 0.5 })],
    ['are not reported', 'missing-data', 'not measured', limit({ atLeast: 5 })],
  ])
})

describe('a late machine', () => {
  const pause = limited({ figure: 'longestPause', atMost: 2_000 })
  const longPause = grows({ gapAfter: pausing(25_000, 35_000) })
  testFinding('limits', [
    ['accounts for a pause', 'late-machine', 'was late by', longPause, pause, lateBy(0.9)],
    ['lost too little for that', 'promise', '', longPause, pause, lateBy(0.2)],
    [
      'lost that much in the phase, but not in the pause',
      'promise',
      '',
      grows({ gapAfter: pausing(21_000, 27_000) }),
      pause,
      lateBy(0.9, 30_000),
    ],
    ['was late in another phase', 'promise', '', longPause, pause, lateBy(0.9, 0, 15_000)],
    [
      'accounts for a low rate',
      'late-machine',
      '',
      longPause,
      turns,
      limited({ figure: 'blockRate', atLeast: 0.8 }),
      lateBy(0.5),
    ],
    [
      'does not account for a high one',
      'promise',
      '',
      grows(),
      turns,
      limited({ figure: 'blockRate', atMost: 0.5 }),
      lateBy(0.5),
    ],
    ['does not account for missing votes', 'promise', 'nothing finalized', during('advances'), lateBy(0.9)],
  ])
})
