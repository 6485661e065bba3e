// Which time of a run belongs to its faults and to its heal, when they do not simply begin and end as planned.
import { describe, expect, test } from 'vitest'
import {
  all,
  finding,
  heal,
  judgeWith,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
  silent,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../test/fixtures/chaos/recorded-runs.ts'

/** From 20.1 s on, one node after the other gets another build, and keeps it. The last one does after the reorg at 41 s. */
const upgrade: RecordChange = run => {
  const action = { kind: 'replace', command: 'other', staggerMs: 7_500 } as const
  run.experiment = { ...run.experiment, faults: [{ name: 'cut', atMs: 0, durationMs: null, select: {}, action }] }
  const hits = names.map((node, turn) => ({ node, at: times.injected + turn * 7_500, until: null, pid: 100 + turn }))
  const injectedAt = hits.at(-1)!.at
  Object.assign(run.windows[0]!, { hits, injectedAt, plannedEnd: times.done, liftedAt: null, endedAt: null })
  for (const { node, at } of hits)
    samplesOf(at, times.done, [node], status => Object.assign(status, { pid: 999, startedAt: at }))(run)
}

describe('an upgrade that lasts until the end', () => {
  test('counts a reorg between its first turn and its last', () => {
    const hidden = samplesOf(0, times.done, names, status => Object.assign(status.reorgs, { deepest: 0 }))
    expect(finding('reorg-depth', all(upgrade, hidden, reorgsUpTo(2)))).toMatchObject({
      passed: false,
      figures: { deepestBlocks: 5 },
    })
  })

  test('is in force from its first turn, and heals from its last', () => {
    const lasted = (phase: string) => judgeWith(upgrade).phases!.find(each => each.name === phase)!.ms
    expect([lasted('during'), lasted('after')]).toEqual([39_900, 17_400])
  })

  test.each([
    [undefined, false],
    [0, true],
  ])('whose starting nodes refuse all canaries: with a limit of %s, the run needs them: %s', (limit, needed) => {
    const refused: RecordChange = run => {
      for (const canary of run.canaries) canary.fate = 'refused'
    }
    const canaries = finding('canaries', all(upgrade, refused, heal({ lostTransactions: limit })))
    expect([canaries.passed, canaries.needed === true]).toEqual([null, needed])
  })

  test.each([
    [times.done - 4_000, true],
    [times.done - 4_001, null],
  ])('proves nothing if it ran out before the record ended: planned until %i, %s', (plannedEnd, passed) => {
    expect(
      finding(
        'effect',
        all(upgrade, run => Object.assign(run.windows[0]!, { plannedEnd })),
      ).passed,
    ).toBe(passed)
  })
})

test.each([
  [times.done, true],
  [55_000, null],
])(
  'a lasting pause that was planned until 50 s, of a node that is silent until %i, took effect: %s',
  (until, passed) => {
    const asleep: RecordChange = run => {
      const fault = {
        name: 'cut',
        atMs: 0,
        durationMs: null,
        select: { names: ['b'] },
        action: { kind: 'pause' },
      } as const
      run.experiment = { ...run.experiment, faults: [fault] }
      Object.assign(run.windows[0]!, { plannedEnd: 50_000, liftedAt: null, endedAt: null })
    }
    expect(finding('effect', all(asleep, silent(times.injected, until, ['b']))).passed).toBe(passed)
  },
)

test.each([
  [46_000, true, 'after 5.8 s at the latest'],
  [52_000, null, 'after 11.8 s at the latest'],
])('without samples from the end of the faults until %i, the heal has only an upper bound', (until, passed, value) => {
  const unseen: RecordChange = run => {
    run.samples = run.samples.filter(({ at }) => at < times.gone || at >= until)
  }
  expect(finding('one-head', unseen)).toMatchObject({ passed, value: expect.stringContaining(value) })
})
