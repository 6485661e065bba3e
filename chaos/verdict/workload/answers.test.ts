// The block mN comes at N seconds. It has the transaction tN, which pays 10 to `account` and sets `slot` to vN.

import { h } from 'preact'
import { renderToString } from 'preact-render-to-string'
import { expect, test } from 'vitest'
import type { BugSymptom } from '../../../api/testnet/known-bugs.ts'
import type { BlockResults, Commitments, Operation, OperationOf } from '../../../api/workload/operations.ts'
import {
  faultOn,
  grows,
  hung,
  lateBy,
  pausing,
  staysOpen,
  testFindingAfter,
} from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  historyWith,
  type RecordChange,
  restarted,
  stoppedBy,
  testnet,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { withWorkload } from '../../../test/fixtures/chaos/transaction-changes.ts'
import { lacksAt } from '../../../test/fixtures/sites.ts'
import { verdictJunit } from '../../report/formats/junit.ts'
import { FindingsSection } from '../../report/html/sections/findings.ts'
import { summaryLines } from '../../report/terminal/summary.ts'
import { judge } from '../judge.ts'
import { checkLookups } from './lookups.ts'
import { checkReads } from './reads.ts'
import { checkTransactions } from './transactions.ts'

type Result = BlockResults['transactions'][number]

const effectsOf = (height: number) => ({
  changes: [
    { key: 'account', add: '10' },
    { key: 'slot', set: `v${height}` },
  ],
  events: [`paid ${height}`],
})
const at = (second: number, node = 'b') => ({ node, start: 1_000 * second + 900, end: 1_000 * second + 950 })
const did =
  (operation: Operation): RecordChange =>
  run =>
    void run.operations!.push({ ...operation })
const read = (second: number, key: string, value: string | null, more: Partial<OperationOf<'read'>> = {}) =>
  did({ kind: 'read', outcome: 'ok', ...at(second), key, value, ...more })
const sent = (second: number, more: Partial<OperationOf<'send'>>) =>
  did({ kind: 'send', outcome: 'ok', ...at(second, 'a'), ...more })
const lookup = (second: number, id: string, more: Partial<OperationOf<'lookup'>> = {}) =>
  did({ kind: 'lookup', outcome: 'ok', ...at(second), id, found: more.height ? 'block' : 'nowhere', ...more })
function events(second: number, fromHeight: number, toHeight: number, heights: number[]): RecordChange {
  const events = heights.map(height => ({ id: `t${height}`, height, event: `paid ${height}` }))
  return did({ kind: 'events', outcome: 'ok', ...at(second), fromHeight, toHeight, events })
}
const reading =
  (second: number, node: string, height: number, result?: Partial<Result>): RecordChange =>
  run => {
    const transactions = result && [{ id: `t${height}`, ...effectsOf(height), ...result }]
    run.blockReadings!.push({ ...at(second, node), hash: `m${height}`, parent: `m${height - 1}`, height, transactions })
  }
const blockHas =
  (height: number, ...transactions: Result[]): RecordChange =>
  run =>
    void Object.assign(run.blockReadings!.find(it => it.height === height)!, { transactions })
const unread =
  (from: number, to = from): RecordChange =>
  run => {
    run.blockReadings = run.blockReadings!.filter(({ height }) => height < from || height > to)
  }
const killed = (second: number) =>
  all(stoppedBy({ kind: 'kill', wipe: false }, ['b'], 1_000 * second + 600), restarted(['b'], 1_000 * second + 700))

const chain = all(
  grows(),
  testnet({ finality: 'instant', blocks: 'turns' }),
  run => void Object.assign(run, { operations: [], blockReadings: [] }),
  ...Array.from({ length: 69 }, (_, below) => reading(below + 1, 'a', below + 1, {})),
)
const opened = all(
  read(1, 'account', '1000', { height: 0 }),
  read(1, 'slot', null, { height: 0 }),
  read(5, 'slot', 'v5'),
)
const fresh = all(testnet({ freshReads: true }), sent(29.5, { id: 't30', height: 30, ...effectsOf(30) }))
const declared = all(blockHas(30, { id: 't30' }), sent(28, { id: 't30', ...effectsOf(30) }))
/** The team's workload reads its key after a block with a transaction that the wallet takes for harmless. */
const ownRead = all(
  ...Array.from({ length: 40 }, (_, index) => blockHas(29 + index)),
  blockHas(30, { id: 't30', changes: [] }),
  sent(26, { id: 't28', changes: [{ key: 'own/k', set: 'a' }] }),
  read(29, 'own/k', 'a'),
  read(30, 'own/k', 'b'),
)
const paidMore = all(
  blockHas(30, { id: 't30', changes: [{ key: 'account', add: '-10' }] }),
  read(31, 'account', '1277', { height: 30 }),
)
const unknownSlot = blockHas(30, { id: 't30', changes: [{ key: 'slot', isUnknown: true }] })
const hidesFees = testnet({ receiptsShowFees: false })
const error = { outcome: 'unknown', reason: 'closed' } as const
const each = (seconds: number[], change: (second: number) => RecordChange) => all(...seconds.map(change))
const readErrors = (seconds: number[], more: Partial<OperationOf<'read'>> = {}) =>
  each(seconds, second => read(second, 'slot', null, { ...error, ...more }))
const late = [45, 50, 55]
const errsEarlyOnLateMachine = all(readErrors([8, 12, 16]), read(18, 'slot', 'v18'), lateBy(0.8, 0, 18_000))
const errs = all(
  readErrors(late),
  each(late, second => lookup(second, 't30', error)),
)
const accountIsRead = each([47, 52], second => read(second, 'account', `${1_000 + 10 * second}`))
const healWithin =
  (withinMs: number): RecordChange =>
  run => {
    run.experiment = { ...run.experiment, heal: { ...run.experiment.heal, withinMs } }
  }
