import { describe, expect, test } from 'vitest'
import {
  all,
  ends,
  finalizedAt,
  finding,
  headAt,
  judgeWith,
  lastWindow,
  type RecordChange,
  reporting,
  restarted,
  runWith,
  silent,
  standsStillUntil,
  stoppedBy,
  testnet,
  withEvent,
  withoutBlocksOf,
} from '../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../test/fixtures/chaos/recorded-runs.ts'
import { stranded } from '../../test/fixtures/chaos/transaction-changes.ts'
import { testResult } from '../../test/fixtures/chaos/verdict-tables.ts'
import { noteTried } from '../explore/reached.ts'
import { countRun, newSearch } from '../explore/state.ts'
import { reportOf } from '../explore/summary.ts'
import { historyOf } from '../faults/history-of.ts'
import { passes } from './answer.ts'
import { gapWarnings, withGapsJudged } from './gaps.ts'
import { judge } from './judge.ts'

const unproven = testnet({ unreported: ['doubleSigners'] })
const unsaid = testnet({ survivesCrash: 'unknown' })
const accepting = (...acceptGaps: string[]) => testnet({ acceptGaps })
const unread: RecordChange = run => void run.history.splice(0)
const killed = all(
  stoppedBy({ kind: 'kill' }, ['b'], 25_000, 2_000),
  silent(25_000, 27_000, ['b']),
  withoutBlocksOf('b', 25_000, 27_000),
  restarted(['b'], 27_000),
)
const killedNobody = all(stoppedBy({ kind: 'kill' }, ['b'], 25_000, 2_000), lastWindow({ hits: [] }))
const signedTwice = all(
  run => void Object.assign(run.testnet.nodes[0]!, { validator: 'key' }),
  withEvent('b', { at: 41_000, kind: 'equivocation', producer: 'key', height: 24 }),
)

testResult([
  ['a gap says what to change', 'inconclusive', /report `doubleSigners`, or .*acceptGaps: \[signing\]`$/, unproven],
  ['a pass names an accepted gap', 'passed', /; accepted as untested: signing$/, unproven, accepting('signing')],
  ['an acceptance covers no other gap', 'inconclusive', '[fork, signing]', unproven, accepting('fork')],
  ['an acceptance without a gap is not named', 'passed', /last fault$/, accepting('signing')],
  ['an acceptance hides no failure', 'failed', 'signed twice', unproven, accepting('signing'), signedTwice],
  ['what is not promised need not be tested', 'passed', '', unproven, testnet({ reportsDoubleSigning: false })],
  ['a kill needs a word on what survives it', 'inconclusive', '`chain.promises.survivesCrash: blocks`', unsaid, killed],
  [
    'that word may be `nothing`',
    'passed',
    /; not promised: durability$/,
    testnet({ survivesCrash: 'nothing' }),
    killed,
  ],
  [
    'but not `finalized` where no block is final',
    'inconclusive',
    'protects no block',
    testnet({ survivesCrash: 'finalized', finality: 'none' }),
    killed,
  ],
  ['a partition needs none', 'passed', '', unsaid],
  ['a partition does not test old blocks', 'passed', '', unread],
  ['a kill does', 'inconclusive', '`history` is not tested', unread, killed],
])

test('the warning before a run is the sentence of its verdict', () =>
  expect(gapWarnings(runWith(unproven).testnet)).toEqual([judgeWith(unproven).reason]))

test('a check that had nothing to look at is a gap', () => {
  const result = { id: 'fork', group: 'safety', title: 'No fork', checked: { count: 0, unit: 'final block' } } as const
  const judged = withGapsJudged({ ...result, answers: [passes('no conflict')] }, runWith().testnet, [
    { tests: ['fork'] },
  ])
  expect(judged.gaps).toMatchObject([{ status: 'blocking', reason: 'the run had no final block to check' }])
})

describe('a summary agrees with its figures', () => {
  test('a promise that failed is not listed as untested', () =>
    expect(judgeWith(unproven, signedTwice).gaps).toBeUndefined())

  test('a loss that is allowed is in the title', () => {
    const lost: RecordChange = run => {
      const { experiment } = run
      stranded('nowhere')(run)
      Object.assign(experiment.heal, { lostTransactions: 1 })
    }
    expect(finding('transactions', lost)).toMatchObject({ passed: true, title: '1 missing transaction excused' })
  })

  const forgot = finalizedAt(27_000, 28_000, ['b'], 'm4', 4)
  const forkAt = (at: number) => withEvent('c', { at, kind: 'finalized', hash: 'other', height: 8 })
  test.each([
    ['the loss, if the fork came after the kill', 'durability', [killed, forkAt(26_000)]],
    ['the fork, if it came before', 'fork', [killed, forkAt(24_000)]],
    ['the crash that caused the loss', 'crash', [ends(['b'], 26_000, 2, 'panic'), restarted(['b'], 27_000)]],
  ])('it leads with %s', (_, id, changes) => {
    expect(finding('durability', ...changes, forgot).passed).toBe(false)
    expect(judgeWith(...changes, forgot).cause?.finding).toBe(id)
  })

  test('a halt of nodes without peers says so, and does not count 0 validators', () => {
    const alone = all(
      headAt(20_000, 61_000, names, 'm20', 20),
      reporting(20_000, 61_000, names, () => ({ peers: 0 })),
    )
    expect(finding('halt', alone, standsStillUntil(120_000)).value).toMatch(/^the chain halted at height \d+: .*peers/)
  })
})

test.each<[string, RecordChange[], string, RegExp]>([
  ['had no gap', [all(), killed], 'passed', /in 2 runs$/],
  ['accepted one', [all(unproven, accepting('signing'))], 'passed', /accepted as untested: signing$/],
  ['had one with every kill', [all(), all(), all(killed, unread)], 'inconclusive', /but `history` is not tested/],
  ['made up for one', [killed, all(), all(killed, unread)], 'passed', /1 run did not test `history`$/],
  ['had none where the kill missed', [killedNobody, all(), all(), all(killed, unread)], 'inconclusive', /but `hi/],
])('a search whose runs %s', (_, runs, result, reason) => {
  const state = newSearch('seed')
  for (const record of runs.map(change => runWith(change))) {
    const verdict = judge(record)
    countRun(state, verdict, noteTried(state, historyOf(record), verdict))
  }
  const goals = { states: [], kinds: [], leastFaults: 0 }
  const placeOf = (folder: string) => ({ folder, command: '' })
  expect(reportOf(state, { testnet: 'net', goals, cutShort: undefined, placeOf })).toMatchObject({
    result,
    reason: expect.stringMatching(reason),
  })
})
