import { expect, test } from 'vitest'
import {
  all,
  anotherFault,
  finding,
  heal,
  historyWith,
  type RecordChange,
  restarted,
  stoppedBy,
  testnet,
  unsampled,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'
import type { Canary } from '../../journal/record.ts'
import { openFindings } from '../judge.ts'

/** Changes the canary that a took. */
const first =
  (fate: Canary['fate'], fields: Partial<Canary> = {}): RecordChange =>
  run =>
    void Object.assign(run.canaries[0]!, { fate, blocks: [], ...fields })
const every =
  (fate: Canary['fate']): RecordChange =>
  ({ canaries }) => {
    for (const canary of canaries)
      Object.assign(canary, { fate, duringFault: 'pool', blocks: [], refused: 'pool full' })
  }
/** Node a gets these further canaries after the heal. */
const later =
  (...fates: Canary['fate'][]): RecordChange =>
  ({ canaries }) =>
    void canaries.push(
      ...fates.map(fate => ({ ...canaries[0]!, id: 'late', submittedAt: 51_000, fate, refused: 'pool full' })),
    )
const unsendable: RecordChange = ({ canaries }) => {
  for (const canary of canaries) canary.isUnsendable = canary.fate === 'refused'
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
const noneSent: RecordChange = run => void run.canaries.splice(0)
const noAccounts = all(noneSent, run => void Object.assign(run, { canaryAccounts: 0 }))
const sameId: RecordChange = ({ canaries }) => void Object.assign(canaries[3]!, { id: canaries[0]!.id })
const mayLose = (lostTransactions: number) => heal({ lostTransactions })
const within = (includedWithinMs: number) => heal({ includedWithinMs })
const unlimited = heal({ lostTransactions: undefined })
const short = heal({ withinMs: 30_000 })
const restart = all(unlimited, stoppedBy({ kind: 'restart' }, ['a'], 30_000))
const pause = (to: number | null) => anotherFault({ kind: 'pause' }, ['a'], 30_000, to)
const onApp = (does: 'kill' | 'pause') =>
  all(
    unlimited,
    nodeA({ processes: [{ name: 'app', ports: [] }] }),
    anotherFault({ kind: does, process: { does, name: 'app' } }, ['a'], 30_000, 35_000),
  )
const guessed = testnet({ guessesTransactions: true })
const offeredOnce = all(unlimited, testnet({ offersTransactionsOnce: true }))
const doubled = first('doubled', { blocks: [40, 42].map(height => ({ hash: `m${height}`, height })) })
const [waiting, lost] = [first('pool'), first('lost')]
const [lostAt, waitingAt] = [
  (submittedAt: number) => first('lost', { submittedAt }),
  (submittedAt: number) => first('pool', { submittedAt }),
]
const refuses = later('refused', 'refused', 'refused')
/** Nobody reports block 40 until 5 s after its time, and its header is ahead too. */
const seenLate = all(unsampled(49_900, 55_000), ({ events }) => {
  for (const { event } of events)
    if (event.kind === 'block' && event.hash === 'm40') Object.assign(event, { at: 55_000, delayMs: 0, from: 'id-x' })
})
const [waits, withNode] = ['still waits in a pool', '1 lost with a node that a fault stopped']

testFinding('transactions', [
  ['all are included', 'passed', '4 of 4 included'],
  ['one is refused', 'passed', '3 of 3 included, 1 more refused', first('refused')],
  ['one is doubled', 'proof', 'is in the blocks 40, 42', doubled],
  ['the chain allows that', 'passed', '4 of 4 included, 1 duplicated', doubled, testnet({ repeatsTransactions: true })],
  [
    'one failed in its block, and its node was restarted',
    'proof',
    'code 5',
    first('failed', { failure: 'code 5' }),
    restart,
  ],
  ['one is unclear', 'missing-data', 'is unclear', first('unknown'), unlimited],
  ['it may be lost', 'passed', '3 of 4 included', first('unknown'), mayLose(1)],
  ['two have one id', 'missing-data', 'a later canary has the same id', sameId],

  ['one is lost', 'promise', /tx0, which a took .* is lost, although it was in a block/, lost],
  ['that is allowed', 'passed', '1 lost', lost, mayLose(1)],
  ['none is included, although all may be lost', 'missing-data', '', every('lost'), mayLose(4)],
  [
    'none is in a block, and the pools cannot be read',
    'promise',
    /in no block.*a block must list the ids/s,
    every('missing'),
  ],
  ['that is allowed, but does not pass', 'missing-data', '', every('missing'), mayLose(4)],
  ['one is in no block, and has time left', 'too-short', 'is in no block', first('missing'), short],
  ['its node was restarted', 'passed', withNode, first('missing'), short, restart],
  ['a restart before its sending', 'promise', 'is lost', lostAt(35_000), restart],
  ['the old process still ran and took it', 'passed', withNode, lostAt(35_000), restart, restarted(['a'], 37_000)],
  ['the new process took it', 'promise', 'is lost', lostAt(38_000), restart, restarted(['a'], 37_000)],
  ['a restart excuses no other node', 'promise', /^transaction tx1/, every('lost'), restart],
  ['a pause that ends', 'promise', 'is lost', lost, pause(35_000), unlimited],
  ['a kill of one process', 'passed', withNode, lost, onApp('kill')],
  ['a pause of one process', 'promise', 'is lost', lost, onApp('pause')],
  ['a pause until the end', 'passed', withNode, lost, pause(null), unlimited],
  ['the same with a limit', 'promise', 'is lost', lost, pause(null)],
  ['guessed ones, of which none is included', 'unmeasured', 'write `exec.submit`', guessed, every('lost'), unlimited],
  ['guessed ones, of which some are', 'promise', 'is lost', guessed, lost, unlimited],

  ['a limit allows one to stay in its pool', 'passed', '1 in a pool', waiting, heal({ lostTransactions: 1 })],
  ['one is back in the pool', 'promise', `${waits}, although it was in a block`, waiting],
  ['a full node offers it only once', 'passed', '1 in a pool', waiting, offeredOnce, nodeA({ weight: 0 })],
  ['the same where pools cannot be read', 'passed', '3 of 4', first('missing'), offeredOnce, nodeA({ weight: 0 })],
  ['so did a validator that was then restarted', 'passed', '1 in a pool', waiting, offeredOnce, restart],
  ['a validator that runs must include it itself', 'promise', waits, waiting, offeredOnce],
  ['an offer after the faults must arrive', 'too-short', waits, waitingAt(42_000), offeredOnce, nodeA({ weight: 0 })],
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
  ['one waits beyond the limit', 'promise', `after 19.4 s`, waiting, short, within(15_000)],
  ['the limit counts from a later sending', 'too-short', waits, waitingAt(50_000), within(15_000)],

  ['a node refuses all since the heal', 'promise', /a refused all 3 transactions .*: pool full/, refuses],
  ['it has refused only two', 'too-short', 'a refused', later('refused', 'refused')],
  ['it has time left', 'too-short', 'a refused', refuses, short],
  ['its group never took one', 'missing-data', 'a refused', first('refused'), refuses, nodeA({ group: 'seed' })],
  ['it has no account that pays', 'passed', '4 of 4 included', refuses, unsendable],
  ['it takes one in the end', 'passed', '5 of 5 included', later('refused', 'refused', 'refused', 'included')],
  ['all refuse, also after the heal', 'missing-data', 'pool full', every('refused'), refuses, restart],
  ['all refuse during the faults', 'untested', 'no node took', every('refused'), unlimited],
  ['the same with a limit of the user', 'missing-data', 'no node took', every('refused')],
  ['none can be created', 'unmeasured', 'cannot create', every('refused'), unsendable, unlimited],
  ['no accounts', 'unmeasured', 'cannot create', noAccounts, unlimited],
  ['no accounts, but a limit', 'missing-data', 'cannot create', noAccounts],
  ['none was sent', 'missing-data', 'no node took', noneSent],
  ['no fault was injected', 'absent', '', waiting, run => void run.windows.splice(0)],
])

test('counts each fate', () => {
  const mixed: RecordChange = ({ canaries: [, b, c] }) => {
    Object.assign(b!, { fate: 'pool', blocks: [] })
    Object.assign(c!, { fate: 'lost', blocks: [] })
  }
  expect(finding('transactions', doubled, mixed, within(15_000))).toMatchObject({
    limit: expect.stringContaining('`promises.repeatsTransactions: true`'),
    figures: { sent: 4, included: 1, lost: 1, doubled: 1, refused: 0 },
  })
})

test.each<[string, boolean, RecordChange]>([
  ['refused', false, first('refused')],
  ['refused after the heal', true, later('refused')],
  ['in the pool of a restarted node', true, all(waiting, restart)],
  ['lost with its node', false, all(lost, restart)],
  ['lost with its node, where a limit counts it', true, all(lost, restart, mayLose(0), short)],
])('for a canary that is %s, the runner waits: %s', (_, isOpen, change) =>
  expect(openFindings(historyWith(change)).includes('transactions')).toBe(isOpen),
)