const eventErrors = each(late, second => did({ kind: 'events', ...error, ...at(second), fromHeight: 10, toHeight: 12 }))
/** Node b is alone in its group, and a has made the reads before the faults. */
const inOwnGroup: RecordChange = run => {
  run.testnet.nodes = run.testnet.nodes.map(node => (node.name === 'b' ? { ...node, group: 'other' } : node))
  for (const operation of run.operations ?? []) if (operation.outcome === 'ok') operation.node = 'a'
}
const untraced = (second: number) => sent(second, { outcome: 'unknown', changes: [{ key: 'slot', set: 'x' }] })

testFindingAfter('reads', all(chain, opened), [
  ['the state of the block before the head', 'passed', /^4 reads agreed with the blocks$/, read(30, 'account', '1290')],
  [
    'a key whose only write was refused, after the last sample',
    'passed',
    /^3 reads agreed with the blocks, cannot tell for 1$/,
    sent(60, { outcome: 'failed', reason: 'full', isPoolFull: true, id: 'r', changes: [{ key: 'new', set: 'a' }] }),
    read(70, 'new', null),
  ],
  ['a first value that nothing confirms', 'passed', '2 reads agreed with the blocks, cannot tell for 1'],
  [
    'an older one',
    'proof',
    /b read 1280 for account .* only 1290, 1300.*10 less than 1290 .*the value after block 28.*starts from "1000".*readLag/,
    read(30, 'account', '1280'),
  ],
  [
    'a fee that is charged twice',
    'proof',
    /that is 3 less than 1280 \(the fee of t30 in block 30\);.*up to its height have left$/,
    blockHas(30, { id: 't30', fee: '3', changes: [{ key: 'account', add: '-10' }] }),
    read(31, 'account', '1277', { height: 30 }),
  ],
  ['within a declared lag', 'passed', '', read(30, 'account', '1280'), testnet({ readLag: 2 })],
  ['a state of the future', 'proof', '"v40"', read(30, 'slot', 'v40')],
  ['another height than the one asked for', 'proof', 'block 9 gives only "v9"', read(30, 'slot', 'v8', { height: 9 })],
  [
    'all nodes agree on a wrong balance',
    'proof',
    '1301',
    ...[...'abcd'].map(node => read(30, 'account', '1301', { node })),
  ],
  ['an attacker may say anything', 'passed', '', read(30, 'slot', 'x', { node: 'attacker-0' })],
  ['a restart may go back', 'passed', 'cannot tell for 2', killed(30), read(30, 'slot', 'v3')],
  ['but not before the kill', 'proof', '"v3"', killed(32), read(30, 'slot', 'v3')],
  ['nor to a value that nobody wrote', 'proof', '"x"', killed(30), read(30, 'slot', 'x')],
  ['an unread block may have changed anything', 'passed', '', unread(20), read(30, 'account', '7')],
  ['but only once', 'proof', 'starts from "7"', unread(20), read(30, 'account', '7'), read(40, 'account', '108')],
  ['a change that the block does not show', 'passed', '', unknownSlot, read(35, 'slot', 'x', { height: 30 })],
  ['it leaves other keys alone', 'proof', 'only 1290', unknownSlot, read(35, 'account', '7', { height: 30 })],
  [
    'the last write before one of unknown effect',
    'passed',
    '3 reads agreed',
    blockHas(30, { id: 't30' }),
    blockHas(31),
    blockHas(32),
    read(31, 'slot', 'v29'),
  ],
  ['a transaction of unknown effect', 'passed', '', blockHas(30, { id: 't30' }), read(30, 'slot', 'x')],
  [
    'one that failed, as only a lookup shows',
    'passed',
    '',
    declared,
    lookup(32, 't30', { height: 30, succeeded: false }),
    read(40, 'account', '1390', { height: 40 }),
  ],
  ['one whose send declares its effect', 'proof', '"v30"', declared, read(30, 'slot', 'x')],
  ["a write that the team's workload had no time to report", 'untested', 'of your workload', ownRead],
  [
    'one right read of that workload',
    'passed',
    '',
    ownRead,
    sent(26, { id: 't30', changes: [{ key: 'own/k', set: 'b' }] }),
  ],
  ['a fee that no receipt shows', 'proof', 'receiptsShowFees', paidMore],
  ['the chain says so', 'passed', 'was not checked', paidMore, hidesFees],
  [
    'what the account receives still counts',
    'proof',
    'only 1377',
    paidMore,
    hidesFees,
    read(41, 'account', '1376', { height: 40 }),
  ],
  ['a node gives only errors', 'promise', /b failed every read for 10.0 s, beginning .*: closed/, errs],
  ['only for one key', 'promise', 'b failed the read of slot for 10.0 s', errs, accountIsRead],
  ['it recovers too late', 'promise', 'respondsWithin', errs, read(60, 'slot', 'v60')],
  ['it does so before the faults', 'promise', '', readErrors([8, 12, 16])],
  ['the machine was late then', 'passed', '', errsEarlyOnLateMachine],
  [
    'but others have started the node',
    'late-machine',
    'b failed',
    errsEarlyOnLateMachine,
    testnet({ lacks: lacksAt('url') }),
  ],
  ['it answers in between', 'passed', /cannot tell for 4$/, errs, read(52, 'slot', 'v52')],
  ['its errors are brief', 'passed', '', readErrors([45, 46, 47, 48])],
  ['they are about a past height', 'passed', '', readErrors(late, { height: 40 })],
  ['or about a key that never existed', 'passed', '', readErrors(late, { key: 'other' })],
  ['or of a group that never served a read', 'passed', '', readErrors(late), inOwnGroup],
  ['or a limit on the rate', 'passed', '', readErrors(late, { reason: 'it answered HTTP 429' })],
  [
    'a limit on the rate excuses no later errors',
    'promise',
    'b failed every read',
    readErrors([42], { reason: 'it answered HTTP 429' }),
    readErrors(late),
  ],
  ['a fault acts on the failing node', 'passed', '', readErrors([22, 28, 34])],
  ['the machine was late for its errors', 'late-machine', 'b failed', errs, lateBy(0.8)],
  ['errors for events', 'promise', 'b failed every query of events', events(30, 10, 12, [10, 11, 12]), eventErrors],
  ['in a wider range than it ever served', 'passed', '', events(30, 10, 11, [10, 11]), eventErrors],
  ['when it has reported all', 'proof', '"b" for own/k', ownRead, sent(26, { id: 't30', changes: [] })],
  [
    'a repeat may be skipped',
    'passed',
    '',
    declared,
    blockHas(31, { id: 't30' }),
    read(40, 'account', '1390', { height: 40 }),
  ],
  ['a write without an id may have happened', 'passed', '', untraced(20), read(30, 'slot', 'x')],
  ['but not before it was sent', 'proof', '"x"', untraced(35), read(30, 'slot', 'x')],
  ['no block was read', 'untested', 'no read could be compared', unread(0, 99)],
  ['a fresh read', 'passed', '', fresh, read(30, 'slot', 'v30')],
  ['a stale one', 'proof', '"v29", 450 ms after a had acknowledged the write of "v30"', fresh, read(30, 'slot', 'v29')],
  ['a stale balance', 'proof', 'stale read of account', fresh, read(30, 'account', '1290')],
  ['a stale one without any blocks', 'proof', 'stale read', fresh, unread(0, 99), read(30, 'slot', null)],
  ['one beside the write', 'passed', '', fresh, read(29.5, 'slot', 'v29'), read(31, 'slot', 'v31')],
  ['no read after a write', 'untested', 'no read followed an acknowledged write', fresh],
  ['the events of a range', 'passed', '3 reads', events(30, 10, 12, [10, 11, 12])],
  ['the newest are not indexed yet', 'passed', '', events(30, 28, 30, [28])],
  ['an old block lacks its events', 'promise', 'block 11 is none instead of "paid 11"', events(30, 10, 12, [10, 12])],
  [
    'an event outside of the range',
    'proof',
    /"paid 12" of t12 instead of none.*in their order$/,
    events(30, 10, 11, [10, 11, 12]),
  ],
])

