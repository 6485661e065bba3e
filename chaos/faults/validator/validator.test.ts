import { describe, expect, test } from 'vitest'
import { faultOn, grows, pausing, testFindingAfter, validatorsFrom } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  lastWindow,
  type RecordChange,
  testnet,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding, testResult } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { planWarnings, testnetAt } from '../../../test/fixtures/sites.ts'
import type { ValidatorAction } from './action.ts'
import { changeWithinMs } from './action.ts'
import { isWorthRepeating } from './send.ts'

/** The fault is in force from 20 s to 40 s, in which the chain has the heights 20 to 39. */
const asking = (fields: Omit<ValidatorAction, 'kind'>, nodes = ['d']) =>
  faultOn({ kind: 'validator', ...fields }, nodes)
const equal = validatorsFrom(0, [2, 2, 2, 2])
const leaves = asking({ change: 'leave' })
const withoutD = (height: number) => validatorsFrom(height, [2, 2, 2])
const withD = (height: number) => validatorsFrom(height, [2, 2, 2, 2])
/** The file gives each validator the weight 1. */
const doubles = all(asking({ change: 'weight', weight: 2 }), run => {
  for (const node of run.testnet.nodes) node.weight = 1
})

/** The samples with the set of this height are 3 s old when the runner receives them. */
const receivedLater =
  (height: number): RecordChange =>
  run => {
    for (const { at, status } of run.samples)
      if (status?.validators?.fromHeight === height) status.validatorsAt = at + 3_000
  }

describe('the effect', () =>
  testFindingAfter('effect', grows(), [
    ['a leave that the set shows', 'passed', 'd left the validator set at height 30', leaves, equal, withoutD(30)],
    ['a leave that it does not show', 'no-effect', 'd did not leave', leaves, equal],
    ['a leave of a node that had left before', 'no-effect', 'd did not leave', leaves, equal, withoutD(15)],
    [
      'a leave in a sample that is dated before the request',
      'passed',
      'd left',
      leaves,
      equal,
      validatorsFrom(22, [2, 2, 2], { reportedFrom: 19 }),
      receivedLater(22),
    ],
    [
      'a weight in a sample that is dated before the request',
      'passed',
      'from 1 to 2 at height 22',
      doubles,
      equal,
      validatorsFrom(22, [2, 2, 2, 4], { reportedFrom: 19 }),
      receivedLater(22),
    ],
    ['a leave that was received just before the request', 'no-effect', 'd did not leave', leaves, equal, withoutD(19)],
    ['a leave after the fault', 'no-effect', 'd did not leave', leaves, equal, withoutD(50)],
    ['one of two leaves', 'no-effect', 'c did not leave', asking({ change: 'leave' }, ['c', 'd']), equal, withoutD(30)],
    ['a join', 'passed', 'with the weight 1 at height 30', asking({ change: 'join' }), withoutD(0), withD(30)],
    ['a weight in other units', 'passed', 'from 1 to 2 at', doubles, equal, validatorsFrom(30, [2, 2, 2, 4])],
    [
      'a weight as a share',
      'passed',
      'from 1 to 2 at',
      doubles,
      validatorsFrom(0, [25, 25, 25, 25]),
      validatorsFrom(30, [20, 20, 20, 40]),
    ],
    ['a reward for all', 'no-effect', 'did not change its weight', doubles, equal, validatorsFrom(30, [4, 4, 4, 4])],
    ['a small reward', 'no-effect', 'did not change its weight', doubles, equal, validatorsFrom(30, [2, 2, 2, 2.4])],
    ['a loss of weight', 'no-effect', 'did not change its weight', doubles, equal, validatorsFrom(30, [2, 2, 2, 1])],
  ]))

const joinsTwo = all(asking({ change: 'join' }), validatorsFrom(0, [2, 2]), validatorsFrom(25, [2, 2, 0, 2]))
const standsUntil = (ms: number) =>
  all(
    grows({ gapAfter: pausing(25_000, ms) }),
    testnet({ blocks: 'turns', finality: 'instant', checkpointInterval: 1 }),
  )

describe('a chain whose quorum needs a new validator', () =>
  testFinding('halt', [
    ['may not stand still until that one votes', 'promise', 'although 3 of 3', standsUntil(48_000), joinsTwo],
    ['may wait for it briefly', 'passed', '', standsUntil(30_000), joinsTwo],
  ]))

const returns = anotherFault({ kind: 'validator', change: 'unjail' }, ['d'], 41_000, 46_000)
const leavesLate = all(
  anotherFault({ kind: 'validator', change: 'leave' }, ['d'], 41_000, 43_000),
  lastWindow({ failures: [{ node: 'd', message: 'late' }] }),
)

const earlyReport = validatorsFrom(42, [2, 2, 2], { reportedFrom: 39 })

describe('`heal.validators`', () =>
  testFindingAfter('validators', grows({ makerOf: height => 'abc'[height % 3] ?? '' }), [
    ['accepts a leave that a fault asked for', 'passed', '', leaves, equal, withoutD(30)],
    ['accepts it if a node reported the set beside an older head', 'passed', '', leaves, equal, earlyReport],
    ['accepts it after its time limit too', 'passed', '', leavesLate, equal, withoutD(50)],
    ['fails the leave of another node', 'promise', 'c left', leaves, equal, validatorsFrom(30, [2, 2])],
    ['fails a leave before the request', 'promise', 'd left', leavesLate, equal, withoutD(30)],
    [
      'fails a second leave',
      'promise',
      'd left the validator set at height 36',
      leaves,
      equal,
      withoutD(25),
      withD(30),
      withoutD(36),
    ],
    ['fails a leave where a weight was asked for', 'promise', 'd left', doubles, equal, withoutD(30)],
    [
      'fails a jailing after the return',
      'promise',
      'at height 55',
      returns,
      equal,
      withoutD(30),
      withD(44),
      withoutD(55),
    ],
  ]))

