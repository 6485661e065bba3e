import { expect, test } from 'vitest'
import type { BugSymptom } from '../../../api/testnet/known-bugs.ts'
import type { LossCause } from '../../../api/testnet/promises.ts'
import { drafted, filled } from '../../../test/fixtures/chaos/drafts.ts'
import { faultOn, grows, testFindingAfter } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  finalizedAt,
  finding,
  heal,
  historyWith,
  type RecordChange,
  restarted,
  standsStillUntil,
  stoppedBy,
  testnet,
  unsampled,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import {
  executing,
  lookingUp,
  sending,
  stranded,
  withoutTransactions,
  withWorkload,
} from '../../../test/fixtures/chaos/transaction-changes.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { judge, judgeStage, openFindings } from '../judge.ts'

const refusal = { outcome: 'failed', reason: 'pool full' } as const
const timeout = { outcome: 'unknown' } as const
const failure = { failure: 'code 5' }
/** Each node gets one transaction, and no block has any. */
const every = (fields = {}) =>
  all(withoutTransactions, ...names.map(node => sending(`of-${node}`, { node, ...fields })))
const refusing = (count: number) =>
  all(...Array.from({ length: count }, () => sending(undefined, { ...refusal, start: 51_000 })))
/** The first transaction was sent before any block was seen. */
const sendingFromGenesis: RecordChange = run => {
  const first = run.operations?.find(({ kind }) => kind === 'send')
  Object.assign(first ?? {}, { start: -10_000 })
}
const unread =
  (from: number, to = from): RecordChange =>
  run => {
    run.blockReadings = run.blockReadings!.filter(({ height }) => height < from || height > to)
  }
/** The blocks from this time on name this producer. */
const madeBy =
  (producer: string, from = 0): RecordChange =>
  ({ events }) => {
    for (const { event } of events)
      if (event.kind === 'block' && event.at >= from) Object.assign(event, { producer, from: 'id-x' })
  }
const nodeA =
  (fields: object): RecordChange =>
  run =>
    void Object.assign(run.testnet.nodes[0]!, fields)
const noAccounts = all(withoutTransactions, withWorkload({ whyNoSending: 'no account is funded; fund one' }))
const mayLose = (lostTransactions: number) => heal({ lostTransactions })
const within = (includedWithinMs: number) => heal({ includedWithinMs })
const unlimited = heal({ lostTransactions: undefined })
const spent = withWorkload({ stopped: { at: 15_000, reason: 'the fees are spent' } })
const short = heal({ withinMs: 30_000 })
const restart = all(unlimited, stoppedBy({ kind: 'restart' }, ['a'], 30_000))
const pause = (to: number | null) => anotherFault({ kind: 'pause' }, ['a'], 30_000, to)
const onApp = (does: 'kill' | 'pause') =>
  all(
    unlimited,
    nodeA({ processes: [{ name: 'app', ports: [] }] }),
    anotherFault({ kind: does, process: { does, name: 'app' } }, ['a'], 30_000, 35_000),
  )
const knowing = (symptom: BugSymptom) =>
  testnet({ knownBugs: [{ symptom, versions: ['*'], issue: 'https://a.org/1' }] })
const guessed = testnet({ guessesTransactions: true })
const offeredOnce = all(unlimited, testnet({ offersTransactionsOnce: true }))
const doubled = executing('tx0', 'm42')
const waiting = stranded('pool')
const lost = stranded('nowhere')
const missing = sending('x')
const lostAt = (start: number) => stranded('nowhere', { start })
const waitingAt = (start: number) => stranded('pool', { start })
const refuses = refusing(3)
const losing = (...losesTransactionsOn: LossCause[]) => all(unlimited, testnet({ losesTransactionsOn }))
const jumpAt = (at: number, byMs = 3_600_000) =>
  all(losing(), run => {
    run.timeJumps = [{ at, byMs }]
    for (const sample of run.samples) if (sample.status && sample.at > at) sample.status.jumped = { aheadMs: byMs }
  })
const fullPool = (start: number, node = 'a') => sending('full', { ...refusal, isPoolFull: true, start, node })
const staysFull = all(losing('full-mempool'), fullPool(51_000), fullPool(51_000), fullPool(51_000))
/** Nodes a and b take x and y with the same nonce, and the chain executes y. */
const rivals = (x = {}, y = {}) =>
  all(sending('x', { spends: 'n', ...x }), sending('y', { spends: 'n', node: 'b', ...y }), executing('y', 'm45'))
