import { describe, expect, test } from 'vitest'
import type { ChainPromises } from '../../../api/testnet/promises.ts'
import {
  grows,
  hung,
  lateBy,
  paused,
  pausing,
  staysOpen,
  testFindingAfter,
  validatorsFrom,
} from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  heal,
  idle,
  killedForGood,
  type RecordChange,
  samplesOf,
  testnet,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'

const producing = (blocks: ChainPromises['blocks']) => testnet({ blocks })
const turns = producing('turns')
const slots = producing('slots')
const unknown = producing('unknown')
/** From this second on, a makes the blocks of d. */
const stops = (second: number) => idle(second * 1_000, ['d'])
const longRun = grows({ end: 110_000 })
/** No event names the producer of the blocks from this time on. */
const anonymous =
  (from: number): RecordChange =>
  run => {
    for (const { event } of run.events)
      if (event.kind === 'block' && event.at >= from) Object.assign(event, { producer: '', from: 'id-x' })
  }
/** The blocks from one height on, and those up to another, lack the signature of d. */
const unsigned =
  (from: number, upTo = 0): RecordChange =>
  run => {
    for (const { event } of run.events)
      if (event.kind === 'block')
        Object.assign(event, { unsigned: event.height >= from || event.height <= upTo ? ['key-d'] : [] })
  }
/** Every event is about a block that the final chain does not have. */
const onlyOrphansRecorded: RecordChange = run => {
  for (const { event } of run.events) if (event.kind === 'block') Object.assign(event, { hash: `orphan-${event.hash}` })
}
const unrecorded =
  (from: number, to: number): RecordChange =>
  ({ events }) => {
    for (const { event } of events) if (event.at >= from && event.at < to) Object.assign(event, { unsigned: undefined })
  }
const equal = validatorsFrom(0, [2, 2, 2, 2])
const jailed = all(equal, validatorsFrom(44, [2, 2, 2]))
const joins = (height: number) => all(validatorsFrom(0, [2, 2, 2]), validatorsFrom(height, [2, 2, 2, 2]))
/** A validator without a node joins and leaves every four blocks. */
const churn = all(...Array.from({ length: 17 }, (_, turn) => validatorsFrom(4 * turn, [2, 2, 2, 2, turn % 2])))
const strangerLeaves = all(validatorsFrom(0, [2, 2, 2, 2, 2]), validatorsFrom(44, [2, 2, 2, 2]))
const rule = (changed: object) =>
  heal({ validators: { leave: 'forbidden', join: 'allowed', loseWeight: 'allowed', ...changed } })
const mayJail = heal({ mayJailAbsent: true })
const mayLeave = rule({ leave: 'allowed' })
/** In one answer, b reports a set without d. */
const reports = (at: number, fromHeight: number) =>
  samplesOf(at, at + 500, ['b'], status => {
    status.validators = { fromHeight, members: status.validators!.members.slice(0, 3) }
  })

