// What a chain owes after the last fault, by what it promises: validators, answers, inclusion, finality, and the figures of its phases.
import { describe, expect, test } from 'vitest'
import type { ChainPromises } from '../../api/promises.ts'
import {
  action,
  all,
  finding,
  gaps,
  heal,
  judgeWith,
  limited,
  type RecordChange,
  samplesOf,
  standsStillUntil,
  silent as unanswered,
} from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, healthySample, names, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { Figure, Limit } from '../experiment/limits.ts'
import type { Canary, StatusDigest } from '../record.ts'
import { areCanariesSettled } from './canaries.ts'
import { observe } from './observations.ts'
import { isSettled } from './settled.ts'

type Case = readonly [name: string, passed: boolean | null, value: string, change: RecordChange]
const testCases = (id: Parameters<typeof finding>[0], cases: readonly Case[]): void =>
  test.each(cases)('%s', (_, passed, value, change) => {
    expect(finding(id, change)).toMatchObject({ passed, value: expect.stringContaining(value) })
  })

const promises =
  (changed: Partial<ChainPromises>): RecordChange =>
  run => {
    Object.assign(run.testnet, changed)
    for (const node of run.testnet.nodes) node.validator = `key-${node.name}`
  }

/** No event names the producer of the blocks from this time on. */
const anonymous =
  (from: number): RecordChange =>
  run => {
    for (const { event } of run.events)
      if (event.kind === 'block' && event.at >= from) Object.assign(event, { producer: '', from: 'id-x' })
  }

