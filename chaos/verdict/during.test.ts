import { expect, test } from 'vitest'
import {
  action,
  all,
  during,
  finding,
  limited,
  type RecordChange,
  shaping,
  silent,
} from '../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { Limit } from '../experiment/limits.ts'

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
  expect(finding('during', all(change, harmless, during('advances')))).toMatchObject({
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
  expect(finding('during', withoutD('pause', { figure: 'lag', ...lag }))).toMatchObject({
    passed: null,
    value: 'cut: largest lag: not measured',
  }),
)

test.each([
  ['kill', false],
  ['pause', false],
  ['restart', null],
] as const)('only a running validator can be without a block by chance: %s', (kind, passed) =>
  expect(finding('during', withoutD(kind, { figure: 'producers', atLeast: 4 })).passed).toBe(passed),
)

test.each([
  ['may pause while they overlap', true, times.injected, 54_000],
  ['must not stop until their end', false, 2_000, times.lifted],
])('`advances` with two faults: finality %s', (_, passed, injectedAt, liftedAt) => {
  const overlapping: RecordChange = run => {
    Object.assign(run.windows[1]!, { injectedAt, liftedAt, endedAt: liftedAt })
  }
  const { passed: result, evidence } = finding('during', all(harmless, overlapping, during('advances')))
  expect([result, evidence[0]]).toEqual([passed, expect.stringContaining('heights finalized')])
})

test.each<[Omit<Limit, 'during'>, boolean, boolean | null]>([
  [{ figure: 'finality', is: 'stalls' }, true, null],
  [{ figure: 'lag', atMost: 50 }, true, null],
  [{ figure: 'lag', atLeast: 50 }, false, null],
  [{ figure: 'blockRate', atMost: 2 }, true, null],
  [{ figure: 'blockRate', atLeast: 0.1 }, true, true],
])('%j holds: %s; without the samples of a running node: %s', (limits, intact, damaged) => {
  const gap = silent(times.injected + 2_000, times.gone, ['d'])
  expect(finding('during', limited(limits)).passed).toBe(intact)
  expect(finding('during', all(limited(limits), gap)).passed).toBe(damaged)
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
  ['a', false],
])('the lag of `isolate` is that of the isolated node: %s', (node, passed) => {
  const isolating: RecordChange = run => {
    const action = { kind: 'partition', shape: 'isolate', direction: 'both' } as const
    const fault = { ...run.experiment.faults[0]!, select: { names: [node] }, action }
    run.experiment = { ...run.experiment, faults: [fault] }
  }
  expect(
    finding(
      'during',
      all(isolating, limited({ figure: 'lag', during: 'cut', atLeast: 15 }), behind(times.injected, times.lifted)),
    ).passed,
  ).toBe(passed)
})

test.each([
  [times.lifted, true],
  [times.done - 5_000, false],
])('the lag after the faults counts from the heal: behind at %d ms', (from, passed) => {
  const limit = limited({ figure: 'lag', during: 'recovery', atMost: 3 })
  expect(finding('during', all(limit, behind(from, from + 2_000))).passed).toBe(passed)
})

test('a kill does not explain a silence that began long before it', () => {
  const killed = (at: number): RecordChange =>
    all(action('kill', ['d']), limited({ figure: 'lag', atMost: 50 }), silent(at, times.gone, ['d']))
  expect(finding('during', killed(times.injected)).passed).toBe(true)
  expect(finding('during', killed(times.injected - 8_000)).passed).toBe(null)
})

test.each<[string, boolean | null, number, RecordChange]>([
  ['is shorter than two checkpoints and their votes', null, 9_000, shaping(1)],
  ['is longer', false, 11_000, shaping(1)],
  ['is short, but leaves no quorum', false, 9_000, () => {}],
])('`advances` with one fault that finalizes nothing and %s', (_, passed, lastsMs, change) => {
  const shortened: RecordChange = run => {
    run.windows[0]!.injectedAt = times.lifted - lastsMs
  }
  expect(finding('during', all(change, shortened, during('advances'))).passed).toBe(passed)
})

test('`stalls` is broken by finality in any one of two faults', () =>
  expect(finding('during', all(harmless, during('stalls')))).toMatchObject({ passed: false }))

test('a limit is open when no fault was injected', () =>
  expect(
    finding(
      'during',
      all(during('stalls'), run => run.windows.splice(0)),
    ),
  ).toMatchObject({ passed: null, needed: true }))

test('the lag of a fault that isolates no node is that of all its targets', () => {
  const ownLimit = limited({ figure: 'lag', during: 'cut', atMost: 3 })
  expect(finding('during', ownLimit)).toMatchObject({ passed: false, value: expect.stringContaining('lag: 5 blocks') })
})

test('a short fault may finalize nothing while one of its sides has the quorum', () => {
  const heavyA: RecordChange = run => {
    run.testnet.nodes[0]!.weight = 10
    run.windows[0]!.injectedAt = times.lifted - 9_000
  }
  expect(finding('during', all(heavyA, during('advances'))).passed).toBe(null)
})
