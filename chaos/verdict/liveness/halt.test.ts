import { describe, expect, test } from 'vitest'
import {
  faultOn,
  grows,
  hung,
  keepHead,
  lateBy,
  paused,
  pausing,
  staysOpen,
} from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  endsAt,
  finding,
  heal,
  killedForGood,
  type RecordChange,
  reporting,
  silent,
  slightDelay,
  testnet,
  unsampled,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { lacksAt } from '../../../test/fixtures/sites.ts'

const bft = testnet({ blocks: 'turns', finality: 'instant', checkpointInterval: 1 })
const raft = all(bft, testnet({ blocks: 'leader', quorum: { numerator: 1, denominator: 2, isMajority: true } }))
const lottery = testnet({ finality: 'none' })
const fastLottery = all(lottery, testnet({ blockIntervalMs: 500 }))
const seven = [...names, 'e', 'f', 'g']
/** No block comes between these seconds. */
const stands = (from: number, to: number, nodes = names, end = 70_000): RecordChange =>
  grows({ gapAfter: pausing(from * 1_000, to * 1_000), nodes, end })
const allAlong = stands(20, 41)
const timesOut = grows({ gapAfter: at => ({ 20000: 9_000, 31000: 10_000 })[at] ?? 1_000 })
const crawlsOf = (nodes: string[]) => grows({ gapAfter: at => (at >= 20_000 && at < 35_000 ? 9_500 : 1_000), nodes })
const crawls = crawlsOf(names)
/** Each timeout is followed by the blocks of the three other validators within a moment. */
const inBursts = grows({ gapAfter: at => ({ 20000: 9_300, 29300: 10, 29310: 10, 29320: 9_680 })[at] ?? 1_000 })
const cut = (shape: 'isolate' | 'halves' | 'bridge', targets: string[], direction: 'both' | 'in' = 'both') =>
  faultOn({ kind: 'partition', shape, direction }, targets)
const withoutD = all(cut('isolate', ['d']), keepHead(times.injected, times.gone, ['d']))
const within = (blockWithin: string) => testnet({ blockWithin })
const idleFault = all(anotherFault({ kind: 'loss', loss: 0.1 }, names, 21_000, 39_000), run => {
  run.windows[1]!.counters = names.map(node => ({ node, links: [] }))
})

const delay = (delayMs: number, more = {}) => ({ ...slightDelay, delayMs, ...more })
const delayed = (delayMs: number, more = {}) => faultOn(delay(delayMs, more), names)
/** A halt under two delays that are too long together: one on all nodes, and one on d that is acknowledged at this time. */
const bothDelays = (injectedAt: number): RecordChange[] => [
  allAlong,
  bft,
  // The narrow one is first by its name.
  faultOn(delay(100), ['d']),
  anotherFault(delay(100), names, 20_000, 40_000),
  ({ windows: [narrow, wide] }) => {
    Object.assign(wide!, { plannedStart: narrow!.plannedStart })
    Object.assign(narrow!, { injectedAt })
  },
]

