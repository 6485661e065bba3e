// Testnets that select pods, against a real API server and with real observer processes. The selected pods serve a small JSON API.
// @module-tag full
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { ATTACH_ALLOWED, ATTACH_LABEL } from '../../api/cluster/pod-members.ts'
import { VERSION_ANNOTATION } from '../../chaos/experiment/schema.ts'
import { listen } from '../../foundation/net/http-listener.ts'
import { ports, TESTNET_LABEL } from '../../operator/build/names.ts'
import { experiments } from '../../operator/chaos/stored-experiment.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import { callCommand } from '../local/call-command.ts'
import { never } from '../support/api-server.ts'
import { serveNamespace } from '../support/served-namespace.ts'
import { type SimulatedCluster, sharedCluster } from '../support/simulated-cluster.ts'
import { ExperimentHandle } from '../support/simulated-runner.ts'
import { testRunner } from '../support/test-operator.ts'
import { TestnetHandle } from '../support/testnet-handle.ts'

const tier = inject('apiTier')
const SIDECAR = join(import.meta.dirname, '../../dist/sidecar.js')
const PORT = 18_545
const WITHIN_MS = 60_000
const labels = { app: 'chain' }
const api = { head: { get: '/blocks/latest', finalized: 'height' }, block: { get: '/blocks/{height}' } }
const group = { name: 'all', role: 'validator', pods: { labels, port: PORT }, client: { exec: { api } } }
const chain = {
  protocol: 'exec',
  blockInterval: '500ms',
  promises: { finality: 'instant', acceptGaps: ['durability'] },
}
const specWith = (more: object = {}) => ({ chain, groups: [{ ...group, ...more }] })
/** A liveness probe with the default times allows only the first. */
const freezes = [
  { name: 'brief', duration: '20s', select: { names: ['a'] }, pause: {} },
  { name: 'down', duration: '40s', select: { names: ['b'] }, kill: {} },
]

let cluster: SimulatedCluster
beforeAll(async () => {
  if (tier.missing === undefined) cluster = await sharedCluster()
})
afterAll(() => cluster?.down())

/** With an `agentPort`, the operator takes the cluster to have net agents, without which it refuses a partition. */
async function serve(agents: { agentPort?: number } = {}) {
  const served = await serveNamespace(cluster, { runner: { ...testRunner, ...agents } })
  const { namespace } = served
  const folder = mkdtempSync(join(tmpdir(), 'trellis-pods-'))
  const ended = new AbortController()
  const began = Date.now()
  onTestFinished(() => {
    ended.abort()
    rmSync(folder, { recursive: true })
  })
  /** The number of requests at each address. A server outlives its pod, like another pod that gets the address. */
  const requests = new Map<string, number>()
  const serveBlocks = (host: string) =>
    listen(
      ({ url }, response) => {
        requests.set(host, (requests.get(host) ?? 0) + 1)
        const height = Number(/\d+$/.exec(url!)?.[0] ?? 1 + Math.floor((Date.now() - began) / 500))
        response.end(
          JSON.stringify({ height, hash: `b${height}`, parent: `b${height - 1}`, time: began + (height - 1) * 500 }),
        )
      },
      { host, port: PORT, signal: ended.signal },
    )
  cluster.kubelet.serve = async ({ metadata }, host) => {
    if (!metadata.labels?.[TESTNET_LABEL]) return void (await serveBlocks(host))
    const { data } = (await cluster.get(resources.secrets, namespace, 'net--testnet'))!
    writeFileSync(join(folder, host), Buffer.from(data!.adminToken!, 'base64'))
    const args = [SIDECAR, '--observe', join(folder, host), `${ports.http}`, `${ports.admin}`, host]
    spawn(process.execPath, args, { stdio: 'inherit', signal: ended.signal }).on('error', () => {})
  }
  const spec = { containers: [{ name: 'client', image: 'client:1', livenessProbe: { httpGet: { port: PORT } } }] }
  const file = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' }, spec: specWith() }
  writeFileSync(join(folder, 'net.yaml'), JSON.stringify(file))
  const long = {
    ...file,
    kind: 'ChaosExperiment',
    metadata: { name: 'long' },
    spec: { testnet: 'net', faults: freezes },
  }
  writeFileSync(join(folder, 'long.yaml'), JSON.stringify(long))
  return {
    ...served,
    requests,
    addPod: (name: string, at = namespace) =>
      cluster.writer.create(
        resources.pods,
        { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: at, labels }, spec },
        never,
      ),
    addressOf: async (name: string) => (await cluster.get(resources.pods, namespace, name))?.status?.podIP ?? '',
    optIn: (value: string | null) =>
      cluster.patch(resources.namespaces, { name: namespace }, { metadata: { labels: { [ATTACH_LABEL]: value } } }),
    trellis: (...words: string[]) =>
      callCommand({ folder, home: folder }, ...words, '--kubeconfig', cluster.tier.kubeconfig, '-n', namespace),
  }
}

