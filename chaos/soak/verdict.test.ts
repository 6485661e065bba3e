import { describe, expect, test } from 'vitest'
import type { Result, Verdict } from '../../api/results/verdict.ts'
import type { CalendarEntry } from '../../api/testnet/calendar.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { grows, validatorsFrom } from '../../test/fixtures/chaos/growing-runs.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../faults/history-of.ts'
import { soakHtml } from '../report/html/soak-page.ts'
import { verdictText } from '../report/terminal/text.ts'
import { judge } from '../verdict/judge.ts'
import { entryBeyond, extendWay, reportWay } from './calendar.ts'
import { withMeasures } from './drift.ts'
import { afterRound, type SoakState, startOfSoak } from './state.ts'
import { goesOn, judgeSoak } from './verdict.ts'

const HOUR_MS = 3_600_000
const record = healthyRun()
const history = historyOf(record)
const passed = judge(record)
const verdicts: Record<Result, Verdict> = {
  passed,
  inconclusive: {
    ...passed,
    result: 'inconclusive',
    reason: 'it was late',
    cause: { finding: 'halt', kind: 'late-machine' },
  },
  failed: judge({ ...record, exits: [{ node: 'a', at: 50_000, code: 1, reason: 'ended' }] }),
}
const start = startOfSoak({
  experiment: 'soak',
  testnet: record.testnet,
  startedAt: 0,
  plannedMs: HOUR_MS,
  spareNode: 'd',
})

/** Each letter is a round that has passed, was inconclusive or has failed. */
const stateAfter = (letters: string): SoakState =>
  [...letters].reduce((state, letter, index) => {
    const verdict = verdicts[letter === 'p' ? 'passed' : letter === 'i' ? 'inconclusive' : 'failed']
    return afterRound(state, { number: index + 1, verdict, folder: `rounds/${index + 1}` }, history)
  }, start)

test('the verdict names each blind spot of the rounds once', () => {
  const verdict = judge({ ...record, testnet: { ...record.testnet, readsRootFromHeader: true } })
  const state = [1, 2].reduce((before, number) => afterRound(before, { number, verdict }, history), start)
  expect(judgeSoak(state, HOUR_MS, false).blindSpots).toMatchObject([
    { id: 'state-root-from-the-header', text: expect.stringMatching(/^in round 2, /) },
  ])
})

describe('the rounds', () => {
  test.each([
    ['pppp', 'passed', undefined],
    ['pipp', 'passed', undefined],
    ['piip', 'inconclusive', 'rounds/3'],
    ['pppppppi', 'inconclusive', 'rounds/8'],
    ['pipf', 'failed', 'rounds/4'],
  ])('%s are %s', (letters, result, decidingRound) => {
    expect(judgeSoak(stateAfter(letters), HOUR_MS, false)).toMatchObject({ result, soak: { decidingRound } })
  })

  test.each<Result>(['passed', 'inconclusive'])(
    'do not pass if the machine slept for most of the time before a round that is %s',
    result => {
      const previous = { endedAt: -0.6 * HOUR_MS, blockIntervalMs: 1_000, hadLoad: false, nodes: [] }
      const slept = afterRound(
        stateAfter('ppp'),
        { number: 4, verdict: verdicts[result] },
        historyOf({ ...record, previous }),
      )
      const state = afterRound(slept, { number: 5, verdict: passed }, history)
      expect(judgeSoak(state, HOUR_MS, false)).toMatchObject({
        result: 'inconclusive',
        reason: expect.stringMatching(/^3[67]m.* of 60m went by/),
      })
      expect(judgeSoak(state, 2 * HOUR_MS, false).result).toBe('passed')
    },
  )

  test('a failure names its round, and keeps its finding', () => {
    const { reason, cause, findings } = judgeSoak(stateAfter('ppf'), 600_000, false)
    expect(reason).toMatch(/^after 10m, in round 3: a crashed/)
    expect(cause).toEqual({ finding: 'crash', kind: 'proof' })
    expect(findings.filter(({ id }) => id === 'crash')).toMatchObject([{ passed: false }])
  })

  test('end with a failure, and go on beyond the time only for a clear result', () => {
    expect(goesOn(stateAfter('pi'), HOUR_MS - 1, 0)).toBe(true)
    expect(goesOn(stateAfter('pf'), 1, 0)).toBe(false)
    expect(goesOn(stateAfter('ip'), HOUR_MS, 0)).toBe(false)
    expect(goesOn(stateAfter('pi'), HOUR_MS, 1)).toBe(true)
    expect(goesOn(stateAfter('pi'), HOUR_MS, 2)).toBe(false)
  })

  test('so far, and after an abort, they have not passed', () => {
    expect(verdictText(judgeSoak(stateAfter('pp'), 600_000, true), { color: false })).toMatch(
      /^○ Running: so far nothing has failed in 10m of 60m\n/,
    )
    const cutOff = historyOf({ ...record, aborted: 'interrupted' })
    const state = afterRound(stateAfter('pp'), { number: 3, verdict: verdicts.inconclusive }, cutOff)
    expect(goesOn(state, 1, 0)).toBe(false)
    expect(judgeSoak(state, 600_000, false)).toMatchObject({
      result: 'inconclusive',
      cause: { kind: 'aborted' },
      soak: { rounds: { passed: 2, inconclusive: 0 } },
    })
  })

  test('leave a state and a report that do not grow with their number', () => {
    const sizesAfter = (count: number) => {
      const state = stateAfter('ppi'.repeat(count / 3))
      const verdict = judgeSoak(state, HOUR_MS, false)
      return { state: JSON.stringify(state).length, page: verdict.soak ? soakHtml(verdict, verdict.soak).length : 0 }
    }
    const few = sizesAfter(150)
    const many = sizesAfter(1_500)
    expect(many.state).toBeLessThan(1.1 * few.state)
    expect(many.page).toBeLessThan(1.1 * few.page)
  })
})