const replacement = { isReplacement: true, start: 54_000 }
const child = sending('child', { follows: 'x' })
const backlog = all(sending('old', { start: 24_000 }), executing('old', 'm48'))
/** More than twenty blocks follow before the first fault. */
const early = { start: 500 }
const withoutFaults: RecordChange = run => {
  Object.assign(run, { windows: [], experiment: { ...run.experiment, faults: [], limits: [] } })
  run.phases[2]!.at = times.gone
}
/** Nobody reports block 40 until 5 s after its time, and its header is ahead too. */
const seenLate = all(unsampled(49_900, 55_000), ({ events }) => {
  for (const { event } of events)
    if (event.kind === 'block' && event.hash === 'm40') Object.assign(event, { at: 55_000, delayMs: 0, from: 'id-x' })
})
const failsAt = (start: number, block = 'm45') =>
  all(sending(`f${start}`, { start }), executing(`f${start}`, block, failure))
const allFail = all(unlimited, withWorkload({}), failsAt(45_000), failsAt(46_000), failsAt(47_000))
/** Node a takes x too shortly before the cut for it to be overdue, and answers a lookup before its restart. */
const deniedAt = (at: number) =>
  all(
    sending('x', { start: 12_000, spends: 'n' }),
    lookingUp('tx0', 'pool'),
    lookingUp('x', 'nowhere', 'a', at),
    restart,
  )
const beaten = (fields: object) => all(sending('y', { spends: 'n', ...fields }), executing('y', 'm45'))
const waits = 'still waits in a pool'
const withNode = '1 lost with a node that a fault stopped'

