import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { testnetSchema } from '../../api/testnet/testnet.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { healthyRun, times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { lacksAt } from '../../test/fixtures/sites.ts'
import { clientFixes } from './client-fixes.ts'
import { bridgeRows, earlyMistake, reorgMistake, testnetRows } from './testnet-rows.ts'
import { smallestForm, trialExperiment } from './trial.ts'

const validators = (count: number, more: object = {}) => ({ name: 'v', role: 'validator', count, ...more })
const cometbft = (promises: object = {}) => ({ protocol: 'cometbft', promises })

test.each<[string, object, string]>([
  ['two validators', { chain: cometbft(), groups: [validators(20, { overrides: [{ index: 7, weight: 5 }] })] }, 'v 2'],
  ['no more than the file has', { chain: cometbft(), groups: [validators(1)] }, 'v 1'],
  [
    'a quorum without the node that may lose its blocks',
    { chain: cometbft({ survivesCrash: 'nothing' }), groups: [validators(20)] },
    'v 4',
  ],
  [
    'a node of each group that is there from the start',
    {
      chain: cometbft(),
      groups: [
        validators(4, { peers: ['sentry'] }),
        { name: 'sentry', role: 'full', count: 3 },
        { name: 'late', role: 'full', joins: { height: 100 } },
      ],
    },
    'v 2, sentry 1',
  ],
  [
    'all nodes where the topology needs them',
    { chain: cometbft(), network: { topology: { shape: 'random', degree: 6 } }, groups: [validators(9)] },
    'v 9',
  ],
])('the smallest form has %s', (_, spec, groups) => {
  const { value } = parseDocuments(testnetText({ ...spec }), 'net.yaml', [testnetKind])[0]!
  expect(
    smallestForm(value)
      .spec.groups.map(({ name, count }) => `${name} ${count}`)
      .join(', '),
  ).toBe(groups)
})

test.each([
  [1, undefined, []],
  [1, 'nothing', []],
  [1, 'blocks', ['restart', 'kill']],
  [4, undefined, ['restart', 'kill']],
])('the check of %i nodes of Ethereum with `survivesCrash: %s` has the faults %j', (count, survivesCrash, names) => {
  const client = { exec: { command: ['chaind'], api: 'ethereum' } }
  const spec = { chain: { protocol: 'exec', promises: { survivesCrash } }, groups: [validators(count, { client })] }
  const faults = parseDocuments(testnetText(spec), 'net.yaml', [testnetKind]).flatMap(
    ({ value }) => trialExperiment(value).spec.faults,
  )
  expect(faults.map(({ name }) => name)).toEqual(names)
})

const { spec: ownSpec } = testnetSchema.parse({
  apiVersion: API_VERSION,
  kind: 'Testnet',
  metadata: { name: 'net' },
  spec: {
    chain: { protocol: 'exec' },
    groups: [validators(2, { client: { exec: { command: ['chaind'], status: ['status'] } } })],
  },
})
const clients = clientFixes(ownSpec)
const block = (height: number) => ({ hash: `${height}`, height })
const growing = { name: 'v-0', recent: [block(2), block(1)], finalized: block(0) }
const sent = { id: 'abc', refusal: undefined, blocks: 20, forMs: 10_000 }
const refused = { id: undefined, refusal: { text: 'no', isMistake: true }, blocks: 0, forMs: 10_000 }
const immature = { ...refused, refusal: { text: 'no funds', isMistake: false } }
const still = { statuses: [{ ...growing, recent: [] }], elapsedMs: 60_000 }