describe('validators', () => {
  const turns = promises({ blocks: 'turns' })
  const slots = promises({ blocks: 'slots' })
  /** From this time on, c makes the blocks of d. */
  const stops =
    (from: number): RecordChange =>
    run => {
      run.events = run.events.map(({ node, event }) =>
        event.kind === 'block' && event.producer === 'd' && event.at >= from
          ? { node, event: { ...event, producer: 'c', from: node === 'c' ? 'self' : 'id-c' } }
          : { node, event },
      )
    }
  const unsigned =
    (from: number, until = 0): RecordChange =>
    run => {
      for (const { event } of run.events)
        if (event.kind === 'block')
          Object.assign(event, { unsigned: event.at >= from || event.at < until ? ['key-d'] : [] })
    }
  /** These weights hold from a height on. */
  const set =
    (fromHeight: number, weights: readonly number[]): RecordChange =>
    run => {
      promises({ validators: 'changing' })(run)
      const members = names.flatMap((name, index) =>
        weights[index] ? [{ key: `key-${name}`, weight: weights[index] }] : [],
      )
      for (const { status } of run.samples)
        if (status && status.head.height >= fromHeight) status.validators = { fromHeight, members }
    }
  const equal = set(0, [2, 2, 2, 2])
  const rules = { leave: 'forbidden', join: 'allowed', loseWeight: 'allowed' } as const
  const halfInterval: RecordChange = run => void Object.assign(run.testnet, { blockIntervalMs: 500 })
  const mayLeave = heal({ validators: { ...rules, leave: 'allowed' } })
  const joins = (height: number) => all(set(0, [2, 2, 2]), set(height, [2, 2, 2, 2]))
  /** In one answer, b reports a set without d. */
  const reports = (at: number, fromHeight: number) =>
    samplesOf(at, at + 500, ['b'], status => {
      status.validators = { fromHeight, members: status.validators!.members.slice(0, 3) }
    })
  const reordered = samplesOf(10_000, Infinity, ['a'], status => {
    status.validators = { ...status.validators!, members: status.validators!.members.toReversed() }
  })
  const neverHeals = samplesOf(times.gone, Infinity, ['b'], status => {
    Object.assign(status, { head: { hash: 'r25', height: 25 }, recent: ['r25'] })
  })

  testCases('validators', [
    ['all take their turns', true, '4 validators proposed since the heal', turns],
    [
      'one has too little weight to be judged',
      null,
      '3 validators proposed since the heal; the observation is too short for the turns of d',
      all(turns, set(0, [30, 30, 30, 1]), stops(0)),
    ],
    ['one misses three turns', false, 'd proposed none of the last 19 blocks', all(turns, stops(times.gone))],
    ['one stops later', false, 'd proposed none of the last 14 blocks', all(turns, stops(46_000))],
    ['one has missed a turn at the end', null, 'd proposed none of the last 10 blocks', all(turns, stops(50_000))],
    [
      'with empty slots between, it has missed more',
      false,
      'd proposed none of the last 10 blocks',
      all(slots, stops(50_000), halfInterval),
    ],
    [
      'three empty slots at the end leave no doubt',
      true,
      '4 validators proposed',
      all(slots, equal, standsStillUntil(62_000)),
    ],
    [
      'with four, one may have missed its turn',
      null,
      'c proposed none of the last 3 blocks',
      all(slots, equal, standsStillUntil(63_000)),
    ],
    [
      'without slots, that pause is no missed turn',
      true,
      '4 validators proposed',
      all(turns, equal, standsStillUntil(65_000)),
    ],
    ['one proposes but does not sign', false, 'd signed none of the last 19 blocks', all(turns, unsigned(times.gone))],
    ['one was always too late to sign', true, 'all sign again', all(turns, unsigned(0))],
    ['one is jailed', false, 'd left the validator set at height 34', all(turns, equal, set(34, [2, 2, 2]))],
    [
      'as expected',
      true,
      'd left',
      all(turns, equal, set(34, [2, 2, 2]), stops(44_000), heal({ validators: { ...rules, leave: 'expected' } })),
    ],
    [
      'none is, against the expectation',
      false,
      'no validator left',
      all(turns, equal, heal({ validators: { ...rules, leave: 'expected' } })),
    ],
    ['one is slashed', true, 'd lost weight at height 34', all(turns, equal, set(34, [3, 3, 3, 1]))],
    [
      'that is forbidden',
      false,
      'd lost weight',
      all(turns, equal, set(34, [2, 2, 2, 1]), heal({ validators: { ...rules, loseWeight: 'forbidden' } })),
    ],
    ['one left before the faults', true, '3 validators proposed', all(turns, equal, set(5, [2, 2, 2]), stops(0))],
    ['the clients report no set', null, 'no validator set', all(turns, promises({ validators: 'changing' }))],
    ['more weight, more turns', false, 'its turn came 3 times', all(turns, set(0, [3, 2, 2, 3]), stops(50_000))],
    ['slow blocks are no turns', null, 'd proposed none', all(turns, stops(50_000), halfInterval)],
    ['one block has no known producer', true, '4 validators proposed', all(turns, anonymous(59_000))],
    ['none has', null, 'could not be followed', all(turns, set(0, [30, 30, 30, 1]), anonymous(0))],
    [
      'no heal',
      null,
      'at height 22, 4.4 s after the first fault began; their blocks',
      all(turns, joins(22), neverHeals),
    ],
    ['twelve signatures are missing', false, 'd signed none of the last 12', all(turns, unsigned(48_000))],
    ['it had missed a few before the faults', false, 'd signed none', all(turns, unsigned(48_000, 3_500))],
    ['in a lottery too', false, 'd signed none', all(promises({}), unsigned(48_000), stops(0))],
    [
      'chance may explain twelve if it often missed some',
      null,
      'none of the last 12',
      all(turns, unsigned(48_000, 10_500)),
    ],
    ['four are then no doubt', true, 'all sign again', all(turns, unsigned(56_000, 10_500))],
    ['four are missing', null, 'd signed none of the last 4', all(turns, unsigned(56_000))],
    ['three are', true, 'all sign again', all(turns, unsigned(57_000))],
    ['a new one has not signed yet', null, 'd signed none of the last 2', all(joins(48), unsigned(58_000))],
    ['its turns count from its joining', null, 'd proposed none of the last 5 blocks', all(turns, joins(45), stops(0))],
    [
      'also when it replaces another',
      null,
      'd proposed none of the last 5 blocks',
      all(turns, set(0, [2, 2, 2]), set(45, [2, 2, 0, 2]), stops(0), mayLeave),
    ],
    ['or when another leaves', null, 'last 5 blocks', all(turns, equal, set(45, [0, 2, 2, 2]), stops(0), mayLeave)],
    [
      'no block under the new set yet',
      null,
      'none of the last 0 blocks',
      all(turns, equal, reports(59_500, 51), mayLeave),
    ],
    ['new weights excuse no missed turn', false, 'last 19 blocks', all(turns, equal, set(45, [3, 2, 2, 2]), stops(0))],
    ['none may join', false, 'd joined', all(turns, joins(34), heal({ validators: { ...rules, join: 'forbidden' } }))],
    ['a change announced before the faults', true, '3 validators', all(turns, equal, reports(19_500, 21))],
    ['a node passes an old set', true, '4 validators', all(turns, equal, set(10, [2, 2, 2, 2]), reports(45_000, 5))],
  ])

  test('names three failures, and keeps all answers as evidence', () => {
    const slashed = all(turns, equal, set(34, [1, 1, 1, 1]), reordered)
    const lines = names.map(name => `${name} lost weight at height 34, 4.3 s after the last fault`)
    expect(
      finding('validators', all(slashed, heal({ validators: { ...rules, loseWeight: 'forbidden' } }))),
    ).toMatchObject({
      value: lines.slice(0, 3).join('; '),
      limit: 'each signs and proposes again; none leaves the set',
      figures: { validatorSets: 2 },
      evidence: [...lines, '4 validators proposed since the heal'],
    })
  })

  test.each([
    ['before the faults', 0, times.gone],
    ['after them', times.inject, Infinity],
  ])('says nothing of signatures if none are recorded %s', (_, from, to) => {
    const unrecorded: RecordChange = ({ events }) => {
      for (const { event } of events)
        if (event.at >= from && event.at < to) Object.assign(event, { unsigned: undefined })
    }
    const { value, evidence } = finding('validators', all(turns, unsigned(48_000), unrecorded))
    expect([value, evidence]).toEqual(['4 validators proposed since the heal', []])
  })

  test('does not apply without faults, or to a lottery whose producers are not known', () => {
    expect(
      finding(
        'validators',
        all(turns, run => void run.windows.splice(0)),
      ),
    ).toBeUndefined()
    expect(finding('validators', anonymous(0))).toBeUndefined()
  })

  describe('the quorum follows the set', () => {
    const heavy = (height: number) => set(height, [7, 1, 1, 1])
    const fixed = promises({ validators: 'fixed' })
    test.each<[string, boolean, RecordChange]>([
      ['equal weights', false, equal],
      ['the side has most of the weight', true, all(equal, heavy(5))],
      ['no longer from this block on', false, all(heavy(0), set(24, [2, 2, 2, 2]))],
      ['only from the next one on', false, all(equal, heavy(25))],
      ['the set is not reported', true, promises({ validators: 'changing' })],
      ['it is empty', true, set(0, [])],
      ['it changes although it is fixed', true, all(equal, heavy(5), fixed)],
      ['otherwise a fixed one has the weights of the groups', false, all(heavy(0), heavy(10), reordered, fixed)],
    ])('a and c finalize during the cut: %s', (_, passed, change) => {
      const leftFinalizes: RecordChange = run => {
        run.events.push({ node: 'a', event: { at: 35_000, kind: 'finalized', hash: 'l24', height: 24 } })
      }
      expect(finding('finality', all(leftFinalizes, change))).toMatchObject({ passed })
    })
  })

  test('a set that changes counts, also where the chain promises fixed validators', () => {
    const fixed = promises({ validators: 'fixed' })
    expect(finding('validators', all(equal, set(34, [2, 2, 2]), fixed))).toMatchObject({ passed: false })
    expect(finding('validators', all(equal, fixed))).toBeUndefined()
  })

  test('in a lottery, a validator without a block is named as not measured', () => {
    expect(finding('validators')).toBeUndefined()
    expect(finding('validators', stops(times.gone))).toMatchObject({
      passed: null,
      needed: false,
      value: 'd produced no block since the faults',
    })
  })

  const settles = (change: RecordChange): boolean => {
    const run = structuredClone(healthyRun())
    change(run)
    return isSettled(observe(run))
  }

  describe('in a lottery, the blocks of a validator must get into the chain', () => {
    /** The node makes so many blocks beside those of the chain, one a second from that height on. */
    const stale =
      (count: number, first = 32, node = 'd'): RecordChange =>
      ({ events }) => {
        for (let height = first; height < first + count; height++) {
          const block = {
            hash: `${node}${height}`,
            parent: `m${height - 1}`,
            height,
            producer: node,
            from: 'self',
            delayMs: 0,
          }
          events.push({
            node,
            event: { kind: 'block', transactions: 0, at: (height + (height > 30 ? 10 : 0)) * 1_000, ...block },
          })
        }
      }
    const rejected = (count: number) => all(stops(times.gone), stale(count))
    testCases('validators', [
      ['none of many', false, 'the chain has none of the 14 blocks that d produced since the heal', rejected(14)],
      ['seven can be one long fork', null, 'none of the 7 blocks', rejected(7)],
      ['with turns, it may lose a few forks', null, 'from its last 4 turns', all(turns, rejected(3))],
      ['but not nine', false, 'from its last 9 turns', all(turns, set(0, [1, 1, 1, 3]), rejected(3))],
      ['none of a few', null, 'none of the 3 blocks', rejected(3)],
      ['none before the faults either', null, 'none of the 14 blocks', all(stops(0), stale(14))],
    ])
    test.each<[string, RecordChange]>([
      ['some get in', stale(14)],
      ['two can be one fork', rejected(2)],
      ['three can be chance where forks are common', all(rejected(3), stale(10, 32, 'c'))],
      ['most were left out before the faults too', all(rejected(14), stale(12, 2))],
      ['an attacker may be the cause', all(rejected(14), run => void Object.assign(run.testnet, { attackers: ['x'] }))],
    ])('says nothing if %s', (_, change) => expect(finding('validators', change)).toBeUndefined())
    test('the runner waits for one that gets in', () => {
      expect([settles(stale(1)), settles(rejected(1))]).toEqual([true, false])
    })
  })

  test('in a lottery with a set that can change, all producing is a tick', () =>
    expect(finding('validators', equal)).toMatchObject({ passed: true, value: 'all produced since the faults' }))

  describe('where nothing is promised', () => {
    const unknown = promises({ blocks: 'unknown' })
    test('the runner goes on while a validator has no recent block', () => {
      expect(settles(unknown)).toBe(true)
      expect(settles(all(unknown, stops(50_000)))).toBe(false)
    })
    test('a new leader is no stopped validator', () => {
      const { result, reason } = judgeWith(run => {
        unknown(run)
        for (const { node, event } of run.events) {
          if (event.kind !== 'block') continue
          const leader = event.height <= 30 ? 'a' : 'c'
          if (event.hash.startsWith('m'))
            Object.assign(event, { producer: leader, from: node === leader ? 'self' : `id-${leader}` })
        }
      })
      expect([result, reason]).toEqual(['passed', expect.stringContaining('not measured: validators')])
    })
  })
})

