// `trellis chaos run` against a testnet of real nodes: the three results with their exit codes, each judged again from
// its record. The cases share one testnet and run one after the other.
// @module-tag full
// @module-tag judging
// @module-tag long
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Finding, Result, Verdict } from '../../api/verdict.ts'
import type { RunRecord } from '../../chaos/record.ts'
import { ALLOWANCE_MS } from '../../chaos/run-length.ts'
import { LEASE_MS } from '../../chaos/runner/fault.ts'
import type { TestnetRecord } from '../../local/record.ts'
import type { TargetGroup } from '../../local/targets-file.ts'
import { type CommandLine, commandLine, realNodes, type Started } from '../local/command-line.ts'
import { scrape } from '../support/metrics.ts'
import { LocalNodes } from './local-nodes.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: breakable
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  load: { rate: 10 }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: load, role: load }
`
const experiment = (name: string, fault: string, heal = ''): string => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: ${name}
spec:
  testnet: breakable
  steadyState: { samples: 3 }
  faults:
    - ${fault}
  heal: { within: 20s, observe: 4s${heal} }
`
const halves = '{ name: cut, duration: 10s, partition: { shape: halves } }'

let cli: CommandLine
beforeAll(async () => {
  cli = commandLine(realNodes)
  await cli.up(testnet)
})
afterAll(() => cli.remove())

interface Case {
  readonly result: Result
  readonly code: number
  readonly text: string
  /** Findings that decide it. */
  readonly decides: Finding['id']
  readonly passed: boolean
}

test.for<Case>([
  {
    result: 'passed',
    code: 0,
    text: experiment('heals', halves, ', maxReorgDepth: 60, lostTransactions: 0'),
    decides: 'effect',
    passed: true,
  },
  {
    result: 'failed',
    code: 1,
    text: experiment('too-strict', halves, ', maxReorgDepth: 0'),
    decides: 'reorg-depth',
    passed: false,
  },
  {
    result: 'inconclusive',
    code: 2,
    text: experiment('too-weak', '{ name: wide, duration: 2s, bandwidth: { rate: 10Gbit/s } }'),
    decides: 'effect',
    passed: false,
  },
])('$result: exit code $code, and the same from the record', async ({ result, code, text, decides, passed }) => {
  const file = cli.file(`${result}.yaml`, text)
  const page = ['--report', `${result}.html`]
  const ran = await cli.run('chaos', 'run', file, '--record', `${result}.json`, '-o', 'json', ...page)
  const verdict = JSON.parse(ran.stdout || '{}') as Verdict
  expect([verdict.result, ran.code], JSON.stringify(verdict, null, 2) + ran.stderr).toEqual([result, code])
  expect(verdict.findings.find(({ id }) => id === decides)?.passed).toBe(passed)
  expect(ran.stderr).toContain('steady state')

  const again = await cli.run('chaos', 'judge', `${result}.json`, '-o', 'json')
  expect(again).toEqual({ code, stdout: ran.stdout, stderr: '' })

  const [html, judgedHtml] = [`${result}.html`, `${result}-again.html`]
  await cli.run('chaos', 'judge', `${result}.json`, '--report', judgedHtml)
  expect(cli.read(html)).toContain(`class="result ${result}"`)
  expect(cli.read(judgedHtml)).toBe(cli.read(html))

  // Nothing of a fault is left behind, and the record says when it was in force.
  const record = JSON.parse(cli.read(`${result}.json`)) as RunRecord
  expect(record.windows).toHaveLength(1)
  expect(record.windows[0]).toMatchObject({ failures: [], injectedAt: expect.any(Number), endedAt: expect.any(Number) })
})

/** Starts an experiment and waits until its fault is in force. */
async function begun(name: string, more = ''): Promise<Started> {
  const cut = `{ name: cut, duration: 60s, partition: { shape: halves } }${more}`
  const started = cli.start(['chaos', 'run', cli.file(`${name}.yaml`, experiment(name, cut))])
  await expect.poll(() => started.output().stderr, { timeout: 150_000, interval: 100 }).toMatch(/fault cut/)
  return started
}
const nodes = (): LocalNodes => new LocalNodes(cli.home, 'breakable')
const targets = (): TargetGroup[] =>
  JSON.parse(readFileSync(join(cli.home, 'breakable/prometheus-targets.json'), 'utf8')) as TargetGroup[]