/** The transfer t30 is pending on a chain with forks, and the only read that shows the first balance comes after these. */
const beforeFirstValue = (value: string) =>
  all(
    testnet({ finality: 'none', blocks: 'lottery' }),
    run => void Object.assign(run, { events: [] }),
    ...Array.from({ length: 69 }, (_, below) =>
      sent(below - 1, { id: `t${below + 1}`, changes: [{ key: 'account', add: '10' }] }),
    ),
    read(30, 'account', value),
    read(50, 'account', '1400', { height: 40 }),
  )
const refusedPast = (count: number) => all(...Array(count).fill(readErrors([30], { height: 3 })))
const rightReads = all(...Array(58).fill(read(30, 'slot', 'v30')))

testFindingAfter('reads', chain, [
  ['a later read shows that an earlier one was right', 'passed', /^2 reads agreed/, beforeFirstValue('1300')],
  ['or that no pending transfers can explain it', 'proof', '1000000', beforeFirstValue('1000000')],
  [
    'many are not judged',
    'passed',
    '20 reads could not be judged: 19 got an error',
    opened,
    rightReads,
    refusedPast(19),
  ],
  ['too many are not', 'untested', '21 of 81 reads could not be judged', opened, rightReads, refusedPast(20)],
])

test('the summary shows beside the tick how many answers were not judged', () => {
  const verdict = judge(historyWith(chain, opened, refusedPast(4)).record)
  expect(summaryLines({ ...verdict, result: 'passed' }, { width: 200, color: false }).join('\n')).toContain(
    'right reads (2 reads, 5 not judged)',
  )
})

test('the operation that shows a wrong event counts all events of its answer', () => {
  const { answers } = checkReads(historyWith(chain, opened, events(30, 10, 11, [10, 11, 12])))
  expect(answers[0]!.operations!.at(-1)).toMatchObject({ events: [{ height: 12 }], omitted: 2 })
})

const timeout = { outcome: 'unknown', reason: 'timeout', hasTimedOut: true } as const
const timedOut = (start: number, ms: number, more: Partial<OperationOf<'read'>> = {}) =>
  read(0, 'slot', null, { ...timeout, start, end: start + ms, ...more })
/** From this second on, the node lets one read after the other time out. */
const timeouts = (second: number, count: number, node = 'b') =>
  all(...Array.from({ length: count }, (_, index) => timedOut(1_000 * (second + 3 * index), 3_000, { node })))
const slowSend = (second: number) => sent(0, { ...timeout, start: 1_000 * second, end: 1_000 * second + 3_000 })
const slowSends = all(...[45, 48, 51, 54].map(slowSend))

testFindingAfter('responsive', all(chain, opened), [
  [
    'reads time out while the node follows the chain',
    'promise',
    'b hung: it answered no read for 12.0 s',
    timeouts(45, 4),
  ],
  ['only two do', 'passed', '', timeouts(45, 2)],
  ['others are answered in between', 'passed', '', timeouts(45, 4), read(49, 'slot', 'v49')],
  ['the chain allows that', 'passed', '', timeouts(45, 4), testnet({ respondsWithin: '15s' })],
  ['the machine was late', 'late-machine', 'answered no read', timeouts(45, 4), lateBy(0.8)],
  ['a fault acts on the node', 'passed', '', timeouts(22, 4)],
  ['only another node has ever answered one', 'promise', 'c hung', timeouts(45, 4, 'c')],
  ['they were open together', 'passed', '', ...[45_000, 45_001, 45_002].map(start => timedOut(start, 10_000))],
  [
    "the team's own workload printed them",
    'passed',
    '',
    ...[45, 48, 51].map(second => timedOut(1_000 * second, 3_000, { isReported: true })),
  ],
  ['the sends of the chain wait for a block', 'promise', 'no read', timeouts(45, 4), sent(5, { height: 5 })],
  ['errors come immediately', 'passed', '', errs],
  ['sends time out', 'promise', 'a hung: it answered no send', sent(5, {}), slowSends],
  ['their answers wait for a block', 'passed', '', sent(5, { height: 5 }), slowSends],
  [
    'but the other nodes answer theirs',
    'promise',
    'a hung: it answered no send',
    sent(5, { height: 5 }),
    slowSends,
    each([46, 49, 52], second => sent(second, { ...at(second), height: second })),
  ],
  [
    'only one of them does',
    'promise',
    'a hung: it answered no send',
    sent(5, { height: 5 }),
    slowSends,
    sent(47, { ...timeout, ...at(47, 'c') }),
    each([46, 49, 52], second => sent(second, { ...at(second), height: second })),
  ],
])

