import { describe, expect, test } from 'vitest'
import { drafted, filled, shaping } from '../../../test/fixtures/chaos/drafts.ts'
import { faultOn, grows } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  finding,
  lastWindow,
  type RecordChange,
  runWith,
  testnet,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { sending, withWorkload } from '../../../test/fixtures/chaos/transaction-changes.ts'
import { planErrors, testnetAt } from '../../../test/fixtures/sites.ts'
import { type LoadShape, rateFactor } from '../../model/shapes.ts'
import { compile } from '../compile.ts'
import { planGenerator, type TransactionsAction } from './action.ts'
import { transactionsFault } from './transactions.ts'

const faults = (transactions: object) => ({ faults: [{ name: 'load', duration: '20s', transactions }] })

test.each<[LoadShape, boolean]>([
  ['bursts', true],
  ['silence', true],
  ['full-blocks', false],
  ['full-mempool', false],
])('%s fits a chain without a generator: %s', (shape, fits) => {
  const errors = planErrors(testnetAt('builtIn'), faults({ shape }))
  expect(errors).toEqual(fits ? [] : [expect.stringContaining('cannot generate transactions')])
})

test('a silence has no rate', () => {
  expect(() => planErrors(testnetAt('builtIn'), faults({ shape: 'silence', rate: 1 }))).toThrow('sends nothing')
})

test('bursts use a generator only where the chain has one and the file allows it', () => {
  const { testnet, experiment } = runWith(shaping('bursts', 21_000, 39_000))
  const plans = [{}, { generator: {} }, { generator: {}, whyNoGenerator: 'ask for it' }].map(more =>
    planGenerator(compile(experiment, testnet.nodes), { ...testnet, load: { ...testnet.load, ...more } }),
  )
  expect(plans).toEqual([undefined, expect.objectContaining({ isOptional: true }), undefined])
})

test.each<[LoadShape[], number, number[]]>([
  [['steady', 'full-blocks'], 1_000, [1, 1, 1, 1]],
  [['bursts'], 200, [5, 0, 0, 5]],
  [['bursts'], 2_000, [5, 5, 0, 0]],
  [['bursts', 'silence'], 1_000, [0, 0, 0, 0]],
])('%j with a block every %i ms multiply the rates by %j', (shapes, blockIntervalMs, factors) => {
  const inForce = shapes.map(shape => ({ shape, since: 700 }))
  expect([700, 1_700, 5_600, 5_700].map(now => rateFactor(inForce, now, blockIntervalMs))).toEqual(factors)
})

describe('the effect', () => {
  const sendsAt = (starts: number[], fields = {}) =>
    all(withWorkload({ rate: 1 }), ...starts.map(start => sending(`at ${start}`, { start, ...fields })))
  const everyBlockBusy: RecordChange = run => {
    for (const { hash, transactions } of run.blockReadings ?? []) transactions?.push({ id: `in ${hash}` })
  }

  test.each<[LoadShape, RecordChange, boolean | null, string]>([
    ['bursts', sendsAt([41_100, 41_200, 41_300]), true, '1 burst of up to 3 transfers'],
    ['bursts', sendsAt([41_100, 41_200, 41_300], { outcome: 'failed' }), null, 'no burst'],
    ['bursts', sendsAt([41_100, 42_100, 43_100, 44_100, 45_100]), null, 'no burst'],
    ['silence', all(), true, 'nothing was sent for 8.0 s'],
    ['silence', sendsAt([45_000]), null, '1 transaction still went out'],
    ['silence', drafted([{ at: 45_000 }]), null, '1 transaction still went out'],
    ['silence', everyBlockBusy, null, '0 of 7 blocks had no transaction'],
    ['full-blocks', filled({ executed: 8, hasLeftSome: true }), true, '1 block had no room'],
    ['full-blocks', filled({ executed: 8 }, { refusal: 'no funds' }), null, '8 filler transactions (no funds)'],
    ['full-mempool', filled({ waiting: 90, isPoolFull: true }), true, 'was full, with up to 90'],
    ['full-mempool', filled({ waiting: 6_000, isAtBound: true }), true, 'showed no limit'],
    ['full-mempool', filled({ waiting: 90, hasLeftSome: true }), null, 'never became full'],
    ['full-mempool', drafted([{ result: 'succeeded' }]), null, 'never became full'],
  ])('of %s (%#)', (shape, change, passed, text) => {
    const value = expect.stringContaining(text)
    expect(finding('effect', shaping(shape, 41_000, 49_000), change)).toMatchObject({ passed, value })
  })

  test.each([
    [1_000, true],
    [12_000, null],
  ])('of a silence without any block, when one is due every %i ms', (blockIntervalMs, passed) => {
    const rare = all(grows({ gapAfter: () => 12_000, end: 120_000 }), testnet({ blockIntervalMs }))
    const silence = faultOn({ kind: 'transactions', rate: 10, shape: 'silence' }, names)
    const short = lastWindow({ injectedAt: 25_000, liftedAt: 30_000, endedAt: 30_000 })
    expect(finding('effect', rare, silence, short).passed).toBe(passed)
  })
})

test('shrinking keeps the shape beside the recorded drafts, and tries milder ones', () => {
  const record = runWith(shaping('full-mempool', 21_000, 39_000), drafted([{ result: 'sent' }, { result: 'sent' }]))
  const compiled = compile(record.experiment, record.testnet.nodes).at(-1)
  const { asRecorded, simpler } = transactionsFault.search ?? {}
  if (!compiled || !asRecorded || !simpler) throw new Error('the fault cannot be shrunk')
  const having = (action: TransactionsAction) => ({ ...compiled, fault: { ...compiled.fault, action } })
  const common = { kind: 'transactions', shape: 'full-mempool' } as const
  expect(asRecorded(having({ ...common, rate: 10 }), record, Infinity)).toMatchObject({
    transactions: { shape: 'full-mempool', drafts: [{ label: 1 }, { label: 2 }] },
  })
  const drafts = (record.drafts ?? []).map(({ draft }) => ({ atMs: 0, draft }))
  const shapes = [...simpler(having({ ...common, drafts }))].map(([, fields]) => Object(fields.transactions).shape)
  expect(shapes).toEqual([undefined, 'full-blocks'])
})
