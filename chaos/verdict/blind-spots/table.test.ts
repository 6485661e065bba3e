import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import type { BlockReading, Operation, OperationOf } from '../../../api/workload/operations.ts'
import { faultOn, grows, hung, paused, pausing, validatorsFrom } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  anotherFault,
  heal,
  historyWith,
  judgeWith,
  type RecordChange,
  restarted,
  shownLate,
  slightDelay,
  stoppedBy,
  testnet,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { executing, sending, stranded, withWorkload } from '../../../test/fixtures/chaos/transaction-changes.ts'
import { expectOneScreen } from '../../../test/support/one-screen.ts'
import type { RouteRecord } from '../../journal/record.ts'
import { remarkTexts } from '../../report/outcome.ts'
import { blindSpotRules, findBlindSpots, KNOWN_LIMITS_PAGE } from './table.ts'

const bft = testnet({ blocks: 'turns', finality: 'instant', checkpointInterval: 1 })
const steady = all(grows(), bft)
/** No block comes between these seconds. */
const stands = (from: number, to: number) =>
  all(grows({ gapAfter: pausing(from * 1_000, to * 1_000), end: 90_000 }), bft)
/** The pause of d ends at 40 s, and that of c lasts from then until 62 s. */
const pausesInTurn = all(
  paused(['d']),
  anotherFault({ kind: 'pause' }, ['c'], 40_200, 62_000),
  hung(40_200, 62_000, ['c']),
  heal({ withinMs: 30_000 }),
)
const longDelay = faultOn({ ...slightDelay, delayMs: 2_000 }, names)
const signedByAll: RecordChange = ({ events }) => {
  for (const { event } of events) if (event.kind === 'block') Object.assign(event, { unsigned: [] })
}
/** The nodes report the first set up to height 30, and the second from this height on. */
const setsUpTo30And = (height: number) =>
  all(validatorsFrom(0, [1, 1, 1, 1]), validatorsFrom(height, [2, 1, 1, 1]), run => {
    run.samples = run.samples.filter(
      ({ status }) => !status || status.head.height <= 30 || status.head.height >= height,
    )
  })
const skew = (from: number, to: number) => anotherFault({ kind: 'clock', offsetMs: -9_000 }, ['b'], from, to)

const lack = { reason: 'it cannot', fix: 'run the nodes elsewhere' }
const atUrls = testnet({ lacks: { linkRules: lack, deletePod: lack } })
const withoutIds =
  (...unnamed: string[]): RecordChange =>
  run => {
    for (const node of run.testnet.nodes) if (unnamed.includes(node.name)) Object.assign(node, { peerId: node.name })
  }

const changingBlock =
  (hash: string, fields: Partial<BlockReading>): RecordChange =>
  run =>
    void Object.assign(run.blockReadings?.find(reading => reading.hash === hash) ?? {}, fields)
const root = (claimed: string) =>
  changingBlock('m40', { commitments: { format: 'f', claimed: { root: claimed }, computed: { root: 'x' } } })

/** A fault ends the processes of these nodes at 54.8 s. With `ranOut`, their peers reach them before their first answer. */
const restart = (kind: 'kill' | 'powerLoss', nodes: string[], ranOut = false) =>
  all(
    stoppedBy({ kind }, nodes, 54_800, 100, { lost: { bytes: 0, files: [], watchedSince: 0 } }),
    restarted(nodes, 55_000),
    ...nodes.map(node =>
      withEvent(node, { kind: 'start', at: 55_000, launchedAt: 55_000, data: 'kept', heldMs: 2_000, ranOut }),
    ),
  )
const finalAt = (at: number) => withEvent('a', { kind: 'finalized', at, hash: 'm41', height: 41 })
const onProcess = (does: 'kill' | 'pause') =>
  anotherFault({ kind: does, process: { does, name: 'app' } }, ['a'], 30_000, 35_000)
const attached = testnet({ lacks: { starts: { reason: 'it did not start them', fix: 'let it' } } })
const killAt = (at: number) => all(stoppedBy({ kind: 'kill' }, ['b'], at), restarted(['b'], at + 100))

const did =
  (...operations: Operation[]): RecordChange =>
  run =>
    void run.operations?.push(...operations)