describe('during a fault', () =>
  testFinding('halt', [
    ['three of four go on', 'passed', 'at most 500 ms', grows(), bft, paused(['d'])],
    ['they stand still', 'promise', /halted at height 20 .* stood still for 20/, allAlong, bft, paused(['d'])],
    [
      'they stand still beside an isolated node',
      'promise',
      'although 3 of 4 validators were connected',
      allAlong,
      bft,
      withoutD,
    ],
    ['they stand still for 16 s and recover', 'promise', 'allows 15.0 s', stands(21, 37), bft, paused(['d'])],
    ['they need 14 s and recover by themselves', 'passed', '13.5 s', stands(21, 35), bft, paused(['d'])],
    ['only the end of the fault frees them', 'too-short', 'until cut ended', stands(30, 41), bft, paused(['d'])],
    ['they have overcome such a wait before', 'passed', '', timesOut, bft, paused(['d'])],
    ['they take 9.5 s for each block', 'promise', 'waited 18.0 s for 2 blocks', crawls, bft, paused(['d'])],
    ['on a late machine', 'late-machine', 'crawled', crawls, bft, paused(['d']), lateBy(0.4)],
    [
      'two missing ones may cost timeouts in a row',
      'passed',
      '',
      crawlsOf(seven),
      bft,
      paused(['f', 'g']),
      within('5s'),
    ],
    ['the others are faster than the samples', 'passed', '', inBursts, bft, paused(['d'])],
    ['a leader may be that slow', 'passed', '', crawls, raft, paused(['d'])],
    ['a short wait ends with the fault', 'passed', '', stands(35, 41), bft, paused(['d'])],
    ['two of four lack the quorum', 'passed', '', allAlong, bft, paused(['c', 'd'])],
    ['so do halves', 'passed', '', allAlong, bft, cut('halves', names)],
    ['miners need no quorum', 'promise', 'on all sides of the cut', allAlong, fastLottery, cut('halves', names)],
    ['they go on mining', 'passed', '', grows(), fastLottery, cut('halves', names)],
    ['exactly two thirds lack it too', 'passed', '', stands(20, 41, ['a', 'b', 'c']), bft, paused(['c'])],
    ['nodes that lose packets owe nothing', 'passed', '', allAlong, bft, faultOn({ kind: 'loss', loss: 0.1 }, names)],
    ['a delay of the Internet excuses no halt', 'promise', 'although 4 of 4', allAlong, bft, delayed(150)],
    [
      'nor does it beside a cut',
      'promise',
      '3 of 4',
      allAlong,
      bft,
      withoutD,
      anotherFault(delay(50), names, 20_000, 40_000),
    ],
    ['but it may slow the chain', 'passed', '', crawls, bft, delayed(150)],
    ['a longer one may exceed fixed timeouts', 'passed', '', allAlong, bft, delayed(200)],
    ['so may one on top of distant regions', 'passed', '', allAlong, bft, delayed(100), testnet({ latencyMs: 100 })],
    [
      'a long one on one node excuses only that',
      'promise',
      '3 of 4',
      allAlong,
      bft,
      delayed(20),
      anotherFault(delay(200), ['d'], 20_000, 22_000),
    ],
    [
      'a delayed node does not go on for the others',
      'promise',
      'stood still for 20.5 s',
      grows(),
      bft,
      faultOn(delay(50), ['d']),
      keepHead(20_000, 41_000, ['a', 'b', 'c']),
    ],
    ['jitter counts twice', 'passed', '', allAlong, bft, delayed(100, { jitterMs: 50 })],
    [
      'two delays at once are added',
      'passed',
      '',
      allAlong,
      bft,
      delayed(100),
      anotherFault(delay(100), names, 20_000, 40_000),
    ],
    ['of two that start together, the wider one stays ordinary', 'promise', '3 of 4', ...bothDelays(20_000)],
    ['even if the other is acknowledged first', 'promise', '3 of 4', ...bothDelays(19_900)],
    [
      'a delay that is not ordinary is not added to a later one',
      'promise',
      '3 of 4',
      ...bothDelays(20_000),
      anotherFault(delay(20), names, 21_000, 40_000),
    ],
    [
      'a round trip must fit between two blocks',
      'passed',
      '',
      allAlong,
      bft,
      delayed(150),
      testnet({ blockIntervalMs: 200 }),
    ],
    [
      'two are missing, and most of the fault has no block',
      'too-short',
      'longer than 30',
      stands(27, 41, seven),
      bft,
      paused(['f', 'g']),
    ],
    ['two missing validators may cost two timeouts', 'passed', '', stands(20, 38, seven), bft, paused(['f', 'g'])],
    ['but not three', 'promise', 'allows 12.0 s', stands(20, 38, seven), bft, paused(['f', 'g']), within('6s')],
    ['one leader is elected for both', 'promise', 'allows 15.0 s', stands(20, 38, seven), raft, paused(['f', 'g'])],
    ['a majority elects one', 'passed', '', stands(20, 30, ['a', 'b', 'c']), raft, paused(['c'])],
    ['it elects none', 'promise', '2 of 3 validators', stands(20, 41, ['a', 'b', 'c']), raft, paused(['c'])],
    ['a lottery may wait that long by chance', 'passed', '', stands(20, 39), lottery, paused(['d'])],
    ['a fast one may not', 'promise', '', allAlong, lottery, paused(['d']), testnet({ blockIntervalMs: 500 })],
    ['a one-way cut promises nothing', 'passed', '', allAlong, raft, cut('isolate', ['d'], 'in')],
    ['nor does a cut with a bridge', 'passed', '', stands(20, 41, seven), raft, cut('bridge', seven)],
    ['an idle fault on top excuses nothing', 'promise', '', allAlong, bft, paused(['d']), idleFault],
    ['`blockWithin` allows more', 'passed', '', allAlong, bft, paused(['d']), within('60s')],
    ['or less', 'promise', 'allows 3.0 s', stands(25, 30), bft, paused(['d']), within('3s')],
    ['a chain may wait for transactions', 'passed', '', allAlong, bft, paused(['d']), testnet({ emptyBlocks: false })],
    [
      'an unknown chain may have one producer',
      'passed',
      '',
      allAlong,
      lottery,
      testnet({ blocks: 'unknown' }),
      paused(['d']),
    ],
    ['the machine lost enough of that time', 'late-machine', 'was late by', allAlong, bft, paused(['d']), lateBy(0.4)],
    ['it lost too little', 'promise', '', allAlong, bft, paused(['d']), lateBy(0.15)],
    ['it was late at another time', 'promise', '', allAlong, bft, paused(['d']), lateBy(0.9, 0, 15_000)],
  ]))

