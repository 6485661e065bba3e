// The library of experiments on chains of different kinds and sizes.
import { globSync } from 'node:fs'
import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { joinTestnets } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { healLimitMs } from '../../chaos/model/run-length.ts'
import { readExperiment, readTestnet } from '../../sdk/documents.ts'
import { UnfitError } from '../../sdk/errors.ts'
import { planRuns } from '../../sdk/experiment-plan.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { expand } from '../expand.ts'
import { experimentOn } from './heal-time.ts'
import { storagePromises } from './portable.ts'

const library = new Map(globSync('examples/chaos/*.yaml').map(file => [basename(file, '.yaml'), readExperiment(file)]))

function testnetOf(chain: object, count: number, client?: object): Testnet {
  const text = testnetText({ chain, groups: [{ name: 'node', role: 'validator', count, client }] })
  return parseDocuments(text, 'net.yaml', [testnetKind])[0]!.value
}
const program = { exec: { command: ['chaind'], status: ['status'] } }
const exec = (promises: object, count: number, blockInterval = '1s'): Testnet =>
  testnetOf({ protocol: 'exec', blockInterval, promises }, count, program)

const chains = {
  quickstart: readTestnet('examples/quickstart.yaml', undefined),
  cometbft: testnetOf({ protocol: 'cometbft' }, 4),
  bitcoin: testnetOf({ protocol: 'bitcoin', blockInterval: '2s' }, 4),
  two: testnetOf({ protocol: 'cometbft' }, 2),
  raft: testnetOf(
    {
      protocol: 'exec',
      blockInterval: '1s',
      finality: { quorum: '1/2' },
      promises: { blocks: 'leader', finality: 'instant' },
    },
    3,
    program,
  ),
  forgetful: exec({ blocks: 'slots', finality: 'none', survivesCrash: 'nothing' }, 4),
  slow: exec({ blocks: 'slots', finality: 'checkpoints', finalityDistance: 64 }, 4, '12s'),
}
type Chain = keyof typeof chains

/** Returns the plan, or why the experiment does not fit. */
function planOf(name: string, chain: Chain, testnet = chains[chain]) {
  try {
    return planRuns(library.get(name)!, { testnet, world: 'cluster' }, 0)[0]!.plan
  } catch (error) {
    if (error instanceof UnfitError) return error.reason
    throw error
  }
}

const sideBySide = ['downgrade', 'mixed-releases', 'join-mixed-releases', 'rolling-upgrade', 'sync-old-history']
const coordinated = ['coordinated-upgrade', 'sync-across-upgrade', 'join-during-upgrade']
const atEpochs = ['restart-in-epoch', 'crash-at-boundary', 'miss-an-epoch']
const joining = ['validator-joins', 'validator-swap']
const changing = [...joining, 'validator-leaves', 'weight-changes', 'unbonding-ends']
const elsewhere = ['stay-apart', 'three-regions-loss', 'twins', ...sideBySide, ...coordinated, ...atEpochs]
const onClients = [...elsewhere, 'bootstrap-gone', 'disk-damage', 'groups']
const needSpare = ['back-without-data', 'clock-ahead', 'clock-behind', 'disk-errors', 'disk-full', 'gone-for-good']
const needGenerator = [
  'all-transactions',
  'only-transactions',
  'replay-transactions',
  'reorg-of-full-blocks',
  'sync-with-full-mempool',
]
const stopAll = ['kill-all', 'kills-while-apart', 'power-loss', 'restart-all', 'rolling-kills']

