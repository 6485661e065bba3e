import { describe, expect, test } from 'vitest'
import { Chance } from '../../../foundation/math/chance.ts'
import { grows, hung, lateBy, pausing } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  historyWith,
  killedForGood,
  limited,
  type RecordChange,
  testnet,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { historyOf } from '../../faults/history-of.ts'
import { checkPace } from './pace.ts'
import { checkValidators } from './validators.ts'

const turns = testnet({ blocks: 'turns' })
/** From the end of the faults on, the chain has this share of its rate. Its blocks vary by 2 %. */
const at = (share: number, { until = Infinity, end = 70_000, usualMs = 1_000 } = {}): RecordChange =>
  grows({ end, gapAfter: made => (made > 39_000 && made < until ? 1_000 / share : usualMs) + 20 * Math.sin(made) })
const ownLimit = limited({ figure: 'blockRate', during: 'recovery', atLeast: 0.5 })
const stops = (end: number) => grows({ gapAfter: pausing(59_000, Infinity), end })

/** From the end of the faults on, every fourth block takes so long. */
const withSlowProposer = (ms: number): RecordChange => {
  let count = 0
  return grows({
    end: 100_000,
    gapAfter: made => (made > 39_000 && count++ % 4 === 0 ? ms : 1_000) + 20 * Math.sin(made),
  })
}

const stalling = grows({ end: 150_000, gapAfter: made => (made > 39_000 && made % 26_000 === 0 ? 9_000 : 1_000) })

describe('a regular chain', () =>
  testFinding('pace', [
    ['keeps its rate', 'passed', 'from height 40 to 70', at(1), turns],
    ['is a little slower', 'passed', '', at(0.85), turns],
    ['stays at 70 %', 'comparison', "Student's t-test", at(0.7), turns],
    ['stays at 55 %', 'comparison', 'a block every 1.8 s', at(0.55), turns],
    ['does so although it promises no turns', 'comparison', '', at(0.55), testnet({ blocks: 'unknown' })],
    ['does so under a leader', 'comparison', '', at(0.55), testnet({ blocks: 'leader' })],
    ['does so for a few blocks', 'comparison', '', at(0.55, { end: 48_000 }), turns],
    ['stays at 70 % because of one slow proposer', 'promise', "Student's t-test", withSlowProposer(2_700), turns],
    ['stays at 85 % because of one', 'passed', '', withSlowProposer(1_700), turns],
    ['stays at 70 % in stalls that chance could explain', 'too-short', 'may be chance', stalling, turns],
    ['is slow at first and recovers', 'passed', '', at(0.4, { until: 58_000, end: 80_000 }), turns],
    ['is slow on a machine that lost as much time', 'late-machine', '', at(0.55), turns, lateBy(0.4, 40_000)],
    ['had its rate on a machine that was as late', 'comparison', '', at(0.55), turns, lateBy(0.4)],
    ['is slow on one that lost less', 'comparison', '', at(0.55), turns, lateBy(0.15)],
    ['is slow after the machine was late', 'comparison', '', at(0.55), turns, lateBy(0.9, 0, 15_000)],
    ['was as slow before the faults', 'passed', '', at(1), testnet({ blockIntervalMs: 250 })],
    ['was faster than it declares', 'passed', '', at(1, { usualMs: 500 }), turns],
    ['has lost a validator for good', 'passed', '', at(0.55), turns, killedForGood(['d'])],
    [
      'needs no validator but its leader',
      'comparison',
      '',
      at(0.55),
      testnet({ blocks: 'leader' }),
      killedForGood(['d']),
    ],
    ['waits for its timeouts', 'passed', '', at(0.3), testnet({ blocks: 'unknown' }), killedForGood(['d'])],
    [
      'gets fewer transactions',
      'passed',
      '',
      at(0.7),
      testnet({ blocks: 'leader', emptyBlocks: false }),
      killedForGood(['d']),
    ],
    ['has a limit of its own', 'absent', '', at(0.55), turns, ownLimit],
    ['never healed', 'absent', '', at(0.55), hung(times.gone, Infinity, ['d'])],
  ]))

describe('without events, the heights count against `chain.blockInterval`', () => {
  const heightsOnly = withoutEvents('block', 'head')
  testFinding('pace', [
    ['all blocks come', 'passed', 'from height 40 to 69', grows(), heightsOnly],
    ['few may be chance', 'passed', '', stops(79_000), heightsOnly],
    ['fewer leave a doubt', 'too-short', 'may be chance', stops(95_000), heightsOnly],
    ['chance cannot explain so few', 'promise', 'Poisson test', at(0.25, { end: 120_000 }), heightsOnly],
  ])
})

test('a doubt keeps the next stage waiting, unless a late machine explains the rate', () => {
  const answerWith = (...late: RecordChange[]) => checkPace(historyWith(stalling, turns, ...late)).answers[0]
  expect(answerWith()).toMatchObject({ cause: 'too-short', delaysStage: true })
  expect(answerWith(lateBy(0.3, 40_000))).toMatchObject({ cause: 'too-short', delaysStage: false })
})

test('the runner observes until the blocks rule out half of the rate', () => {
  const gapAfter = (made: number): number => (made % 2_000 === 0 ? 100 : 1_900)
  const isOpenAt = (end: number) => checkPace(historyWith(grows({ gapAfter, end }))).answers[0]!.isOpen
  expect([48_000, 90_000].map(isOpenAt)).toEqual([true, false])
})

test('three fast blocks after a slow one do not end the run', () => {
  const everyFourth = grows({ end: 48_800, gapAfter: made => (made === 41_000 ? 4_300 : 1_000) })
  expect(checkPace(historyWith(everyFourth)).answers[0]!.isOpen).toBe(true)
})

const soundChains: Record<string, (chance: Chance) => number> = {
  regular: chance => chance.between(900, 1_100),
  bursty: chance => (chance.is(0.2) ? 4_600 : 100),
  exponential: chance => chance.wait(1_000),
}

test.each(Object.keys(soundChains))('chance fails no sound %s chain whose producers are drawn by lot', kind => {
  const chance = new Chance(kind)
  const makerOf = () => names[Math.floor(chance.between(0, 4))]!
  const record = healthyRun()
  for (let draw = 0; draw < 10; draw++) {
    grows({ gapAfter: () => soundChains[kind]!(chance), makerOf, end: 45_000 + 6_000 * draw })(record)
    const history = historyOf(record)
    const answers = [checkPace, checkValidators].flatMap(check => check(history).answers)
    expect(answers.filter(({ holds }) => holds === false)).toEqual([])
  }
})