describe('a validator that leaves the set', () => {
  const everyone = [2, 2, 2, 2]

  /** Returns a round without faults, in which the weights change at height 30. */
  function roundWith(before: number[], after: number[]) {
    const round = healthyRun()
    for (const change of [grows(), validatorsFrom(1, before), validatorsFrom(30, after)]) change(round)
    return { ...round, windows: [], experiment: { ...round.experiment, faults: [] } }
  }

  test('fails the first round as it does any run', () => {
    expect(judge(roundWith(everyone, [2, 0, 2, 2])).cause).toMatchObject({ finding: 'validators' })
  })

  test.each<[string, number[][], boolean, object?]>([
    ['fails the round in which it does', [everyone, everyone, everyone, [2, 0, 2, 2]], false],
    ['fails a round if it has left before it', [everyone, everyone, [2, 0, 2, 2], [2, 0, 2, 2]], false],
    ['may be the spare node', [everyone, everyone, everyone, [2, 2, 2, 0]], true],
    ['may be any where that is allowed', [everyone, everyone, everyone, [2, 0, 2, 2]], true, { allowsLeaving: true }],
  ])('%s', (_, [a = [], b = [], c = [], d = []], holds, more = {}) => {
    const { previous } = afterRound({ ...start, ...more }, { number: 1, verdict: passed }, historyOf(roundWith(a, b)))
    const { findings } = judge({ ...roundWith(c, d), previous: previous && { ...previous, endedAt: 0, nodes: [] } })
    const value = expect.stringMatching(holds ? /^no node lost/ : /^b left the validator set at height/)
    expect(findings.find(({ id }) => id === 'continuity')).toMatchObject({ passed: holds, value })
  })
})

describe('the block time', () => {
  /** `msAt` takes the share of the soak that is over. With `isLate`, the machine has taken all time above a second. */
  function verdictWith(msAt: (share: number) => number, isLate = false): Verdict {
    let { series, ...state } = { ...stateAfter('pppp'), series: start.series }
    for (let round = 1; round <= 24; round++) {
      const value = msAt(round / 24)
      const own = isLate ? Math.min(value, 1_000) : value
      series = withMeasures(
        series,
        [
          { figure: 'blockTime', value },
          { figure: 'ownBlockTime', value: own },
        ],
        round * 150_000,
      )
    }
    return judgeSoak({ ...state, series }, HOUR_MS, false)
  }

  test('fails when it keeps growing, unless the machine was late', () => {
    const growing = (share: number): number => 1_000 + 2_000 * share
    expect(verdictWith(growing)).toMatchObject({ result: 'failed', cause: { finding: 'drift', kind: 'comparison' } })
    expect(verdictWith(growing, true)).toMatchObject({ result: 'inconclusive', cause: { kind: 'late-machine' } })
  })

  test('is named in the first sentence when it grows too little for a failure', () => {
    expect(verdictWith(share => 1_000 + 250 * share)).toMatchObject({
      result: 'passed',
      reason: expect.stringContaining('but the block time keeps growing'),
    })
  })

  test('passes on a chain that was faster than its interval at first, and in a lottery', () => {
    expect(verdictWith(share => (share < 0.4 ? 200 : 1_000)).result).toBe('passed')
    const chance = new Chance('lottery')
    const meanOfTwenty = (): number => Array.from({ length: 20 }, () => chance.wait(50)).reduce((a, b) => a + b)
    for (let trial = 0; trial < 200; trial++) expect(verdictWith(meanOfTwenty).result).toBe('passed')
  })
})

describe('the calendar', () => {
  const calendar: CalendarEntry[] = [
    { name: 'epoch', unit: 'blocks', every: 10 },
    { name: 'fork', unit: 'blocks', at: 500 },
    { name: 'unbonding', unit: 'ms', lasts: 48 * HOUR_MS },
    { name: 'rewards', unit: 'ms', every: 24 * HOUR_MS },
    { name: 'window', unit: 'blocks', lasts: 20 },
  ]
  const way = extendWay(undefined, historyOf({ ...record, testnet: { ...record.testnet, calendar } }))

  test('says what was crossed, and what was not', () => {
    expect(way && reportWay(calendar, way)).toEqual([
      { name: 'epoch', crossings: 4, last: 'epoch at height 40' },
      { name: 'fork', crossings: 0, unreached: expect.stringMatching(/^fork at height 500, 45\d blocks later$/) },
      { name: 'unbonding', crossings: 0, unreached: 'the end of unbonding, which lasts 2d' },
      { name: 'rewards', crossings: 0, unreached: expect.stringContaining('rewards at 1970-01-02T00:00:00Z') },
      { name: 'window', crossings: 1, last: 'the end of window, which lasts 20 blocks' },
    ])
  })

  test.each([
    [1, 'rewards'],
    [30, 'unbonding'],
    [50, undefined],
  ])('with %i hours left, a jump is needed for %s', (hours, name) => {
    expect(way && entryBeyond(calendar, way, hours * HOUR_MS)).toBe(name)
  })
})
