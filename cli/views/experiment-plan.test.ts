import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { ParsedDocument } from '../../api/parsing/parse.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { planRuns } from '../../sdk/experiment-plan.ts'
import { runWarnings } from '../../sdk/model/run-warnings.ts'
import { testnetAt } from '../../test/fixtures/sites.ts'
import { experimentPlanText, runsPlanText } from './experiment-plan.ts'

const parsed = (text: string): ParsedDocument<unknown> => parseResources(text, 'f.yaml')[0]!
const testnet = (ttl = ''): Testnet =>
  parsed(`apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: net }
spec:
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
  ${ttl}`).value as Testnet

const plan = (matrix: string, ttl?: string) => {
  const document = parsed(`apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: shares }
spec:
  testnet: another
  variations: { ${matrix} }
  faults: [{ name: far, duration: 10s, select: { groups: [miner] }, latency: { delay: 500ms } }]
`) as ParsedDocument<ChaosExperiment>
  return planRuns(document, { testnet: testnet(ttl), world: 'local' }, 0)
}
const shares = 'faults.far.select.percent: [25%, 100%]'

test('each run is worked out on the testnet at hand, whichever the experiment names', () => {
  const text = runsPlanText('shares', plan(shares), { wide: false, columns: 80 })
  expect(text).toMatch(/^shares on net: 2 runs, at most /)
  expect(text).toMatch(
    /\nRUN {2}PERCENT {2}FAR HITS\n {2}1 {2}25% +1 node: miner-\d\n {2}2 {2}100% +4 nodes: miner-0, /,
  )
})

test('the example of docs/guides/matrix.md has ten runs on the quickstart', () => {
  const [document, quickstart] = ['latency-shares', 'quickstart'].map(name =>
    parsed(readFileSync(`examples/${name}.yaml`, 'utf8')),
  )
  const place = { testnet: quickstart!.value as Testnet, world: 'local' } as const
  const runs = planRuns(document as ParsedDocument<ChaosExperiment>, place, 0)
  expect(runs).toHaveLength(10)
  expect(runWarnings(runs).filter(({ fatal }) => fatal)).toEqual([])
})

test('runs share a testnet unless it is what varies', () => {
  const testnets = (matrix: string): number => new Set(plan(matrix).map(run => run.testnet)).size
  expect(testnets(shares)).toBe(1)
  expect(testnets(`${shares}, testnet.groups.miner.count: [4, 5]`)).toBe(4)
})

test('a value that does not fit its testnet is refused before the first run', () => {
  expect(() => plan('testnet.groups.miner.name: [miner, digger]')).toThrow(
    'the testnet has no group `miner` (with testnet.groups.miner.name digger)',
  )
})

test('a warning is said once, with the runs that have it', () => {
  const runs = plan('faults.far.duration: [10s, 200ms, 300ms, 200ms]')
  expect(runWarnings(runs).map(({ text, runs }) => [text.slice(0, 6), runs])).toEqual([
    ['200 ms', [2, 4]],
    ['300 ms', [3]],
  ])
})

test('a ttl counts from the start of each testnet, and for all runs that share one', () => {
  const ends = (matrix: string) => runWarnings(plan(matrix, 'ttl: 25s')).filter(({ fatal }) => fatal)
  expect(ends('faults.far.duration: [10s, 11s, 12s]').map(({ runs }) => runs)).toEqual([[3]])
  expect(ends('testnet.groups.miner.count: [4, 5, 6]')).toEqual([])
})

function planText(faults: readonly string[], rest = '', ofTestnet = ''): string {
  const document = parsed(`apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: one }
spec:
  testnet: net
  faults: [${faults.map((fault, index) => `{ name: f${index}, ${fault} }`).join(', ')}]
  ${rest}
`) as ParsedDocument<ChaosExperiment>
  return experimentPlanText(planRuns(document, { testnet: testnet(ofTestnet), world: 'simulated' }, 0)[0]!.plan)
}
const halves = 'partition: { shape: halves }'
const kill = (nodes: string): string => `select: { names: [${nodes}] }, kill: {}`
const advances = 'limits: [{ figure: finality, during: faults, is: advances }]'