describe('in a rotation', () =>
  testFindingAfter('validators', all(grows(), turns), [
    ['all take their turns', 'passed', '4 validators produced blocks'],
    ['one misses five', 'promise', 'no block of d in the last 22 blocks; its last one came', stops(48)],
    ['one misses four', 'too-short', 'no block of d in the last 18 blocks', stops(52)],
    ['one misses one', 'passed', '', stops(64)],
    ['one misses five on a late machine', 'late-machine', '', stops(48), lateBy(0.3)],
    [
      'one has too little weight to be judged',
      'unmeasured',
      'd had no block',
      validatorsFrom(0, [30, 30, 30, 1]),
      stops(0),
    ],
    ['more weight, more turns', 'promise', 'its turn came 5 times', validatorsFrom(0, [3, 2, 2, 3]), stops(52)],
    ['empty slots are turns', 'promise', 'slots', slots, stops(56), testnet({ blockIntervalMs: 500 })],
    ['slow blocks are not', 'too-short', '', stops(56), testnet({ blockIntervalMs: 500 })],
    [
      'three empty slots at the end leave no doubt',
      'passed',
      '',
      grows({ gapAfter: pausing(66_000, Infinity) }),
      slots,
    ],
    ['ten do', 'too-short', '', grows({ gapAfter: pausing(59_000, Infinity) }), slots],
    [
      'without slots, that pause is no missed turn',
      'passed',
      '',
      grows({ gapAfter: pausing(59_000, Infinity) }),
      turns,
    ],
    ['no block of the final chain was recorded', 'unmeasured', 'had no block', slots, onlyOrphansRecorded],
    ['a block without a known producer may be its own', 'passed', '', stops(48), anonymous(69_000)],
    ['no block has a known producer', 'untested', 'no block names', anonymous(0)],
    ['no fault was injected', 'absent', '', stops(0), run => void run.windows.splice(0)],
    ['one is kept down by a fault', 'passed', '', stops(30), killedForGood(['d'])],
    ['one proposes but does not sign', 'promise', 'd signed none of the last 12', unsigned(58)],
    ['another has the quorum alone', 'passed', '', validatorsFrom(0, [812, 1, 1, 1]), unsigned(58)],
    [
      'beside that one, it has not signed since the heal',
      'too-short',
      'quorum alone',
      validatorsFrom(0, [812, 1, 1, 1]),
      unsigned(30),
    ],
    [
      'another gains the quorum alone only at the end',
      'promise',
      'd signed none',
      validatorsFrom(0, [2, 2, 2, 2]),
      validatorsFrom(68, [812, 2, 2, 2]),
      unsigned(50),
    ],
    [
      'another had the quorum alone until the end',
      'passed',
      'all sign again',
      validatorsFrom(0, [812, 2, 2, 2]),
      validatorsFrom(68, [2, 2, 2, 2]),
      unsigned(50),
    ],
    [
      'beside that one, it has not signed since a boundary',
      'too-short',
      'quorum alone',
      validatorsFrom(0, [812, 1, 1, 1]),
      testnet({ calendar: [{ name: 'fork', unit: 'blocks', at: 60 }] }),
      unsigned(58),
    ],
    ['it has the quorum alone', 'promise', 'd signed none', validatorsFrom(0, [1, 1, 1, 812]), unsigned(58)],
    ['it had missed one before the faults', 'promise', 'd signed none', unsigned(50, 1)],
    ['chance may explain twelve if it often missed some', 'too-short', '', unsigned(58, 5)],
    ['four are worth a longer look then too', 'too-short', 'd signed none', unsigned(66, 5)],
    ['four signatures are missing', 'too-short', 'd signed none of the last 4', unsigned(66)],
    ['three are', 'passed', 'all sign again', unsigned(67)],
    ['one was always too late to sign', 'passed', 'all sign again', unsigned(0)],
    ['no signatures are recorded before the faults', 'passed', '', unsigned(50), unrecorded(0, times.gone)],
    ['none are after them', 'passed', '', unsigned(50), unrecorded(times.inject, Infinity)],
  ]))