test.each<[Chain, string[]]>([
  ['quickstart', [...elsewhere, ...changing]],
  ['cometbft', [...onClients, 'reorg-of-six', ...joining]],
  ['bitcoin', [...onClients, ...changing]],
  ['two', [...onClients, ...needSpare, ...joining, 'reorg-of-six', 'bridge', 'majorities-ring', 'minority-third']],
  ['raft', [...onClients, ...changing, 'sync-in-silence', 'reorg-of-six', 'majorities-ring', 'minority-third']],
  [
    'forgetful',
    [
      ...onClients,
      ...stopAll,
      ...changing,
      'crash-after-signing',
      'reorg-of-six',
      'cut-while-syncing',
      'slow-best-miner',
      'days-pass',
      'sync-in-silence',
    ],
  ],
])(
  'on %s only those are refused that need what it lacks, and the others ask for nothing impossible',
  (chain, refused) => {
    const plans = [...library.keys()].map(name => ({ name, plan: planOf(name, chain) }))
    expect(new Set(plans.flatMap(({ name, plan }) => (typeof plan === 'string' ? name : [])))).toEqual(
      new Set([...refused, ...(chain === 'bitcoin' ? [] : needGenerator)]),
    )
    const warnings = plans.flatMap(({ name, plan }) =>
      typeof plan === 'string' ? [] : plan.warnings.map(({ text }) => `${name}: ${text}`),
    )
    expect(warnings.filter(text => chain === 'quickstart' || !text.includes('is left out'))).toEqual([])
  },
)

test('a fault at the end of an epoch takes the longest period that the chain has, whatever its name', () => {
  const calendar = { slot: { every: 4 }, session: { every: 30 }, era: { every: 9_000 } }
  const plan = planOf('restart-in-epoch', 'cometbft', testnetOf({ protocol: 'cometbft', calendar }, 4))
  expect(plan).toHaveProperty('faults.0.when', 'when the chain is 3 blocks past the next boundary of session')
})

test.each<[string, Chain, RegExp]>([
  ['miss-an-epoch', 'cometbft', /^the calendar of the testnet has no `epoch`/],
  ['bootstrap-gone', 'cometbft', /^the testnet has no role `bootstrap`$/],
  ['validator-joins', 'cometbft', /^the testnet has no role `full`$/],
  ['weight-changes', 'quickstart', /^the validators of this chain are fixed/],
  ['reorg-of-six', 'cometbft', /^Trellis decides when blocks are produced only /],
  ['slow-best-miner', 'forgetful', /^64kbit\/s will have no effect: a link of this testnet needs about 5.6kbit\/s$/],
  ['stay-apart', 'cometbft', /^its quorum does not let two sides finalize different blocks$/],
  ['back-without-data', 'two', /^the other validators would not have the quorum without node-\d$/],
  ['kill-all', 'forgetful', /may lose their blocks when they stop/],
])('%s says why it does not fit %s', (name, chain, reason) => {
  expect(planOf(name, chain)).toMatch(reason)
})

const fitted = (name: string, chain: Chain) => experimentOn(library.get(name)!.value, chains[chain])

test.each<[string, Chain, string | undefined]>([
  ['isolate-miner', 'cometbft', 'advances'],
  ['halves', 'cometbft', 'stalls'],
  ['rolling-kills', 'cometbft', 'advances'],
  ['gone-for-good', 'cometbft', 'advances'],
  ['isolate-miner', 'raft', 'advances'],
  ['pause-half', 'raft', 'stalls'],
  ['halves', 'raft', undefined],
  ['isolate-miner', 'two', undefined],
  ['slow-cpu', 'two', undefined],
  ['halves', 'bitcoin', undefined],
  ['isolate-miner', 'slow', undefined],
])('%s on %s demands of finality: %s', (name, chain, is) => {
  expect(fitted(name, chain).limits?.[0]?.is).toBe(is)
})

test('limits that only our own chain keeps are left out elsewhere, with a warning', () => {
  const demands = (name: string, testnet: Testnet) => {
    const { limits = [], heal } = experimentOn(library.get(name)!.value, testnet)
    return [...limits.map(({ figure }) => figure), heal.lostTransactions]
  }
  expect(demands('pause-half', chains.quickstart)).toEqual(['finality', 'reorgDepth', 0])
  const fast = structuredClone(chains.quickstart)
  Object.assign(fast.spec.chain, { blockInterval: '250ms' })
  expect(demands('pause-half', fast)).toEqual(['finality', 0])
  expect(demands('pause-half', chains.cometbft)).toEqual(['finality', undefined])
  expect(demands('reorg-of-six', chains.bitcoin)).toEqual(['reorgDepth', undefined])
  expect(planOf('pause-half', 'cometbft')).toMatchObject({
    warnings: [{ text: expect.stringMatching(/^the limit on reorgDepth\W.*lostTransactions is left out/) }],
  })
})