const found = all(chain, lookup(6, 't5', { height: 5 }))
const missed = lookup(50, 't30')
const inUnread = all(unread(30), sent(28, { id: 't30', spends: 'n' }))
const followed = all(inUnread, sent(28, { id: 'next', follows: 't30' }), sent(29, { id: 't31', follows: 'next' }))
const prunes = testnet({ prunes: true })
const synced = withEvent('b', { kind: 'snapshot', at: 35_000, state: 'installed', height: 30, reason: '' })

testFindingAfter('lookups', found, [
  ['an index may take a while', 'passed', '1 lookup agreed', lookup(34, 't30')],
  ['but not longer', 'promise', 'b did not find 1 of 1 transaction of its block 30', lookup(36, 't30')],
  ['unless it says so', 'passed', '', missed, testnet({ indexWithin: '30s' })],
  ['or the machine was late', 'late-machine', '', lookup(36, 't30'), lateBy(0.8)],
  ['or the node was paused', 'passed', '', lookup(42, 't15'), faultOn({ kind: 'pause' }, ['b'])],
  ['an earlier pause excuses nothing', 'promise', 'did not find', lookup(55, 't15'), faultOn({ kind: 'pause' }, ['b'])],
  ['or it has just restarted', 'passed', '', missed, killed(47)],
  ['an earlier restart excuses nothing', 'promise', 'did not find', missed, killed(38)],
  ['beyond the depth of the index', 'passed', '', missed, testnet({ indexDepth: 20 })],
  ['within it', 'promise', '', missed, testnet({ indexDepth: 30 })],
  ['the block may be pruned', 'passed', '', missed, prunes, reading(55, 'b', 31)],
  ['the node served an older one later', 'promise', '', missed, prunes, reading(55, 'b', 29)],
  ['the node began with a snapshot', 'passed', '', missed, synced],
  ['it still owes the blocks above that', 'promise', 'did not find', lookup(50, 't40'), synced],
  ['its index gives only errors', 'promise', 'b failed every lookup', errs],
  ['for one transaction', 'promise', 'b failed the lookup of t30', errs, lookup(52, 't31', { height: 31 })],
  ['for one beyond its depth', 'passed', '', errs, testnet({ indexDepth: 10 })],
  ['while it builds the index after a start', 'passed', '', errs, killed(42), lookup(44, 'other'), healWithin(20_000)],
  ['for longer than a recovery may take', 'promise', '', errs, killed(42), healWithin(10_000)],
  ['its block is unread', 'passed', '', missed, inUnread],
  ['but a successor was executed', 'promise', 'its block 31 has a transaction that follows it', missed, followed],
  ['only a moment ago', 'passed', '', lookup(34, 't30'), followed],
  ['perhaps after a rival', 'passed', '', missed, followed, sent(28, { id: 'rival', spends: 'n' })],
  ['another block', 'proof', 'in block 31, but it was executed in block 30', lookup(50, 't30', { height: 31 })],
  ['which has the same bytes', 'passed', '2 lookups', lookup(50, 't30', { height: 31 }), blockHas(31, { id: 't30' })],
  ['which was not read', 'passed', 'cannot tell for 1', lookup(50, 't30', { height: 31 }), unread(31)],
  ['a transaction of no block', 'proof', 'is in no block', lookup(50, 'other', { height: 31 })],
  ['another result', 'proof', 't30 failed in block 30', lookup(50, 't30', { height: 30, succeeded: false })],
  ['no block was read', 'untested', 'no lookup could be compared', unread(0, 99)],
])

const refused = (more: Partial<OperationOf<'send'>> = {}) =>
  each(late, second => sent(second, { ...at(second), outcome: 'failed', reason: 'no', id: `r${second}`, ...more }))
const refusedForFee = each([62, 64, 66], second =>
  sent(second, { ...at(second, 'c'), outcome: 'failed', reason: 'insufficient fee', id: `r${second}` }),
)
const refusedAccount = refused({ spends: 'n6', follows: 't6' })
const othersAreTaken = each([47, 52], second => sent(second, { ...at(second), id: `t${second + 1}` }))
const failingWallet = (from: number, to: number) =>
  withWorkload({ failingWallets: [{ node: 'c', from: 1_000 * from, to: 1_000 * to, reason: 'no nonce' }] })
const accepted = each([5, 60], second => sent(second, { ...at(second), id: `t${second + 1}`, spends: `n${second}` }))

testFindingAfter('transactions', all(chain, accepted), [
  ['a node refuses all sends for a while', 'promise', 'b failed every send for 10.0 s', refused()],
  ['later a rival is accepted', 'promise', '', refused({ spends: 'n60' })],
  ['they are rivals of an earlier one', 'passed', '', refused({ spends: 'n5' })],
  ['its mempool is full', 'passed', '', refused({ isPoolFull: true })],
  ['the fee is too low for a while', 'passed', '', refused({ reason: 'insufficient fee' })],
  ['or to the end', 'missing-data', 'gasPrice', refusedForFee, healWithin(10_000)],
  ['it refuses one account', 'promise', 'b failed the send that spends n6', refusedAccount, othersAreTaken],
  ['until it takes it', 'passed', '', refusedAccount, othersAreTaken, sent(58, { ...at(58), id: 't59', spends: 'n6' })],
  ['a wallet fails to the end', 'untested', 'the workload could not use c', failingWallet(45, 65)],
  ['it was not asked again after the faults', 'passed', '', failingWallet(25, 42)],
  ['an account stopped sending', 'passed', '1 account of the workload stopped', withWorkload({ strandedAccounts: 1 })],
  ['their predecessor is in no block', 'passed', '', refused({ follows: 'r45' })],
])

