// `trellis chaos` against a cluster: a real API server with its service proxy, a real operator with its Jobs, and runners
// that the test plays.

import { execFile } from 'node:child_process'
import { globSync, mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gunzipSync } from 'node:zlib'
import { afterAll, afterEach, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { type RunRecord, runRecordSchema } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { experiments, testnetsOfRun } from '../../operator/chaos/stored-experiment.ts'
import { JournalStorage } from '../../operator/runner/reporting/journal-storage.ts'
import { RunnerMeters } from '../../operator/runner/reporting/metrics.ts'
import { runStored } from '../../operator/runner/run-experiment.ts'
import { collectionPath, objectPath, resources } from '../../operator/runtime/resource.ts'
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import { Log } from '../../runtime/observe/log.ts'
import { jobEvidence } from '../../sdk/jobs/runner/evidence.ts'
import { until } from '../cluster/until.ts'
import { healthyRun } from '../fixtures/chaos/recorded-runs.ts'
import { callCommand } from '../local/call-command.ts'
import { type CommandLine, commandLine, type Outcome, type Started } from '../local/command-line.ts'
import { never } from '../support/api-server.ts'
import { clusterEgress, operatorService, resultsService } from '../support/cluster-egress.ts'
import { entriesOf, linesOf } from '../support/journal-of-record.ts'
import { reportAddress } from '../support/page-server.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'
import { SimulatedKubeletLogs } from '../support/simulated-kubelet-logs.ts'
import { ExperimentHandle } from '../support/simulated-runner.ts'
import { startTestOperator, type TestOperator, testConfig, testRunner } from '../support/test-operator.ts'
import { startTestStore, type TestStore } from '../support/test-store.ts'
import { TestnetHandle } from '../support/testnet-handle.ts'
import { printedAddress } from '../web/visitor.ts'

const tier = inject('apiTier')

let cluster: SimulatedCluster
let operator: TestOperator
let cli: CommandLine
let namespace: string
let net: TestnetHandle
let logs: SimulatedKubeletLogs
let store: TestStore
let system: string
const closers: (() => unknown)[] = []

beforeAll(async () => {
  if (tier.missing !== undefined) return
  const egress = await clusterEgress()
  closers.push(() => egress.close())
  cluster = await simulatedCluster({ apiServerArgs: egress.apiServerArgs, users: [{ name: 'reader' }] })
  closers.push(() => cluster.down())
  namespace = await cluster.namespace()
  system = await cluster.namespace()
  operator = await startTestOperator(
    cluster.tier.kubeconfigOf('admin'),
    testConfig(system, { runner: testRunner, namespaces: [namespace] }),
  )
  closers.push(() => operator.stop())
  const connectTo = await operatorService(cluster, egress, system)
  connectTo(operator)
  store = await startTestStore(cluster.tier.kubeconfig, { service: `${system}/my-trellis-results` })
  closers.push(() => store.close())
  await resultsService(cluster, egress, system, store.port)
  logs = await SimulatedKubeletLogs.start()
  closers.push(() => logs.close())
  await logs.serve(cluster, egress)
  cli = commandLine({ KUBECONFIG: cluster.tier.kubeconfig })
  closers.push(() => cli.remove())
  net = new TestnetHandle(cluster, namespace, 'net', () => operator.tail())
  await net.apply()
  await net.ready()
})
afterAll(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

const inCluster = (...args: string[]): Promise<Outcome> => callCommand(cli, 'chaos', ...args, '-n', namespace)
const started: Started[] = []
function start(...args: string[]): Started {
  const command = cli.start(['chaos', ...args, '-n', namespace])
  started.push(command)
  return command
}
// Of a test that failed: one that waits for the heal ends at the second signal, when that is not the first one twice.
afterEach(async () => {
  for (const { child, ended } of started.splice(0)) {
    while (child.exitCode === null && child.kill('SIGTERM')) await Promise.race([ended, delay(700)])
  }
})
function handle(name: string): ExperimentHandle {
  const made = new ExperimentHandle(cluster, namespace, name, () => operator.tail())
  // The handle makes the kubelet start all pods but runners. The pod that represents the operator must stay as it is.
  const { hold } = cluster.kubelet
  cluster.kubelet.hold = pod => pod.metadata.namespace !== namespace || hold(pod)
  return made
}
const fileOf = (name: string, spec = 'faults: [{ name: cut, duration: 10s, partition: { shape: halves } }]') =>
  cli.file(
    `${name}.yaml`,
    `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: ${name} }
spec:
  testnet: net
  ${spec}
`,
  )
const says = (started: Started, pattern: RegExp) =>
  until(`the command says ${pattern}`, { withinMs: 30_000, describe: () => JSON.stringify(started.output()) }, () =>
    pattern.test(started.output().stderr),
  )
const refusal = (pattern: RegExp) => ({ code: 3, stdout: '', stderr: expect.stringMatching(pattern) })
const patiently = { timeout: 60_000, interval: 200 }
const stamp = () => new Date().toISOString()

const inForce = (): ExperimentStatus => ({
  phase: 'Injecting',
  reason: 'FaultsInForce',
  message: 'waiting for the end of the last fault',
  startedAt: stamp(),
  faults: [
    {
      name: 'cut',
      state: 'active',
      dueAt: new Date(Date.now() + 60_000).toISOString(),
      targets: 3,
      injected: 3,
      recovered: 0,
    },
  ],
})
const passed = {
  phase: 'Passed',
  reason: 'Healed',
  message: 'one head',
  healTime: '6.7s',
  deepestReorg: 3,
  fidelity: 'kernel',
  verdict: ['passed: one head: after 6.7 s'],
} as const satisfies ExperimentStatus

/** Ends a runner with this status, and with its record when there is one. */
async function end(cut: ExperimentHandle, status: ExperimentStatus, record?: RunRecord): Promise<void> {
  const last = { startedAt: stamp(), endedAt: stamp(), ...status }
  const receipt = record && (await store.keepRun({ ...(await cut.stored())!, status: last }, record))
  await cut.say({ ...last, ...(receipt && { record: receipt.record! }) })
  const pod = (await cut.pods()).at(-1)!
  // The pod of an aborted runner is deleted with its Job.
  if (status.phase === 'Aborted') await cut.leave(pod)
  else await cut.exit(pod, 0)
}

const recordOf = (experiment: string, change: Partial<RunRecord> = {}): RunRecord => {
  const run = healthyRun()
  return {
    ...run,
    experiment: { ...run.experiment, name: experiment },
    testnet: { ...run.testnet, name: 'net' },
    ...change,
  }
}

describe.skipIf(tier.missing !== undefined)('chaos in a cluster', () => {
  test('runs a folder on a testnet of a file, and deletes what it has made', async () => {
    const testnet = (name: string) =>
      cli.file(
        `${name}.json`,
        JSON.stringify({ apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name }, spec }),
      )
    const { spec } = (await net.stored())!
    mkdirSync(join(cli.folder, 'suite'))
    renameSync(resolve(cli.folder, fileOf('one')), join(cli.folder, 'suite/one.yaml'))
    expect(await inCluster('run', 'suite', '--on', testnet('net'))).toMatchObject(refusal(/testnet net already exists/))
    expect(await inCluster('run', 'suite', '--detach')).toMatchObject(refusal(/runs no folder/))
    handle('one')
    const run = start('run', 'suite', '--on', testnet('own'))
    await says(run, /one-\w+ created/)
    const [name] = /one-\w+/.exec(run.output().stderr)!
    const one = handle(name)
    await one.placedRunner()
    await end(one, passed, recordOf(name))
    expect(await run.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('suite on own') })
    expect(await one.stored()).toBeUndefined()
    expect(await callCommand(cli, 'status', 'own', '-n', namespace)).toMatchObject({ code: 3 })
  })

  test('runs as many experiments of a folder at a time as the quota of the namespace allows', async () => {
    const { spec } = (await net.stored())!
    const metadata = { name: 'wide' }
    const testnet = cli.file('wide.json', JSON.stringify({ apiVersion: API_VERSION, kind: 'Testnet', metadata, spec }))
    mkdirSync(join(cli.folder, 'four'))
    for (const name of ['a', 'b', 'c', 'd'])
      renameSync(resolve(cli.folder, fileOf(`quota-${name}`)), join(cli.folder, `four/${name}.yaml`))
    // The pods of `net`, then those of three runs with their runners, and too few for a fourth.
    const nodes = (await net.stored())!.status!.nodes!.desired!
    const quota = { namespace, name: 'room' }
    const hard = { pods: `${nodes + 3 * (nodes + 1) + nodes}` }
    const body = { metadata: quota, spec: { hard } }
    await cluster.api.send({
      method: 'POST',
      path: collectionPath(resources.resourceQuotas, namespace),
      body,
      signal: never,
    })
    onTestFinished(async () => {
      await cluster.api.send({ method: 'DELETE', path: objectPath(resources.resourceQuotas, quota), signal: never })
    })
    await expect
      .poll(async () => (await cluster.api.get(resources.resourceQuotas, quota, never)).status?.used, patiently)
      .toEqual({ pods: `${nodes}` })

    handle('quota-a')
    const run = start('run', 'four', '--on', testnet, '--junit', 'four.xml')
    const submitted = async () =>
      (await cluster.list(experiments, namespace)).filter(it => /^quota-/.test(it.metadata.name))
    const copies = async () => (await cluster.list(testnets, namespace)).filter(it => /^wide-/.test(it.metadata.name))
    const begin = async (name: string): Promise<void> => {
      await handle(name).placedRunner()
      await handle(name).say(inForce())
    }
    const finish = (name: string) => end(handle(name), passed, recordOf(name))
    await expect.poll(submitted, patiently).toHaveLength(1)
    const first = (await submitted())[0]!.metadata.name
    await begin(first)
    await expect.poll(submitted, patiently).toHaveLength(3)
    const others = (await submitted()).map(it => it.metadata.name).filter(name => name !== first)
    for (const name of others) await begin(name)
    expect(await copies()).toHaveLength(3)
    expect(new Set((await submitted()).flatMap(testnetsOfRun)).size).toBe(3)

    for (const name of [first, ...others]) await finish(name)
    const last = async () => (await submitted()).find(it => ![first, ...others].includes(it.metadata.name))
    await expect.poll(last, patiently).toBeDefined()
    const { name } = (await last())!.metadata
    await begin(name)
    await finish(name)
    expect(await run.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('four on wide') })
    expect(await copies()).toEqual([])
    expect(cli.read('four.xml').match(/(?<=<testsuite name=")wide\/quota-\w\b(?!-)/g)).toHaveLength(4)
  })

  test('runs an experiment, shows both sides, and judges its record again', async () => {
    const cut = handle('cut')
    const reports = ['--report', 'cut.html', '--junit', 'cut.xml', '--record', 'run.json', '-o', 'json']
    const run = start('run', fileOf('cut'), ...reports)
    await says(run, /cut created in namespace/)
    await cut.placedRunner()
    await cut.say(inForce())
    await says(run, /fault cut, \d+ s left \| side 1: [\w ]+ at \d+ \(.*\) \| side 2: /)
    await end(cut, passed, recordOf('cut'))
    const { code, stdout, stderr } = await run.ended
    expect({ code, stderr }).toMatchObject({ code: 0 })
    expect(JSON.parse(stdout)).toMatchObject({ experiment: 'cut', testnet: 'net', result: 'passed' })
    expect(cli.read('cut.html')).toContain('<!doctype html>')
    expect(cli.read('cut.xml')).toContain('<testsuite name="net/cut"')
    expect(runRecordSchema.parse(JSON.parse(cli.read('run.json')))).toEqual(runRecordSchema.parse(recordOf('cut')))
    expect((await callCommand(cli, 'chaos', 'judge', 'run.json')).code).toBe(0)

    // The page links to the same report.
    const open = cli.start(['open', 'net', '-n', namespace, '--no-browser', '--port', '0'])
    started.push(open)
    const address = await printedAddress(open)
    expect(await (await fetch(await reportAddress(address, 'cut'))).text()).toBe(cli.read('cut.html'))
    expect(await (await fetch(await reportAddress(address, 'other'))).text()).toContain('has no such experiment')

    const again = await inCluster('run', fileOf('cut'))
    expect(again).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/already ended: Passed; .*chaos report cut .*--replace/),
    })
    const before = (await cut.stored())!.metadata.uid
    const replaced = await inCluster('run', fileOf('cut'), '--replace', '--detach')
    expect(replaced).toMatchObject({
      code: 0,
      stdout: '',
      stderr: expect.stringMatching(/created(.|\n)*chaos abort cut/),
    })
    expect((await cut.stored())!.metadata.uid).not.toBe(before)
    await cut.placedRunner()
    await cut.say(inForce())
    const abort = start('abort', 'cut')
    await cut.until('its runner is asked to end', async () => (await cut.job())?.metadata.deletionTimestamp)
    await end(cut, { phase: 'Aborted', reason: 'Aborted', message: 'aborted' })
    expect(await abort.ended).toMatchObject({ code: 0, stdout: 'cut is aborted; its faults are lifted\n' })
  })

  test('keeps each attempt under one name, also when the experiment is deleted', async () => {
    const gate = handle('gate')
    const attempt = async (status: ExperimentStatus, record: RunRecord) => {
      expect(await inCluster('run', fileOf('gate'), '--replace', '--detach')).toMatchObject({ code: 0 })
      await gate.runner()
      await end(gate, status, record)
      return (await gate.stored())!.status!.record!
    }
    const failed = await attempt(
      { phase: 'Failed', reason: 'ExpectationsNotMet', message: 'two heads' },
      recordOf('gate'),
    )
    // Results are ordered by the second of their creation.
    await delay(1_000)
    const retried = await attempt(passed, recordOf('gate'))
    const hint = expect.stringContaining(`an earlier run of gate ended as Failed: \`trellis chaos report ${failed}`)
    expect(await inCluster('judge', 'gate')).toMatchObject({ code: 0, stderr: hint })
    await gate.remove()
    await gate.until('it is gone', async () => !(await gate.stored()))
    expect(await inCluster('report', 'gate')).toMatchObject({ code: 0, stderr: hint })
    expect(await inCluster('judge', failed)).toMatchObject({ code: 1, stdout: expect.stringContaining('two heads') })
    expect((await inCluster('list', 'gate')).stdout).toMatch(
      new RegExp(`\n${failed} .* Failed .*\n${retried} .* Passed `),
    )
    expect((await inCluster('list')).stdout).toMatch(new RegExp(`\n${failed} +net +Failed `))
    expect(readdirSync(join(cli.home, '.runs', failed)).sort()).toEqual(
      expect.arrayContaining(['experiment.yaml', 'report.html', 'run.json', 'testnet.yaml', 'verdict.json']),
    )
  })

  test('takes the worse of two verdicts, and the status when a run has no record', async () => {
    const torn = handle('torn')
    const run = start('run', fileOf('torn'))
    await torn.runner()
    // As a runner of another version would judge.
    await end(torn, passed, recordOf('torn', { steady: false }))
    const disagreeing = await run.ended
    expect(disagreeing).toMatchObject({ code: 2, stdout: expect.stringMatching(/○ Inconclusive: .*torn on net/s) })
    expect(disagreeing.stderr).toContain('the status says Passed, but the record was judged inconclusive')

    const bare = handle('bare')
    const second = start('run', fileOf('bare'), '--junit', 'bare.xml', '--report', 'bare.html')
    await bare.runner()
    await end(bare, { ...passed, phase: 'Failed', reason: 'ExpectationsNotMet', message: 'two heads' })
    const outcome = await second.ended
    expect(outcome).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('Failed: ExpectationsNotMet'),
    })
    expect(outcome.stderr).toContain('no recorded run: the runner stored none; nothing was written for --report')
    expect(cli.read('bare.xml')).toContain('failures="1"')

    // The same by name, except that a result is never made up from the status.
    expect((await inCluster('judge', 'torn')).code).toBe(2)
    expect(await inCluster('report', 'bare')).toMatchObject({
      code: 3,
      stdout: '',
      stderr: expect.stringMatching(/bare ended as Failed \(ExpectationsNotMet: two heads\).*the runner stored none/),
    })
  })

  test('runs a matrix one run at a time and prints one table', async () => {
    const spec = `variations: { faults.cut.duration: [10s, 20s] }
  faults: [{ name: cut, duration: 10s, partition: { shape: halves } }]`
    const run = start('run', fileOf('sizes', spec), '--record', 'sizes.json', '--junit', 'sizes.xml')
    const first = handle('sizes-1')
    const second = handle('sizes-2')
    await first.runner()
    const startedAt = '2026-01-02T00:00:00.000Z'
    for (const [text, afterMs] of Object.entries({
      started: -1_000,
      'in the first run': 1_000,
      'Bearer abcd1234': 9_000,
    }))
      logs.say('net-miners-0', text, Date.parse(startedAt) + afterMs)
    await end(first, { ...passed, startedAt, endedAt: '2026-01-02T00:00:05.000Z' }, recordOf('sizes-1'))
    await second.runner()
    expect((await second.stored())?.spec).toMatchObject({ seed: 'sizes', faults: [{ duration: '20s' }] })
    await end(second, { ...passed, phase: 'Failed', reason: 'ExpectationsNotMet', message: 'two heads' })
    const { code, stdout, stderr } = await run.ended
    expect({ code, stderr }).toMatchObject({ code: 1 })
    expect(stdout).toMatch(
      /^run +duration +result .*\n1 +10s +✔ Passed .*\n2 +20s +✘ Failed .*\n +ExpectationsNotMet: /,
    )
    expect(stdout).toContain('✘ Failed: sizes on net: 1 of 2 runs passed, 1 failed')
    expect(runRecordSchema.parse(JSON.parse(cli.read('sizes-1.json'))).experiment.name).toBe('sizes-1')
    const listed = await callCommand(cli, 'chaos', 'list', 'sizes')
    expect(listed.stdout).toMatch(/^NAME .*\n\S+-sizes-2 +net +Failed .*two heads\n\S+-sizes-1 +net +Passed /)
    const kept = globSync(join(cli.home, '.runs/*-sizes-*/logs/miners-0.log')).map(file => readFileSync(file, 'utf8'))
    expect(kept).toEqual([
      expect.stringMatching(/Z client started\n.* an earlier experiment ran\n.*Z client Bearer \(redacted\)\n$/),
    ])
    expect(cli.read('sizes.xml').match(/<testsuite /g)).toHaveLength(2)
    expect(await inCluster('judge', 'sizes')).toMatchObject({ code: 1, stdout })
  })

  test('gives a reader of one namespace the last run of a schedule that was changed', { tags: 'full' }, async () => {
    const kubectl = (...args: string[]) =>
      promisify(execFile)(join(cluster.tier.binaries, 'kubectl'), [
        '--kubeconfig',
        cluster.tier.kubeconfig,
        '-n',
        namespace,
        ...args,
      ])
    const allow = async (kind: string) => {
      await kubectl('create', 'role', kind, '--verb=get,list', `--resource=${kind}`)
      await kubectl('create', 'rolebinding', kind, `--role=${kind}`, '--user=reader')
      await until(`the reader may get ${kind}`, { withinMs: 30_000 }, () =>
        kubectl('auth', 'can-i', 'get', kind, '--as=reader').catch(() => false),
      )
    }
    const kubeconfig = cli.file('reader.yaml', cluster.tier.kubeconfigOf('reader'))
    const asReader = (...args: string[]) => inCluster(...args, '--kubeconfig', kubeconfig)
    const apply = (seconds: number, suspend: boolean) => {
      const spec = `schedule: { cron: '0 0 29 2 *' }
  suspend: ${suspend}
  faults: [{ name: cut, duration: ${seconds}s, partition: { shape: halves } }]`
      return kubectl('apply', '-f', join(cli.folder, fileOf('leap', spec)))
    }
    const schedule = handle('leap')
    const first = handle('leap-1')
    await apply(10, false)
    const status = await schedule.becomes('Pending', 'Scheduled')
    expect(await asReader('report', 'leap')).toMatchObject(refusal(/cannot get resource "chaosexperiments"/))
    await allow('chaosexperiments')
    expect(await asReader('report', 'leap')).toMatchObject(refusal(/leap has no finished run .*next run at /))
    expect(await asReader('judge', 'laep')).toMatchObject(refusal(/there is no experiment laep .*did you mean leap/))

    // As if it had been in force for years, so that a run is due.
    const runs = { ...status.runs!, schedule: { ...status.runs!.schedule!, since: '2020-01-01T00:00:00Z' } }
    const metadata = { namespace, name: 'leap' }
    await cluster.writer.applyStatus(experiments, { metadata, status: { ...status, runs } }, never)
    await first.runner()
    await apply(20, true)
    expect(await asReader('judge', 'leap-1')).toMatchObject(refusal(/leap-1 has not ended/))
    expect((await first.stored())?.spec).toMatchObject({ abort: false, faults: [{ duration: '10s' }] })
    const record = recordOf('leap-1')
    await end(first, passed, record)
    await schedule.becomes('Pending', 'Suspended')

    expect(await asReader('report', 'leap')).toMatchObject(refusal(/leap-1 ended as Passed.*`get` configmaps/))
    await allow('configmaps')
    // The chart gives this to every user.
    const inSystem = (...args: string[]) => kubectl(...args, '-n', system)
    await inSystem('create', 'role', 'proxy', '--verb=get', '--resource=services/proxy')
    await inSystem('create', 'rolebinding', 'proxy', '--role=proxy', '--user=reader')
    await until('the reader may reach the store', { withinMs: 30_000 }, () =>
      inSystem('auth', 'can-i', 'get', 'services', '--subresource=proxy', '--as=reader').catch(() => false),
    )
    const report = await asReader('report', 'leap', '--record', 'leap.json')
    expect(report).toMatchObject({ code: 0, stdout: expect.stringContaining('leap-1 on net') })
    expect(report.stderr).toMatch(/last finished run of leap is leap-1/)
    expect(report.stdout).toMatch(/^Report +.*leap-1.*report\.html$/m)
    expect(readdirSync(cli.folder)).not.toContain('leap-1.html')
    expect(runRecordSchema.parse(JSON.parse(cli.read('leap.json')))).toEqual(runRecordSchema.parse(record))
    expect((await asReader('list', 'leap')).stdout).toMatch(
      /^leap-1 .* Passed +3 +6\.7s +█+\n\nheal time in 1 of 1 run: median 6\.7s.*\nleap: no run starts while/m,
    )
    expect(await callCommand(cli, 'chaos', 'judge', 'leap')).toMatchObject(refusal(/there is no file leap.*--context/))
    await schedule.remove()
    await first.until('the runs are deleted with their schedule', async () => !(await first.stored()))
    expect(await asReader('judge', 'leap')).toMatchObject({ code: 0, stdout: expect.stringContaining('leap-1 on net') })
  })

  test('aborts on Ctrl-C, waits for the heal and judges the record', async () => {
    const cut = handle('stopped')
    const run = start('run', fileOf('stopped'))
    await cut.placedRunner()
    await cut.say(inForce())
    await says(run, /fault cut/)
    run.child.kill('SIGTERM')
    await cut.until('its runner is asked to end', async () => (await cut.job())?.metadata.deletionTimestamp)
    expect((await cut.stored())?.spec).toMatchObject({ abort: true })
    expect(run.child.exitCode).toBeNull()
    const record = recordOf('stopped', { aborted: 'the runner was stopped' })
    await end(cut, { phase: 'Aborted', reason: 'Aborted', message: 'aborted' }, record)
    const { code, stdout, stderr } = await run.ended
    expect({ code, stdout, stderr }).toMatchObject({
      code: 2,
      stdout: expect.stringContaining('aborted: the runner was'),
    })
    expect(stderr).not.toContain('the worse result')
  })

  test('reports mistakes with their place before it creates anything', async () => {
    expect(
      await inCluster(
        'run',
        fileOf('odd', 'faults: [{ name: a, duration: 5s, select: { groups: [minors] }, pause: {} }]'),
      ),
    ).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/odd\.yaml:6.*minors.*\n?.*miners/),
    })
    expect(await handle('odd').stored()).toBeUndefined()
    const elsewhere = cli.file(
      'elsewhere.yaml',
      cli.read('odd.yaml').replace('testnet: net', 'testnet: nett').replace('minors', 'miners'),
    )
    expect(await inCluster('run', elsewhere)).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/there is no testnet nett .*did you mean net\?/),
    })
    const nightly = fileOf(
      'nightly',
      "schedule: { cron: '30 3 * * *' }\n  faults: [{ name: a, duration: 5s, pause: {} }]",
    )
    expect(await inCluster('run', nightly)).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/without an end.*--detach/),
    })
    expect(await inCluster('abort', 'nobody')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/there is no experiment nobody/),
    })
    expect(await callCommand(cli, 'chaos', 'run', 'odd.yaml', '--replace')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('--replace works only in a cluster'),
    })
  })

  test('lists running and finished experiments, and refuses a second one on the same testnet', async () => {
    const first = handle('first')
    expect(await inCluster('run', fileOf('first'), '-d')).toMatchObject({ code: 0 })
    await first.placedRunner()
    // The spec of a running experiment cannot change.
    const longer = fileOf('first', 'faults: [{ name: cut, duration: 20s, partition: { shape: halves } }]')
    expect(await inCluster('run', longer)).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/^✗ spec: .*is immutable except for `abort`/m),
    })
    const second = await inCluster('run', fileOf('second'))
    expect(second).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/Busy: first uses testnet net(.|\n)*--replace/),
    })
    const queued = start('run', fileOf('third', 'whenBusy: queue\n  faults: [{ name: a, duration: 5s, pause: {} }]'))
    await says(queued, /Pending: first uses testnet net/)
    queued.child.kill('SIGTERM')
    expect(await queued.ended).toMatchObject({
      code: 130,
      stderr: expect.stringContaining('third was aborted before it began'),
    })

    await first.say(inForce())
    const { stdout } = await inCluster('list')
    const [header, top, ...others] = stdout.trimEnd().split('\n')
    expect(header).toMatch(/^NAME +TESTNET +PHASE +REASON +HEAL +REORG +AGE$/)
    expect(top).toMatch(/^first +net +Injecting +FaultsInForce +- +- +\d+[sm]$/)
    expect(others).toEqual(
      expect.arrayContaining([expect.stringMatching(/^torn +net +Passed +Healed +6.7s +3 +\d+[sm]$/)]),
    )
    const rows = JSON.parse((await inCluster('list', '-o', 'json')).stdout) as { name: string }[]
    expect(rows.map(({ name }) => name)).toEqual([top, ...others].map(line => line!.split(' ')[0]))

    symlinkSync(resolve(import.meta.dirname, '../../bin/kubectl-trellis'), join(cli.folder, 'kubectl-trellis'))
    const { binaries, kubeconfig } = cluster.tier
    const env = { ...process.env, KUBECONFIG: kubeconfig, PATH: `${cli.folder}${delimiter}${process.env.PATH}` }
    const plugin = await promisify(execFile)(join(binaries, 'kubectl'), ['trellis', 'chaos', 'list', '-A'], { env })
    expect(plugin.stdout).toMatch(new RegExp(`^NAMESPACE .*\n${namespace} +first `))

    const abort = start('abort')
    await first.until('its runner is asked to end', async () => (await first.job())?.metadata.deletionTimestamp)
    await end(first, { phase: 'Aborted', reason: 'Aborted', message: 'aborted' })
    expect(await abort.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('first is aborted') })
    expect(await inCluster('abort', 'first')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('already ended: Aborted'),
    })
    const none = await callCommand({ ...cli, env: { TRELLIS_RUNS: 'none' } }, 'chaos', 'list')
    expect(none).toMatchObject({
      code: 0,
      stdout: '',
      stderr: expect.stringContaining('no experiment runs on this machine'),
    })
  })

  test.each([
    ['sound-turns.halves', '"liftedAt":1', 'Inconclusive', 2],
    ['commits-with-half.halves', '"phase":"done"', 'Failed', 1],
    ['sound-turns.halves', '"steady":true', 'Failed', 1],
  ])(
    'a real successor judges the journal of %s up to %s, without a store',
    { tags: 'full' },
    async (file, last, phase, code) => {
      const name = { namespace, name: `lost-${last.replace(/\W/g, '').toLowerCase()}` }
      const lost = handle(name.name)
      await lost.apply()
      const pod = await lost.placedRunner()
      const record = parseRunRecord(gunzipSync(readFileSync(`test/mutants/records/${file}.json.gz`)).toString())
      // A crash before the steady state must not be erased by a new beginning.
      const crash = { node: record.testnet.nodes[0]!.name, at: record.phases[2]!.at - 100, code: 1, reason: 'ended' }
      if (last.includes('steady')) record.exits = [crash]
      const lines = linesOf(entriesOf(record))
      const first = new JournalStorage(cluster.api, cluster.writer, (await lost.stored())!, 'first')
      await first.takeOver(never)
      lines
        .slice(
          0,
          lines.findIndex(line => line.includes(last)),
        )
        .forEach(first.begin())
      await first.flush(never)

      cli.file('adminToken', 'the-token-of-the-testnet')
      await runStored({
        api: cluster.api,
        name,
        uid: undefined,
        holder: 'second',
        secretFolder: cli.folder,
        log: new Log({ write: () => {} }),
        meters: new RunnerMeters({ namespace, experiment: name.name }),
        evidence: jobEvidence(undefined, async () => []),
        stop: never,
      })
      await lost.exit(pod, 0)
      const status = await lost.status()
      expect(status).toMatchObject({ phase, evidence: 'there is no store of results' })
      expect(JSON.stringify(status)).not.toMatch(/had no effect|could not be lifted/)
      expect(await inCluster('judge', name.name)).toMatchObject({ code })
    },
  )
})