test('times grow with the block interval, and clients get the time that they need', () => {
  const { faults, heal, steadyState } = fitted('kills-while-apart', 'slow')
  expect(faults[1]).toMatchObject({ atMs: 24_000, durationMs: 24_000, action: { staggerMs: 60_000 } })
  expect(heal.withinMs).toBeGreaterThanOrEqual(360_000)
  expect(steadyState.withinMs).toBeGreaterThan(2 * 64 * 12_000)
  expect(fitted('restart-all', 'slow').heal.observeMs).toBeGreaterThan(64 * 12_000)
  expect(fitted('halves', 'quickstart').heal.withinMs).toBe(20_000)
  expect(fitted('halves', 'cometbft').heal.withinMs).toBe(50_000)
})

test('a chain whose interval is measured gets its time to heal in blocks, and no limit that a slow one would miss', () => {
  const testnet = testnetOf({ protocol: 'exec', promises: { blocks: 'turns', finality: 'instant' } }, 4, program)
  const { value } = library.get('isolate-miner')!
  const steadyState = { ...value.spec.steadyState, within: '2m' }
  const experiment = experimentOn({ ...value, spec: { ...value.spec, steadyState } }, testnet)
  const { withinMs, withinBlocks = 0 } = experiment.heal
  const at = (blockIntervalMs: number) => healLimitMs(experiment, { blockIntervalMs, checkpointInterval: 1 })
  expect([at(200), at(6_000)]).toEqual([withinMs, withinBlocks * 6_000])
  expect(experiment.limits).toEqual([])
})

test('faults with the same `select.seed` hit the same node', () => {
  for (const chain of ['quickstart', 'cometbft'] as const) {
    const plan = planOf('disk-full', chain)
    const [full, restart] = typeof plan === 'string' ? [] : plan.faults
    expect(full?.targets).toHaveLength(1)
    expect(restart?.targets).toEqual(full?.targets)
  }
})

test('a second chain in the file, which promises nothing, changes nothing about which experiments can run', () => {
  const lone = testnetOf({ protocol: 'exec' }, 1, { exec: { command: ['anvil'], api: 'ethereum' } })
  const both = joinTestnets([chains.cometbft, { ...lone, metadata: { name: 'root' } }])
  const runnable = (testnet: Testnet) =>
    [...library.keys()].filter(name => {
      const plan = planOf(name, 'cometbft', testnet)
      return typeof plan !== 'string' && plan.warnings.every(({ fatal }) => !fatal)
    })
  expect(runnable(both)).toEqual(runnable(chains.cometbft))
})

test("a client with CometBFT's API bounds the lag of clocks, as its preset does", () => {
  const boundsLag = (testnet: Testnet) => storagePromises(testnet, expand(testnet)).boundsClockLag
  expect(boundsLag(testnetOf({ protocol: 'exec' }, 4, { exec: { command: ['chaind'], api: 'cometbft' } }))).toBe(true)
  expect(boundsLag(exec({}, 4))).toBe(false)
})

test('an experiment that does not fit the first chain of a file says how to choose another', () => {
  const root = { ...exec({ finality: 'none' }, 1), metadata: { name: 'root' } }
  const testnet = joinTestnets([root, chains.cometbft])
  expect(() => planRuns(library.get('halves')!, { testnet, world: 'cluster' }, 0)).toThrow(
    expect.objectContaining({ fix: expect.stringContaining('move that to the top') }),
  )
})

test.each([
  ['validator-leaves', undefined, true],
  ['rolling-kills', 'allowed', undefined],
])('on a changing set, %s has `leave: %s`, and lets only absent validators go: %s', (name, leave, mayJailAbsent) => {
  const heals = [...library].flatMap(([each, { value }]) =>
    each === name ? experimentOn(value, chains.cometbft).heal : [],
  )
  expect(heals.map(heal => [heal.validators?.leave, heal.mayJailAbsent])).toEqual([[leave, mayJailAbsent]])
})