describe('nodes stay responsive', () => {
  const silent =
    (from: number, to: number): RecordChange =>
    run => {
      for (const sample of run.samples)
        if (sample.node === 'b' && sample.at > from && sample.at < to) sample.status = null
    }
  const hangs =
    (from: number, to: number): RecordChange =>
    run => {
      silent(from, to)(run)
      run.events = run.events.filter(({ node, event }) => node !== 'b' || event.at <= from || event.at >= to)
    }
  /** A sidecar repeats the last answer of its client, with its time. */
  const stale =
    (from: number, to = Infinity): RecordChange =>
    run => {
      for (const sample of run.samples) if (sample.node === 'b' && sample.at > from && sample.at < to) sample.at = from
    }
  const restarted = samplesOf(51_000, Infinity, ['b'], status => Object.assign(status, { startedAt: 50_000 }))
  const eventless: RecordChange = run => {
    run.events = run.events.filter(({ node }) => node !== 'b')
  }
  const late: RecordChange = run => {
    for (const sample of run.samples) if (sample.node === 'b') sample.at -= 1_500
  }
  /** b hangs from 45 s to 51 s, and the runner takes only the first rounds of that time. */
  const witnessed = (rounds: number) =>
    all(hangs(45_000, 51_000), run => {
      run.samples = run.samples.filter(({ at }) => at <= 45_000 + rounds * 500 || at >= 51_000)
    })
  /** b keeps its head of 45 s, and is behind from 48 s on. */
  const stalls =
    (to: number, more: Partial<StatusDigest> = {}): RecordChange =>
    run => {
      const { head, recent } = healthySample(0, 45_500, 'b').status!
      samplesOf(45_500, to, ['b'], status => Object.assign(status, { head, recent }, more))(run)
    }
  const staysDown: RecordChange = run => {
    action('pause', ['d'])(run)
    Object.assign(run.experiment.faults[0]!, { durationMs: null })
    Object.assign(run.windows[0]!, {
      liftedAt: null,
      endedAt: null,
      hits: [{ node: 'd', at: times.injected, until: null }],
    })
  }
  testCases('responsive', [
    ['answers without new blocks', false, 'b answered but took no new block for 6.0 s', stalls(55_000)],
    ['the same with a round that it missed', true, 'no node hung', all(stalls(55_000), silent(51_000, 52_000))],
    ['the same while a fault keeps a peer down', null, 'b answered but', all(stalls(55_000, { peers: 2 }), staysDown)],
    ['the same for a short time', true, 'no node hung', stalls(53_000)],
    ['the same without all its peers', true, 'no node hung', stalls(55_000, { peers: 2 })],
    ['the same on another branch', true, 'no node hung', stalls(55_000, { head: { hash: 'r25', height: 25 } })],
    ['a hang that ends', false, 'b hung for 6.0 s, beginning 4.8 s after the last fault', hangs(45_000, 51_000)],
    ['a short one', true, 'no node hung', hangs(45_000, 49_000)],
    ['one during the faults', true, 'no node hung', hangs(25_000, 35_000)],
    ['one that reaches beyond them', false, 'b hung for 5.8 s', hangs(35_000, 46_000)],
    [
      'the same on a node that a fault had paused',
      false,
      'b hung for 5.8 s',
      all(hangs(35_000, 46_000), action('pause', ['b'])),
    ],
    ['answers that the runner missed', true, 'no node hung', silent(45_000, 55_000)],
    [
      'with a broken stream',
      null,
      'b hung',
      all(hangs(45_000, 51_000), run => void run.gaps.push({ node: 'b', from: 45_000, to: 51_000 })),
    ],
    [
      'all nodes at once',
      null,
      'or the runner did',
      all(hangs(45_000, 51_000), run => {
        for (const sample of run.samples) if (sample.at > 45_000 && sample.at < 51_000) sample.status = null
      }),
    ],
    ['an old last answer', null, 'the last answer of b is 3.0 s old', stale(56_500)],
    ['an answer that is repeated', false, 'b hung for 6.0 s', all(eventless, stale(45_000, 51_000))],
    ['answers that are always late', false, 'b hung for 6.0 s', all(eventless, silent(45_000, 51_000), late)],
    ['exactly five seconds', false, 'b hung for 5.0 s', hangs(45_000, 50_000)],
    [
      'the longest time between events counts, in whatever order they were recorded',
      false,
      'b hung for 7.0 s, beginning 3.9 s',
      all(hangs(45_000, 51_000), silent(42_000, 56_000), run => void run.events.reverse()),
    ],
    ['a restart is no hang', true, 'no node hung', all(hangs(45_000, 51_000), restarted)],
    ['only one round saw it', true, 'no node hung', witnessed(1)],
    ['two did', false, 'b hung', witnessed(2)],
    ['half of the nodes answer', false, 'b hung', all(hangs(45_000, 51_000), unanswered(45_000, 51_000, ['d']))],
    ['none does in one round', null, 'or the runner', all(hangs(45_000, 51_000), unanswered(47_000, 47_500, names))],
    ['none did during the faults', false, 'b hung', all(hangs(35_000, 46_000), unanswered(36_000, 40_000, names))],
  ])
  test('a certain hang comes before an earlier doubt, which stays as evidence', () => {
    const gap: RecordChange = run => void run.gaps.push({ node: 'b', from: 43_000, to: 44_000 })
    expect(finding('responsive', all(hangs(42_000, 50_000), gap, hangs(52_000, 58_000)))).toMatchObject({
      value: expect.stringContaining('b hung for 6.0 s'),
      figures: { hangs: 1, longestMs: 6_000 },
      evidence: [expect.stringContaining('b hung for 8.0 s')],
    })
  })
  test('does not apply without faults', () =>
    expect(finding('responsive', run => void run.windows.splice(0))).toBeUndefined())
})