/** Another branch has the blocks rN from this height to `tip`. Each has the transaction uN, which sets `slot` to wN. */
const branch =
  (height: number, tip: number): RecordChange =>
  run => {
    for (let own = height; own <= tip; own++) {
      const transactions = [{ id: `u${own}`, changes: [{ key: 'slot', set: `w${own}` }], events: [`paid ${own}`] }]
      const parent = own === height ? `m${height - 1}` : `r${own - 1}`
      run.blockReadings!.push({ ...at(10, 'a'), hash: `r${own}`, parent, height: own, transactions })
    }
  }
/** From this second on the node shows this block as its head. */
const standsAt =
  (second: number, hash: string, height: number, node = 'b'): RecordChange =>
  run => {
    const head = { hash, height }
    for (const sample of run.samples)
      if (sample.node === node && sample.at >= 1_000 * second)
        sample.status = { ...sample.status!, head, finalized: { hash: 'm0', height: 0 }, recent: [hash] }
    run.events = run.events.filter(it => it.node !== node || it.event.at < 1_000 * second)
  }
const polled = all(testnet({ finality: 'none' }), run => {
  for (const { event } of run.events) if (event.kind === 'block') Object.assign(event, { from: 'unknown' })
})
const longBranch = branch(20, 60)
const inBranch = lookup(50, 'u25', { height: 25, block: 'r25' })
const eventInBranch = did({
  kind: 'events',
  outcome: 'ok',
  ...at(50),
  fromHeight: 25,
  toHeight: 25,
  events: [{ id: 'u25', height: 25, event: 'paid 25' }],
})

testFindingAfter('lookups', found, [
  ['a block of a longer branch', 'proof', 'u25 is in block 25 (r25), but its chain had another', longBranch, inBranch],
  ['only its height', 'proof', 'u25 is in block 25', longBranch, lookup(50, 'u25', { height: 25 })],
  ['polls cannot hide a branch that no node is on', 'proof', 'u25', longBranch, inBranch, polled],
  ['they can hide a rival', 'passed', 'cannot tell for 1', longBranch, inBranch, polled, standsAt(40, 'r55', 55, 'c')],
  ['the node is on that branch', 'passed', '2 lookups', longBranch, inBranch, standsAt(40, 'r55', 55)],
  [
    'it has just left the branch',
    'passed',
    '1 lookup agreed with the blocks, cannot tell for 1',
    longBranch,
    standsAt(47, 'r55', 55),
    lookup(50, 't30', { height: 30 }),
  ],
  [
    'a block above its head',
    'proof',
    'its head was at height 20',
    standsAt(40, 'm20', 20),
    lookup(50, 't30', { height: 30 }),
  ],
  ['the next block', 'passed', 'cannot tell for 1', standsAt(40, 'm29', 29), lookup(50, 't30', { height: 30 })],
])
testFindingAfter('reads', all(chain, opened), [
  ['the state of another branch', 'proof', '"w50"', longBranch, read(50, 'slot', 'w50')],
  ['that of its own', 'passed', '2 reads', longBranch, standsAt(40, 'r50', 50), read(50, 'slot', 'w50')],
  [
    'a node that catches up',
    'passed',
    '3 reads',
    standsAt(40, 'm20', 20),
    standsAt(49, 'm21', 21),
    read(50, 'slot', 'v30'),
  ],
  ['a state above its head', 'proof', '"v30"', standsAt(40, 'm20', 20), read(50, 'slot', 'v30')],
  ['the events of another branch', 'proof', 'of u25 instead of', longBranch, eventInBranch],
])

const workloadWith =
  (queries: ('read' | 'lookup')[], lookups = { due: 0, made: 0 }): RecordChange =>
  run => {
    run.workload = { rate: 1, queries, skipped: 0, unchecked: 0, lookups }
  }

testFindingAfter('lookups', all(chain, declared), [
  ['the wallet has none', 'unmeasured', 'add `exec.lookup`', workloadWith([])],
  ['it has them, but none was made', 'untested', 'no lookup was made', workloadWith(['lookup'])],
  ['only a sample', 'passed', '11 % on average', found, workloadWith(['lookup'], { due: 9, made: 1 })],
])
testFindingAfter('reads', all(chain, declared), [
  ['the wallet has none', 'unmeasured', 'add `exec.read`', workloadWith([])],
  ['fresh ones are promised, and none was made', 'untested', 'no read was made', workloadWith([]), fresh],
])

const shutDown: RecordChange = run => {
  run.exits = [{ node: 'b', at: 30_600, askedBy: 'experiment', sent: ['SIGTERM'], code: 0, reason: '' }]
}
const wipedAt = (second: number) =>
  all(stoppedBy({ kind: 'kill', wipe: true }, ['b'], 1_000 * second), restarted(['b'], 1_000 * second + 100))
/** The node is killed, and first answers again at 35 s. */
const downFrom = (at: number) =>
  all(hung(at, 35_000, ['b']), restarted(['b'], 34_000), run => {
    run.exits = [{ node: 'b', at, askedBy: 'experiment', sent: ['SIGKILL'], code: null, signal: 'SIGKILL', reason: '' }]
  })

test.each([
  ['the last block before a long absence', ['index-lost-at-crash'], downFrom(30_600)],
  ['a block that was made during it', ['not-indexed'], downFrom(22_600)],
  [
    'a block that is also in the mempool',
    ['not-indexed', 'confirmed-in-mempool'],
    lookup(51, 't30', { found: 'pool' }),
  ],
  [
    'such a block before a kill',
    ['index-lost-at-crash', 'confirmed-in-mempool'],
    all(killed(30), lookup(51, 't30', { found: 'pool' })),
  ],
  ['the last block before a kill', ['index-lost-at-crash'], killed(30)],
  ['an older block', ['not-indexed'], killed(38)],
  ['a block that was indexed before', ['not-indexed'], all(killed(31), lookup(30, 't30', { height: 30 }))],
  [
    'a block that was indexed only before a wipe and a kill',
    ['index-lost-at-crash'],
    all(wipedAt(31), killed(32), lookup(30, 't30', { height: 30 })),
  ],
  ['a block that was synced after a wipe', ['not-indexed'], all(wipedAt(31), lookup(30, 't30', { height: 30 }))],
  ['the last block before a clean shutdown', ['index-lost-at-shutdown'], all(killed(30), shutDown)],
  ['that and an older block', ['index-lost-at-shutdown', 'not-indexed'], all(killed(30), shutDown, lookup(51, 't10'))],
  ['that and another block', ['index-lost-at-crash', 'not-indexed'], all(killed(30), lookup(51, 't10'))],
])('the symptom of misses in %s', (_, symptoms, change) => {
  const { answers } = checkLookups(historyWith(found, missed, change))
  expect(answers.filter(({ holds }) => !holds).map(({ symptom }) => symptom)).toEqual(symptoms)
})