describe('with all at work,', () =>
  testFindingAfter('validators', grows(), [
    ['accepts the jailing before a return', 'passed', '', returns, equal, withoutD(30), withD(44)],
  ]))

testResult([
  [
    'a chain that halts over a change fails, although its set never shows that',
    'failed',
    'halted',
    grows({ gapAfter: pausing(25_000, 200_000), end: 110_000 }),
    leaves,
    equal,
    lastWindow({ failures: [{ node: 'd', message: 'late' }] }),
  ],
])

const group = (name: string, role: string, count: number, client?: object) => ({ name, role, count, client })
const own = { exec: { command: ['node'], status: ['status'], validators: { leave: ['leave'] } } }
const replacing = { exec: { ...own.exec, validators: { join: ['in'], leave: ['out'], rejoinArgs: [] } } }
const voting = { exec: { command: ['node'], api: 'ethereum' } }
const ofExec = (promises: object, ...groups: object[]) => ({ chain: { protocol: 'exec', promises }, groups })
const testnets = {
  kvstore: { groups: [group('v', 'validator', 2), group('full', 'full', 1)] },
  e2e: { groups: [group('v', 'validator', 2, { args: ['--proxy_app', 'e2e'] })] },
  own: ofExec({}, group('v', 'validator', 2, own), group('w', 'validator', 1, voting)),
  raft: ofExec({}, group('v', 'validator', 3, replacing)),
  pair: ofExec({}, group('v', 'validator', 2, replacing)),
  fixed: ofExec({}, group('v', 'validator', 2, voting)),
  votes: ofExec({ validators: 'changing' }, group('v', 'validator', 2, voting), group('full', 'full', 1, voting)),
}

/** Each change is written as `join full-0 50`, and follows the one before it. */
test.each<[keyof typeof testnets, string[], string | undefined]>([
  ['kvstore', ['join full-0', 'leave v-0,v-1', 'join v-0', 'weight v-0 7', 'weight v-0'], undefined],
  ['kvstore', ['join v-0'], 'v-0 is already a validator then'],
  ['kvstore', ['join full-0', 'join full-0'], 'full-0 is already a validator then'],
  ['kvstore', ['leave full-0'], 'full-0 is no validator then'],
  ['kvstore', ['leave v-0', 'weight v-0 5'], 'v-0 is no validator then'],
  ['kvstore', ['weight v-0 100'], 'already has the weight 100'],
  ['kvstore', ['leave v-0', 'leave v-1'], 'no validator would be left'],
  ['kvstore', ['unjail v-0'], 'no way to let a node of this chain return from jail'],
  ['e2e', ['leave v-0'], '`client.exec.validators.leave`'],
  ['own', ['leave v-0'], undefined],
  ['own', ['weight v-0 5'], '`client.exec.validators.weight`'],
  ['raft', ['leave v-0', 'join v-0', 'leave v-1'], undefined],
  ['raft', ['leave v-0', 'leave v-1'], 'would be outside the set together'],
  ['pair', ['leave v-0'], 'no quorum to remove it'],
  ['fixed', ['leave v-0'], 'set `chain.promises.validators: changing`'],
  ['votes', ['join full-0'], undefined],
  ['votes', ['join full-0 5'], 'has one vote'],
])('on %s, the plan of %j says: %s', (name, changes, refusal) => {
  const faults = changes.map((text, index) => {
    const [change, nodes = '', weight] = text.split(' ')
    const validator = { change, ...(weight && { weight: Number(weight) }) }
    const when = index > 0 ? { after: `change-${index - 1}` } : undefined
    return { name: `change-${index}`, when, select: { names: nodes.split(',') }, validator }
  })
  const errors = planWarnings(testnetAt('process', testnets[name]), { faults }).flatMap(({ fatal, fault, text }) =>
    fatal && fault ? text : [],
  )
  expect(errors).toEqual(refusal ? [expect.stringContaining(refusal)] : [])
})

test.each([
  ['join', 200_000],
  ['unjail', 1_200_000],
] as const)('the time limit of a %s allows for the calendar, but not for a whole day', (change, ms) => {
  const pace = { blockIntervalMs: 1_000, checkpointInterval: 1 }
  const epoch = { name: 'epoch', unit: 'blocks', every: 100 } as const
  const day = { name: 'day', unit: 'ms', every: 86_400_000 } as const
  const jail = { name: 'jail', unit: 'ms', lasts: 600_000 } as const
  const action = { kind: 'validator', change } as const
  expect(changeWithinMs(action, { ...pace, calendar: [epoch, day, jail] }, 0) - changeWithinMs(action, pace, 0)).toBe(
    ms,
  )
})

test.each([
  ['unjail', true],
  ['join', false],
] as const)('a command for %s that has failed is repeated: %s', (change, isRepeated) => {
  expect(isWorthRepeating({ change, node: 'd', weight: 1 }, 'itself', 'exit code 1')).toBe(isRepeated)
})