describe('after the faults', () => {
  const stopsFor = (seconds: number) => stands(50, 999, names, 51_000 + seconds * 1_000)
  const neverResumes = (end: number) => all(stands(20, 999, names, end), paused(['c', 'd']))
  testFinding('halt', [
    ['six intervals without a block are usual', 'passed', '', stopsFor(6)],
    ['seventeen may be chance', 'too-short', 'halted at height 50', stopsFor(17)],
    ['nineteen are a halt', 'promise', 'halted at height 50', stopsFor(19)],
    ['fewer validators need longer', 'too-short', '', stopsFor(19), killedForGood(['d'])],
    [
      'timeouts that grew on slow links have `heal.within`',
      'passed',
      '',
      stands(20, 58),
      bft,
      delayed(1_000),
      heal({ withinMs: 30_000 }),
    ],
    ['a halt that ends is one too', 'promise', '', stands(45, 62), bft],
    ['missing events are no halt while the heights grow', 'passed', '', grows(), withoutEvents('block', 'head')],
    ['a record that was closed late shows none', 'passed', '', grows(), endsAt(120_000)],
    ['the first block is owed within `heal.within`', 'too-short', 'no node had a higher', neverResumes(50_000), bft],
    ['it has not come by then', 'promise', '`heal.within` is 10.0 s', neverResumes(52_000), bft],
    ['chance may delay that of a lottery', 'too-short', '', neverResumes(57_000)],
    ['but not for ever', 'promise', '', neverResumes(60_000)],
  ])
  test('the runner waits for a chain that may just have stopped', () =>
    expect([1, 4].map(seconds => staysOpen('halt', stopsFor(seconds)))).toEqual([false, true]))
})

describe('the blocks that count as checked', () => {
  const allDown = all(stands(20, 40, names, 55_000), lottery, paused(names), silent(times.gone, 41_000, names))
  const beginAgain = (nodes: string[]) =>
    reporting(times.gone, Infinity, nodes, status => {
      const height = status.head.height - 20
      const recent = Array.from({ length: height + 1 }, (_, depth) => `new${height - depth}`)
      return { head: { hash: `new${height}`, height }, recent }
    })
  const checked = (...changes: RecordChange[]) => finding('halt', allDown, ...changes)?.checked?.count

  test('include those of a chain that begins again and stays below its old height', () =>
    expect(checked(beginAgain(names))).toBe(14))
  test('do not depend on one node that is back first without its blocks', () =>
    expect(checked(beginAgain(['a']), silent(times.gone, 43_000, ['b', 'c', 'd']))).toBe(checked()))
})