describe('accepted transactions are included', () => {
  const fate =
    (fate: Canary['fate']): RecordChange =>
    run => {
      for (const canary of run.canaries) Object.assign(canary, { fate, blocks: [] })
    }
  /** Changes the canary that a took. */
  const first =
    (fate: Canary['fate'], submittedAt = 25_000): RecordChange =>
    run =>
      void Object.assign(run.canaries[0]!, { fate, submittedAt, blocks: [] })
  const unlimited = heal({ lostTransactions: undefined })
  const short = heal({ withinMs: 30_000 })
  const restart = all(action('restart', ['a']), run => {
    Object.assign(run.windows[0]!, { targets: ['a'], hits: [{ node: 'a', at: 30_000, until: 31_000 }] })
  })
  const startsAgain = (startedAt: number): RecordChange =>
    samplesOf(startedAt + 1_000, Infinity, ['a'], status => Object.assign(status, { startedAt }))
  const weightless: RecordChange = run => void Object.assign(run.testnet.nodes[0]!, { weight: 0 })
  testCases('canaries', [
    ['all wait', false, '0 of 4 included, 4 in the pool', fate('pool')],
    [
      'all wait, and the record is short',
      null,
      'those sent to a, b, c, d still wait',
      all(fate('pool'), heal({ withinMs: 30_000 })),
    ],
    [
      'at a validator that has had no turn',
      null,
      'still wait',
      run => {
        Object.assign(run.canaries[0]!, { fate: 'pool', blocks: [] })
        run.events = run.events.filter(
          ({ event }) => event.kind !== 'block' || event.producer !== 'a' || event.at < times.gone,
        )
      },
    ],
    ['in no block, and the pools cannot be read', false, '4 lost', fate('missing')],
    ['with none found, the reason names the mapping', false, 'check that `transactions` of a block', fate('missing')],
    ['the reason says that they may wait', false, 'may still wait there', first('missing')],
    ['that is allowed, but gets no tick', null, '4 lost', all(fate('missing'), heal({ lostTransactions: 4 }))],
    ['later than the limit', false, 'one waited for 9.8 s after the faults', heal({ includedWithinMs: 9_000 })],
    ['within it', true, '4 of 4 included', heal({ includedWithinMs: 10_000 })],
    [
      'one waits beyond it',
      false,
      'still wait 19.9 s after',
      all(first('pool'), short, heal({ includedWithinMs: 15_000 })),
    ],
    [
      'it counts from a later sending',
      null,
      'still wait',
      all(first('pool', 50_000), heal({ includedWithinMs: 15_000 })),
    ],
    ['fewer than twenty blocks since its sending', null, 'still wait', first('pool', 42_000)],
    ['its validator has made three blocks', false, 'still wait', all(first('pool'), anonymous(51_000))],
    ['it has made two', null, 'still wait', all(first('pool'), anonymous(47_000))],
    ['a node without weight has no turn', false, 'still wait', all(first('pool'), anonymous(47_000), weightless)],
    [
      'where nothing is promised, neither has a validator without any block',
      false,
      'still wait',
      all(first('pool'), promises({ blocks: 'unknown' }), ({ events }) => {
        for (const { event } of events)
          if (event.kind === 'block') Object.assign(event, { producer: 'b', from: 'id-b' })
      }),
    ],
    ['no producer is known', false, 'still wait', all(first('pool'), anonymous(0))],
    ['one is in no block, and has time left', null, 'those sent to a still wait', all(first('missing'), short)],
    ['its node was restarted', true, '1 lost (1 with a node that', all(first('missing'), short, restart, unlimited)],
    ['a restart before its sending is no excuse', false, '1 lost', all(first('lost', 35_000), restart, unlimited)],
    [
      'unless the old process still ran and took it',
      true,
      '1 lost (1 with a node that',
      all(first('lost', 35_000), restart, startsAgain(37_000), unlimited),
    ],
    [
      'the new process has no excuse',
      false,
      '1 lost,',
      all(first('lost', 38_000), restart, startsAgain(37_000), unlimited),
    ],
    ['a pause that ends is no excuse', false, '1 lost', all(first('lost'), action('pause', ['a']), unlimited)],
    ['that excuses no other node', false, '4 lost (1 with', all(fate('lost'), restart, unlimited)],
    [
      'two with one id are not two successes',
      null,
      '3 of 4 included, 0 in the pool, 0 lost, 0 duplicated, 1 unclear: a later canary has the same id',
      ({ canaries }) => void Object.assign(canaries[3]!, { id: canaries[0]!.id }),
    ],
    ['an unclear one', null, '1 unclear', all(first('unknown'), unlimited)],
    ['it may be lost', true, '3 of 4 included', all(first('unknown'), heal({ lostTransactions: 1 }))],
    ['no fault, so no time limit', null, 'still wait', all(first('pool'), run => void run.windows.splice(0))],
  ])

  test('counts each fate, and lists those that are not included once', () => {
    const mixed: RecordChange = ({ canaries: [, b, c, d] }) => {
      Object.assign(b!, { fate: 'doubled', blocks: [...b!.blocks, { hash: 'm42', height: 42 }] })
      Object.assign(c!, { fate: 'pool', duringFault: 'pool', blocks: [] })
      Object.assign(d!, { fate: 'lost', blocks: [] })
    }
    expect(finding('canaries', all(mixed, heal({ includedWithinMs: 15_000 })))).toMatchObject({
      value: '1 of 4 included, 1 in the pool, 1 lost, 1 duplicated',
      limit: 'at most 0 lost, none twice, the others included within 15.0 s',
      figures: { sent: 4, included: 1, inPool: 1, lost: 1, doubled: 1, unclear: 0, refused: 0 },
      evidence: [
        'tx1 submitted to b (side 2): doubled at 40, 42',
        'tx2 submitted to c (side 1): pool',
        'tx3 submitted to d (side 2): lost, although it was in a block during the faults',
      ],
    })
  })

  /** Node a gets these further canaries after the heal. */
  const later =
    (...fates: Canary['fate'][]): RecordChange =>
    ({ canaries }) =>
      void canaries.push(
        ...fates.map(fate => ({ ...canaries[0]!, id: 'late', submittedAt: 51_000, fate, refused: 'pool full' })),
      )
  const refuses = later('refused', 'refused', 'refused')
  const unsendable: RecordChange = ({ canaries }) => {
    for (const canary of canaries) canary.isUnsendable = canary.fate === 'refused'
  }
  const apartGroup: RecordChange = run => void Object.assign(run.testnet.nodes[0]!, { group: 'seed' })
  testCases('canaries', [
    ['a node refuses all since the heal', false, 'since the heal was refused by a: pool full', refuses],
    ['it has refused only two', null, 'refused by a', later('refused', 'refused')],
    ['it has time left', null, 'refused by a', all(refuses, heal({ withinMs: 30_000 }))],
    ['its group never took one', null, 'refused by a', all(first('refused'), refuses, apartGroup)],
    ['it has no account that pays', true, '4 of 4 included', all(refuses, unsendable)],
    ['it takes one in the end', true, '5 of 5 included', later('refused', 'refused', 'refused', 'included')],
  ])

  test('one that failed in its block fails the run, also when its node was restarted', () => {
    const failed: RecordChange = run => void Object.assign(run.canaries[0]!, { fate: 'failed', failure: 'code 5' })
    expect(finding('canaries', all(failed, restart, unlimited))).toMatchObject({
      passed: false,
      value: expect.stringMatching(/^3 of 4 included.*; 1 failed in a block: code 5$/),
    })
  })

  test('guessed transactions can be lost only if the chain has included one', () => {
    const guessed: RecordChange = run => {
      run.testnet = { ...run.testnet, guessesTransactions: true }
    }
    const dropped: RecordChange = run => {
      for (const canary of run.canaries) Object.assign(canary, { fate: 'lost', duringFault: 'pool', blocks: [] })
    }
    expect(finding('canaries', all(dropped, unlimited)).passed).toBe(false)
    expect(finding('canaries', all(guessed, dropped, unlimited))).toMatchObject({ passed: null, needed: false })
    expect(finding('canaries', all(guessed, first('lost'), unlimited)).passed).toBe(false)
  })

  test('transactions that no node can create are not measured, and the run does not need them', () => {
    const { passed, needed } = finding('canaries', all(fate('refused'), unsendable, unlimited))
    expect([passed, Boolean(needed)]).toEqual([null, false])
  })

  test('a restart of one node does not excuse that all refuse', () => {
    const full: RecordChange = run => void Object.assign(run.canaries[1]!, { refused: 'pool full' })
    const { passed, needed, evidence } = finding('canaries', all(fate('refused'), full, restart, unlimited))
    expect([passed, needed, evidence]).toEqual([null, true, ['b: pool full']])
  })

  test.each<[string, boolean, RecordChange]>([
    ['refused', false, first('refused')],
    ['refused after the heal', true, later('refused')],
    ['in the pool of a restarted node', true, all(first('pool'), restart, unlimited)],
    ['lost with its node', false, all(first('lost'), restart, unlimited)],
    ['lost with its node, where a limit counts it', true, all(first('lost'), restart)],
  ])('a canary that is %s: the runner waits: %s', (_, waits, change) => {
    const run = structuredClone(healthyRun())
    change(run)
    expect(areCanariesSettled(observe(run))).toBe(!waits)
  })
})