test.each([
  ['a crash took the block', 'found-above-head-after-crash', all(downFrom(30_600), standsAt(35, 'm20', 20))],
  ['the block is newer than the crash', 'wrong-lookup', all(downFrom(22_600), standsAt(35, 'm20', 20))],
  ['the shutdown was clean', 'wrong-lookup', all(killed(30), shutDown, standsAt(31, 'm20', 20))],
  ['another block has taken its place', 'wrong-lookup', all(downFrom(30_600), longBranch, standsAt(35, 'r55', 55))],
])('the symptom of a block that is not on the chain of the node, if %s', (_, symptom, change) => {
  const { answers } = checkLookups(historyWith(found, change, lookup(50, 't30', { height: 30, block: 'm30' })))
  expect(answers.filter(({ holds }) => !holds)).toMatchObject([{ symptom }])
})

const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, index) => from + index)
const slotIsRead = (seconds: number[], node = 'b', value?: string) =>
  each(seconds, second => read(second, 'slot', value ?? `v${second}`, at(second, node)))
const flaky = all(readErrors(range(44, 58).filter(second => second % 4 !== 3)), slotIsRead([47, 51, 55, 59]))
/** The last block comes at 44 s. */
const standstill = (nodes?: string[]) =>
  all(
    grows({ gapAfter: pausing(44_000, 99_000), ...(nodes && { nodes }) }),
    testnet({ finality: 'instant' }),
    unread(45, 99),
  )
const eventErrorsAtC = each(late, second =>
  did({ kind: 'events', ...error, ...at(second, 'c'), fromHeight: 10, toHeight: 12 }),
)

testFindingAfter('reads', all(chain, opened), [
  ['a rare answer between errors', 'promise', 'b failed almost every read', flaky],
  ['errors of a request that was served before', 'passed', 'cannot tell for 3', readErrors([45, 46]), slotIsRead([47])],
  ['errors while the chain waits', 'passed', '', standstill(), readErrors([48, 52, 56])],
  [
    'but another node answers',
    'promise',
    'b failed',
    standstill(),
    readErrors([48, 52, 56]),
    slotIsRead(range(46, 58), 'a', 'v44'),
  ],
  ['or there is no other', 'promise', 'b failed', standstill(['b']), readErrors([48, 52, 56])],
  [
    'a node never serves the events that its group does',
    'promise',
    'c failed',
    events(30, 10, 12, [10, 11, 12]),
    eventErrorsAtC,
  ],
])

testFindingAfter('lookups', found, [
  [
    'a restarted node finds new transactions before old ones',
    'passed',
    '',
    killed(41),
    healWithin(60_000),
    lookup(45, 't44', { height: 44 }),
    each(range(46, 55), second => lookup(second, 't30', error)),
    lookup(56, 't30', { height: 30 }),
  ],
])

test('errors that cannot count keep the run open only for a while', () => {
  const failingFrom = (second: number) => all(chain, opened, standstill(), readErrors(range(second, 68)))
  const isOpen = (second: number) => checkReads(historyWith(failingFrom(second))).answers.some(it => it.isOpen)
  expect([isOpen(60), isOpen(48)]).toEqual([true, false])
})

test('a recent refusal does not hide that no transaction was sent after the faults', () => {
  const refusal = all(
    sent(67, { ...at(67), id: 'p' }),
    sent(68, { ...at(68), outcome: 'failed', reason: 'no', id: 'r' }),
  )
  const result = checkTransactions(historyWith(chain, withWorkload({ rate: 1 }), sent(5, { id: 't6' }), refusal))
  expect(JSON.stringify(result)).toContain('no transaction from after the faults succeeded')
})

test('a key that was written after the last right read lowers the share', () => {
  const written = all(
    sent(9, { id: 't10', ...effectsOf(10) }),
    sent(58, { id: 't60', changes: [{ key: 'new', set: 'x' }] }),
  )
  const history = historyWith(chain, opened, written, slotIsRead([50]), read(50, 'account', '1500'))
  expect(checkReads(history).passTitle).toBe('Right reads of 67 % of the written keys')
})

test.each([
  ['every key', false, read(40, 'other', 'x')],
  ['not every key', 'Right reads of 67 % of the written keys', all()],
  ['a key only before its write', 'Right reads of 67 % of the written keys', read(20, 'other', null)],
  ['a key only while its node may lag', 'Right reads of 67 % of the written keys', read(30, 'other', 'x')],
])('the tick of a run that has read back %s', (_, title, change) => {
  const written = all(
    sent(9, { id: 't10', ...effectsOf(10) }),
    sent(28, { id: 'o', changes: [{ key: 'other', set: 'x' }] }),
    blockHas(30, { id: 't30', ...effectsOf(30) }, { id: 'o' }),
  )
  const reads = all(read(1, 'other', null, { height: 0 }), read(50, 'slot', 'v50'), read(50, 'account', '1500'))
  expect(checkReads(historyWith(chain, opened, written, reads, change)).passTitle).toBe(title)
})

test('a pass says which blocks a restarted node was not asked about, and when reads ended early', () => {
  const asked = all(lookup(11, 't10', { height: 10 }), lookup(12, 't11', { height: 11 }), killed(30))
  const history = historyWith(chain, opened, asked, lookup(50, 't10', { height: 10 }), withWorkload({ unchecked: 7 }))
  expect(checkLookups(history).remarks).toEqual([
    expect.stringContaining('after the last restart: those in 1 of 2 blocks on b'),
  ])
  expect(checkReads(history).remarks).toEqual([expect.stringMatching(/^reads ended .* no room for 7 transactions/)])
})

