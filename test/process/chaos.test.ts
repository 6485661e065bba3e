// What `trellis chaos run` does to real nodes: faults that end when their runner or supervisor dies, aborts, and an upgrade, which
// cannot be simulated. The tests share one testnet and run in order.
// @module-tag full
// @module-tag judging
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { ALLOWANCE_MS, LEASE_MS } from '../../chaos/model/run-length.ts'
import { isAlive } from '../../local/state/process-identity.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import type { TargetGroup } from '../../local/supervisor/targets-file.ts'
import { callCommand } from '../local/call-command.ts'
import { type CommandLine, commandLine, realNodes, type Started } from '../local/command-line.ts'
import { findingIn } from '../support/findings.ts'
import { scrape } from '../support/metrics.ts'
import { LocalNodes } from './local-nodes.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: breakable
spec:
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 4 }]
`
const experiment = (name: string, fault: string): string => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: ${name}
spec:
  testnet: breakable
  steadyState: { samples: 2 }
  faults:
    - ${fault}
  heal: { within: 60s, observe: 2s }
`
const halves = '{ name: cut, duration: 10s, partition: { shape: halves } }'

let cli: CommandLine
beforeAll(async () => {
  cli = commandLine(realNodes)
  await cli.up(testnet)
})
afterAll(() => cli.remove())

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

