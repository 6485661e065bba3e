import { describe, expect, test } from 'vitest'
import { RunSecrets } from '../../../sdk/run-folder/secrets.ts'
import { type DraftRow, drafted, generating } from '../../../test/fixtures/chaos/drafts.ts'
import { faultOn, grows, pausing } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  anotherFault,
  finding,
  heal,
  historyWith,
  judgeWith,
  lastWindow,
  limited,
  type RecordChange,
  runWith,
  testnet,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { executing, sending } from '../../../test/fixtures/chaos/transaction-changes.ts'
import { planErrors, planWarnings, testnetAt } from '../../../test/fixtures/sites.ts'
import type { ExperimentFault } from '../../model/values.ts'
import { exercisedSummary, unexercisedTexts } from '../../report/exercised.ts'
import { healthOf } from '../../verdict/health.ts'
import { compile } from '../compile.ts'
import { planGenerator } from './action.ts'

const bitcoin = () => testnetAt('process', { chain: { protocol: 'bitcoin' } })
const faults = (transactions: object = {}, more: object = {}) => ({
  faults: [{ name: 'load', duration: '20s', transactions, ...more }],
})
const draft = (label: number, text = '') => ({ label, type: 'Send', content: { text } })

function attached(load?: object) {
  const accounts = [{ address: `0x${'11'.repeat(20)}`, privateKey: '22'.repeat(32) }]
  const nodes = [0, 1].map(index => ({ name: `all-${index}`, url: `http://all-${index}` }))
  const groups = [{ name: 'all', role: 'validator', nodes, client: { exec: { api: 'ethereum', accounts } } }]
  return testnetAt('url', { groups, ...(load && { load: { limit: { fees: '1000' }, ...load } }) })
}

describe('before the run', () => {
  test.each([
    ['Bitcoin', bitcoin, undefined],
    ['geth', () => testnetAt('builtIn', { chain: { execution: 'geth' } }), undefined],
    ['the built-in node', () => testnetAt('builtIn'), 'cannot generate transactions for net'],
    ['CometBFT alone', () => testnetAt('pod'), 'cannot generate transactions for net'],
    [
      'a chain without a workload',
      () => testnetAt('process', { chain: { protocol: 'bitcoin' }, load: { rate: 0 } }),
      'raise spec.load.rate',
    ],
    ['nodes that already run', () => attached(), 'write `generator: {}` in `spec.load`'],
    ['such nodes with only transfers', () => attached({}), 'write `generator: {}` in `spec.load`'],
    ['such nodes on request', () => attached({ generator: {} }), undefined],
  ])('on %s', (_, place, error) => {
    expect(planErrors(place(), faults())).toEqual(error ? [expect.stringContaining(error)] : [])
  })

  test.each([
    [[draft(1), draft(2, '{1.id}')], undefined],
    [[draft(1), draft(1)], 'two drafts have the label 1'],
    [[draft(2, '{1.id}')], 'the draft 2 refers to 1'],
    [[draft(2, '{2.id}')], 'the draft 2 refers to 2'],
    [[{ ...draft(1), at: '20s' }], 'lengthen `duration`'],
  ])('the drafts %j', (drafts, problem) => {
    const texts = planWarnings(bitcoin(), faults({ drafts })).map(({ text }) => text)
    expect(texts.filter(text => text.includes('draft'))).toEqual(problem ? [expect.stringContaining(problem)] : [])
  })

  test.each([
    ['{acount.3}', '{account.3}'],
    ['{Validator.0}', '{validator.0}'],
    ['{heigth+5}', '{height+5}'],
  ])('refuses the misspelled placeholder %s', (text, meant) => {
    expect(() => planErrors(bitcoin(), faults({ drafts: [draft(1, text)] }))).toThrow(`did you mean \`${meant}\`?`)
  })

  test('accepts other text in braces', () => {
    const text = '{"a":1} {other.1} {weight} {now+} {operator.2} {now-1h}'
    expect(planErrors(bitcoin(), faults({ drafts: [draft(1, text)] }))).toEqual([])
  })

  test('a list has no rate, and the fault does not repeat', () => {
    expect(() => planErrors(bitcoin(), faults({ rate: 1, drafts: [draft(1)] }))).toThrow(
      'cannot be combined with `drafts`',
    )
    expect(() => planErrors(bitcoin(), faults({}, { repeat: { times: 2, every: '30s' } }))).toThrow(
      'write several faults',
    )
  })

  test('the generator of the node with the least trouble comes first, and its labels follow the written ones', () => {
    const on = (name: string, action: ExperimentFault['action'], durationMs: number | null = 1_000) => ({
      name,
      atMs: 0,
      durationMs,
      select: { names: [name] },
      action,
    })
    const facts = runWith().testnet
    const planOf = (...all: ExperimentFault[]) => planGenerator(compile({ seed: '', faults: all }, facts.nodes), facts)
    const others = [
      on('a', { kind: 'kill' }, null),
      on('b', { kind: 'kill', wipe: true }),
      on('c', { kind: 'restart' }),
    ]
    const written = on('d', { kind: 'transactions', drafts: [{ atMs: 0, draft: draft(7) }] })
    expect(planOf(...others, written)).toEqual({ nodes: ['d', 'c', 'b', 'a'], firstLabel: 8 })
    expect(planOf(...others)).toBeUndefined()
  })

  test('the files of a run keep the fields of a draft that are named like secrets', () => {
    const experiment = faults({ drafts: [{ ...draft(1), content: { secret: 'aGVsbG8gd29ybGQsIGFnYWlu' } }] })
    expect(new RunSecrets({}).documents(experiment)).toEqual(experiment)
  })
})