const issue = 'https://example.org/1'
const listing = (version: string, symptom: BugSymptom = 'index-lost-at-crash') =>
  testnet({ knownBugs: [{ symptom, versions: [version], issue }] })
const reports =
  (second: number, version: string): RecordChange =>
  run =>
    void Object.assign(run.samples.find(it => it.node === 'b' && it.at >= 1_000 * second && it.status)!.status!, {
      version,
    })
/** The node loses a block of its index, and is upgraded before that shows. */
const lostIndex = (change: RecordChange) =>
  judge(historyWith(found, missed, killed(30), reports(0, 'Node/v1.20.3-rc'), reports(40, '2.0.0'), change).record)

test.each([
  ['its release', listing('v1.20.3'), 'known'],
  ['its series', listing('1.20'), 'known'],
  ['any release', listing('*'), 'known'],
  ['a series that begins alike', listing('v1.2'), 'failed'],
  ['the release that it ran later', listing('v2'), 'failed'],
  ['another symptom', listing('*', 'stale-read'), 'failed'],
  ['it, beside another miss', all(listing('*'), lookup(51, 't10')), 'known,failed'],
])('a lost index when the known bugs list %s', (_, change, expected) => {
  const { known = [], findings } = lostIndex(change)
  const own = findings.filter(({ id }) => id === 'lookups')
  expect([...known.map(() => 'known'), ...own.map(({ passed }) => passed === false && 'failed')].join()).toBe(expected)
})

test('many finds of a known bug do not hide the same in another release', () => {
  const stale = (second: number) =>
    all(
      sent(second - 0.5, { id: `t${second}`, height: second, ...effectsOf(second) }),
      read(second, 'slot', `v${second - 1}`),
    )
  const many = Array.from({ length: 25 }, (_, index) => stale(6 + index))
  const upgraded = all(reports(0, '1.0'), killed(35), reports(36, '2.0'), listing('1', 'stale-read'))
  const { findings } = judge(historyWith(chain, opened, fresh, upgraded, ...many, stale(50)).record)
  expect(findings.find(({ id }) => id === 'reads')).toMatchObject({ passed: false, at: 50_950 })
})

test('every report names a known bug', () => {
  const verdict = lostIndex(listing('*'))
  expect(verdict.known).toMatchObject([{ id: 'lookups', nodes: ['b'], versions: ['Node/v1.20.3-rc'], issue }])
  expect(summaryLines(verdict, { width: 80, color: false }).join('\n')).toMatch(
    /Known bug +! b did not find.*\n +https/,
  )
  expect(verdictJunit(verdict, 1)).toContain('name="known-index-lost-at-crash" time="0"><skipped')
  expect(renderToString(h(FindingsSection, { verdict }))).toContain(issue)
})

test('the run goes on while its last answers look wrong and prove nothing yet', () => {
  expect(staysOpen('reads', all(chain, opened, read(68, 'slot', 'x')))).toBe(true)
  expect(staysOpen('reads', all(chain, opened, read(68, 'slot', 'v68')))).toBe(false)
  expect(staysOpen('reads', all(chain, opened, readErrors([68])))).toBe(true)
  expect(staysOpen('lookups', all(found, lookup(66, 't65')))).toBe(true)
  expect(staysOpen('lookups', all(found, lookup(66, 't65'), lookup(67, 't65', { height: 65 })))).toBe(false)
})

const failed = (failure: string): Result => ({ id: 't30', ...effectsOf(30), failure })

const transfer = (from: string, to: string, toKey = 'bob') => [
  { key: 'alice', add: from },
  { key: toKey, add: to },
]
const signed = all(
  sent(28, { id: 't30', spends: 'alice/1', cost: '5', price: '2', changes: transfer('-100', '100') }),
  reading(50, 'b', 30),
)
const executed = (fields: Partial<Result>) =>
  all(signed, blockHas(30, { id: 't30', spends: 'alice/1', fee: '5', changes: transfer('-105', '100'), ...fields }))

const funded = (fields: Partial<Result>) =>
  all(
    run =>
      void Object.assign(run, {
        funding: [{ id: 't30', cost: '5', price: '2', changes: [{ key: 'bob', add: '100' }] }],
      }),
    reading(50, 'b', 30),
    blockHas(30, { id: 't30', fee: '5', price: '2', changes: [{ key: 'bob', add: '100' }], ...fields }),
  )

testFindingAfter('results', chain, [
  ['a funding as it was signed', 'passed', '', funded({})],
  ['a funding at a higher price', 'proof', 'its price of gas is 20', funded({ price: '20' })],
  ['a funding of another amount', 'proof', 'added 200 to bob', funded({ changes: [{ key: 'bob', add: '200' }] })],
  ['a fee on a chain whose receipts do not show it', 'passed', '', executed({ fee: '50' }), hidesFees],
  ['a tax', 'proof', /added 99 to bob .*receiptsShowFees/, executed({ changes: transfer('-105', '99') })],
  ['a tax that the chain declares', 'passed', '', executed({ changes: transfer('-105', '99') }), hidesFees],
  ['a transfer as it was signed', 'passed', '', executed({})],
  ['a rollup charges more than the fee', 'passed', '', executed({ changes: transfer('-900', '100') })],
  ['another amount', 'proof', 'added 200 to bob instead of 100', executed({ changes: transfer('-205', '200') })],
  [
    'another recipient',
    'proof',
    'added 0 to bob instead of 100',
    executed({ changes: transfer('-105', '100', 'eve') }),
  ],
  [
    'a sender that pays less',
    'proof',
    'added -5 to alice instead of -100',
    executed({ changes: transfer('-5', '100') }),
  ],
  ['another nonce', 'proof', 'spent alice/2 instead of alice/1', executed({ spends: 'alice/2' })],
  [
    'a fee above the limit',
    'proof',
    'its cost is 50, which is 45 above the signed limit of 5',
    executed({ fee: '50' }),
  ],
  [
    'a price above the cap',
    'proof',
    'price of gas is 3, which is 1 above the signed limit of 2',
    executed({ price: '3' }),
  ],
  ['the same at another node', 'passed', 'every reading of 1 block', reading(50, 'b', 30)],
  ['no second reading', 'untested', 'was read twice', withWorkload({ fromHeight: 0 })],
  [
    'another receipt',
    'proof',
    /b gave another result for t30 .* than a.*"gas 2"/,
    reading(50, 'b', 30, { receipt: 'gas 2' }),
  ],
  ['a change at one node', 'proof', 'than before', reading(50, 'a', 30, failed('no gas'))],
  [
    'other words for a failure',
    'passed',
    '',
    blockHas(30, failed('no gas')),
    reading(50, 'b', 30, failed('out of gas')),
  ],
  ['a transaction more', 'proof', 'no such transaction', blockHas(30), reading(50, 'b', 30, {})],
  ['a receipt that cannot be', 'proof', 'block 30: no log', blockHas(30, { id: 't30', contradiction: 'no log' })],
])