describe('before the first fault', () => {
  const runnerWaits =
    (share: number): RecordChange =>
    run => {
      run.contention = [7_000, 9_000, 11_000, 13_000, 15_000].map(at => ({ at, share }))
    }
  const nodesWait: RecordChange = run => {
    run.usage = names.flatMap(node =>
      [6_000, 16_000].map(at => ({ node, at, cpuMs: 0.2 * at, waitMs: 0.8 * at, memoryBytes: 1, diskBytes: 1 })),
    )
  }
  const attached = testnet({ lacks: lacksAt('url') })
  const quick = all(bft, testnet({ blockWithin: '5s' }))
  testFinding('halt', [
    [
      'the chain stands still',
      'promise',
      'beginning before the faults',
      grows({ gapAfter: pausing(6_000, 16_000) }),
      quick,
    ],
    [
      'the machine was late then',
      'passed',
      '',
      grows({ gapAfter: pausing(6_000, 16_000) }),
      quick,
      lateBy(0.8, 0, 16_000),
    ],
    [
      'the machine was late then, but others have started the nodes',
      'late-machine',
      'beginning before the faults',
      grows({ gapAfter: pausing(6_000, 16_000) }),
      quick,
      lateBy(0.8, 0, 16_000),
      attached,
    ],
    [
      'the runner took no samples for a part of that time',
      'late-machine',
      'beginning before the faults',
      grows({ gapAfter: pausing(6_000, 16_000) }),
      quick,
      unsampled(7_000, 15_000),
    ],
    ['its first block comes late', 'passed', '', grows({ gapAfter: pausing(0, 12_000) }), quick],
    [
      'a node is still starting',
      'passed',
      '',
      grows({ gapAfter: pausing(6_000, 16_000) }),
      quick,
      silent(0, 16_000, ['b']),
    ],
  ])
  testFinding('responsive', [
    [
      'a node hangs',
      'promise',
      'b hung: it gave no answer for 10.0 s, beginning before',
      grows(),
      hung(6_000, 16_000, ['b']),
    ],
    ['the machine was late then', 'passed', '', grows(), hung(6_000, 16_000, ['b']), lateBy(0.8, 0, 16_000)],
    [
      'all hang on a machine that is a little late',
      'late-machine',
      'no answer for 10.0 s',
      grows(),
      hung(6_000, 16_000, names),
      runnerWaits(0.2),
    ],
    [
      'all hang, and only the runner is known to be busy',
      'late-machine',
      'no answer for 10.0 s',
      grows(),
      hung(6_000, 16_000, names),
      runnerWaits(0.8),
    ],
    ['all hang while they wait for a CPU', 'passed', '', grows(), hung(6_000, 16_000, names), nodesWait],
    [
      'one hangs on a late machine, but others have started the nodes',
      'late-machine',
      'no answer for 10.0 s',
      grows(),
      hung(6_000, 16_000, ['b']),
      lateBy(0.8, 0, 16_000),
      attached,
    ],
    ['it is still starting', 'passed', '', grows(), hung(1_000, 16_000, ['b'])],
  ])
})

test('a halt has the height of the chain, although a node that lags shows the block before it last', () => {
  // No sample shows the parent of the last block, until `d` has it a round after the others have got the last one.
  const lagging: RecordChange = ({ samples }) => {
    const top = samples.findLast(({ at }) => at <= 30_000)?.status
    const [, parent, ...older] = top?.recent ?? []
    const first = samples.findIndex(({ status }) => status?.head.hash === top?.head.hash)
    const late = samples.slice(first).find(({ node }) => node === 'd')?.status
    if (!top || !parent || !late) throw new Error('the run has no block before its halt')
    for (const { status } of samples)
      if (status?.head.hash === parent)
        Object.assign(status, { head: { hash: older[0], height: top.head.height - 2 }, recent: older })
    Object.assign(late, { head: { hash: parent, height: top.head.height - 1 }, recent: [parent, ...older] })
  }
  const reasonWith = (...changes: RecordChange[]) => finding('halt', bft, withoutD, allAlong, ...changes).value
  expect(reasonWith()).toContain('halted at height')
  expect(reasonWith(lagging)).toBe(reasonWith())
})