test('names the sides, and says which of them keeps finalizing', () => {
  const text = planText(['duration: 10s, select: { names: [miner-3] }, partition: { shape: isolate }'])
  expect(text).toContain('side 1: boot-0, miner-0, miner-1, miner-2: 75 % of the weight, the quorum: keeps finalizing')
  expect(text).toContain('side 2: miner-3: 25 % of the weight, no quorum')
})

test('a star without its hub has one side for each node', () => {
  const hub = 'duration: 10s, select: { names: [boot-0] }, partition: { shape: isolate }'
  expect(planText([hub], '', 'network: { topology: { shape: star } }').match(/side \d/g)).toHaveLength(5)
})

test('warns of a cut between nodes that the topology does not connect', () => {
  const star = 'network: { topology: { shape: star } }'
  const between = (nodes: string) => planText([`duration: 20s, select: { names: [${nodes}] }, ${halves}`], '', star)
  expect(between('miner-0, miner-1')).toContain('f0: it acts on no link')
  expect(between('miner-0, boot-0')).not.toContain('no link')
})

test.each<[RegExp, string[], string?]>([
  [/f0: 100 ms is too short .* choose at least/, [`duration: 100ms, ${halves}`]],
  [/f0: .* will have no effect: .* needs about \d/, ['duration: 20s, bandwidth: { rate: 1Gbit/s }']],
  [
    /error: f0: no partition: .* through boot-0/,
    ['duration: 20s, partition: { shape: groups, groups: [[miner-0, miner-1], [miner-2, miner-3]] }'],
  ],
  [
    /f1: fault f0 already keeps miner-0 down/,
    [`duration: 20s, ${kill('miner-0')}`, `at: 5s, duration: 5s, ${kill('miner-0')}`],
  ],
  [/f1: fault f0 already keeps miner-1 down/, [`duration: 9s, ${kill('miner-1')}`, `duration: 5s, ${kill('miner-1')}`]],
  [
    /f1: .* nothing can be finalized/,
    [`duration: 20s, ${kill('miner-0')}`, `at: 30s, duration: 20s, ${halves}`],
    advances,
  ],
  [
    /f0: .* nothing can be finalized/,
    [`at: 40s, duration: 20s, ${kill('miner-0')}`, `duration: 60s, ${kill('miner-1')}`],
    advances,
  ],
  [
    /f0: it acts on no link/,
    ['duration: 9s, loss: { percent: 9% }', 'duration: 9s, select: { groups: [miner] }, kill: {}'],
  ],
  [/they will not stay apart/, [`duration: 20s, ${halves}`], 'expect: apart'],
  [
    /f0: .* a side keeps the quorum/,
    [`duration: 20s, ${kill('miner-0')}`],
    'limits: [{ figure: finality, during: faults, is: stalls }]',
  ],
  [
    /f0: .* stopped nodes report no height/,
    [`duration: 20s, ${kill('miner-0')}`],
    'limits: [{ figure: lag, during: f0, atMost: 1 }]',
  ],
  [/no side has the quorum at the end/, [kill('miner-0, miner-1')]],
  [/no side has the quorum at the end/, [kill('miner-0'), `when: { height: 90 }, ${kill('miner-1')}`]],
])('warns: %s', (warning, faults, rest) => expect(planText(faults, rest)).toMatch(warning))

test.each<[string, string[], string]>([
  [
    'finality stalls while half of the validators cannot write',
    ['duration: 20s, select: { names: [miner-0, miner-1] }, disk: { full: true }'],
    'limits: [{ figure: finality, during: faults, is: stalls }]',
  ],
  [
    'a fault at a height beside one at a time',
    [`duration: 20s, ${kill('miner-0')}`, `when: { height: 90 }, duration: 20s, ${kill('miner-1')}`],
    advances,
  ],
  [
    'a quorum that returns during the faults',
    [`duration: 20s, ${kill('miner-0')}`, `duration: 60s, ${kill('miner-1')}`],
    advances,
  ],
  [
    'finality that is expected to stop',
    [kill('miner-0, miner-1')],
    'limits: [{ figure: finality, during: recovery, is: stalls }]',
  ],
])('does not warn about %s', (_, faults, rest) => expect(planText(faults, rest)).not.toMatch(/warning|error/))