test.each<[string, object, object, string | undefined]>([
  ['a growing chain', {}, {}, undefined],
  ['no final block where all should be', {}, { finality: 'instant' }, 'finality'],
  ['no final block yet', {}, { finality: 'checkpoints' }, undefined],
  ['an id that no block lists', { transaction: sent }, {}, 'transactions'],
  ['the same on a slow chain', { transaction: { ...sent, blocks: 3 } }, {}, undefined],
  ['the same on a fast chain', { transaction: { ...sent, forMs: 2_000 } }, {}, undefined],
  ['refusals that later blocks may end', { transaction: immature }, {}, undefined],
  ['the same where no block comes by itself', { transaction: immature }, { emptyBlocks: false }, 'transactions'],
  ['a problem and no block', { ...still, statuses: [{ ...growing, recent: [], problem: '500' }] }, {}, 'answers'],
  ['a lasting mistake in `submit`', { transaction: refused }, {}, 'transactions'],
  ['a first refusal', { transaction: { ...refused, forMs: 0 } }, {}, undefined],
  ['no block in time', still, {}, 'growth'],
  ['no block without transactions', still, { emptyBlocks: false }, undefined],
])('the first answers with %s', (_, answers, promises, point) => {
  const first = { statuses: [growing], transaction: undefined, elapsedMs: 0, withinMs: 60_000, ...answers }
  expect(earlyMistake(first, { finality: 'reported', emptyBlocks: true, ...promises }, clients)?.name).toBe(point)
})

test('a reorg is a mistake only where blocks are final at once', () => {
  const statuses = [{ name: 'v-0', reorgs: { count: 1, deepest: 2 } }]
  expect(reorgMistake(statuses, { finality: 'instant' })?.found).toContain('v-0 now reports another block')
  expect(reorgMistake(statuses, { finality: 'reported' })).toBeUndefined()
})

const rowOf = (run: RunRecord, name: string) => testnetRows(run, judge(run), clients).find(row => row.name === name)

test.each([
  ['had blocks', true, 'missing'],
  ['had none', false, undefined],
])('a start at height 0 of a node that %s', (_, hadBlocks, state) => {
  const run = structuredClone(healthyRun())
  const genesis = { hash: 'm0', height: 0 }
  for (const { node, at, status } of run.samples) {
    if (node !== 'a' || !status) continue
    if (at > times.lifted)
      Object.assign(status, { startedAt: times.lifted, startedWith: { head: genesis, finalized: genesis } })
    else if (!hadBlocks) Object.assign(status, { head: genesis, finalized: genesis, recent: [] })
  }
  run.testnet = { ...run.testnet, survivesCrash: 'finalized', finality: 'none' }
  expect(rowOf(run, 'loading')?.state).toBe(state)
})

test('what the judge could not measure has a line with its fix', () => {
  const run = structuredClone(healthyRun())
  for (const { status } of run.samples) delete status?.state
  expect(rowOf(run, 'state')).toMatchObject({
    found: 'not tested: the clients reported no state root',
    fix: 'report `stateRoot`',
  })
})

test('lost blocks are named as the likely cause of a fork and of missing transactions', () => {
  const run = healthyRun()
  const verdict = judge(run)
  const failed = (['durability', 'fork', 'transactions'] as const).map(id => ({
    ...verdict.findings[0]!,
    id,
    passed: false,
  }))
  const ofCompose = { ...run, testnet: { ...run.testnet, lacks: lacksAt('compose') } }
  const rows = testnetRows(ofCompose, { ...verdict, gaps: [], findings: failed }, clients)
  const fixOf = (name: string) => rows.find(row => row.name === name)?.fix
  expect(fixOf('finality')).toContain('look at `crash` first')
  expect(fixOf('transactions')).toContain('look at `crash` first')
  expect(fixOf('crash')).not.toContain('{home}')
})

test('the check of attached nodes foresees that a restart of one would hide a loss', () => {
  const run = healthyRun()
  expect(rowOf(run, 'crash of one')).toBeUndefined()
  expect(
    rowOf({ ...run, testnet: { ...run.testnet, lacks: lacksAt('attachedContainer') } }, 'crash of one')?.fix,
  ).toContain('all nodes')
})

test('a bridge that no transfer crosses fails the check, with the reason', () => {
  const why = 'no new transfer from hub has arrived on zone'
  const run = healthyRun()
  const phases = run.phases.filter(({ phase }) => ['preflight', 'steady-state', 'done'].includes(phase))
  const verdict = judge({ ...run, phases, steady: false, windows: [], notes: [why] })
  expect(bridgeRows(verdict)).toMatchObject([{ state: 'missing', found: expect.stringContaining(why) }])
})

test('a gap of a chain is no mistake of its bridges, and another run would not close it', () => {
  const verdict = { ...judge(healthyRun()), result: 'inconclusive', cause: { kind: 'untested' } } as Verdict
  expect(bridgeRows(verdict)).toMatchObject([{ state: 'without', fix: expect.stringContaining('gap') }])
})
