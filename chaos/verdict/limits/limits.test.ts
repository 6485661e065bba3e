import { describe, expect, test } from 'vitest'
import {
  action,
  all,
  changedAt,
  counters,
  during,
  finalizes,
  finalizesEarly,
  finding,
  judgeWith,
  limited,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
  shaping,
  silent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import type { Limit } from '../../model/limits.ts'

const limitsWith = (change: RecordChange) => finding('limits', all(reorgsUpTo(undefined), change))

/** A second fault after the first, during which blocks are finalized. */
const harmless: RecordChange = run => {
  const action = { kind: 'latency', delayMs: 1, jitterMs: 0, correlation: 0 } as const
  const fault = { name: 'slow', atMs: 24_000, durationMs: 10_000, select: {}, action }
  run.experiment = { ...run.experiment, faults: [...run.experiment.faults, fault] }
  run.windows.push({ ...run.windows[0]!, fault: 'slow', injectedAt: 44_000, liftedAt: 54_000, endedAt: 54_000 })
}
const closeCheckpoints: RecordChange = run => {
  run.testnet.checkpointInterval = 2
}

test.each<[string, boolean, string, RecordChange]>([
  ['leaves no quorum', false, 'during cut: nothing finalized', () => {}],
  ['lasts for many checkpoints', false, 'during cut: nothing finalized', all(shaping(1), closeCheckpoints)],
  ['is too short for a checkpoint', true, 'heights finalized', shaping(1)],
])('`advances` with one of two faults that finalizes nothing and %s', (_, passed, value, change) =>
  expect(limitsWith(all(change, harmless, during('advances')))).toMatchObject({
    passed,
    value: expect.stringContaining(value),
  }),
)

/** The fault acts on d, which produces no blocks and answers only once more. */
const withoutD = (kind: 'kill' | 'pause' | 'restart', limit: Omit<Limit, 'during'>): RecordChange =>
  all(
    action(kind, ['d']),
    limited({ ...limit, during: 'cut' }),
    silent(times.injected + 500, times.gone, ['d']),
    run => {
      run.windows[0]!.targets = ['d']
      run.events = run.events.filter(({ event }) => event.kind !== 'block' || event.producer !== 'd')
    },
  )

test.each([{ atMost: 1 }, { atLeast: 5 }])('a lag of %o cannot be judged for a node that does not answer', lag =>
  expect(limitsWith(withoutD('pause', { figure: 'lag', ...lag }))).toMatchObject({
    passed: null,
    value: 'cut: largest lag: not measured',
  }),
)

test.each([
  ['kill', false],
  ['pause', false],
  ['restart', null],
] as const)('only a running validator can be without a block by chance: %s', (kind, passed) =>
  expect(limitsWith(withoutD(kind, { figure: 'producers', atLeast: 4 })).passed).toBe(passed),
)

test.each([
  ['may pause while they overlap', true, times.injected, 54_000],
  ['must not stop until their end', false, 2_000, times.lifted],
])('`advances` with two faults: finality %s', (_, passed, injectedAt, liftedAt) => {
  const overlapping: RecordChange = run => {
    Object.assign(run.windows[1]!, { injectedAt, liftedAt, endedAt: liftedAt })
  }
  const { passed: result, value, evidence } = limitsWith(all(harmless, overlapping, during('advances')))
  expect([result, evidence[0] ?? value]).toEqual([passed, expect.stringContaining('heights finalized')])
})

test.each<[Omit<Limit, 'during'>, boolean, boolean | null]>([
  [{ figure: 'finality', is: 'stalls' }, true, null],
  [{ figure: 'lag', atMost: 50 }, true, null],
  [{ figure: 'lag', atLeast: 50 }, false, null],
  [{ figure: 'blockRate', atMost: 2 }, true, null],
  [{ figure: 'blockRate', atLeast: 0.1 }, true, true],
])('%j holds: %s; without the samples of a running node: %s', (limits, intact, damaged) => {
  const gap = silent(times.injected + 2_000, times.gone, ['d'])
  expect(limitsWith(limited(limits)).passed).toBe(intact)
  expect(limitsWith(all(limited(limits), gap)).passed).toBe(damaged)
})

/** d is at height 1 in this time. */
const behind =
  (from: number, to: number): RecordChange =>
  run => {
    for (const { node, at, status } of run.samples)
      if (node === 'd' && status && at >= from && at < to) status.head = { ...status.head, height: 1 }
  }

test.each([
  ['d', true],
  ['a', null],
])('the lag of `isolate` is that of the isolated node: %s', (node, passed) => {
  const isolating: RecordChange = run => {
    const action = { kind: 'partition', shape: 'isolate', direction: 'both' } as const
    const fault = { ...run.experiment.faults[0]!, select: { names: [node] }, action }
    run.experiment = { ...run.experiment, faults: [fault] }
  }
  expect(
    limitsWith(
      all(isolating, limited({ figure: 'lag', during: 'cut', atLeast: 15 }), behind(times.injected, times.lifted)),
    ).passed,
  ).toBe(passed)
})

test.each([
  [times.lifted, true],
  [times.done - 5_000, false],
])('the lag after the faults counts from the heal: behind at %d ms', (from, passed) => {
  const limit = limited({ figure: 'lag', during: 'recovery', atMost: 3 })
  expect(limitsWith(all(limit, behind(from, from + 2_000))).passed).toBe(passed)
})

test.each<[string, boolean | null, number, RecordChange]>([
  ['is shorter than two checkpoints and their votes', null, 9_000, shaping(1)],
  ['is longer', false, 11_000, shaping(1)],
  ['is short, but leaves no quorum', false, 9_000, () => {}],
])('`advances` with one fault that finalizes nothing and %s', (_, passed, lastsMs, change) => {
  const shortened: RecordChange = run => {
    run.windows[0]!.injectedAt = times.lifted - lastsMs
  }
  expect(limitsWith(all(change, shortened, during('advances'))).passed).toBe(passed)
})

test('`stalls` is broken by finality in any one of two faults', () =>
  expect(limitsWith(all(harmless, counters({ delayedBytes: 1_000 }), during('stalls')))).toMatchObject({
    passed: false,
  }))

test('a limit is open when no fault was injected', () =>
  expect(judgeWith(all(during('stalls'), run => run.windows.splice(0))).result).toBe('inconclusive'))

test('the lag of a fault that isolates no node is that of all its targets', () => {
  const ownLimit = limited({ figure: 'lag', during: 'cut', atMost: 3 })
  expect(limitsWith(ownLimit)).toMatchObject({ passed: false, value: expect.stringContaining('lag: 5 blocks') })
})

test('a short fault may finalize nothing while one of its sides has the quorum', () => {
  const heavyA: RecordChange = run => {
    run.testnet.nodes[0]!.weight = 10
    run.windows[0]!.injectedAt = times.lifted - 9_000
  }
  expect(limitsWith(all(heavyA, during('advances'))).passed).toBe(null)
})

describe('phase limits', () => {
  const oldVotesAt = (time: number): RecordChange =>
    samplesOf(time, 50_000, names, status => {
      status.finalized = { hash: 'm16', height: 16 }
    })
  test('are judged only when the experiment sets some', () => expect(limitsWith(all())).toBeUndefined())
  test.each<[string, boolean | null, string, RecordChange]>([
    ['stalled as it should', true, 'nothing finalized', during('stalls')],
    ['stalled where it should go on', false, 'nothing finalized, expected "advances"', during('advances')],
    ['went on as it should', true, '8 heights finalized', all(during('advances'), finalizes(2))],
    [
      'went on where it should stall',
      false,
      '8 heights finalized, expected "stalls"',
      all(during('stalls'), finalizes(2), counters({ delayedBytes: 1_000 })),
    ],
    [
      'the same after a restart by hand',
      null,
      'b was restarted',
      all(during('stalls'), finalizes(2), counters({ delayedBytes: 1_000 }), changedAt(25_000, 'b', 'restarted')),
    ],
    ['the same under a fault without effect', null, 'no effect', all(during('stalls'), finalizes(2))],
    ['only old votes where it should stall', null, 'votes from before', all(during('stalls'), finalizes(1))],
    [
      'old votes that count late, without a quorum',
      true,
      'but one checkpoint',
      all(during('stalls'), oldVotesAt(24_000)),
    ],
    ['old votes until the end, without a quorum', null, 'votes from before', all(during('stalls'), oldVotesAt(38_000))],
    ['perhaps old votes where it should go on', null, 'votes from before', all(during('advances'), finalizesEarly(4))],
    ['only old votes, long ago', false, 'nothing finalized', all(during('advances'), finalizesEarly(2))],
    ['one slow checkpoint where it should go on', true, '4 heights finalized', all(during('advances'), finalizes(1))],
    ['no sample of it', null, 'finality was not measured', all(during('advances'), silent(20_000, 40_200, names))],
    ['as far behind as expected', true, 'largest lag: 5 blocks', limited({ figure: 'lag', atLeast: 4, atMost: 6 })],
    ['not as far behind as expected', false, 'expected at least 8 blocks', limited({ figure: 'lag', atLeast: 8 })],
    ['half of the blocks', true, 'block rate: 46 %', limited({ figure: 'blockRate', atLeast: 0.4, atMost: 0.6 })],
    [
      'too few blocks, perhaps by chance',
      null,
      'expected at least 90 %',
      limited({ figure: 'blockRate', atLeast: 0.9 }),
    ],
    [
      'producers of both sides',
      true,
      'producers: 4',
      limited({ figure: 'producers', atLeast: 4 }, { figure: 'blockShare', atMost: 0.5 }),
    ],
    [
      'a producer with too much, perhaps by chance',
      null,
      'share of the blocks of a',
      limited({ figure: 'blockShare', atMost: 0.1 }),
    ],
    [
      'limits after the faults',
      false,
      'after the faults: largest lag',
      limited({ figure: 'lag', during: 'recovery', atLeast: 1 }),
    ],
  ])('%s', (_, passed, value, change) => {
    const result = limitsWith(change)
    expect([result.passed, result.value]).toEqual([passed, expect.stringContaining(value)])
  })
  test('`stalls` is judged during each fault, not between them', () => {
    const change: RecordChange = run => {
      const [fault] = run.experiment.faults
      const [window] = run.windows
      run.experiment = {
        ...run.experiment,
        limits: [{ figure: 'finality', during: 'faults', is: 'stalls' }],
        faults: [fault!, { ...fault!, name: 'again', atMs: 32_000 }],
      }
      run.windows.push({ ...window!, fault: 'again', injectedAt: 52_000, liftedAt: 57_000, endedAt: 57_000 })
    }
    expect(limitsWith(change)).toMatchObject({ passed: true })
  })
})

// On the left side, l21 appears 2 s after the cut, and l22 after 4 s.
test.each([
  ['holds although the block that was under way at the cut becomes final', true, 21],
  ['is broken by a block whose parent was made after the cut', false, 22],
])('with instant finality, `stalls` %s', (_, passed, height) => {
  const finalizesUpTo = (height: number, from: number, nodes: string[]): RecordChange =>
    samplesOf(from, 50_000, nodes, status => {
      status.finalized = { hash: `${height > 20 ? 'l' : 'm'}${height}`, height }
    })
  const isInstant: RecordChange = run => {
    run.testnet = { ...run.testnet, finality: 'instant', checkpointInterval: 1 }
  }
  const changes = [isInstant, finalizesUpTo(20, 20_000, names), finalizesUpTo(height, 26_000, ['a', 'c'])]
  expect(limitsWith(all(during('stalls'), ...changes)).passed).toBe(passed)
})