const atSecond = (second: number) => ({ node: 'b', start: 1_000 * second + 900, end: 1_000 * second + 950 })
const error = { outcome: 'unknown', reason: 'closed' } as const
const late = [45, 50, 55]
const read = (second: number, fields: Partial<OperationOf<'read'>> = {}) =>
  did({ kind: 'read', outcome: 'ok', ...atSecond(second), key: 'slot', ...fields })
const readErrors = (seconds: number[], fields = {}) => all(...seconds.map(at => read(at, { ...error, ...fields })))
const lookupErrors = (id: string) =>
  did(...late.map(at => ({ kind: 'lookup', ...error, ...atSecond(at), id }) as const))
const refusals = (reason: string) =>
  did(...late.map(at => ({ kind: 'send', outcome: 'failed', reason, ...atSecond(at), id: `r${at}` }) as const))
const lacksFirstBlocks: RecordChange = ({ history: [reading] }) => void reading?.blocks.splice(0, 3)
/** The block of each second has one transaction, which sets `slot` to `v` and that second. */
const writesSlot = all(steady, run => {
  run.operations = []
  run.blockReadings = Array.from({ length: 69 }, (_, below) => {
    const height = below + 1
    const transactions = [{ id: `t${height}`, changes: [{ key: 'slot', set: `v${height}` }] }]
    return { ...atSecond(height), hash: `m${height}`, parent: `m${below}`, height, transactions }
  })
})
const wroteBeforeKill = all(
  writesSlot,
  sending('t10', { start: 9_000, changes: [{ key: 'slot', set: 'v10' }] }),
  killAt(30_600),
)

const lostInFullPool = all(
  heal({ lostTransactions: undefined }),
  stranded('nowhere'),
  sending('full', { outcome: 'failed', isPoolFull: true, start: 25_100 }),
)
const failsInBlock = (fields: object) =>
  all(sending('x', { cost: '9', spends: 'n/1' }), executing('x', 'm40', { failure: 'no', spends: 'n/1', ...fields }))
const withGasPrice = all(
  testnet({ load: { modestRate: 0, payloadBytes: 0, senders: ['a'] } }),
  sending('own', { price: '7' }),
)

const laterRound: RecordChange = run => {
  run.previous = { endedAt: 500, blockIntervalMs: 1_000, hadLoad: false, nodes: [] }
}
const grownTo =
  (count: number): RecordChange =>
  ({ testnet: { nodes } }) => {
    while (nodes.length < count) nodes.push({ ...nodes[0]!, name: `n${nodes.length}`, peerId: `id${nodes.length}` })
  }
const usageOfB =
  (fields: { isOutOfReach?: true }): RecordChange =>
  run =>
    void run.usage.push({ at: 10_000, node: 'b', memoryBytes: 1, cpuMs: 1, diskBytes: 1, ...fields })
const draftThat =
  (result: 'succeeded' | 'refused'): RecordChange =>
  run =>
    void Object.assign(run, { draftResults: [{ label: 'd1', at: 25_000, result }] })

/** Returns a route on which a transfer appears, and then vanishes unpaid. */
function routeWithLoss(hasTotals: boolean): RouteRecord {
  const unpaid = { id: '7', arrived: [], refunded: [] }
  const readings = [
    { at: 25_000, transfers: [{ ...unpaid, sent: '5' }] },
    { at: 41_000, transfers: [unpaid] },
  ]
  return { bridge: 'way', from: 'quick', to: 'zone', withinMs: 10_000, hasTotals, sends: [], readings }
}