describe.skipIf(tier.missing !== undefined)('a Testnet that selects pods', { timeout: 5 * WITHIN_MS }, () => {
  test('waits for the opt-in and its pods, follows them, keeps its nodes in a run, and only detaches', async () => {
    const { net, namespace, operator, requests, addPod, addressOf, optIn, trellis } = await serve()
    const names = async () => (await net.status()).members?.map(({ name }) => name).join()
    await addPod('elsewhere', await cluster.namespace())
    expect((await trellis('up', 'net.yaml')).stderr).toContain('spec.groups[0].pods selects no pod')
    await addPod('a')
    expect((await trellis('up', 'net.yaml')).stderr).toContain(`kubectl label namespace ${namespace}`)
    // The gate of a release is applied together with its Testnet, and may name a pod that comes later.
    const gate = new ExperimentHandle(cluster, namespace, 'gate', operator.tail)
    await net.apply(specWith({ count: 2 }))
    await gate.apply({ faults: [{ name: 'a', duration: '10s', select: { names: ['b'] }, kill: { how: 'pod' } }] })
    await net.says('Ready', /^NotOptedIn: /)
    expect(await net.objects()).toEqual([])
    await optIn(ATTACH_ALLOWED)
    await net.says('Ready', /^PodsMissing: .* 1 pod, but `count` is 2/)
    await addPod('b')
    await net.ready(WITHIN_MS)
    await gate.becomes('Pending', 'RunnerStarting')
    const plan = await trellis('plan', 'net.yaml', '-o', 'json')
    expect(JSON.parse(plan.stdout).nodes).toMatchObject([{ name: 'a' }, { name: 'b' }])
    const long = new ExperimentHandle(cluster, namespace, 'long', operator.tail)
    await long.apply({ faults: freezes })
    const { message } = await long.becomes('Inconclusive', 'Unsupported')
    const refused = await trellis('plan', 'long.yaml')
    for (const text of [message, refused.stdout + refused.stderr]) {
      expect(text?.replace(/\s+/g, ' ')).toContain('freezes b, and its liveness probe can end a freeze after 20 s')
      expect(text).not.toContain('freezes a')
    }
    expect((await trellis('restart', 'net', 'a')).stderr).toContain('did not start')
    const second = new TestnetHandle(cluster, namespace, 'second', operator.tail)
    await second.apply(specWith())
    await second.says('Ready', /^WrongSelection: pod a is already a node of Testnet net/)
    expect(await second.objects()).toEqual([])
    await second.remove()
    const untouched = await cluster.get(resources.pods, namespace, 'a')

    await addPod('c')
    const old = await addressOf('b')
    await cluster.writer.delete(resources.pods, { namespace, name: 'b' }, {}, never)
    await net.until('b is gone', async () => !(await addressOf('b')))
    await net.says('Ready', /pod b does not run/)
    await addPod('b')
    await net.until('the new b is read', async () => requests.get(await addressOf('b')))
    const count = requests.get(old)
    await net.ready(WITHIN_MS)
    expect(await names()).toBe('a,b')
    await gate.remove()
    await net.until('c has joined', async () => requests.get(await addressOf('c')), WITHIN_MS)
    expect(requests.get(old)).toBe(count)

    await net.patch({ suspend: true })
    await net.until('no observer is left', async () => (await net.pods()).length === 0)
    await optIn(null)
    await net.until('nothing is left', async () => (await net.objects()).length === 0)
    expect((await trellis('down', 'net')).stdout).toContain('is detached')
    expect(await cluster.get(resources.pods, namespace, 'a')).toEqual(untouched)
  })

  test('holds a gate until their controller has updated the pods, and gets the runs of a schedule', async () => {
    const { net, namespace, operator, optIn } = await serve({ agentPort: 7_075 })
    const handle = (name: string) => new ExperimentHandle(cluster, namespace, name, operator.tail)
    const gate = handle('gate')
    const schedule = handle('leap')
    const template = (image: string) => ({ metadata: { labels }, spec: { containers: [{ name: 'client', image }] } })
    const metadata = { namespace, name: 'theirs' }
    const fixed = { serviceName: 'theirs', selector: { matchLabels: labels }, updateStrategy: { type: 'OnDelete' } }
    const spec = { ...fixed, replicas: 2, template: template('client:1') }
    const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec }
    await Promise.all([cluster.writer.create(resources.statefulSets, set, never), optIn(ATTACH_ALLOWED)])
    await net.apply(specWith({ count: 2 }))
    await cluster.patch(testnets, net, { metadata: { annotations: { [VERSION_ANNOTATION]: 'same' } } })
    await net.ready(WITHIN_MS)

    await cluster.patch(resources.statefulSets, metadata, { spec: { template: template('client:2') } })
    await gate.apply({ testnetVersion: 'same' })
    expect((await gate.becomes('Pending')).message).toBe('StatefulSet theirs has not updated all of its pods')
    for (const name of ['theirs-0', 'theirs-1'])
      await cluster.writer.delete(resources.pods, { namespace, name }, {}, never)
    await gate.becomes('Pending', 'RunnerStarting', WITHIN_MS)
    await gate.remove()

    await schedule.apply({ schedule: { cron: '0 0 29 2 *' }, whenBusy: 'queue' })
    const status = await schedule.becomes('Pending', 'Scheduled')
    // As if it had been in force for years, so that a run is due.
    const runs = { ...status.runs!, schedule: { ...status.runs!.schedule!, since: '2020-01-01T00:00:00Z' } }
    const due = { metadata: { namespace, name: 'leap' }, status: { ...status, runs } }
    await cluster.writer.applyStatus(experiments, due, never)
    await handle('leap-1').becomes('Pending', 'RunnerStarting', WITHIN_MS)
  })

  test('names a closed port, and sends no request to another address', async () => {
    const { net, requests, addPod, optIn } = await serve()
    const other = await cluster.namespace()
    await Promise.all([addPod('a'), addPod('other', other), optIn(ATTACH_ALLOWED)])
    await net.apply(specWith({ pods: { labels, port: PORT + 1 } }))
    await net.says('Ready', /^Unreadable: a refuses connections at port 18546: .*0\.0\.0\.0/, WITHIN_MS)
    const { podIP } = (await cluster.get(resources.pods, other, 'other'))!.status!
    await net.apply(specWith({ client: { exec: { api: { ...api, head: { get: `http://${podIP}:${PORT}/` } } } } }))
    await net.says('Ready', /^Unreadable: .*only to its pod/, WITHIN_MS)
    expect(requests.get(podIP!)).toBeUndefined()
    await net.apply(specWith({ client: { exec: { api: { ...api, cookieFile: '/a' }, submit: ['true'] } } }))
    await net.says('Ready', /^Invalid: .*submit is a command.*cookieFile is a file/)

    const refusals = [
      [specWith({ nodes: [{ name: 'a', url: 'http://a' }] }), 'do not work in a cluster'],
      [specWith({ containers: { labels, port: PORT } }), 'do not work in a cluster'],
      [{ ...specWith(), compose: { files: ['compose.yaml'] } }, 'do not work in a cluster'],
      [specWith({ name: 'new', pods: { labels: {}, port: PORT } }), 'at least one label'],
      [{ chain, groups: [group, { name: 'own', role: 'full', image: 'a' }] }, 'either all groups'],
      [specWith({ pods: undefined, image: 'a' }), 'cannot be added or removed'],
      [{ groups: [group] }, 'must be exec'],
    ] as const
    for (const [spec, words] of refusals) await expect.soft(net.apply(spec)).rejects.toThrow(words)
  })
})