testFinding('transactions', [
  ['all are included', 'passed', '4 of 4 included'],
  ['one is refused', 'passed', '4 of 4 included, 1 more refused', sending('x', refusal)],
  ['one times out', 'passed', '1 more without a clear answer', sending('x', timeout)],
  ['it is executed later', 'passed', '5 of 5', sending('x', timeout), executing('x', 'm41')],
  ['a block spells an id otherwise', 'passed', '5 of 5', sending('0xAB'), executing('ab', 'm41')],
  ['one fails in its block', 'passed', '5 of 5 included, 1 of them failed', missing, executing('x', 'm41', failure)],
  ['all do', 'untested', 'code 5', withoutTransactions, missing, executing('x', 'm41', failure), unlimited],
  ['none succeeds after the faults', 'untested', 'from after the faults', withWorkload({}), unlimited],
  ['a limit stopped them before', 'untested', 'the fees are spent', spent, unlimited],
  ['it did, in a run without faults', 'passed', '4 of 4', spent, unlimited, withoutFaults],
  ['all fail after the faults', 'promise', /all 3 transactions from after the faults failed .*code 5/, allFail],
  ['some failed before too', 'untested', 'code 5', allFail, failsAt(500, 'm10')],
  ["they are the team's own", 'untested', 'code 5', allFail, withWorkload({ rate: 0 })],
  ['one succeeds again', 'passed', '3 of them failed', allFail, sending('x', { start: 48_000 }), executing('x', 'm46')],

  ['one is doubled', 'proof', 'is in the blocks 40, 42', doubled],
  ['so is another, in one block', 'proof', 'the first of 2 such', doubled, executing('tx1', 'm40')],
  ['the chain allows that', 'passed', '4 of 4 included, 1 duplicated', doubled, testnet({ repeatsTransactions: true })],
  ['that is known, and one is lost', 'promise', 'is lost', doubled, lost, knowing('executed-twice')],
  ['a known loss hides no other kind', 'proof', 'twice', doubled, lost, knowing('lost-transaction')],
  ['the copy fails', 'passed', /included$/, executing('tx0', 'm42', failure)],
  ['the copy is on the lost branch', 'passed', /included$/, executing('tx0', 'r23')],
  ['one of two rivals wins', 'passed', '1 beaten in a conflict', rivals(), executing('x', 'r23')],
  ['a stranger wins', 'passed', '1 beaten', sending('x', { spends: 'n' }), executing('y', 'm41', { spends: 'n' })],
  ['both win', 'proof', /x, which a took .* y, which b took .* blocks 41, 45/, rivals(), executing('x', 'm41')],
  ['the loser fails in a block', 'passed', '6 of 6', rivals(), executing('x', 'm46', failure)],
  ['neither wins', 'promise', 'in no block', sending('x', { spends: 'n' }), sending('y', { spends: 'n' })],
  ['a refused one is executed', 'proof', 'the refusal was "pool full"', sending('x', refusal), executing('x', 'm41')],
  ['it was sent twice', 'passed', '5 of 5', sending('x', refusal), sending('x', timeout), executing('x', 'm41')],
  ['it was in a block before', 'passed', '5 of 5', sending('x', refusal), executing('x', 'm10')],

  [
    'the base fee has passed its offer',
    'passed',
    '1 below the risen base fee',
    waiting,
    run => void Object.assign(run.operations!.at(-1)!, { isUnderpriced: true }),
  ],
  [
    'a risen base fee does not excuse one that was final',
    'promise',
    'although a node had executed it',
    waiting,
    run => void Object.assign(run.operations?.at(-1) ?? {}, { isUnderpriced: true }),
    executing('x', 'r22'),
    finalizedAt(33_000, 34_000, ['b'], 'r23', 23),
  ],
  ['one has no id', 'missing-data', 'unclear fate', sending(undefined), unlimited],
  ['it may be lost', 'passed', '4 of 5 included', sending(undefined), mayLose(1)],
  ['an unread block proves no loss', 'missing-data', 'not read', lost, unread(35)],
  ['nor do unread blocks at the end', 'missing-data', 'not read', lost, unread(42, 50)],
  ['an unread block gives no pass', 'untested', 'the first at height 35', unread(35), unlimited],
  ['blocks before the sending hide nothing', 'promise', 'is lost', lost, unread(0, 20)],
  ['the genesis need not be read', 'passed', '', unread(0), sendingFromGenesis, unlimited],
  ['the newest block is not read yet', 'passed', '4 of 4', unread(49, 50)],

  ['one is lost', 'promise', /x, which a took .* is lost, although .* at height 23/, lost, executing('x', 'r23')],
  ['one is lost without any fault', 'promise', 'is in no block', missing, withoutFaults, unlimited],
  ['one is lost behind a proxy', 'promise', 'which proxy took', sending('x', { node: 'proxy' })],
  ['that is allowed', 'passed', '1 lost', lost, mayLose(1)],
  ['none is included, although all may be lost', 'missing-data', '', every(), mayLose(4)],
  ['none is in a block', 'promise', /in no block.*a block must list the ids/s, every()],
  ['one is in no block, and has time left', 'too-short', 'is in no block', missing, short],
  ['its node never shows its mempool', 'too-short', '', sending('x', { start: 45_000 }), lookingUp('x', 'nowhere')],
  ['the chain has halted', 'too-short', waits, waitingAt(50_000), standsStillUntil(90_000)],
  [
    'it only lacks transactions',
    'promise',
    waits,
    waitingAt(50_000),
    standsStillUntil(81_000),
    testnet({ emptyBlocks: false, blockWithin: '1m' }),
  ],
  ['a backlog is draining', 'too-short', 'still draining', lost, backlog],
  ['filler has just filled a block', 'too-short', 'still draining', lost, filled({ at: 45_000, hasLeftSome: true })],
  ['it did so long ago', 'promise', 'is lost', lost, filled({ at: 25_000, hasLeftSome: true })],
  ['it has filled none', 'promise', 'is lost', lost, filled({ at: 45_000, executed: 8 })],
  [
    'one was sent in the last second',
    'passed',
    '1 sent too late',
    sending('x', { start: 59_000 }),
    heal({ observeMs: 5_000 }),
  ],
  ['one follows an unknown one', 'passed', '1 behind one', sending('x', timeout), child],
  ['one follows an excused one', 'passed', '1 behind one', missing, child, restart],
  ['one follows a loser', 'passed', '1 behind one', rivals(), child],
  ['one follows a failure', 'passed', '1 behind one', missing, executing('x', 'l25', failure), child],
  ['that has used its nonce', 'promise', 'child', missing, executing('x', 'l25', { ...failure, spends: 'n' }), child],
  ['a replacement excuses nothing', 'promise', 'is lost', rivals(early, replacement), unlimited],
  ['nor does one that is not marked', 'promise', 'is lost', rivals(early, { start: 54_000 }), unlimited],
  ['a hasty one proves nothing', 'missing-data', 'replaced before', rivals({}, replacement), unlimited],
  ['it replaces an excused one', 'passed', withNode, rivals({}, replacement), restart],
  ['one was gone before the restart', 'promise', 'x, which a took', deniedAt(19_000)],
  ['it was replaced after that', 'promise', 'is lost', deniedAt(19_000), beaten(replacement)],
  ['it was only not in the mempool yet', 'passed', withNode, deniedAt(13_000)],
  ['its node was shutting down', 'passed', withNode, deniedAt(29_500)],
  ['it came back', 'passed', withNode, deniedAt(19_000), lookingUp('x', 'pool', 'a', 25_000)],
  [
    'a rival displaced it',
    'passed',
    withNode,
    deniedAt(19_000),
    sending('y', { ...timeout, spends: 'n', start: 13_000 }),
  ],
  ['it loses to the original', 'passed', '1 beaten', rivals(replacement)],

  ['its mempool was full', 'passed', '1 lost to a full mempool', lost, fullPool(25_100), losing('full-mempool')],
  [
    'only a generated transaction has shown that',
    'passed',
    '1 lost to a full mempool',
    lost,
    drafted([{ result: 'refused', poolFullAt: 25_100 }]),
    losing('full-mempool'),
  ],
  ['the chain promises to keep it', 'promise', 'is lost', lost, fullPool(25_100), losing('restart')],
  ['it was full long before', 'promise', 'is lost', lost, fullPool(20_000), losing('full-mempool')],
  [
    'filler filled it',
    'passed',
    'full mempool',
    lost,
    filled({ at: 25_100, isPoolFull: true }),
    losing('full-mempool'),
  ],
  ['it did long before', 'promise', 'is lost', lost, filled({ at: 20_000, isPoolFull: true }), losing('full-mempool')],
  ['it was full long after', 'promise', 'is lost', lostAt(500), fullPool(25_000), losing('full-mempool')],
  ['another one was full', 'promise', 'is lost', lost, fullPool(25_100, 'b'), losing('full-mempool')],
  [
    'its node relies on that one',
    'passed',
    'full mempool',
    waiting,
    fullPool(25_100, 'b'),
    losing('full-mempool'),
    nodeA({ weight: 0 }),
  ],
  ['it may expire while a fault delays it', 'passed', '1 expired during a fault', lost, losing('expiry')],
  ['one that is still in a mempool has not expired', 'promise', 'in no block', waiting, losing('expiry')],
  ['but not long before a fault', 'promise', 'is lost', lostAt(500), losing('expiry')],
  ['any mempool may drop it when the time jumps', 'passed', '1 expired during a fault', lostAt(45_000), jumpAt(45_500)],
  ['a jump of less than an hour excuses nothing', 'promise', 'is lost', lostAt(45_000), jumpAt(45_500, 3_599_000)],
  ['a jump before it was sent excuses nothing', 'promise', 'is lost', lostAt(45_000), jumpAt(44_500)],
  ['a jump does not excuse one that was overdue', 'promise', 'is lost', lostAt(500), jumpAt(45_500)],
  ['its node reverted blocks', 'passed', '1 lost in a reorg', sending('x', { node: 'b' }), losing('reorg')],
  ['the chain must bring it back', 'promise', 'in no block', sending('x', { node: 'b' }), unlimited],
  ['only other nodes did', 'promise', 'in no block', missing, losing('reorg')],
  ['its node was restarted', 'passed', withNode, missing, short, restart],
  ['its mempool is on disk', 'promise', 'in no block', missing, restart, losing()],
  ['it was overdue before the restart', 'promise', 'in no block', sending('x', early), restart],
  ['another node took it too', 'promise', 'which c took', missing, sending('x', { node: 'c' }), restart],
  [
    'it was acknowledged as executed',
    'promise',
    'is lost',
    sending('x', { height: 23 }),
    restart,
    testnet({ finality: 'instant' }),
  ],
  [
    'it was final',
    'promise',
    'is lost',
    missing,
    executing('x', 'r22'),
    finalizedAt(33_000, 34_000, ['b'], 'r23', 23),
    restart,
  ],
  ['a restart before its sending', 'promise', 'is lost', lostAt(35_000), restart],
  ['the old process still ran and took it', 'passed', withNode, lostAt(35_000), restart, restarted(['a'], 37_000)],
  ['the new process took it', 'promise', 'is lost', lostAt(38_000), restart, restarted(['a'], 37_000)],
  ['a restart excuses no other node', 'promise', /^transaction of-b/, every(), restart],
  ['a pause that ends', 'promise', 'is lost', lost, pause(35_000), unlimited],
  ['a kill of one process', 'passed', withNode, lost, onApp('kill')],
  ['a pause of one process', 'promise', 'is lost', lost, onApp('pause')],
  ['a pause until the end', 'passed', withNode, lost, pause(null), unlimited],
  ['the same with a limit', 'promise', 'is lost', lost, pause(null)],
  ['guessed ones, of which none is included', 'unmeasured', 'write `exec.submit`', guessed, every(), unlimited],
  ['guessed ones, of which some are', 'promise', 'is lost', guessed, lost, unlimited],

  ['a limit allows one to stay in its pool', 'passed', '1 in no block', waiting, mayLose(1)],
  ['a full node offers it only once', 'passed', '1 not offered again', waiting, offeredOnce, nodeA({ weight: 0 })],
  [
    'it has no peers yet after the cut',
    'passed',
    '1 not offered again',
    waitingAt(40_500),
    offeredOnce,
    nodeA({ weight: 0 }),
  ],
  ['so did a validator that was then restarted', 'passed', '1 not offered again', waiting, offeredOnce, restart],
  ['a validator that runs must include it itself', 'promise', waits, waiting, offeredOnce],
  ['an offer after the faults must arrive', 'too-short', waits, waitingAt(43_000), offeredOnce, nodeA({ weight: 0 })],
  [
    'so does a time limit',
    'promise',
    'includedWithin',
    waiting,
    offeredOnce,
    heal({ includedWithinMs: 15_000 }),
    nodeA({ weight: 0 }),
  ],
  ['a limit demands it all the same', 'promise', waits, waiting, offeredOnce, mayLose(0), nodeA({ weight: 0 })],
  ['the record is short', 'too-short', waits, waiting, short],
  ['fewer than twenty blocks since its sending', 'too-short', waits, waitingAt(42_000)],
  ['its validator has had no turn', 'too-short', waits, waiting, madeBy('b', times.gone)],
  ['it has made two blocks', 'too-short', waits, waiting, madeBy('', 47_000)],
  ['it has made three', 'promise', waits, waiting, madeBy('', 51_000)],
  ['a node without weight has no turn', 'promise', waits, waiting, madeBy('', 47_000), nodeA({ weight: 0 })],
  [
    'nor has one without blocks, where nothing is promised',
    'promise',
    waits,
    waiting,
    madeBy('b'),
    testnet({ blocks: 'unknown' }),
  ],
  ['no producer is known', 'promise', waits, waiting, madeBy('')],
  ['inclusion after the limit', 'promise', 'waited 9.8 s for block 40', within(9_000)],
  ['inclusion within it', 'passed', '4 of 4 included', within(10_000)],
  ['the header of a block does not make it late', 'passed', '', within(10_000), seenLate],
  ['one waits beyond the limit', 'promise', `after 19.8 s`, waiting, short, within(15_000)],
  ['the limit counts from a later sending', 'too-short', waits, waitingAt(50_000), within(15_000)],

  ['a node refuses all since the heal', 'promise', /a refused all 3 transactions .*: pool full/, refuses],
  ['a relay stays full', 'promise', 'a refused all 3', staysFull, nodeA({ weight: 0 })],
  ['its peer had no room', 'passed', 'more refused', staysFull, fullPool(30_000, 'b'), nodeA({ weight: 0 })],
  ['that excuses no validator', 'promise', 'a refused all 3', staysFull, fullPool(30_000, 'b')],
  ['it has refused only two', 'too-short', 'a refused', refusing(2)],
  ['it has time left', 'too-short', 'a refused', refuses, short],
  [
    'its group never took one',
    'missing-data',
    'a refused',
    run => void run.operations!.shift(),
    refuses,
    nodeA({ group: 'seed' }),
  ],
  [
    'it takes one in the end',
    'passed',
    '5 of 5 included',
    refuses,
    sending('x', { start: 52_000 }),
    executing('x', 'm44'),
  ],
  ['all refuse, also after the heal', 'missing-data', 'pool full', every(refusal), refuses, restart],
  ['all refuse during the faults', 'untested', 'no node took', every(refusal), unlimited],
  ['the same with a limit of the user', 'missing-data', 'no node took', every(refusal)],
  ['no accounts', 'unmeasured', 'no account is funded; fund one', noAccounts, unlimited],
  [
    'the file asks for a load',
    'missing-data',
    'no account',
    noAccounts,
    unlimited,
    testnet({ load: { rate: 5, modestRate: 5, payloadBytes: 0 } }),
  ],
  ['no accounts, but a limit', 'missing-data', 'no account', noAccounts],
  ['none was sent', 'missing-data', 'no node took', withoutTransactions],
  ['no fault was injected', 'absent', '', waiting, run => void run.windows.splice(0)],
])

