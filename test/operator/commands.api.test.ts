// What the pods of steps and checks may do (security.api.test.ts has who may write them): the chart's policy and roles on a real API server, with the operator
// and the runner under their own permissions. The test plays the kubelet of these pods.
// @module-tag full
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { testnetDocument } from '../../api/testnet/testnet.ts'
import { enforcedSince } from '../../operator/chaos/command-policy.ts'
import { experiments } from '../../operator/chaos/stored-experiment.ts'
import { CommandPods } from '../../operator/runner/commands/command-pods.ts'
import { collectionPath, objectPath, resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import { checkStored, testnets } from '../../operator/testnet/stored-testnet.ts'
import { applyObject, grant } from '../chart/apply.ts'
import { type ChartObject, objectsOf, render } from '../chart/chart.ts'
import { until } from '../cluster/until.ts'
import { alwaysLeader, apiOf, never } from '../support/api-server.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'
import { ExperimentHandle } from '../support/simulated-runner.ts'
import { startTestOperator, type TestOperator, testConfig, testRunner } from '../support/test-operator.ts'
import { testTool } from '../support/test-tools.ts'
import { TestnetHandle } from '../support/testnet-handle.ts'

const helm = await testTool('Helm 4')
const POLICY = 'trellis-commands'
const OPERATOR = 'system:serviceaccount:trellis-system:trellis-operator'
const namespace = 'lab'
const runnerOf = (experiment: string): string => `system:serviceaccount:${namespace}:${experiment}--runner`
const rule = (group: string, kind: string, ...verbs: string[]) => ({ apiGroups: [group], resources: [kind], verbs })
const pods = rule('', 'pods', 'create')
const secrets = rule('', 'secrets', 'get')
/** All of them may do anything with experiments. */
const users = { nobody: [], author: [pods, secrets] }

const command = { command: ['sh', '-c', 'echo $$'], image: 'tools:1' }
const cut = { name: 'cut', duration: '10s', partition: { shape: 'halves' } }
const withStep = { faults: [{ name: 'deploy', run: command }] }
const withCheck = { faults: [cut], checks: [{ name: 'mine', ...command }] }
const schedule = { cron: '0 0 1 1 *' }
const REFUSED = /runs your own program or request/

describe.skipIf(inject('apiTier').missing !== undefined || 'missing' in helm)('steps and checks in a cluster', () => {
  let cluster: SimulatedCluster
  let operator: TestOperator
  let policy: ChartObject[]

  function handle(name: string): ExperimentHandle {
    const experiment = new ExperimentHandle(cluster, namespace, name, operator.tail)
    cluster.kubelet.hold = ({ metadata }) => metadata.labels?.['app.kubernetes.io/name'] !== 'trellis-node'
    return experiment
  }

  async function as<T>(user: string, act: (api: ReturnType<typeof apiOf>) => Promise<T>): Promise<T> {
    const api = apiOf(cluster.tier.kubeconfigOf(user))
    return await act(api).finally(() => api.close())
  }
  const create = (user: string, name: string, spec: object, query = {}) => {
    const { apiVersion, kind } = experiments
    const body = { apiVersion, kind, metadata: { name }, spec: { testnet: 'net', ...spec } }
    const path = collectionPath(experiments, namespace)
    return as(user, api => api.send({ method: 'POST', path, query, body, signal: never }))
  }
  const tryOut = (user: string, spec: object) => create(user, 'tried', spec, { dryRun: 'All' })
  const change = (user: string, name: string, body: object) => {
    const request = { path: objectPath(experiments, { namespace, name }), contentType: 'application/merge-patch+json' }
    return as(user, api => api.send({ method: 'PATCH', ...request, body, signal: never }))
  }
  const apply = (object: ChartObject) => applyObject(cluster, object)

  beforeAll(async () => {
    const names = [...Object.keys(users), OPERATOR, runnerOf('allowed'), runnerOf('plain')]
    cluster = await simulatedCluster({ users: names.map(name => ({ name })) })
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
    for (const name of [namespace, 'trellis-system'])
      await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } })
    const chart = objectsOf(await render('program' in helm ? helm.program : '', []))
    policy = chart.filter(({ kind }) => kind.startsWith('ValidatingAdmissionPolicy'))
    for (const object of chart.filter(({ kind }) => kind.includes('Role'))) await apply(object)
    for (const [name, rules] of Object.entries(users))
      await grant(cluster, namespace, name, [rule('trellis.dev', '*', '*'), ...rules])
    const config = testConfig(namespace, { namespace: 'trellis-system', runner: { ...testRunner, commands: POLICY } })
    operator = await startTestOperator(cluster.tier.kubeconfigOf(OPERATOR), config)
    const net = new TestnetHandle(cluster, namespace, 'net', operator.tail)
    await net.apply({
      groups: [
        { name: 'boot', role: 'bootstrap' },
        { name: 'miners', role: 'miner', count: 2 },
      ],
    })
    await net.ready()
  }, 180_000)
  afterAll(async () => {
    await operator?.stop()
    await cluster?.down()
  })

  test('do not run without the policy, nor when they were written before it', async () => {
    await create('nobody', 'unchecked', withStep)
    expect((await handle('unchecked').becomes('Inconclusive', 'CommandsForbidden')).message).toContain('rbac.commands')
    await create('nobody', 'sleeper', { ...withCheck, schedule: { cron: '* * * * *' } })
    await handle('sleeper').becomes('Pending', 'Invalid')

    for (const object of policy) await apply(object)
    const since = (await enforcedSince(cluster.api, POLICY, never))!
    await until('the policy counts as enforced', { withinMs: 30_000 }, async () => Date.now() >= since)
    await change('nobody', 'sleeper', { metadata: { labels: { wake: 'up' } } })
    const sleeper = handle('sleeper')
    await sleeper.until('it is refused', async () => (await sleeper.status()).message?.includes('created before'))
    await sleeper.remove()

    // A forged status gets no runner.
    const forged = handle('unchecked')
    const plan = { seed: 's', endsBy: new Date(Date.now() + 600_000).toISOString(), timetable: [] }
    await forged.say({ phase: 'Pending', plan })
    await forged.becomes('Inconclusive', 'CommandsForbidden')
    expect(await forged.job()).toBeUndefined()
    await forged.remove()
  })

  test('need an image', async () => {
    await expect(tryOut('author', { faults: [{ name: 'a', run: { command: ['true'] } }] })).rejects.toThrow(
      /name the image/,
    )
  })

  test('of a schedule may be stopped by other users, but not added, changed or resumed', async () => {
    await create('nobody', 'harmless', { faults: [cut], schedule })
    await expect(change('nobody', 'harmless', { spec: withStep })).rejects.toThrow(REFUSED)
    await create('author', 'nightly', { ...withStep, schedule })
    const other = { faults: [{ name: 'deploy', run: { ...command, image: 'mine:1' } }] }
    const variations = { 'faults.deploy.run.image': ['mine:1'] }
    for (const spec of [other, { ...other, suspend: true }, { variations }, { schedule: { cron: '* * * * *' } }])
      await expect(change('nobody', 'nightly', { spec })).rejects.toThrow(REFUSED)
    await change('nobody', 'nightly', { spec: { suspend: true } })
    for (const suspend of [false, null])
      await expect(change('nobody', 'nightly', { spec: { suspend } })).rejects.toThrow(REFUSED)
    await change('nobody', 'nightly', { spec: { abort: true } })
  })

  test('of a series are handed to its runs by the operator', async () => {
    await create('author', 'twice', { ...withStep, repeat: 2, whenBusy: 'queue' })
    await handle('twice-1').runner()
    expect(await cluster.get(resources.roleBindings, namespace, 'twice-1--commands')).toBeDefined()
    await handle('twice').remove()
  })

  async function commandsOf(experiment: string, spec: object, stop = never) {
    const stored = handle(experiment)
    if (!(await stored.stored())) await create('author', experiment, { ...spec, whenBusy: 'queue' })
    const { metadata: runner } = await stored.runner()
    const api = apiOf(cluster.tier.kubeconfigOf(runnerOf(experiment)))
    onTestFinished(() => api.close())
    const testnet = testnetDocument(checkStored((await cluster.get(testnets, namespace, 'net'))!).valid!)
    const writer = new Writer(api, alwaysLeader)
    return new CommandPods({
      api,
      writer,
      testnet,
      runner,
      experiment,
      stop,
      endsBy: Date.now() + 600_000,
      signal: never,
    })
  }
  const podOf = async (image: string) =>
    (await cluster.list(resources.pods, namespace)).find(({ spec }) => spec?.containers[0]?.image === image)
  const created = (image: string) => handle('allowed').until(`the pod of ${image}`, () => podOf(image))

  test('cannot be started by the runner of an experiment that has none', async () => {
    const commands = await commandsOf('plain', { faults: [cut] })
    await expect(commands.shared('tools:1')).rejects.toThrow(/forbidden/i)
    await handle('plain').remove()
  })

  test('run in a restricted pod without a token, a key in its spec or the labels of the runner', async () => {
    const commands = await commandsOf('allowed', withStep)
    const started = commands.shared('tools:1').catch(String)
    const pod = await created('tools:1')
    expect(pod.metadata.labels).toEqual({
      'app.kubernetes.io/name': 'trellis-command',
      'app.kubernetes.io/instance': 'experiment_allowed',
      'app.kubernetes.io/managed-by': 'trellis-operator',
      'app.kubernetes.io/part-of': 'trellis',
    })
    expect(pod.spec).toMatchObject({
      automountServiceAccountToken: false,
      volumes: [{ emptyDir: {} }, { emptyDir: {} }],
      containers: [{ env: [{ name: 'HOME' }] }],
    })
    expect(pod.spec!.serviceAccountName).toBeUndefined()
    expect(JSON.stringify(pod.spec)).not.toMatch(/secret(Key)?Ref/)

    const state = { waiting: { reason: 'ImagePullBackOff' } }
    const containerStatuses = [{ name: 'command', image: 'tools:1', imageID: '', ready: false, restartCount: 0, state }]
    await cluster.api.send({
      method: 'PATCH',
      path: objectPath(resources.pods, pod.metadata, 'status'),
      contentType: 'application/merge-patch+json',
      body: { status: { containerStatuses } },
      signal: never,
    })
    expect(await started).toContain('ImagePullBackOff')
    await commands.close()
    expect(await podOf('tools:1')).toBeUndefined()
  })

  test('end with an abort, and with the pod of their runner', async () => {
    const stop = new AbortController()
    const commands = await commandsOf('allowed', withStep, stop.signal)
    const aborted = commands.shared('tools:2').catch(String)
    await created('tools:2')
    stop.abort()
    expect(await aborted).toContain('aborted')

    const lost = (await commandsOf('allowed', withStep)).own('workload', 'tools:3').catch(String)
    await created('tools:3')
    await handle('allowed').leave(await handle('allowed').runner())
    expect(await lost).toMatch(/not found|deleted/)
  })
})