const rejected = (fields: Partial<Result> = {}) =>
  executed({ failure: 'code 5', changes: transfer('-5', '0'), ...fields })
const changeSend =
  (id: string, fields: Partial<OperationOf<'send'>>): RecordChange =>
  run =>
    void Object.assign(run.operations!.find(it => it.kind === 'send' && it.id === id)!, fields)
/** Another transfer of the same account succeeds in this block. */
const paysIn = (height: number, gas?: number) => {
  const effects = { id: 'other', spends: 'alice/0', changes: transfer('-1', '1') }
  return all(sent(18, { ...effects, cost: '5' }), blockHas(height, { ...effects, gas }))
}
const outOfGas = rejected({ isOutOfGas: true, gas: 26_250 })
const failsIn = (height: number) =>
  all(sent(height - 2, { id: `t${height}`, cost: '5' }), blockHas(height, { id: `t${height}`, failure: 'code 5' }))
const funds = (value: string, second = 2) => read(second, 'alice', value)
const follows = changeSend('t30', { follows: 'other' })
const rival = sent(28, { id: 'rival', spends: 'alice/1' })

const couldPay = all(funds('0', 1), funds('111'))

testFindingAfter('results', chain, [
  [
    'a valid transfer that fails',
    'proof',
    /valid transfer t30 failed .* code 5.*at least 105/,
    rejected(),
    couldPay,
    paysIn(20),
    follows,
  ],
  ['a failure where no transfer succeeds', 'passed', '', rejected(), couldPay],
  [
    'a failure where no call succeeds',
    'passed',
    '',
    rejected(),
    couldPay,
    paysIn(20),
    changeSend('t30', { events: ['paid'] }),
  ],
  ['a failure of an account that may lack the funds', 'passed', '', rejected(), paysIn(20), funds('110')],
  ['a failure of an account that got its funds later', 'passed', '', rejected(), paysIn(20), funds('900', 40)],
  ['a transfer that had plenty of gas', 'proof', 'valid transfer', outOfGas, couldPay, paysIn(20, 21_000)],
  ['one that had no more than another used', 'passed', '', outOfGas, couldPay, paysIn(20, 26_250)],
  ['all transfers fail', 'untested', 'all 3 transfers failed', rejected(), each([10, 11], failsIn)],
  ['a failure without gas', 'passed', '', rejected({ isOutOfGas: true }), couldPay, paysIn(20)],
  ['a failure that does not use its nonce', 'passed', '', rejected({ spends: undefined }), couldPay, paysIn(20)],
  ['a failure ahead of its turn', 'passed', '', rejected(), couldPay, paysIn(31), follows],
  ['a failure in a conflict', 'passed', '', rejected(), couldPay, paysIn(20), rival],
])

/** Gives the last reading of a block these commitments. */
const commits =
  (height: number, fields: Partial<Commitments>): RecordChange =>
  run => {
    const commitments = { format: 'usual', claimed: {}, computed: {}, ...fields }
    Object.assign(run.blockReadings!.findLast(it => it.height === height)!, { commitments })
  }
const root = (height: number, claimed: string, computed: string, format = 'usual') =>
  commits(height, { format, claimed: { root: claimed }, computed: { root: computed } })
const rootInNext = (height: number, claimed: string, computed: string) =>
  all(commits(height, { computed: { root: computed } }), commits(height + 1, { claimedOfParent: { root: claimed } }))

testFindingAfter('results', all(chain, reading(50, 'b', 30)), [
  ['headers that fit', 'passed', 'the content of 2 blocks fits `root`', root(10, 'x', 'x'), rootInNext(20, 'y', 'y')],
  ['a wrong root', 'proof', /block 30 at b .* is y, but the content gives z/, root(30, 'y', 'z'), root(40, 'x', 'x')],
  [
    'a wrong root in the next header',
    'proof',
    /block 20 .* of block 21 is y/,
    root(9, 'x', 'x'),
    rootInNext(20, 'y', 'z'),
  ],
  ['roots of another kind', 'passed', '', root(10, '0', 'x'), root(20, '0', 'y')],
  ['another root in another format', 'passed', '', root(10, 'x', 'x'), root(20, 'y', 'z', 'with deposits')],
])

test('the verdict counts the headers that were right, and names what it could not check', () => {
  const headers = all(root(10, 'x', 'x'), root(20, 'y', 'z', 'with deposits'))
  const { findings, remarks } = judge(historyWith(chain, reading(50, 'b', 30), headers).record)
  expect(findings.find(({ id }) => id === 'results')?.title).toBe('Right hashes (1 block) and same results')
  expect(JSON.stringify(remarks)).toContain('`root` of 1 block could not be checked')
})

test('errors about a block below the snapshot of a node do not count as not judged', () => {
  const unjudged = (...changes: RecordChange[]) =>
    checkLookups(historyWith(found, errs, ...changes)).figures?.cannotTell
  expect(unjudged()).toBeGreaterThan(0)
  expect(unjudged(synced)).toBe(0)
})