test.each([
  ['counts the transactions of small blocks twice', 20, '91kbit/s'],
  ['counts the transactions of compact blocks once', 2_000, '4.9Mbit/s'],
])('the rate that a link needs %s', (_name, rate, needed) => {
  const document = parsed(`apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: narrow }
spec: { testnet: net, faults: [{ name: limit, duration: 20s, bandwidth: { rate: 100Mbit/s } }] }
`) as ParsedDocument<ChaosExperiment>
  const loaded = testnet(`  - { name: load, role: load }\n  load: { rate: ${rate} }\n  chain: { blockInterval: 1s }`)
  const [run] = planRuns(document, { testnet: loaded, world: 'local' }, 0)
  expect(experimentPlanText(run!.plan)).toContain(`needs about ${needed}`)
})

test('a limit that cannot be judged for sides that stay apart is refused', () =>
  expect(() => planText([`duration: 20s, ${halves}`], 'expect: apart\n  heal: { lostTransactions: 0 }')).toThrow(
    'no common chain',
  ))

test.each([
  ['', /^workload: none if it needs funds: only `spec.load` lets it spend from 0xf39f; allow that/m],
  ['load: { rate: 5 }', /^spends from: 0xf39f, for the workload$/m],
  ['', /^heal: within 32.0 s to 7.5 min, depending on how long the cut lasts; Trellis raises `heal.within` of 30.0 s/m],
])('with %j, the plan shows what Trellis does by itself: %s', (more, line) => {
  const exec =
    '{ command: [node], api: ethereum, produce: { rpc: mine }, accounts: [{ address: "0xf39f", privateKey: k }] }'
  const head = 'apiVersion: trellis.dev/v1alpha1, metadata: { name: net }'
  const groups = `groups: [{ name: miner, role: miner, count: 3, client: { exec: ${exec} } }]`
  const chain = 'chain: { protocol: exec, blockInterval: 1s, promises: { finality: none } }'
  const net = parsed(`{ ${head}, kind: Testnet, spec: { ${chain}, ${groups}, ${more} } }`).value as Testnet
  const faults = 'faults: [{ name: fork, select: { names: [miner-0] }, reorg: { depth: 2 } }]'
  const document = parsed(`{ ${head}, kind: ChaosExperiment, spec: { testnet: net, ${faults} } }`)
  const [run] = planRuns(document as ParsedDocument<ChaosExperiment>, { testnet: net, world: 'local' }, 0)
  expect(experimentPlanText(run!.plan)).toMatch(line)
})

test('the plan counts the weights after the changes of the validators that a fault waits for', () => {
  const document = parsed(`apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: changes }
spec:
  testnet: net
  faults:
    - { name: early, duration: 5s, select: { names: [v-1] }, kill: {} }
    - { name: leaves, select: { names: [v-0] }, validator: { change: leave } }
    - { name: after, when: { after: leaves }, duration: 5s, select: { names: [v-2] }, kill: {} }
    - { name: returns, stage: 2, select: { names: [v-0] }, validator: { change: join, weight: 200 } }
    - { name: at, stage: 2, when: { event: validators-changed }, duration: 5s, select: { names: [v-1] }, kill: {} }
    - { name: later, stage: 3, duration: 5s, select: { names: [v-0] }, kill: {} }
`) as ParsedDocument<ChaosExperiment>
  const groups = [{ name: 'v', role: 'validator', count: 4 }]
  const [text] = planRuns(document, testnetAt('process', { groups }), 0).map(run => experimentPlanText(run.plan))
  expect(text).toMatch(/early: .*\n.* 75 % of the weight, the quorum/)
  expect(text).toContain('leaves: validator (leave) from 0 ms until the set shows it, on')
  expect(text).toMatch(/after: kill when leaves has ended, .*\n.* 67 % of the weight, no quorum/)
  expect(text).toMatch(/at: .*\n.* 80 % of the weight/)
  expect(text).toMatch(/later: .*\n.* 60 % of the weight, no quorum/)
})