const supervisorUrl = (): string => `http://${targets().find(({ labels }) => labels.node === undefined)!.targets[0]}`
const nodeRecords = (): TestnetRecord['nodes'] => nodes().records()
const rowsOf = (node: string): Promise<number> => nodes().rowsOf(node)
const rowsInForce = (): Promise<number> => nodes().rowsInForce()

test('a second experiment is refused or queued, and abort lifts the faults at once', async () => {
  const first = await begun('first')
  const refused = await cli.run('chaos', 'run', cli.file('second.yaml', experiment('second', halves)))
  expect(refused).toMatchObject({ code: 3, stdout: '' })
  expect(refused.stderr).toMatch(/first \(process \d+\) already runs on testnet breakable/)
  const queued = cli.start([
    'chaos',
    'run',
    cli.file('queued.yaml', `${experiment('queued', halves)}  whenBusy: queue\n`),
  ])
  await expect.poll(() => queued.output().stderr, { timeout: 30_000 }).toMatch(/waiting for first \(process \d+\)/)
  expect(queued.output().stderr).not.toContain('steady state')

  const { stdout: listed } = await cli.run('chaos', 'list')
  expect(listed).toMatch(/^NAME +TESTNET +PHASE .*\nfirst +breakable +Running .*\n$/)
  const aborted = await cli.run('chaos', 'abort', 'breakable')
  expect(aborted).toMatchObject({ code: 0, stdout: 'first on breakable is aborted; its faults are lifted\n' })
  expect((await first.ended).code).toBe(2)
  await expect.poll(() => queued.output().stderr, { timeout: 60_000 }).toContain('steady state')
  // By the experiment's name too.
  expect((await cli.run('chaos', 'abort', 'queued')).code).toBe(0)
  expect((await queued.ended).stdout).toMatch(/aborted/)
  expect(await rowsInForce()).toBe(0)
  expect(await cli.run('chaos', 'abort')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('no experiment runs on testnet breakable'),
  })
})

test('faults of a killed runner end with its lease, and the next experiment can start', async () => {
  const started = await begun(
    'killed',
    `
    - { name: down, duration: 8s, select: { names: [miner-1] }, kill: {} }
    - { name: asleep, duration: 8s, select: { names: [miner-2] }, pause: {} }`,
  )
  const states = () => nodeRecords().map(({ name, state }) => `${name} ${state}`)
  await expect
    .poll(states, { timeout: 8_000, interval: 50 })
    .toEqual(expect.arrayContaining(['miner-1 killed', 'miner-2 paused']))
  const { pid } = JSON.parse(readFileSync(join(cli.home, 'breakable/experiment.json'), 'utf8')) as { pid: number }
  await expect.poll(() => rowsOf('boot-0'), { timeout: 5_000 }).toBeGreaterThan(0)
  process.kill(pid, 'SIGKILL')
  const killedAt = Date.now()
  await started.ended
  // The nodes that are down or stopped do not answer.
  const running = nodeRecords().flatMap(({ name }) => (name === 'miner-1' || name === 'miner-2' ? [] : [name]))
  const rows = async () => (await Promise.all(running.map(rowsOf))).reduce((sum, count) => sum + count, 0)
  await expect.poll(rows, { timeout: LEASE_MS + 1_000, interval: 100 }).toBe(0)
  expect(Date.now() - killedAt).toBeLessThan(LEASE_MS + 1_000)
  // What was done to processes ends with the fault, a little later than the runner would have ended it.
  const all = nodeRecords().map(({ name }) => `${name} ready`)
  await expect.poll(states, { timeout: 8_000 + ALLOWANCE_MS + 5_000, interval: 100 }).toEqual(all)
  expect(await rowsInForce()).toBe(0)
  const next = await begun('next')
  next.child.kill('SIGTERM')
  expect((await next.ended).code).toBe(2)
})