/** One chain grows, and has executed one transaction. */
const growing = (growth: Parameters<typeof grows>[0]) =>
  all(
    grows(growth),
    losing('full-mempool'),
    testnet({ blocks: 'turns', finality: 'instant' }),
    run => {
      run.operations = []
      run.blockReadings = run.events.flatMap(({ node, event }) =>
        event.kind === 'block' && node === 'a'
          ? { ...event, node, start: event.at, end: event.at, transactions: [] }
          : [],
      )
    },
    sending('first', early),
    executing('first', 'm3'),
  )
const withoutD = faultOn({ kind: 'partition', shape: 'isolate', direction: 'both' }, ['d'])
const busy = growing({
  gapAfter: () => 500,
  makerOf: height => names[height % (height >= 40 && height <= 82 ? 3 : 4)]!,
})

testFindingAfter('transactions', all(busy, withoutD), [
  ['a mempool fills late in a cut that its node wins', 'promise', 'is lost', lostAt(22_000), fullPool(39_000)],
  ['it fills early', 'passed', 'full mempool', lostAt(22_000), fullPool(25_000)],
  ['its node is cut off', 'passed', 'full mempool', sending('x', { node: 'd', start: 22_000 }), fullPool(39_000, 'd')],
])

testFindingAfter('transactions', run => void Object.assign(run, { aborted: 'by the user' }), [
  ['an abort while it may come back', 'too-short', 'in no block', growing({ end: 100_000 }), missing],
  ['an abort long after that', 'promise', 'is lost', growing({ end: 140_000 }), missing],
  ['an abort while it is in a mempool', 'too-short', waits, growing({ end: 140_000 }), waiting],
])

