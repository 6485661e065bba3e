import { describe, expect, test } from 'vitest'
import { resolveCalendar } from '../../../api/testnet/calendar.ts'
import { grows, pausing } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  type RecordChange,
  reporting,
  runWith,
  silent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { planErrors, testnetAt } from '../../../test/fixtures/sites.ts'
import { boundaryClause } from '../../verdict/calendar.ts'
import { historyOf } from '../history-of.ts'
import { jumpLengthMs, whyNoDestination } from './length.ts'

const DAY_MS = 86_400_000

describe('a jump to an entry of the calendar', () => {
  const calendar = resolveCalendar({
    reward: { every: '24h' },
    fork: { at: '1970-01-03T00:00:00Z' },
    unbonding: { lasts: '21d' },
    epoch: { every: 50 },
  })
  const chain = { calendar, blockIntervalMs: 1_000 }
  const arrival = (to: string, from: number) => {
    const lengthMs = jumpLengthMs({ kind: 'timeJump', to }, chain, from)
    return lengthMs && from + lengthMs
  }

  test.each([
    ['ends a few blocks before the next boundary', 'reward', 5_000, DAY_MS - 8_000],
    ['takes the boundary after one that is too near to aim at', 'reward', DAY_MS - 4_000, 2 * DAY_MS - 8_000],
    ['ends a few blocks before a fork', 'fork', 5_000, 2 * DAY_MS - 8_000],
    ['cannot reach a fork that has passed', 'fork', 3 * DAY_MS, undefined],
    ['ends just past a wait', 'unbonding', 5_000, 21 * DAY_MS + 7_000],
  ])('%s', (_, to, from, expected) => expect(arrival(to, from)).toBe(expected))

  test.each([
    ['epoch', 'counts blocks'],
    ['rewards', 'did you mean `reward`'],
  ])('is refused for `%s`', (to, reason) => expect(whyNoDestination(to, chain)).toContain(reason))
})

test('nodes that Trellis did not start refuse a jump', () => {
  const faults = [{ name: 'jump', timeJump: { by: '1d' } }]
  expect(planErrors(testnetAt('attachedContainer'), { faults }).join()).toContain('cannot move all clocks ahead')
})

const AT = 25_000
const recorded: RecordChange = run => void Object.assign(run, { timeJumps: [{ at: AT, byMs: DAY_MS }] })
const jump = all(anotherFault({ kind: 'timeJump', byMs: DAY_MS }, names, AT, AT + 1_000), recorded)
const showing = (nodes: string[], aheadMs: number, headTime?: number) =>
  reporting(AT, Infinity, nodes, { jumped: { aheadMs, headTime } })
const moved = showing(names, DAY_MS, AT + DAY_MS)

testFinding('effect', [
  ['a block shows a jump', 'passed', /jumped 24h ahead, and block \d+ has the time 1970-01-02T00:00:25Z/, jump, moved],
  ['blocks without a time cannot show a jump', 'passed', 'only Trellis shows that', jump, showing(names, DAY_MS)],
  [
    'the blocks keep the time from before a jump',
    'no-effect',
    'still has the old time',
    jump,
    showing(names, DAY_MS, AT),
  ],
  ['one node has missed a jump', 'no-effect', 'd did not confirm', jump, moved, showing(['d'], 0, AT + DAY_MS)],
  [
    'a node that is down need not confirm a jump',
    'passed',
    'all clocks jumped',
    jump,
    moved,
    silent(AT - 1_000, Infinity, ['d']),
  ],
])

describe('a jump on another testnet of the run', () => {
  const elsewhere = anotherFault({ kind: 'elsewhere', does: { kind: 'timeJump', byMs: DAY_MS } }, names, AT, AT + 1_000)
  const onHub: RecordChange = ({ experiment }) =>
    void Object.assign(experiment.faults.at(-1) ?? {}, { elsewhere: 'hub' })
  testFinding('effect', [
    ['must show here too', 'no-effect', 'did not confirm', elsewhere, onHub, recorded],
    ['shows here', 'passed', 'all clocks jumped', elsewhere, onHub, recorded, moved],
  ])
})

const standsStill = grows({ gapAfter: pausing(AT, 999_000), end: 90_000 })
const missedBy = (...nodes: string[]) => all(standsStill, jump, moved, showing(nodes, 0))
/** From this time on, every node has the time of a. */
const confirmedFrom =
  (from: number): RecordChange =>
  ({ samples }) => {
    const jumped = samples.findLast(({ node }) => node === 'a')?.status?.jumped
    for (const { at, status } of samples) if (status && at >= from) Object.assign(status, { jumped })
  }
testFinding('halt', [
  ['a jump excuses no halt after it', 'promise', 'halted at height 25', missedBy()],
  ['nodes that have missed a jump may cause one', 'no-effect', 'may not have jumped', missedBy('c', 'd')],
  ['so may nodes that got it late', 'no-effect', 'may not have jumped', missedBy('c', 'd'), confirmedFrom(AT + 9_000)],
  ['but not those that took a moment', 'promise', 'halted', missedBy('c', 'd'), confirmedFrom(AT + 1_000)],
  ['nor is there doubt if the others have the quorum', 'promise', 'halted at height 25', missedBy('d')],
])

test.each([
  [AT + 500, '; that was at the boundary payout at 1970-01-02T00:00:00Z'],
  [AT + 10_000, ''],
])('a failure at %i ms, after a jump over a boundary, gets the clause "%s"', (at, clause) => {
  const run = runWith(grows(), jump)
  run.testnet.calendar = resolveCalendar({ payout: { every: '1d' } })
  expect(boundaryClause(historyOf(run), { at, nodes: [] })).toBe(clause)
})
