import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, test, vi } from 'vitest'
import { $ } from 'zx'
import { formatTraffic } from '../../api/cluster/status-texts.ts'
import { journalInto } from '../../chaos/journal/lines.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { OWN_IMAGE_ANNOTATION } from '../../operator/build/names.ts'
import { JournalStorage } from '../../operator/runner/reporting/journal-storage.ts'
import { statusAfter } from '../../operator/runner/reporting/outcome.ts'
import { type KubeObject, resource, resources } from '../../operator/runtime/resource.ts'
import { reorgsUpTo } from '../fixtures/chaos/record-changes.ts'
import { healthyRun } from '../fixtures/chaos/recorded-runs.ts'
import { never } from '../support/api-server.ts'
import { scrape } from '../support/metrics.ts'
import { type ServedNamespace, serveNamespace, startOperatorForTest } from '../support/served-namespace.ts'
import { type SimulatedCluster, sharedCluster } from '../support/simulated-cluster.ts'
import { ExperimentHandle } from '../support/simulated-runner.ts'
import { type TestOperator, testConfig, testRunner } from '../support/test-operator.ts'
import { smallSpec } from '../support/testnet-handle.ts'

const tier = inject('apiTier')
/** Only a bundle has the id of a build. */
const RUNNER = join(import.meta.dirname, '../../dist/runner.js')
let cluster: SimulatedCluster
beforeAll(async () => {
  if (tier.missing === undefined) cluster = await sharedCluster()
})
afterAll(() => cluster?.down())

/** A namespace whose operator runs experiments, with a testnet that is ready unless `testnet` is false. */
async function serve({
  testnet = true,
} = {}): Promise<ServedNamespace & { experiment(name: string): ExperimentHandle }> {
  const served = await serveNamespace(cluster, { runner: testRunner })
  const { net, namespace, operator } = served
  if (testnet) {
    await net.apply()
    await net.ready()
  }
  return { ...served, experiment: name => new ExperimentHandle(cluster, namespace, name, operator.tail) }
}

/** Reads metrics of the operator. Each call scrapes once and sums the series with these labels; 0 when there is none. */
function seen({ ports }: TestOperator, labels: Readonly<Record<string, string>>) {
  return async (name: string, more: Readonly<Record<string, string>> = {}): Promise<number> =>
    (await scrape(`http://127.0.0.1:${ports.health}`))(name, { ...labels, ...more })
}

const passed = {
  phase: 'Passed',
  reason: 'Healed',
  message: 'one head again after 6.7 s',
  healTime: '6.7s',
  deepestReorg: 3,
} as const