test('clients that have reported final blocks must go on finalizing, whatever the steady state waited for', () => {
  const stuck: RecordChange = run => {
    run.experiment = { ...run.experiment, steadyState: { ...run.experiment.steadyState, finalizing: false } }
    for (const { at, status } of run.samples)
      if (status && at > times.inject) status.finalized = { hash: 'm12', height: 12 }
  }
  expect(judgeWith(all(stuck, promises({ finality: 'reported', finalityDistance: 4 }))).result).toBe('failed')
  expect(judgeWith(all(stuck, promises({ finality: 'reported', finalityDistance: 64 }))).result).toBe('inconclusive')
})

describe('the time to heal', () => {
  const tookMs = (change: RecordChange) => finding('one-head', change).figures.tookMs
  const heads: RecordChange = run => {
    for (const [index, node] of names.entries())
      run.events.push({
        node,
        event: { at: 40_700 + 11 * index, kind: 'head', hash: 'l30', height: 30, producer: 'a', work: '1' },
      })
    for (const { event } of run.events) if (event.kind === 'reorg') Object.assign(event, { at: 40_711 })
  }
  test('comes from the events of the last node that changed its head', () =>
    expect(tookMs(heads)).toBe(40_733 - times.gone))

  test.each([
    ['before the last round without one head', 39_000, 'l29', 29],
    ['after the first round with one', 50_000, 'm40', 40],
  ])('does not depend on a head event %s', (_, at, hash, height) => {
    const other: RecordChange = run =>
      void run.events.push({ node: 'a', event: { at, kind: 'head', hash, height, producer: 'a', work: '1' } })
    expect(tookMs(all(heads, other))).toBe(40_733 - times.gone)
  })

  test('is that of the round of samples when events of a node may be missing', () =>
    expect(tookMs(all(heads, gaps(40_600, 40_900, ['c'])))).toBe(850))

  test('ends after the last deep reorg', () => {
    const reorg =
      (depth: number): RecordChange =>
      run => {
        const { node, event } = run.events.find(({ event }) => event.kind === 'reorg')!
        run.events.push({ node, event: Object.assign({ ...event }, { at: 47_900, depth }) })
      }
    expect([tookMs(reorg(4)), tookMs(reorg(5))]).toEqual([850, 48_000 - times.gone])
  })
})

