import { describe, expect, test } from 'vitest'
import {
  all,
  anotherFault,
  delayed,
  endsAt,
  finding,
  heal,
  idle,
  killedForGood,
  limited,
  type RecordChange,
  samplesOf,
  standsStillUntil,
  testnet,
  withoutEvents,
} from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { observe } from './observations.ts'
import { poissonCeiling } from './poisson.ts'
import { isSettled } from './settled.ts'

const testBaselines = (cases: readonly (readonly [string, boolean | null, string, RecordChange])[]): void =>
  test.each(cases)('%s', (_, passed, value, change) =>
    expect(finding('baseline', change)).toMatchObject({ passed, needed: true, value: expect.stringContaining(value) }),
  )

describe('the delay of blocks', () => {
  const tookBefore = (delayMs: number) => delayed(0, times.inject, delayMs)
  const takesLater = (delayMs: number) => delayed(times.gone, Infinity, delayMs)
  testBaselines([
    ['may grow by 100 ms', true, '140 ms (median)', takesLater(140)],
    ['may not grow by more', false, '141 ms (median)', takesLater(141)],
    ['may double', true, '400 ms (median), 200 ms before', all(tookBefore(200), takesLater(400))],
    ['may not more than double', false, '401 ms (median)', all(tookBefore(200), takesLater(401))],
    ['may be as it often was before the faults', true, '40 ms before', all(delayed(0, 5_000, 300), takesLater(400))],
    ['is judged from 24 deliveries on', false, '400 ms (median)', all(takesLater(400), endsAt(48_500))],
    ['is not judged by fewer', true, '7 blocks in', all(takesLater(400), endsAt(48_000))],
  ])
})

describe('the number of blocks', () => {
  // Validators that take turns are judged by another finding, so only the count decides here.
  const halted = (until: number) => all(testnet({ blocks: 'turns' }), standsStillUntil(until))
  testBaselines([
    ['may be low by chance', true, '19 blocks in', halted(75_000)],
    ['may be as low as in one of a hundred healthy runs', true, '19 blocks in', halted(79_000)],
    ['leaves a doubt when chance seldom explains it', null, '19 blocks in', halted(85_000)],
    ['does not fail while chance can explain it', null, '19 blocks in', halted(105_000)],
    ['fails when chance cannot', false, '19 blocks in', halted(120_000)],
    ['follows the rate before the faults if that was lower', true, 's, 19.', testnet({ blockIntervalMs: 250 })],
    ['follows the weight that still runs', true, '13.9 expected', killedForGood(['d'])],
    ['comes from the heights when events are missing', true, '19 blocks in', withoutEvents('block')],
  ])

  test('has an upper bound that chance exceeds only rarely', () => {
    // P(X > 20) of Poisson(10) is 0.16 %, P(X > 21) 0.07 %. For the last mean, Chernoff's bound replaces the sum.
    expect([0, 1, 10, 1_000].map(mean => poissonCeiling(mean, 0.001))).toEqual([0, 5, 21, 1_144])
  })
})

describe('validators without a block', () => {
  const heavyD: RecordChange = run => void Object.assign(run.testnet.nodes[3]!, { weight: 100 })
  const stopsForLong = all(heavyD, idle(times.gone, ['d']), standsStillUntil(66_000))
  const unknown = testnet({ blocks: 'unknown' })
  const three = ['b', 'c', 'd']
  const fewEvents: RecordChange = run => {
    run.events = run.events.filter(({ event }) => event.at < times.gone || event.at >= 58_000)
  }
  testBaselines([
    ['one of four may be unlucky', true, '19 blocks in', idle(times.gone, ['d'])],
    ['two leave a doubt', null, 'c, d produced none since the heal', idle(times.gone, ['c', 'd'])],
    ['three that stop later do too', null, 'produced none in the last', idle(44_500, three)],
    ['two whose blocks may be among missing events do not', true, '19 blocks in', fewEvents],
    ['one with nearly all of the weight fails', false, 'd produced none since the heal', stopsForLong],
    ['a chain with one leader owes no block of the others', true, '19 blocks in', all(unknown, idle(0, three))],
    ['those that shared the work must go on', null, 'produced none', all(unknown, idle(times.gone, three))],
  ])
})

describe('a fault explains one new process of its target', () => {
  const starts = (startedAt: number, pid = startedAt) =>
    samplesOf(startedAt + 500, Infinity, ['c'], status => Object.assign(status, { pid, startedAt }))
  const fault = (kind: 'restart' | 'pause', at: number, node = 'c') => anotherFault({ kind }, [node], at, at + 1_000)
  const upgrade = anotherFault({ kind: 'replace', command: 'other' }, ['c'], 25_000, 30_000)
  const crash = 'restarted unexpectedly'
  testBaselines([
    ['but no second one', false, crash, all(fault('restart', 25_000), starts(25_100), starts(35_000))],
    ['but none of another node', false, crash, all(fault('restart', 25_000, 'd'), starts(25_100))],
    ['but none that started before it', false, crash, all(fault('restart', 25_000), starts(24_400))],
    ['also one that seems to start just before it', true, 'blocks in', all(fault('restart', 25_000), starts(24_500))],
    ['unless it is a pause', false, crash, all(fault('pause', 25_000), starts(26_000))],
    [
      'so two faults explain two',
      true,
      'blocks in',
      all(fault('restart', 30_000), fault('restart', 25_000), starts(25_100), starts(30_100)),
    ],
    [
      'but no later one in place of a process that no sample saw',
      false,
      crash,
      all(fault('restart', 25_000), fault('restart', 30_000), starts(30_100), starts(35_000)),
    ],
    [
      'or two, if it swaps the build and swaps it back',
      true,
      'blocks in',
      all(upgrade, starts(25_100), starts(30_100)),
    ],
    ['and without a fault, a new start under the same id is a crash', false, crash, starts(35_000, 102)],
  ])
})

test.each<[string, boolean, RecordChange]>([
  ['the network is healthy', true, () => {}],
  ['nothing new is final yet', false, endsAt(50_000)],
  ['a quarter of the weight has produced no block', false, idle(times.gone, ['d'])],
  ['validators may have stopped lately', false, idle(44_500, ['b', 'c', 'd'])],
  [
    'a limit after the faults is open',
    false,
    limited({ figure: 'lag', during: 'recovery', atMost: 9 }, { figure: 'blockRate', during: 'recovery', atMost: 0.9 }),
  ],
  ['such a limit is broken', true, limited({ figure: 'lag', during: 'recovery', atLeast: 9 })],
  ['the clients have not reported their validators', false, testnet({ validators: 'changing' })],
  ['the mesh and the heal came too late', false, heal({ withinMs: 600 })],
])('when %s, the runner can stop observing: %s', (_, settled, change) => {
  const run = healthyRun()
  change(run)
  expect(isSettled(observe(run))).toBe(settled)
})