test('an upgrade, one node after the other, is judged while the other build runs', async () => {
  const own = join(import.meta.dirname, '../../dist/node.js')
  const started = join(cli.folder, 'started')
  cli.file(
    'other-build.mjs',
    `import { appendFileSync } from 'node:fs'
appendFileSync(${JSON.stringify(started)}, process.pid + ' ')
await import(${JSON.stringify(own)})
`,
  )
  const fault = '{ name: upgrade, select: { groups: [miner] }, replace: { command: ./other-build.mjs, stagger: 2s } }'
  // The heal includes the start of four processes, which takes 20 s on a machine that is busy enough.
  const file = cli.file('upgrade.yaml', experiment('upgrade', fault).replace('within: 20s', 'within: 60s'))
  const { stdout, stderr } = await cli.run('chaos', 'run', file, '-o', 'json', '--record', 'upgrade.json')
  const { result, reason } = JSON.parse(stdout || '{}') as Verdict
  expect(result, reason ?? stderr).toBe('passed')
  // The next experiment waits for the nodes, which are starting their own build.
  const next = cli.start(['chaos', 'run', cli.file('after.yaml', experiment('after', halves))])
  await expect.poll(() => next.output().stderr, { timeout: 60_000, interval: 50 }).toMatch(/steady state|✗/)
  next.child.kill('SIGTERM')
  expect((await next.ended).code, next.output().stderr).toBe(2)
  const pids = cli.read('started').trim().split(' ').map(Number)
  expect(pids).toHaveLength(4)
  const { samples, windows } = JSON.parse(cli.read('upgrade.json')) as RunRecord
  const last = ['miner-0', 'miner-1', 'miner-2', 'miner-3'].map(
    name => samples.findLast(({ node, status }) => node === name && status)?.status?.pid,
  )
  expect(last.toSorted()).toEqual(pids.toSorted())
  // Each turn has its time in the plan, so one that is late shortens the gap to the next.
  const { hits, plannedStart } = windows[0]!
  expect(hits).toHaveLength(4)
  for (const [turn, { at }] of hits!.entries()) expect(at - plannedStart).toBeGreaterThan(turn * 2_000 - 50)
  // Afterwards all run their own build again.
  const present = () => nodeRecords().map(({ state, process }) => [state, pids.includes(process?.pid ?? 0)])
  await expect.poll(present, { timeout: 20_000 }).toEqual(nodeRecords().map(() => ['ready', false]))

  const missing = cli.file('missing.yaml', experiment('missing', fault.replace('other-build', 'no-build')))
  expect(await cli.run('chaos', 'run', missing)).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('is not a program'),
  })
})

test('nodes that are killed, paused and skewed at the same time come back, and invalid targets are refused', async () => {
  const overlapping = `{ name: asleep, duration: 5s, select: { names: [miner-2, miner-3] }, pause: {} }
    - { name: dead, at: 1s, duration: 2s, select: { names: [miner-2] }, kill: {} }
    - { name: fast, at: 2s, duration: 5s, select: { names: [miner-1] }, clock: { ahead: 1500ms } }`
  const file = cli.file('overlap.yaml', experiment('overlap', overlapping))
  const { stdout, stderr } = await cli.run('chaos', 'run', file, '-o', 'json')
  const verdict = JSON.parse(stdout || '{}') as Verdict
  const of = (id: Finding['id']) => verdict.findings?.find(finding => finding.id === id)
  expect(of('effect'), verdict.reason ?? stderr).toMatchObject({
    passed: true,
    value: 'pause of miner-2, miner-3; kill of miner-2; clocks of miner-1 were 1.5 s ahead',
  })
  expect(of('one-head')?.passed, verdict.reason).toBe(true)
  expect(nodeRecords().map(({ state }) => state)).toEqual(nodeRecords().map(() => 'ready'))

  for (const [fault, says] of [
    ['{ name: a, duration: 1s, select: { names: [miner-9] }, kill: {} }', 'miner-9'],
    ['{ name: a, duration: 1s, select: { groups: [miner], roles: [load] }, kill: {} }', 'no node matches'],
    ['{ name: a, duration: 23h, kill: { stagger: 59m } }', 'the run allows 24h'],
    ['{ name: a, duration: 1s, clock: {} }', 'does not say how far the clock is off'],
  ] as const) {
    const bad = await cli.run('chaos', 'run', cli.file('bad.yaml', experiment('bad', fault)))
    expect(bad).toMatchObject({ code: 3, stdout: '', stderr: expect.stringContaining(says) })
  }
  const over = await cli.run('chaos', 'run', cli.file('over.yaml', `${experiment('over', halves)}  abort: true\n`))
  expect(over).toMatchObject({ code: 3, stderr: expect.stringContaining('which ends it before it begins') })
})