type Run = RecordChange | RouteRecord
/** For each blind spot: a part of its sentence, a run to which it applies, and similar runs to which it does not. */
const cases: Readonly<Record<string, readonly [text: string, applies: Run, ...others: [Run, ...Run[]]]>> = {
  'Halt during a recovery': [
    'stood still for 24.0 s',
    all(stands(38, 63), pausesInTurn),
    all(stands(38, 45), pausesInTurn),
    all(stands(20, 41), paused(['c', 'd'])),
  ],
  'Halt under a long delay': [
    'a fault delayed traffic',
    all(stands(20, 41), longDelay),
    all(steady, longDelay),
    all(stands(20, 41), paused(['c', 'd']), anotherFault(slightDelay, ['a'], 21_000, 39_000)),
  ],
  'Validators without a node': [
    'no node is known for key-x4',
    all(stands(20, 41), paused(['d']), validatorsFrom(0, [1, 1, 1, 1, 1])),
    all(steady, paused(['d']), validatorsFrom(0, [1, 1, 1, 1, 1])),
    all(stands(20, 41), paused(['b', 'c', 'd']), validatorsFrom(0, [1, 1, 1, 1, 1])),
  ],
  'Slow turns after a new set': [
    'has changed',
    all(steady, setsUpTo30And(31)),
    all(steady, validatorsFrom(0, [2, 1, 1, 1])),
  ],
  'Gaps in a large soak': [
    'more than 100 nodes',
    all(laterRound, grownTo(101)),
    all(laterRound, grownTo(100)),
    grownTo(101),
  ],
  'Unseen validator sets': [
    '3 blocks before height 34',
    all(steady, setsUpTo30And(34)),
    all(steady, setsUpTo30And(31)),
  ],
  'One validator with the quorum': [
    'a has the quorum alone',
    all(steady, signedByAll, validatorsFrom(0, [812, 1, 1, 1])),
    all(steady, signedByAll, validatorsFrom(0, [2, 1, 1, 1])),
  ],
  'Lagging block times': [
    'fault-1 changed the clocks',
    skew(25_000, 35_000),
    skew(45_000, 50_000),
    all(steady, shownLate),
  ],
  'Nodes without an id': [
    'a, b report no id',
    all(atUrls, withoutIds('a', 'b')),
    all(atUrls, withoutIds('a')),
    all(testnet({ lacks: { linkRules: lack } }), withoutIds('a', 'b')),
    all(testnet({ lacks: { deletePod: lack } }), withoutIds('a', 'b')),
  ],
  'State root from the header': ['those of the headers', testnet({ readsRootFromHeader: true }), all()],
  'Unchecked hashes': ["standard's value in `root`", root('0'), root('x')],
  'Kill of all nodes': ['all nodes were down together', restart('kill', names, true), restart('kill', names)],
  'Last block before a kill': [
    'b came back without a block',
    all(restart('kill', ['b']), finalAt(54_790)),
    all(restart('kill', ['b']), finalAt(54_900)),
  ],
  'Restart of one process': ['fault-1 restarted only one process', onProcess('kill'), onProcess('pause')],
  'Writes that a power loss keeps': ['raced a sync', restart('powerLoss', ['b']), restart('kill', ['b'])],
  'Files of a disk fault': [
    'only a log file',
    anotherFault({ kind: 'disk', full: true, delayMs: 0, errors: 0 }, ['b'], 25_000, 40_000),
    anotherFault({ kind: 'cpu', milliCores: 50 }, ['b'], 25_000, 40_000),
  ],
  'Slow link after a start': [
    'the links of b',
    all(steady, attached, killAt(30_000)),
    all(steady, attached, killAt(45_000)),
    all(steady, killAt(30_000)),
  ],
  'Clients out of reach': ['only a wrapper of b', usageOfB({ isOutOfReach: true }), usageOfB({})],
  'Excused errors': [
    'b failed every read for 10.0 s',
    all(steady, readErrors(late)),
    all(steady, readErrors([45, 46, 47])),
    all(steady, readErrors([25, 30, 35])),
  ],
  'Errors at past heights': ['3 reads', all(steady, readErrors(late, { height: 3 })), all(steady, readErrors(late))],
  'Refusals for the fee': ['3 transactions', all(steady, refusals('fee too low')), all(steady, refusals('bad nonce'))],
  'Scattered lookup errors': ['3 lookups', all(writesSlot, lookupErrors('t30')), all(writesSlot, lookupErrors('none'))],
  'Pruned blocks': ['a did not serve', all(testnet({ prunes: true }), lacksFirstBlocks), testnet({ prunes: true })],
  'Reads around a restart': [
    '1 read gave an unexpected value',
    all(writesSlot, killAt(30_600), read(30, { value: 'v3' })),
    all(writesSlot, killAt(30_600), read(30, { value: 'v30' })),
  ],
  'Old values after a restart': [
    '1 of 1 value from before the restart of b',
    wroteBeforeKill,
    all(wroteBeforeKill, read(50, { value: 'v50' })),
  ],
  'Sampled transactions': [
    'only 40 of 100 lookups',
    withWorkload({ lookups: { due: 100, made: 40 } }),
    withWorkload({ lookups: { due: 100, made: 100 } }),
  ],
  'Losses to a full mempool': ['the loss of 1 transaction', lostInFullPool, all(lostInFullPool, executing('x', 'm40'))],
  'Excused failures in blocks': ['1 transaction failed', failsInBlock({ isOutOfGas: true }), failsInBlock({})],
  'Bugs that all nodes share': ['if all nodes agree', draftThat('succeeded'), draftThat('refused'), all()],
  'Hidden fees': ['receiptsShowFees', testnet({ receiptsShowFees: false }), all()],
  'Load between runs': ['1 transaction that', all(withGasPrice, executing('other', 'm40')), withGasPrice],
  'Bridge without totals': ['transfer 7 of the bridge way', routeWithLoss(false), routeWithLoss(true)],
}