describe('the validator set', () =>
  testFindingAfter('validators', all(grows(), turns), [
    ['loses one that has no node', 'passed', 'key-x4 left', strangerLeaves],
    [
      'loses one that has no node, but may have made blocks',
      'promise',
      'key-x4 left',
      strangerLeaves,
      anonymous(69_000),
    ],
    ['loses one', 'promise', 'd left the validator set at height 44', jailed],
    ['does so although it is promised to be fixed', 'promise', 'd left', jailed, testnet({ validators: 'fixed' })],
    ['does so in a network that never heals', 'promise', 'd left', jailed, hung(times.gone, Infinity, ['b'])],
    ['does so as expected', 'passed', 'd left', jailed, stops(44), rule({ leave: 'expected' })],
    ['loses none, against the expectation', 'promise', 'no validator left', equal, rule({ leave: 'expected' })],
    ['is not reported, against the expectation', 'missing-data', '', rule({ leave: 'expected' })],
    ['is not reported', 'untested', '', testnet({ validators: 'changing' })],
    [
      'loses one, but has only unknown names',
      'untested',
      /does not know, such as key-x4.*trellis-identities/,
      validatorsFrom(0, [0, 0, 0, 0, 1, 1, 1, 1]),
      validatorsFrom(44, [0, 0, 0, 0, 1, 1, 1]),
    ],
    ['loses one that was away, which may be jailed', 'passed', 'disturbed', jailed, stops(44), mayJail, paused(['d'])],
    ['loses another one instead', 'promise', 'd left', jailed, stops(44), mayJail, paused(['c'])],
    ['slashes one', 'passed', 'd lost weight at height 44', equal, validatorsFrom(44, [3, 3, 3, 1])],
    [
      'slashes all, which is forbidden',
      'promise',
      /a lost weight.*d lost weight/,
      equal,
      validatorsFrom(44, [1, 1, 1, 1]),
      rule({ loseWeight: 'forbidden' }),
    ],
    ['gains one, which is forbidden', 'promise', 'd joined', joins(44), rule({ join: 'forbidden' })],
    ['lost one before the faults', 'passed', '3 validators', equal, validatorsFrom(5, [2, 2, 2]), stops(0)],
    ['announced that before the faults', 'passed', '', equal, reports(19_500, 21)],
    [
      'is an old one on a node that catches up',
      'passed',
      '',
      equal,
      validatorsFrom(10, [2, 2, 2, 2]),
      reports(45_000, 5),
    ],
    ['gains one that has not signed yet', 'too-short', 'd signed none of the last 2', joins(68), unsigned(68)],
    ['gains one, whose turns count from then', 'too-short', 'last 10 blocks', joins(60), stops(0)],
    [
      'replaces one',
      'too-short',
      'last 10 blocks',
      validatorsFrom(0, [2, 2, 2]),
      validatorsFrom(60, [2, 2, 0, 2]),
      stops(0),
      mayLeave,
    ],
    [
      'loses one, and the turns begin again',
      'too-short',
      'last 10 blocks',
      equal,
      validatorsFrom(60, [0, 2, 2, 2]),
      stops(0),
      mayLeave,
    ],
    [
      'gives one most of the weight late, whose earlier turns were rare',
      'unmeasured',
      'd had no block',
      validatorsFrom(0, [30, 30, 30, 1]),
      validatorsFrom(68, [2, 2, 2, 9]),
      stops(0),
    ],
    ['gains one that never signs', 'promise', 'd signed none of the last 26', joins(44), unsigned(44)],
    [
      'gains one that never signs, and was listed as missing before',
      'promise',
      'd signed none',
      joins(44),
      unsigned(0),
    ],
    ['keeps changing around one that does not sign', 'promise', 'd signed none', churn, unsigned(30), mayLeave],
    [
      'loses one, which need not sign or propose',
      'passed',
      '3 validators produced',
      jailed,
      stops(44),
      unsigned(44),
      mayLeave,
    ],
    [
      'has one without a node, which owes nothing',
      'passed',
      'also has 1 validator',
      validatorsFrom(0, [2, 2, 2, 2, 2]),
    ],
    [
      'changes its weights, which excuses no turn',
      'promise',
      'last 29 blocks',
      equal,
      validatorsFrom(60, [3, 2, 2, 2]),
      stops(0),
    ],
  ]))

/** d makes so many blocks beside those of the chain. */
const leftOut =
  (count: number): RecordChange =>
  ({ events }) => {
    for (let height = 42; height < 42 + count; height++) {
      const block = { hash: `d${height}`, parent: `m${height - 1}`, height, producer: 'd', from: 'self' }
      events.push({ node: 'd', event: { kind: 'block', at: height * 1_000, delayMs: 0, transactions: 0, ...block } })
    }
  }

describe('in a lottery', () =>
  testFindingAfter('validators', grows(), [
    ['one of four may be unlucky', 'passed', '', stops(52)],
    ['a longer absence leaves a doubt', 'too-short', 'no block of d in the last 29', stops(40)],
    ['chance cannot explain this one', 'promise', 'binomial test', longRun, stops(40)],
    [
      'it can if an attacker has most of the weight',
      'unmeasured',
      '',
      longRun,
      stops(40),
      testnet({ attackerWeight: 12 }),
    ],
    ['one with nearly all of the weight has no luck', 'promise', '', validatorsFrom(0, [1, 1, 1, 100]), stops(60)],
    ['the chain leaves out all blocks of one', 'promise', 'although it produced 14', longRun, stops(40), leftOut(14)],
    ['it leaves out some', 'passed', '', leftOut(14)],
    [
      'its blocks may be among missing events',
      'unmeasured',
      '',
      longRun,
      stops(40),
      run => {
        run.events = run.events.filter(({ event }) => event.at < 50_000 || event.at >= 105_000)
      },
    ],
    ['signatures count too', 'promise', 'd signed none', unsigned(58)],
  ]))