test('a node that is far behind on the same chain is no second head', () => {
  const behind: RecordChange = run => {
    for (const { node, at, status } of run.samples) {
      if (status) status.recent = status.recent!.slice(0, 8)
      if (status && node === 'b' && at > 15_000)
        Object.assign(status, { head: { hash: 'm14', height: 14 }, recent: ['m14', 'm13'] })
    }
  }
  expect(finding('end', behind).value).toContain('b 35 blocks behind')
})

describe('limits on the figures of a phase', () => {
  const measured: RecordChange = run => {
    promises({ blocks: 'slots' })(run)
    for (const { event } of run.events) if (event.kind === 'block') Object.assign(event, { transactions: 10 })
    for (const at of [22_000, 32_000])
      for (const node of ['a', 'b'])
        run.usage.push({ at, node, memoryBytes: node === 'b' ? at * 10 : 1, cpuMs: at / 4, diskBytes: 5_000 })
  }
  const during = (limit: Omit<Limit, 'during'>): RecordChange => all(measured, limited(limit))

  /** The value in the constructed run, and how the finding names it. A new limit does not compile without its line. */
  const figures = {
    lag: [5, 'largest lag: 5 blocks'],
    longestPause: [2_000, 'longest pause: 2.0 s'],
    finalityLag: [17, 'finality lag: 17 blocks'],
    missedSlots: [10, 'missed slots: 10'],
    transactionRate: [5, 'transactions a second: 5'],
    medianInclusion: [25_000, 'median time to inclusion: 25.0 s'],
    p99Inclusion: [25_000, 'p99 time to inclusion: 25.0 s'],
    memory: [320_000, 'memory of b: 320 kB'],
    cpu: [0.25, 'CPU time of a: 25 %'],
    disk: [5_000, 'disk space of a: 5.0 kB'],
  } satisfies Record<
    Exclude<Figure, 'finality' | 'blockRate' | 'producers' | 'blockShare' | 'reorgDepth'>,
    [number, string]
  >

  test.each(Object.entries(figures))('%s', (name, [value, text]) => {
    const at = (atMost: number) => finding('during', during({ figure: name as Figure, atMost }))
    expect(at(value)).toMatchObject({ passed: true, value: expect.stringContaining(text) })
    expect(at(value * 0.99)).toMatchObject({ passed: false })
  })

  test('a limit on the memory of one node ignores the others', () => {
    const memoryOf = (node: string) => during({ figure: 'memory', select: { names: [node] }, atMost: 319_000 })
    expect(['a', 'b'].map(node => finding('during', memoryOf(node)).passed)).toEqual([true, false])
  })

  test('a limit on what no node reported leaves the run inconclusive', () => {
    const verdict = judgeWith(all(during({ figure: 'memory', atMost: 1e9 }), run => void run.usage.splice(0)))
    expect(verdict).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining('memory: not measured') })
  })

  test('time in which no node answered counts in the block rate', () => {
    const rateOf = (change: RecordChange) => judgeWith(change).phases.find(({ name }) => name === 'during')!.blockRate
    const down: RecordChange = run => {
      for (const sample of run.samples) if (sample.at > 25_000 && sample.at < times.gone) sample.status = null
    }
    expect(rateOf(() => {})).toBeCloseTo(0.46, 2)
    expect(rateOf(down)).toBeCloseTo(0.1, 2)
  })

  test('the block rate before the faults counts from the first answer', () => {
    const { phases } = judgeWith(run => {
      for (const sample of run.samples) if (sample.round === run.samples[0]!.round) sample.status = null
    })
    expect(phases.find(({ name }) => name === 'before')!.blockRate).toBeCloseTo(1, 0)
  })
})

test('a node that takes a snapshot need not report the blocks below it', () => {
  const skips: RecordChange = run => {
    run.events = run.events.filter(({ node, event }) => node !== 'b' || event.kind !== 'block' || event.height > 32)
  }
  const installs: RecordChange = run =>
    void run.events.push({
      node: 'b',
      event: { at: 43_000, kind: 'snapshot', state: 'installed', height: 32, reason: '' },
    })
  expect([finding('blocks', skips).passed, finding('blocks', all(skips, installs)).passed]).toEqual([null, true])
})