describe.skipIf(tier.missing !== undefined)('an experiment', () => {
  test('gets a plan and a Job, and ends with the status that its runner reports', async () => {
    const { experiment, namespace, operator, net } = await serve()
    const metric = seen(operator, { namespace, testnet: 'net' })
    // The operator's cache may be behind the API server.
    await vi.waitFor(async () => {
      expect(await metric('trellis_testnet_nodes', { state: 'ready' })).toBe(
        await metric('trellis_testnet_nodes', { state: 'desired' }),
      )
      expect(await metric('trellis_testnet_condition', { condition: 'Ready' })).toBe(1)
      expect(await metric('trellis_testnet_node_branch', { group: 'miners', node: 'miners-0' })).toBe(1)
    }, 30_000)
    const cut = experiment('cut')
    await cut.apply({ seed: 's1' })
    const { plan } = await cut.becomes('Pending', 'RunnerStarting')
    expect(plan).toMatchObject({
      seed: 's1',
      timetable: ['cut: partition on 3 nodes, from 0s until 10s'],
    })
    const pod = await cut.runner()
    expect(pod.spec?.serviceAccountName).toBe('cut--runner')
    expect(await cluster.get(resources.roleBindings, namespace, 'cut--runner')).toMatchObject({
      roleRef: { kind: 'ClusterRole', name: 'trellis-runner' },
      subjects: [{ kind: 'ServiceAccount', name: 'cut--runner', namespace }],
    })
    const now = new Date().toISOString()
    const faults = [{ name: 'cut', targets: 3, injected: 3, recovered: 0 }]
    const interval = { hasFault: true, sent: 20, included: 14, errors: 0, inclusion: { medianMs: 500, p99Ms: 900 } }
    const traffic = formatTraffic({ intervalMs: 2_000, intervals: [interval] })
    await cut.say({ phase: 'Injecting', reason: 'FaultsInForce', message: 'x', startedAt: now, faults, traffic })
    await cut.until('Complete says Injecting', async () =>
      (await cut.status()).conditions?.some(({ type, reason }) => type === 'Complete' && reason === 'Injecting'),
    )
    expect(await metric('trellis_experiment_active', { experiment: 'cut', phase: 'Injecting' })).toBe(1)
    expect(await metric('trellis_experiment_faults_active', { experiment: 'cut' })).toBe(1)
    expect(await metric('trellis_experiment_transaction_rate', { state: 'included' })).toBe(7)
    expect(await metric('trellis_experiment_transaction_wait_seconds', { percentile: 'p99' })).toBe(0.9)
    // Ten seconds of cut, the wait for the heal and what follows it; not what a runner may need to start.
    const leftSeconds = (await metric('trellis_experiment_end_timestamp_seconds'))! - Date.parse(now) / 1_000
    expect(leftSeconds).toBeGreaterThan(10)
    expect(leftSeconds).toBeLessThan(Date.parse(plan!.endsBy) / 1_000 - Date.parse(now) / 1_000 - 180)
    expect(await metric('trellis_experiments_total')).toBe(0)
    await cut.say({ ...passed, startedAt: now, endedAt: new Date().toISOString() })
    await cut.exit(pod, 0)
    const over = await cut.until('Passed is True', async () => {
      const status = await cut.status()
      return status.conditions?.some(({ type, status }) => type === 'Passed' && status === 'True') && status
    })
    expect(over).toMatchObject(passed)
    expect(over.plan).toEqual({ ...plan, testnet: undefined })
    for (const resource of [resources.jobs, resources.serviceAccounts, resources.roleBindings] as const)
      expect((await cluster.get(resource, namespace, 'cut--runner'))?.metadata.ownerReferences?.[0]?.name).toBe('cut')
    expect(await metric('trellis_experiment_active')).toBe(0)
    // The operator counts it after the write of the status.
    const counted = () => metric('trellis_experiments_total', { verdict: 'passed' })
    await cut.until('it is counted', async () => (await counted()) === 1)
    expect(await metric('trellis_experiment_heal_seconds_sum')).toBe(6.7)
    expect(await metric('trellis_experiment_heal_seconds_count')).toBe(1)
    await cut.say({ ...passed, startedAt: now, endedAt: new Date(Date.now() - 60_000).toISOString(), record: 'cut-1' })
    for (const resource of [
      resources.jobs,
      resources.serviceAccounts,
      resources.roleBindings,
      resources.networkPolicies,
    ])
      await cut.until(
        `its ${resource.kind} is deleted`,
        async () => !(await cluster.get<KubeObject>(resource, namespace, 'cut--runner')),
      )
    await net.remove()
    await cut.until('its series are gone', async () => (await metric('trellis_testnet_nodes')) === 0)
  })

  test('that has failed after three faults fits two screens of kubectl describe', async () => {
    const { experiment, namespace } = await serve()
    const run = experiment('described')
    const faults = [
      { name: 'cut', duration: '10s', partition: { shape: 'halves' } },
      { name: 'slow', at: '10s', duration: '10s', latency: { delay: '200ms' } },
      { name: 'kill', at: '20s', duration: '5s', select: { count: 1 }, kill: {} },
    ]
    await run.apply({ faults })
    await run.becomes('Pending', 'RunnerStarting')
    const record = healthyRun()
    reorgsUpTo(0)(record)
    const interval = { hasFault: true, sent: 20, included: 14, errors: 0, inclusion: { medianMs: 500, p99Ms: 900 } }
    const traffic = { intervalMs: 2_000, intervals: Array(40).fill(interval) }
    const ended = { at: Date.now(), aborted: false, testnetGone: false, notes: [], traffic }
    await run.say(statusAfter({ record, verdict: judge(record) }, ended))
    const { binaries, kubeconfig } = cluster.tier
    const text = await run.until('its end is an event', async () => {
      const { stdout } =
        await $`${binaries}/kubectl --kubeconfig ${kubeconfig} -n ${namespace} describe chaos described`
      return /Warning +ExpectationsNotMet/.test(stdout) && stdout
    })
    expect(text).toContain('failed: Your limits')
    // A real runner adds two events for each fault.
    expect(text.trimEnd().split('\n').length + 2 * faults.length, text).toBeLessThanOrEqual(110)
  })

  test('waits for its testnet until steadyState.within has passed', async () => {
    const { experiment, net } = await serve({ testnet: false })
    const late = experiment('late')
    await late.apply({ steadyState: { within: '8s' } })
    await late.becomes('Pending', 'TestnetNotFound')
    const { message, conditions } = await late.becomes('Inconclusive', 'NoSteadyState')
    expect(message).toContain('there is no Testnet net in this namespace; gave up after 8s')
    expect(conditions?.find(({ type }) => type === 'Accepted')).toMatchObject({ status: 'False' })
    const patient = experiment('patient')
    await patient.apply()
    await patient.becomes('Pending', 'TestnetNotFound')
    await net.apply()
    await patient.becomes('Pending', 'RunnerStarting', 60_000)
  })

  test('that does not fit its testnet says why at once', async () => {
    const { experiment } = await serve()
    const wrong = experiment('wrong')
    const select = { groups: ['minerz'] }
    await wrong.apply({ faults: [{ name: 'cut', duration: '10s', partition: { shape: 'halves' }, select }] })
    const { message } = await wrong.becomes('Inconclusive', 'Invalid')
    expect(message).toContain('did you mean `miners`')
    expect(await wrong.job()).toBeUndefined()
  })

  test('is refused by a real runner if the nodes are of another build', { tags: 'full' }, async ({ signal }) => {
    const { experiment, namespace } = await serve()
    const cut = experiment('cut')
    await cut.apply()
    await cut.becomes('Pending', 'RunnerStarting')
    await using secret = await mkdtempDisposable(join(tmpdir(), 'trellis-runner-'))
    await writeFile(join(secret.path, 'adminToken'), 'the-token-of-the-testnet')
    const env = { ...process.env, KUBECONFIG: cluster.tier.kubeconfig }
    const args = ['--namespace', namespace, '--experiment', 'cut', '--secret', secret.path]
    await $({ env, signal, quiet: true })`exec ${process.execPath} ${RUNNER} ${args}`
    const { message } = await cut.becomes('Inconclusive', 'Unsupported')
    // Simulated nodes report no build.
    expect(message).toMatch(/another build of Trellis \(unknown\) than the operator's \(\w+\) runs in .*miners-0/)
    expect(message).toContain(`kubectl -n ${namespace} delete pods -l trellis.dev/testnet=net,`)
  })

  test('is refused or queued while another uses the testnet, depending on whenBusy', async () => {
    const { experiment } = await serve()
    const [first, second, third] = ['first', 'second', 'third'].map(experiment) as [
      ExperimentHandle,
      ExperimentHandle,
      ExperimentHandle,
    ]
    await first.apply()
    const pod = await first.runner()
    await second.apply({ whenBusy: 'queue' })
    await third.apply()
    expect((await second.becomes('Pending', 'Queued')).message).toContain('first uses testnet net')
    await third.becomes('Inconclusive', 'Busy')
    expect(await second.job()).toBeUndefined()
    await first.say({ ...passed, endedAt: new Date().toISOString() })
    await first.exit(pod, 0)
    await second.runner()
  })

  test('that is aborted ends when its runner is gone', async () => {
    const { experiment } = await serve()
    const cut = experiment('cut')
    await cut.apply()
    await cut.runner()
    await cut.say({ phase: 'Injecting', reason: 'FaultsInForce', message: 'x' })
    await cut.patch({ abort: true })
    await cut.becomes('Aborted')
    expect(await cut.job()).toBeUndefined()
    expect(await cut.pods()).toEqual([])
    const early = experiment('early')
    await early.apply({ abort: true })
    expect((await early.becomes('Aborted')).message).toBe('aborted before it began')
  })

  test('is deleted with all its objects, and a new one of the same name starts afresh', async () => {
    const { experiment, namespace } = await serve()
    const cut = experiment('cut')
    await cut.apply()
    const before = (await cut.runner()).metadata.uid
    await cut.remove()
    await cut.apply()
    const after = await cut.until('another runner', async () => {
      const pods = await cut.pods()
      return pods.length === 1 && pods[0]!.metadata.uid !== before && pods[0]
    })
    const owner = (await cut.stored())?.metadata.uid
    const account = await cut.until('a service account of its own', async () => {
      const found = await cluster.get(resources.serviceAccounts, namespace, 'cut--runner')
      return found?.metadata.ownerReferences?.[0]?.uid === owner && found
    })
    expect(account.metadata.name).toBe(after.spec?.serviceAccountName)
    await cut.remove()
    await cut.until('nothing is left', async () => {
      const kinds = [resources.jobs, resources.pods, resources.serviceAccounts, resources.roleBindings] as const
      const left = (await Promise.all(kinds.map(kind => cluster.list<KubeObject>(kind, namespace)))).flat()
      return left.every(({ metadata }) => metadata.labels?.['trellis.dev/experiment'] === undefined)
    })
  })

  test('gets a new runner when one dies, and is inconclusive with the last log line when all die', async () => {
    const { experiment } = await serve()
    const cut = experiment('cut')
    await cut.apply()
    const first = await cut.runner()
    await cut.exit(first, 137, 'killed\n')
    const second = await cut.runner()
    expect(second.metadata.uid).not.toBe(first.metadata.uid)
    expect(second.metadata.ownerReferences, 'of the same Job').toEqual(first.metadata.ownerReferences)
    await cluster.patch(
      resources.jobs,
      { namespace: cut.namespace, name: 'cut--runner' },
      { spec: { backoffLimit: 1 } },
    )
    await cut.exit(second, 1, '{"level":"error"}\nboiler burst\n')
    const { message } = await cut.becomes('Inconclusive', 'RunnerFailed', 60_000)
    expect(message).toContain('its last log line: boiler burst')
  })

  test.each([
    ['proves a failure', reorgsUpTo(0), 'Failed', 'ExpectationsNotMet', /5 blocks.*; the runner ended without a/],
    ['proves nothing', () => {}, 'Inconclusive', 'RunnerSilent', /no report or logs were kept$/],
    ['is damaged', (run: object) => Object.assign(run, { phases: 1 }), 'Inconclusive', 'RunnerSilent', /line 1 of/],
  ] as const)('that no runner finishes is judged by a journal that %s', async (_, change, phase, reason, message) => {
    const cut = (await serve()).experiment('cut')
    await cut.apply()
    const pod = await cut.runner()
    const record = healthyRun()
    change(record)
    const storage = new JournalStorage(cluster.api, cluster.writer, (await cut.stored())!, 'first')
    await storage.takeOver(never)
    journalInto(storage.begin()).append({ kind: 'run', record })
    await storage.flush(never)
    await cut.exit(pod, 0)
    const status = await cut.becomes(phase, reason, 60_000)
    expect(status.message).toMatch(message)
    expect(status.cause).toEqual(phase === 'Failed' ? { finding: 'limits', kind: 'promise' } : undefined)
  })

  test('continues under a new operator and keeps the image of its runner', async () => {
    const { experiment, operator, net, namespace, proxy } = await serve()
    const cut = experiment('cut')
    await cut.apply()
    const pod = await cut.runner()
    await cut.say({ phase: 'Injecting', reason: 'FaultsInForce', message: 'x' })
    const before = await cut.job()
    await operator.stop()
    const next = await startOperatorForTest(
      proxy.kubeconfig,
      testConfig(namespace, { runner: { ...testRunner, image: 'operator:2' } }),
    )
    await net.until('the next one leads', async () => next.lines.some(line => line.includes('"leading"')))
    await cut.say({ ...passed, endedAt: new Date().toISOString() })
    await cut.exit(pod, 0)
    await cut.until('it is complete', async () =>
      (await cut.status()).conditions?.some(({ type, status }) => type === 'Passed' && status === 'True'),
    )
    expect((await cut.job())?.metadata.uid).toBe(before?.metadata.uid)
    expect((await cut.job())?.spec?.template.spec?.containers[0]?.image).toBe('operator:1')
  })

  test('keeps its testnet unchanged until it is over, also under a new operator with another image', async () => {
    const { experiment, operator, net, namespace, proxy } = await serve()
    const cut = experiment('cut')
    await cut.apply()
    const pod = await cut.runner()
    await cut.say({ phase: 'Injecting', reason: 'FaultsInForce', message: 'x' })
    const before = await net.pods()
    const [boot, miners] = smallSpec.groups
    await net.patch({ groups: [boot, { ...miners, count: 4 }] })
    await net.says('Ready', /^ExperimentRunning: 4 instead of 2 nodes in group miners: waits until experiment cut/)
    await operator.stop()
    const nodes = { ...testConfig(namespace).nodes, image: 'node:2' }
    await startOperatorForTest(proxy.kubeconfig, testConfig(namespace, { runner: testRunner, nodes }))
    await net.says('Ready', /^ExperimentRunning: 4 instead.*, new image or settings of the operator: waits/, 60_000)
    const uids = (pods: readonly KubeObject[]) => pods.map(({ metadata }) => metadata.uid)
    expect(uids(await net.pods())).toEqual(uids(before))
    await cut.say({ ...passed, endedAt: new Date().toISOString() })
    await cut.exit(pod, 0)
    await net.ready(60_000)
    expect(await net.images()).toEqual(Array(5).fill('node:2'))
  })

  test('that repeats makes runs one after the other, each with its own seed, and sums them up', async () => {
    const { experiment } = await serve()
    const many = experiment('many')
    await many.apply({ repeat: 2, keep: 1, seed: 's' })
    for (const [run, phase] of [
      ['many-1', 'Passed'],
      ['many-2', 'Failed'],
    ] as const) {
      const each = experiment(run)
      const pod = await each.runner()
      expect((await each.status()).plan?.seed).toBe(`s/${run.slice(-1)}`)
      await each.say({ ...passed, phase, endedAt: new Date().toISOString() })
      await each.exit(pod, 0)
    }
    const { message, runs } = await many.becomes('Failed', 'RunsFailed')
    expect(message).toBe('1 of 2 runs passed, 1 failed')
    expect(runs).toMatchObject({ made: 2, passed: 1, failed: 1 })
    expect(await experiment('many-1').stored()).toBeUndefined()
    expect(await experiment('many-2').stored()).toBeDefined()
  })

  test('leaves no pod with the image of a fault whose runner is gone', async () => {
    const { net, namespace } = await serve()
    const [pod] = await net.pods()
    const { name } = pod!.metadata
    const [node, ...others] = pod!.spec!.containers
    const image = node!.image!
    await cluster.patch(
      resources.pods,
      { namespace, name },
      {
        metadata: { annotations: { [OWN_IMAGE_ANNOTATION]: image } },
        spec: { containers: [{ ...node, image: 'another:1' }, ...others] },
      },
    )
    await net.until('it has its own image again', async () => (await net.images())[0] === image)
  })

  test('reports that a quota refuses its runner, and starts when the quota allows it', async () => {
    const { experiment, namespace } = await serve()
    const quota = (jobs: string) => ({
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name: 'few', namespace },
      spec: { hard: { 'count/jobs.batch': jobs } },
    })
    const quotas = resource<KubeObject>('v1', 'ResourceQuota', 'resourcequotas')
    await cluster.writer.apply(quotas, quota('0'), never)
    const cut = experiment('cut')
    await cut.until('the quota is counted', async () => {
      const { status } = ((await cluster.get(quotas, namespace, 'few')) ?? {}) as { status?: { hard?: object } }
      return status?.hard !== undefined
    })
    await cut.apply()
    expect((await cut.becomes('Pending', 'RunnerRefused')).message).toContain('exceeded quota')
    await cluster.writer.apply(quotas, quota('9'), never)
    await cut.runner()
  })
})