describe.each(blindSpotRules)('$title', ({ title, find }) => {
  const [text, applies, ...others] = cases[title] ?? []
  const findIn = (run: Run) => (typeof run === 'function' ? find(historyWith(run), []) : find(historyWith(), [run]))
  test('is found in a run to which it applies', () => expect(applies && findIn(applies)).toContain(text))
  test.each(others)('is not found in the similar run %#', run => expect(findIn(run)).toBeUndefined())
})

describe('a verdict', () => {
  const link = `${KNOWN_LIMITS_PAGE}#state-root-from-the-header`
  const fromHeader = testnet({ readsRootFromHeader: true })

  test('of an ordinary pass has no blind spot', () => {
    expect(judgeWith().blindSpots).toBeUndefined()
    expect(expectOneScreen(judgeWith())).not.toContain('Blind spots')
  })

  test('names a blind spot with its link in the summary and in the reports, and still passes', () => {
    const verdict = judgeWith(fromHeader)
    expect(verdict).toMatchObject({ result: 'passed', blindSpots: [{ id: 'state-root-from-the-header', link }] })
    expect(expectOneScreen(verdict)).toContain(`Blind spots   state root from the header\n              ${link}`)
    expect(remarkTexts(verdict)).toContainEqual(expect.stringMatching(`^blind spot: the state roots .* \\(${link}\\)$`))
  })

  test('names a halt that has passed only because a node was still recovering', () => {
    const { findings, blindSpots } = judgeWith(stands(38, 63), pausesInTurn)
    expect(findings.find(({ id }) => id === 'halt')?.passed).toBe(true)
    expect(blindSpots?.map(({ id }) => id)).toEqual(['halt-during-a-recovery'])
  })

  test('names no blind spot of a check that has no tick', () => {
    const findings = judgeWith().findings.filter(({ id }) => id !== 'state')
    expect(findBlindSpots(historyWith(fromHeader), findings, [])).toEqual([])
  })
})

describe('the page of the known limits', () => {
  const page = readFileSync(new URL(`../../../${KNOWN_LIMITS_PAGE}`, import.meta.url), 'utf8')
  const [named = '', unnamed = '', ...more] = page.split(/^## /m).filter(section => /^.*pass wrongly/.test(section))

  test('has a section for each blind spot, and no entry beside them', () => {
    expect([...named.matchAll(/^### (.*)/gm)].map(([, title]) => title)).toEqual(
      blindSpotRules.map(({ title }) => title),
    )
    expect(named).not.toMatch(/^- /m)
    expect(more).toEqual([])
  })

  // Add an entry here only if no record can show that it applies. Any other belongs into the table.
  test('lists only these limits as ones that no verdict names', () =>
    expect([...unnamed.matchAll(/^(?:- |#+ )(?:\*\*(.*?)\.\*\*)?/gm)].map(([, title]) => title)).toEqual([
      'Sampled reads',
      'Short-lived validator sets',
      'Large numbers in your expressions',
      'Emulated images',
      'Start scripts that detach the client',
      'Start scripts without `exec`',
      'Unsigned Bitcoin payments',
      'Small leaks in a soak',
      'Nodes that a soak leaves out',
    ]))
})