test('shows the sides of a partition and their heads, and ends with a verdict on Ctrl-C', async () => {
  const file = cli.file('long.yaml', experiment('long', '{ name: cut, duration: 60s, partition: { shape: halves } }'))
  const started = cli.start(['chaos', 'run', file])
  await expect
    .poll(() => started.output().stderr, { timeout: 150_000, interval: 100 })
    .toMatch(/fault cut.*side 1: [\w ]+ at \d+ \(boot-0, .*side 2: [\w ]+ at \d+ \(.*different chains after height \d+/)
  // Prometheus sees the same.
  const of = { namespace: 'local', testnet: 'breakable' }
  const seen = async (name: string, labels: object = {}): Promise<number> =>
    (await scrape(supervisorUrl()))(name, { ...of, ...labels })
  const abortedBefore = await seen('trellis_experiments_total', { verdict: 'aborted' })
  await expect.poll(() => seen('trellis_testnet_head_groups'), { timeout: 60_000 }).toBe(2)
  expect(await seen('trellis_testnet_node_branch', { group: 'boot', node: 'boot-0' })).toBeGreaterThan(0)
  expect(await seen('trellis_testnet_nodes', { state: 'ready' })).toBe(nodeRecords().length)
  expect(await seen('trellis_testnet_condition', { condition: 'Converged' })).toBe(0)
  expect(await seen('trellis_experiment_active', { experiment: 'long', phase: 'Injecting' })).toBe(1)
  expect(await seen('trellis_experiment_faults_active', { experiment: 'long' })).toBe(1)
  const end = await seen('trellis_experiment_end_timestamp_seconds')
  expect([end > Date.now() / 1_000 + 20, end < Date.now() / 1_000 + 120]).toEqual([true, true])
  started.child.kill('SIGTERM')
  const { code, stdout } = await started.ended
  expect(stdout).toContain('○ Inconclusive: long on breakable: aborted: interrupted by Ctrl-C or a signal')
  expect(code).toBe(2)
  expect(await seen('trellis_experiment_active')).toBe(0)
  expect(await seen('trellis_experiments_total', { verdict: 'aborted' })).toBe(abortedBefore + 1)
})

test('every target in the file for Prometheus answers, with the labels of the file', async () => {
  const groups = targets()
  expect(groups.map(({ labels }) => labels.node)).toEqual([undefined, ...nodeRecords().map(({ name }) => name)])
  for (const { targets: addresses, labels } of groups.slice(1)) {
    const answer = await fetch(`http://${addresses[0]}/metrics`)
    const [, found = ''] = /^trellis_node_head_height\{(.*)\} /m.exec(await answer.text()) ?? []
    const { namespace: _, ...own } = labels
    for (const [name, value] of Object.entries(own)) expect(found).toContain(`${name}="${value}"`)
  }
  // Without a token nothing but metrics can be had of the supervisor.
  const answers = ['/metrics', '/status', '/stop'].map(async path => (await fetch(supervisorUrl() + path)).status)
  expect(await Promise.all(answers)).toEqual([200, 404, 404])
  expect((await fetch(`${supervisorUrl()}/metrics`, { method: 'POST' })).status).toBe(405)
})

test('a stopped testnet has no targets for Prometheus', async () => {
  const url = supervisorUrl()
  expect((await cli.run('down', 'breakable', '--keep-data')).code).toBe(0)
  expect(targets()).toEqual([])
  await expect(fetch(`${url}/metrics`)).rejects.toThrow()
})