test('counts each fate', () => {
  expect(finding('transactions', doubled, lost, sending('y', refusal))).toMatchObject({
    limit: expect.stringContaining('`promises.repeatsTransactions: true`'),
    figures: { sent: 5, included: 4, lost: 1, doubled: 1, refused: 1 },
  })
})

test('a known loss does not cover another after an upgrade', () => {
  const upgraded: RecordChange = run => {
    testnet({ knownBugs: [{ symptom: 'lost-transaction', versions: ['1'], issue: 'https://a.org/1' }] })(run)
    for (const { at, status } of run.samples)
      if (status) Object.assign(status, { version: at < 26_000 ? '1.0' : '2.0' })
  }
  const isKnown = (start: number) =>
    judge(historyWith(upgraded, sending('x', { start: 24_000 }), sending('y', { start })).record).known?.length === 1
  expect([25_000, 28_000].map(isKnown)).toEqual([true, false])
})

test('many like losses make one statement, with a few operations', () => {
  const many = Array.from({ length: 500 }, (_, index) => sending(`x${index}`, { start: 25_000 + index }))
  expect(finding('transactions', ...many)).toMatchObject({
    value: expect.stringMatching(/^transaction x0, .* 499 more that a took$/),
    operations: [{ id: 'x0' }, { id: 'x1' }, { id: 'x2' }],
    evidence: ['4 of 504 included, 500 in no block'],
  })
})

test.each<[string, boolean, RecordChange]>([
  ['refused', false, sending('x', refusal)],
  ['refused after the heal', true, refusing(1)],
  ['in the pool of a restarted node', true, all(waiting, restart)],
  [
    'lost to a full mempool, with no success since',
    true,
    all(lost, losing('full-mempool'), fullPool(30_000), withWorkload({})),
  ],
  ['lost with its node', false, all(lost, restart)],
  ['lost with its node, with no success since', true, all(lost, restart, withWorkload({}))],
  ['lost with its node, where a limit counts it', true, all(lost, restart, mayLose(0), short)],
])('for a transaction that is %s, the runner waits: %s', (_, isOpen, change) =>
  expect(openFindings(historyWith(change)).includes('transactions')).toBe(isOpen),
)

test.each([
  ['waits for a new block that is read after its successor', unread(48), 1],
  ['does not wait for a block that was skipped long ago', unread(35), 0],
  ['does not wait for blocks that can no longer be read', unread(35, 50), 0],
])('with a missing transaction, the next stage %s', (_, change, count) => {
  const { open } = judgeStage(historyWith(lost, change), ['transactions'])
  expect(open).toEqual(Array(count).fill(expect.stringContaining('has an unclear fate')))
})