test('a partition is shown, a second experiment is refused or queued, and abort lifts the faults at once', async () => {
  const first = await begun('first')
  await expect
    .poll(() => first.output().stderr, { timeout: 150_000, interval: 100 })
    .toMatch(
      /fault cut.*side 1: [\w ]+ at \d+ \(miner-0, .*side 2: [\w ]+ at \d+ \(.*different chains after height \d+/,
    )
  // Prometheus sees the same.
  const of = { namespace: 'local', testnet: 'breakable' }
  const seen = async (name: string, labels: object = {}): Promise<number> =>
    (await scrape(supervisorUrl()))(name, { ...of, ...labels })
  await expect.poll(() => seen('trellis_testnet_head_groups'), { timeout: 60_000 }).toBe(2)
  expect(await seen('trellis_testnet_node_branch', { group: 'miner', node: 'miner-0' })).toBeGreaterThan(0)
  expect(await seen('trellis_testnet_nodes', { state: 'ready' })).toBe(nodeRecords().length)
  expect(await seen('trellis_testnet_condition', { condition: 'Converged' })).toBe(0)
  expect(await seen('trellis_experiment_active', { experiment: 'first', phase: 'Injecting' })).toBe(1)
  expect(await seen('trellis_experiment_faults_active', { experiment: 'first' })).toBe(1)
  const end = await seen('trellis_experiment_end_timestamp_seconds')
  expect([end > Date.now() / 1_000, end < Date.now() / 1_000 + 180]).toEqual([true, true])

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

  const { stdout: listed } = await callCommand(cli, 'chaos', 'list')
  expect(listed).toMatch(/^NAME +TESTNET +PHASE .*\nfirst +breakable +Running .*\n/)
  const aborted = await callCommand(cli, 'chaos', 'abort', 'breakable')
  expect(aborted).toMatchObject({ code: 0, stdout: 'first on breakable is aborted; its faults are lifted\n' })
  expect((await first.ended).code).toBe(2)
  await expect.poll(() => queued.output().stderr, { timeout: 60_000 }).toContain('steady state')
  // By the experiment's name too.
  expect((await cli.run('chaos', 'abort', 'queued')).code).toBe(0)
  expect((await queued.ended).stdout).toMatch(/aborted/)
  expect(await rowsInForce()).toBe(0)
  expect(await seen('trellis_experiment_active')).toBe(0)
  expect(await seen('trellis_experiments_total', { verdict: 'aborted' })).toBe(2)
  expect(await callCommand(cli, 'chaos', 'abort')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('no experiment runs on testnet breakable'),
  })
})

test('faults of a killed runner end with its lease', async () => {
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
  await expect.poll(() => rowsOf('miner-0'), { timeout: 5_000 }).toBeGreaterThan(0)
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
})

test('an upgrade, one node after the other, is judged while the other build runs and other nodes have faults', async () => {
  const own = join(import.meta.dirname, '../../dist/node.js')
  const started = join(cli.folder, 'started')
  cli.file(
    'other-build.mjs',
    `import { appendFileSync } from 'node:fs'
appendFileSync(${JSON.stringify(started)}, process.pid + ' ')
await import(${JSON.stringify(own)})
`,
  )
  const fault =
    '{ name: upgrade, select: { names: [miner-0, miner-1] }, replace: { command: ./other-build.mjs, stagger: 2s } }'
  const faults = `${fault}
    - { name: asleep, duration: 5s, select: { names: [miner-2] }, pause: {} }
    - { name: dead, at: 3s, duration: 2s, select: { names: [miner-2] }, kill: {} }
    - { name: fast, at: 2s, duration: 5s, select: { names: [miner-3] }, clock: { ahead: 1500ms } }`
  const file = cli.file('upgrade.yaml', experiment('upgrade', faults))
  const { stdout, stderr } = await cli.run(
    'chaos',
    'run',
    file,
    '-o',
    'json',
    '--record',
    'upgrade.json',
    '--report',
    'live.html',
  )
  const verdict = JSON.parse(stdout || '{}') as Verdict
  expect(verdict.result, verdict.reason ?? stderr).toBe('passed')
  for (const effect of ['pause of miner-2', 'kill of miner-2', 'miner-3 were 1.5 s ahead'])
    expect(findingIn(verdict, 'effect').value).toContain(effect)
  const ran = (image: string, users: unknown) => ({
    image,
    users,
    digest: `sha256:${hash('sha256', readFileSync(image))}`,
  })
  expect(verdict.images).toContainEqual(ran(own, expect.arrayContaining(['miner-0', 'miner-2'])))
  expect(verdict.images).toContainEqual(ran(join(cli.folder, 'other-build.mjs'), ['miner-0', 'miner-1']))
  // The next experiment waits for the nodes, which are starting their own build.
  const next = cli.start(['chaos', 'run', cli.file('after.yaml', experiment('after', halves))])
  await expect.poll(() => next.output().stderr, { timeout: 60_000, interval: 50 }).toMatch(/steady state|✗/)
  next.child.kill('SIGTERM')
  expect(await next.ended).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('○ Inconclusive: aborted: interrupted by Ctrl-C or a signal'),
  })
  await cli.run('chaos', 'judge', 'upgrade.json', '--report', 'again.html')
  expect(cli.read('again.html')).toBe(cli.read('live.html'))
  const pids = cli.read('started').trim().split(' ').map(Number).slice(-2)
  const { samples, windows } = JSON.parse(cli.read('upgrade.json')) as RunRecord
  const last = ['miner-0', 'miner-1'].map(
    name => samples.findLast(({ node, status }) => node === name && status)?.status?.pid,
  )
  expect(last.toSorted()).toEqual(pids.toSorted())
  // Each turn has its time in the plan, so one that is late shortens the gap to the next.
  const { hits, plannedStart } = windows.find(window => window.fault === 'upgrade')!
  expect(hits).toHaveLength(2)
  for (const [turn, { at }] of hits!.entries()) expect(at - plannedStart).toBeGreaterThan(turn * 2_000 - 50)
  // Afterwards all run their own build again.
  const present = () => nodeRecords().map(({ state, process }) => [state, pids.includes(process?.pid ?? 0)])
  await expect.poll(present, { timeout: 20_000 }).toEqual(nodeRecords().map(() => ['ready', false]))

  const missing = cli.file('missing.yaml', experiment('missing', fault.replace('other-build', 'no-build')))
  expect(await cli.run('chaos', 'run', missing)).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('no-build.mjs does not exist'),
  })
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

test('the nodes end with their supervisor, also a paused one, and the run says so', async () => {
  const faultMs = 4_000
  const faults = `{ name: cut, duration: ${faultMs}ms, partition: { shape: halves } }
    - { name: asleep, duration: ${faultMs}ms, select: { names: [miner-0] }, pause: {} }`
  const run = cli.start(['chaos', 'run', cli.file('alone.yaml', experiment('alone', faults))])
  const paused = () => nodeRecords().find(({ name, state }) => name === 'miner-0' && state === 'paused')
  await expect.poll(paused, { timeout: 180_000, interval: 50 }).toBeDefined()
  const { pid } = paused()!.process!
  const stands = () => /^State:\s+T/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))
  // The kernel stops a process some time after the signal was sent.
  await expect.poll(stands, { timeout: faultMs, interval: 20 }).toBe(true)
  process.kill(nodes().record().supervisor!.pid, 'SIGKILL')

  const living = () => nodeRecords().filter(node => isAlive(node.process))
  await expect.poll(living).toEqual([])
  const ended = await run.ended
  expect(ended.code, ended.stdout + ended.stderr).toBe(2)
  expect(ended.stdout + ended.stderr).toContain('supervisor')
})