describe('the judge', () => {
  const bft = testnet({ blocks: 'turns', finality: 'instant', checkpointInterval: 1 })
  const alone = faultOn({ kind: 'transactions', rate: 10 }, names)
  const standing = (from: number, to: number) => grows({ gapAfter: pausing(from, to), end: 70_000 })

  test('holds every node to its work while transactions are sent', () => {
    expect(healthOf(historyWith(generating(21_000, 55_000)))).toEqual(healthOf(historyWith()))
    expect(finding('halt', standing(21_000, 38_000), bft, alone)).toMatchObject({ passed: false, cause: 'promise' })
  })

  test.each([
    ['steady', '10s', false],
    ['bursts', '10s', false],
    ['bursts', '4s', true],
    ['silence', '10s', true],
  ] as const)(
    'a chain without empty blocks stands still under %s with `blockWithin: %s`',
    (shape, blockWithin, passed) => {
      const load = faultOn({ kind: 'transactions', rate: 10, shape }, names)
      const waiting = testnet({ emptyBlocks: false, blockWithin })
      expect(finding('halt', standing(21_000, 38_000), bft, waiting, load).passed).toBe(passed)
    },
  )

  test('gives a transfer no more time for the load that outlasts a fault', () => {
    const late = [sending('old', { start: 24_000 }), executing('old', 'm36'), heal({ includedWithinMs: 3_000 })]
    expect(finding('transactions', ...late, generating(21_000, 46_000))).toMatchObject({
      passed: false,
      value: expect.stringContaining('heal.includedWithin'),
    })
  })

  test('measures the recovery while the load goes on', () => {
    const stalled = [standing(41_000, 55_000), bft, limited({ figure: 'blockRate', during: 'recovery', atLeast: 0.8 })]
    expect(finding('limits', ...stalled).passed).toBe(false)
    expect(finding('limits', ...stalled, generating(21_000, 56_000)).passed).toBe(false)
  })

  test('does not take executed transactions for the harm of another fault', () => {
    const unproven = [
      grows(),
      lastWindow({ counters: [] }),
      limited({ figure: 'reorgDepth', during: 'recovery', atLeast: 3 }),
    ]
    const load = [generating(21_000, 39_000), drafted([{ result: 'succeeded' }])]
    expect(finding('limits', ...unproven, ...load)).toMatchObject({ passed: null, cause: 'no-effect' })
  })

  test('does not take their end for what has freed a chain', () => {
    expect(finding('halt', standing(30_000, 41_000), bft, alone).passed).toBe(true)
  })

  test('does not pass a run whose transactions were cut short for a failure that does not stand', () => {
    const whole = [generating(21_000, 39_000), drafted([{ result: 'succeeded' }])]
    expect(judgeWith(...whole).result).toBe('passed')
    expect(judgeWith(...whole, run => Object.assign(run, { cutShortAt: 39_000 }))).toMatchObject({
      result: 'inconclusive',
      reason: expect.stringContaining('the faults were ended early'),
    })
  })

  const written = anotherFault(
    { kind: 'transactions', drafts: [1, 2].map(label => ({ atMs: 0, draft: draft(label) })) },
    names,
    21_000,
    39_000,
  )
  const generated = generating(21_000, 39_000)
  const child = { content: { parent: '{1.id}' } }
  test.each<[RecordChange, DraftRow[], boolean | null, string]>([
    [
      generated,
      [{ result: 'failed' }, { result: 'refused' }],
      true,
      '0 of 2 generated transactions succeeded, 1 failed in a block, 1 refused',
    ],
    [
      generated,
      [
        { result: 'refused', reason: 'no fee' },
        { action: 'query', result: 'answered' },
      ],
      null,
      '1 refused (no fee)',
    ],
    [generated, [], null, '0 of 0 generated'],
    [written, [{ result: 'refused' }, { ...child, result: 'impossible' }], true, '1 refused, 1 could not be made'],
    [written, [{ result: 'succeeded' }, { ...child, result: 'impossible', reason: 'typo' }], null, '(draft 2: typo)'],
    [written, [{ result: 'refused' }, { result: 'impossible', reason: 'typo' }], null, '(draft 2: typo)'],
    [written, [{ result: 'succeeded' }, { result: 'failed' }], true, '1 failed in a block'],
    [written, [{ result: 'succeeded' }, { result: 'sent' }], null, '(draft 2: no block has executed it)'],
    [written, [{ result: 'dropped' }, { ...child, result: 'impossible' }], null, '(draft 1: '],
    [written, [{ result: 'succeeded' }, { result: 'sent', poolFullAt: 22_000 }], null, '(draft 2: '],
    [written, [{ result: 'succeeded' }, {}], null, '1 draft never had a turn'],
    [written, [{ result: 'impossible' }, { result: 'impossible' }], null, '2 could not be made'],
  ])('finds the effect (%#)', (fault, rows, passed, text) => {
    expect(finding('effect', fault, drafted(rows))).toMatchObject({ passed, value: expect.stringContaining(text) })
  })

  test('names each written draft that did not succeed, up to a limit', () => {
    const refused: DraftRow = { type: 'Send', result: 'refused', reason: 'no fee' }
    const linesOf = (fault: RecordChange, rows: DraftRow[]) =>
      finding('effect', fault, drafted(rows)).evidence.filter(line => line.includes('draft'))
    expect(linesOf(written, [{ result: 'succeeded' }, refused])).toEqual([
      expect.stringContaining('draft 2 (Send) was refused: no fee'),
    ])
    expect(linesOf(written, Array(25).fill(refused)).at(-1)).toContain('15 more drafts did not succeed')
    expect(linesOf(generated, [refused])).toEqual([])
  })

  test('says which types have succeeded, and passes whatever became of the others', () => {
    const types = [
      ...['Send', 'Exec', 'Vote', 'Unjail', 'Grant'].map(name => ({ name })),
      ...['Halt', 'Upgrade'].map(name => ({ name, whyLeftOut: 'it stops the chain' })),
    ]
    const rows: DraftRow[] = [
      { type: 'Exec', result: 'succeeded', alsoTypes: ['Send'] },
      { type: 'Vote', result: 'refused', reason: 'no fee' },
      { type: 'Vote', result: 'failed', reason: 'proposal 7 is over' },
      { type: 'Vote', result: 'failed', reason: 'proposal 12 is over' },
      { type: 'Unjail', action: 'simulate', result: 'unanswered', reason: 'not jailed' },
    ]
    const verdict = judgeWith(generated, drafted(rows), run => Object.assign(run, { generator: { node: 'a', types } }))
    expect(verdict.result).toBe('passed')
    expect([...exercisedSummary(verdict), ...unexercisedTexts(verdict)]).toEqual([
      '2 of 5 types of transactions succeeded, and 2 more were left out',
      'Vote never succeeded in 3 tries: proposal 7 is over',
      'Unjail was never sent: not jailed',
      'Grant was never sent',
      'left out (it stops the chain): Halt, Upgrade',
    ])
    expect(judgeWith(written, drafted(rows)).exercised).toBeUndefined()
  })

  test('counts a type that the chain has begun to take during the run', () => {
    const generator = { node: 'a', types: [{ name: 'Send', whyLeftOut: 'its fork is not active' }] }
    const verdict = judgeWith(generated, drafted([{ result: 'succeeded' }]), run => Object.assign(run, { generator }))
    expect(verdict.exercised).toEqual([{ name: 'Send', sent: 1, succeeded: 1 }])
  })
})