describe('where nothing is promised', () => {
  const made = (makerOf: (height: number) => string) => all(grows({ makerOf, end: 110_000 }), unknown)
  testFinding('validators', [
    ['those that shared the work must go on', 'promise', 'no block of d', longRun, unknown, stops(40)],
    ['one leader makes all blocks', 'unmeasured', '', made(() => 'a')],
    ['a new leader is no stopped validator', 'unmeasured', '', made(height => (height < 30 ? 'a' : 'c'))],
    [
      'producers that are drawn for four blocks are absent for longer',
      'passed',
      '',
      made(height => names[Math.floor(height / 4) % (height < 50 ? 4 : 3)]!),
    ],
    ['so is one that seldom had a block', 'unmeasured', '', made(height => (height === 9 ? 'd' : names[height % 3]!))],
  ])
})

test.each<[string, boolean, RecordChange]>([
  ['all have had a block', false, turns],
  ['one has not had its turn', true, all(grows({ end: 43_000 }), turns, heal({ observeMs: 1_000 }))],
  ['a quarter of the weight has had no luck', true, all(grows({ end: 55_000 }), stops(40))],
  [
    'a sixth of the weight has had no luck',
    true,
    all(grows({ end: 55_000 }), validatorsFrom(0, [2, 2, 1, 1]), stops(40)),
  ],
  [
    'blocks name no producer',
    false,
    all(grows({ end: 55_000 }), validatorsFrom(0, [2, 2, 1, 1]), stops(40), anonymous(50_000)),
  ],
  ['one has too little weight to wait for', false, all(turns, validatorsFrom(0, [90, 90, 90, 1]), stops(0))],
])('when %s, the runner goes on: %s', (_, isOpen, change) =>
  expect(staysOpen('validators', all(grows(), change))).toBe(isOpen),
)

const signingWindow = (lasts: number, more = {}) =>
  testnet({ calendar: [{ name: 'signing-window', unit: 'blocks', lasts }], ...more })
/** The blocks at these heights lack the signature of d, and all others have it. */
const misses =
  (from: number, to: number): RecordChange =>
  run => {
    for (const { event } of run.events)
      if (event.kind === 'block')
        Object.assign(event, { unsigned: event.height >= from && event.height <= to ? ['key-d'] : [] })
  }
/** These nodes report the signatures of the blocks at these heights otherwise. Undefined means not at all. */
const reportsAt =
  (heights: readonly number[], unsigned: string[] | undefined, nodes = ['a', 'b', 'c', 'd']): RecordChange =>
  run => {
    for (const { node, event } of run.events)
      if (event.kind === 'block' && heights.includes(event.height) && nodes.includes(node))
        Object.assign(event, { unsigned })
  }
const leaves = (height: number) => validatorsFrom(height, [2, 2, 2])
const signsTwice: RecordChange = ({ events }) =>
  void events.push({ node: 'a', event: { kind: 'equivocation', at: 42_000, producer: 'key-d', height: 41 } as never })
const recordedFrom =
  (height: number): RecordChange =>
  run => {
    run.events = run.events.filter(({ event }) => !('height' in event) || event.height >= height)
  }

