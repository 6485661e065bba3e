import { describe, expect, test } from 'vitest'
import {
  all,
  anotherFault,
  headAt,
  historyWith,
  lastWindow,
  type RecordChange,
  reorgOf,
  reorgsUpTo,
  restarted,
  samplesOf,
  silent,
  slightDelay,
  stoppedBy,
  unsampled,
  withoutBlocksOf,
  withoutEvents,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../test/fixtures/chaos/verdict-tables.ts'
import { healthOf } from '../verdict/health.ts'
import { checkEffect } from '../verdict/validity/effect.ts'
import { deepestReorgs } from './chain/reorgs.ts'

describe('an upgrade that lasts until the end', () => {
  /** From 20.1 s on, one node after the other gets another build. The last one does after the reorg at 41 s. */
  const upgrade: RecordChange = run => {
    const hits = names.map((node, turn) => ({ node, at: times.injected + turn * 7_500, until: null, pid: 100 + turn }))
    const action = { kind: 'replace', command: 'other', staggerMs: 7_500 } as const
    run.experiment = { ...run.experiment, faults: [{ name: 'cut', atMs: 0, durationMs: null, select: {}, action }] }
    lastWindow({ hits, injectedAt: hits.at(-1)!.at, plannedEnd: times.done, liftedAt: null, endedAt: null })(run)
    for (const { node, at } of hits) restarted([node], at)(run)
  }
  test('is in force from its first turn, and heals from its last', () => {
    expect(historyWith(upgrade).faults).toEqual({ from: times.injected, to: 42_600 })
  })
  testFinding('limits', [['a reorg between its turns counts', 'promise', '5 blocks', upgrade, reorgsUpTo(2)]])

  // The supervisor restores a node's own build 4 s after the planned end, in case the runner has died.
  const restoredAt = (time: number) => lastWindow({ plannedEnd: time - 4_000 })
  test('took effect if the nodes kept the other build until the run ended', () => {
    expect(checkEffect(historyWith(upgrade, restoredAt(times.done))).answers).toMatchObject([{ holds: true }])
  })
  test('is in doubt if the supervisor restored their own build before that', () => {
    const { answers } = checkEffect(historyWith(upgrade, restoredAt(times.done - 1)))
    expect(answers).toContainEqual(
      expect.objectContaining({
        holds: null,
        cause: 'no-effect',
        text: expect.stringContaining('ended before the run'),
      }),
    )
  })
})

const asleep = (until: number) =>
  all(
    anotherFault({ kind: 'pause' }, ['b'], 42_000),
    lastWindow({ plannedEnd: 50_000 }),
    silent(42_000, until, ['b']),
    withoutBlocksOf('b', 42_000, until),
  )

testFinding('effect', [
  ['a lasting pause outlasts its plan', 'passed', '', asleep(times.done)],
  ['its node wakes up', 'no-effect', 'ended before the run', asleep(55_000)],
])

testFinding('healed', [
  [
    'the first samples after the faults are in time',
    'passed',
    ' 5.8 s after the last fault',
    unsampled(times.gone, 46_000),
  ],
  [
    'they give only an upper bound',
    'missing-data',
    '11.8 s after the last fault at the latest',
    unsampled(times.gone, 52_000),
  ],
])

const noEvents = withoutEvents('reorg')

test.each<[string, number, ...RecordChange[]]>([
  ['events and samples show it', 5],
  ['an event shows more than the samples', 9, reorgOf('a', { at: 45_000, depth: 9 })],
  ['a deeper one was before the faults', 5, reorgOf('a', { at: 10_000, depth: 9 })],
  ['only the samples show it', 5, noEvents],
  [
    'they list only the last block',
    5,
    noEvents,
    samplesOf(0, Infinity, ['b', 'd'], status => status.recent!.splice(1)),
  ],
  [
    'they are from before the faults',
    0,
    noEvents,
    lastWindow({ injectedAt: 45_000, liftedAt: 50_000, endedAt: 50_000 }),
  ],
  ['a new process has another chain', 0, noEvents, restarted(['b', 'd'], times.merged)],
  ['the ancestors of a head are not recorded', 5, headAt(50_000, 50_500, ['b'], 'unknown', 39)],
])('when %s, the deepest reorg has %i blocks', (_, depth, ...changes) => {
  const history = historyWith(...changes)
  expect(Math.max(0, ...deepestReorgs(history, { from: history.faults!.from, to: Infinity }).values())).toBe(depth)
})

describe('the health of node a', () => {
  const strong: RecordChange = run => void Object.assign(run.testnet.nodes[0]!, { weight: 10 })
  const killed = (node: string) =>
    all(stoppedBy({ kind: 'kill' }, [node], 25_000, 2_000), silent(25_000, 28_000, [node]), restarted([node], 27_000))
  const delay = anotherFault(slightDelay, ['a'], 25_000, 30_000)
  test.each<[string, number[], number[], ...RecordChange[]]>([
    ['ends with the quorum, and returns with a new block', [20_000, 45_000], [21_000, 40_500]],
    ['lasts on the side with the quorum', [21_000, 30_000, 40_500], [], strong],
    ['does not depend on the kill of another node', [26_000], [], strong, killed('b')],
    ['ends with its own kill, until it has a new block', [24_000, 31_000], [26_000, 28_000], strong, killed('a')],
    ['ends while a fault impairs it', [24_000, 35_000], [26_000], strong, delay, lastWindow({ counters: [] })],
  ])('%s', (_, healthy, touched, ...changes) => {
    const spans = healthOf(historyWith(...changes)).get('a')!
    expect([...healthy, ...touched].filter(at => spans.some(({ from, to }) => from <= at && at < to))).toEqual(healthy)
  })
})