describe('a jailing, where d is paused for the heights 21 to 40', () =>
  testFindingAfter('validators', all(grows(), turns, equal, paused(['d']), signingWindow(12)), [
    [
      'after more than half of the window',
      'passed',
      /d left the validator set at height 30.*signing window/,
      misses(21, 27),
      leaves(30),
    ],
    [
      'after exactly half of it',
      'promise',
      'faults made it miss 6 of 12 blocks, and the chain tolerates 6',
      misses(21, 26),
      leaves(30),
    ],
    [
      'after half of it, and a block whose signatures no node reports',
      'missing-data',
      'lacks a part',
      misses(21, 26),
      reportsAt([18], undefined),
      leaves(30),
    ],
    [
      'after half of it, and a block whose signature one node lacked',
      'missing-data',
      'lacks a part',
      misses(21, 26),
      reportsAt([18], ['key-d'], ['b']),
      leaves(30),
    ],
    [
      'after a few misses, however many blocks are unclear',
      'promise',
      'miss 3 of 12',
      misses(21, 23),
      reportsAt([14, 15, 16, 17, 18], undefined),
      leaves(30),
    ],
    ['of a validator that no fault has touched', 'promise', /c left.*miss 0 of 12/, validatorsFrom(30, [2, 2, 0, 2])],
    ['of one that stays down', 'passed', 'signing window', killedForGood(['d']), leaves(35)],
    ['on a chain that reports no signatures', 'passed', 'signing window', leaves(30)],
    ['a window after the misses', 'passed', 'signing window', misses(21, 27), leaves(45)],
    ['long after them', 'promise', 'faults made it miss', misses(21, 27), leaves(52)],
    [
      'under a window that is too long for the fault',
      'promise',
      'miss 20 of 50',
      signingWindow(50),
      misses(21, 40),
      leaves(52),
    ],
    [
      'on a chain that tolerates less',
      'passed',
      '',
      signingWindow(50, { toleratedDowntime: '30%' }),
      misses(21, 40),
      leaves(52),
    ],
    ['of one that needs three blocks to sign again', 'passed', '', misses(38, 44), leaves(47)],
    [
      'of one that has stopped signing',
      'promise',
      'it missed 6 blocks while it was healthy',
      misses(41, 47),
      leaves(50),
    ],
    ['of the same on a late machine', 'late-machine', '', misses(41, 47), leaves(50), lateBy(0.6, 40_000)],
    [
      'again right after its return',
      'promise',
      'd left the validator set at height 46',
      misses(21, 40),
      leaves(30),
      validatorsFrom(43, [2, 2, 2, 2]),
      leaves(46),
    ],
    [
      'in a window that began before the record',
      'missing-data',
      'lacks a part',
      signingWindow(40),
      misses(21, 30),
      recordedFrom(15),
      leaves(44),
    ],
    ['for double signing', 'passed', 'after it had signed twice', misses(0, 0), signsTwice, leaves(44)],
    [
      'that only slashes',
      'passed',
      'd lost weight',
      misses(21, 27),
      validatorsFrom(30, [2, 2, 2, 1]),
      rule({ loseWeight: 'forbidden' }),
    ],
  ]))

/** The testnet has run for 15 s before the run. */
const beginsLate: RecordChange = run => {
  run.samples = run.samples.filter(({ at }) => at >= 15_000)
  for (const phase of run.phases) phase.at = Math.max(phase.at, 15_000)
}
const inSoak: RecordChange = run => {
  run.previous = { endedAt: 14_000, blockIntervalMs: 1_000, hadLoad: false, nodes: [], validators: ['d'] }
}
const pausesBriefly = anotherFault({ kind: 'pause' }, ['d'], 21_000, 22_000)

describe('a jailing at height 24, in a run that begins at height 15 and pauses c', () =>
  testFindingAfter('validators', all(grows(), turns, equal, paused(['c']), signingWindow(12), leaves(24), beginsLate), [
    ['for blocks that d has missed before the run', 'passed', 'before this run', misses(8, 14)],
    ['although it has missed too few of them', 'promise', 'faults made it miss 0', misses(9, 14)],
    ['where the record lacks them', 'missing-data', 'may have been away', misses(0, 0), recordedFrom(15)],
    ['where no block has signatures', 'missing-data', 'may have been away'],
    ['of one that has never signed since', 'promise', 'while it was healthy', misses(8, 23)],
    ['in a soak whose faults have spared it', 'promise', 'd left', misses(8, 14), inSoak],
    [
      'after a short fault, where no block has signatures',
      'missing-data',
      'lacks a part',
      pausesBriefly,
      hung(21_000, 22_000, ['d']),
    ],
  ]))

testFindingAfter('validators', all(grows(), turns, beginsLate), [
  ['one that was away before the run still owes its signatures', 'promise', 'd signed none', unsigned(50, 14)],
])
