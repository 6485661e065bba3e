// Whom a net agent obeys, and on which pods it acts: real tokens and owners on a real API server, with the chart's role. Also the
// chart's refusal of UDP clients without agents.
// @module-tag full
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest'
import { parse } from 'yaml'
import { AgentAdmission, type AgentCaller } from '../../operator/agent/admission.ts'
import { AGENT_AUDIENCE } from '../../operator/chaos/names.ts'
import { experiments } from '../../operator/chaos/stored-experiment.ts'
import type { Api } from '../../operator/runtime/api.ts'
import { controlledBy } from '../../operator/runtime/owner.ts'
import {
  type ApiResource,
  collectionPath,
  type KubeObject,
  objectPath,
  resource,
  resources,
} from '../../operator/runtime/resource.ts'
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import { type ChartObject, objectsOf, render } from '../chart/chart.ts'
import { type ApiTier, up } from '../cluster/api-tier.ts'
import { installDefinitions } from '../cluster/definitions.ts'
import { apiOf, never } from '../support/api-server.ts'
import { testTool } from '../support/test-tools.ts'

const helm = await testTool('Helm 4')
const AGENT = 'system:serviceaccount:trellis-agents:trellis-agent'
const MACHINE = 'machine-0'
const labels = { 'trellis.dev/testnet': 'net' }
const containers = [{ name: 'main', image: 'any' }]
const groups = [
  { name: 'boot', role: 'bootstrap' },
  { name: 'a', role: 'miner' },
]

describe.skipIf(inject('apiTier').missing !== undefined || 'missing' in helm)('net agents', () => {
  let tier: ApiTier
  let [api, ofAgent] = [] as unknown as [Api, Api]
  let admission: AgentAdmission
  let caller: AgentCaller
  let net: KubeObject
  let set: KubeObject
  let run: Awaited<ReturnType<typeof runner>>

  const post = (path: string, body: object, query = {}) =>
    api.send({ method: 'POST', path, body, query, signal: never })
  const create = async (kind: ApiResource, name: string, rest: object, owner?: KubeObject, namespace = 'lab') => {
    const metadata = { name, namespace, labels, ownerReferences: owner && [controlledBy(owner)] }
    const body = { apiVersion: kind.apiVersion, kind: kind.kind, metadata, ...rest }
    return (await post(collectionPath(kind, namespace), body)) as unknown as KubeObject
  }
  const pod = (name: string, owner?: KubeObject, spec: object = {}, namespace?: string) =>
    create(resources.pods, name, { spec: { containers, nodeName: MACHINE, ...spec } }, owner, namespace)
  const statefulSet = (name: string, owner?: KubeObject, namespace?: string) => {
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } }
    return create(resources.statefulSets, name, { spec }, owner, namespace)
  }
  const job = (name: string, owner?: KubeObject) => {
    const spec = { template: { spec: { containers, restartPolicy: 'Never', serviceAccountName: 'runner' } } }
    return create(resources.jobs, name, { spec }, owner)
  }
  const tokenOf = async (bound: KubeObject | undefined, account = 'runner', audience = AGENT_AUDIENCE) => {
    const boundObjectRef = bound && { apiVersion: 'v1', kind: 'Pod', name: bound.metadata.name }
    const path = objectPath(resources.serviceAccounts, { namespace: 'lab', name: account }, 'token')
    return ((await post(path, { spec: { audiences: [audience], boundObjectRef } })).status as { token: string }).token
  }
  const tokenBelow = async (name: string, owner?: KubeObject, serviceAccountName = 'runner') =>
    tokenOf(await pod(name, owner, { serviceAccountName }), serviceAccountName)

  async function runner(name: string, status: object = {}, lastsMs = 600_000, testnet = 'net') {
    const faults = [{ name: 'cut', duration: '10s', partition: { shape: 'halves' } }]
    const experiment = await create(experiments, name, { spec: { testnet, faults } })
    const plan = { seed: 'a', endsBy: new Date(Date.now() + lastsMs).toISOString(), timetable: [] }
    await api.send({
      method: 'PATCH',
      path: objectPath(experiments, experiment.metadata, 'status'),
      contentType: 'application/merge-patch+json',
      body: { status: { phase: 'Injecting', plan, ...status } },
      signal: never,
    })
    const owner = await job(`${name}--runner`, experiment)
    const own = await pod(`${name}--runner-x`, owner, { serviceAccountName: 'runner' })
    return { experiment, job: owner, pod: own, token: await tokenOf(own) }
  }

  async function install(options: string[], isWanted: (object: ChartObject) => boolean): Promise<void> {
    for (const object of objectsOf(await render('program' in helm ? helm.program : '', options)).filter(isWanted)) {
      const { apiVersion, kind, metadata } = object
      const plural = `${kind.toLowerCase().replace(/y$/, 'ie')}s`
      const path = collectionPath(resource(apiVersion, kind, plural), metadata.namespace)
      await post(path, object, { fieldValidation: 'Strict' })
    }
  }

  beforeAll(async () => {
    tier = await up({ users: [{ name: AGENT }] })
    await installDefinitions(tier)
    api = apiOf(readFileSync(tier.kubeconfig, 'utf8'))
    ofAgent = apiOf(tier.kubeconfigOf(AGENT))
    admission = new AgentAdmission(ofAgent, MACHINE)
    await install(['--set', 'agent.enabled=true'], ({ metadata }) => metadata.name.startsWith('trellis-agent'))
    await install([], ({ metadata }) => metadata.name === 'trellis-without-agents')
    for (const name of ['lab', 'other']) await post('/api/v1/namespaces', { metadata: { name } })
    for (const name of ['runner', 'stranger']) await create(resources.serviceAccounts, name, {})
    net = await create(testnets, 'net', { spec: { groups } })
    set = await statefulSet('net-a', net)
    run = await runner('cut')
    caller = await admission.callerOf(run.token)
  }, 120_000)
  afterAll(async () => {
    api?.close()
    ofAgent?.close()
    await tier?.down()
  })

  const target = ({ metadata: { name, uid } }: KubeObject) => admission.targetOf(caller, { name, uid: uid! })

  test('admit the runner of an experiment to a pod of its testnet', async () => {
    expect(caller).toMatchObject({ namespace: 'lab', run: run.experiment.metadata.uid, testnets: [{ name: 'net' }] })
    expect((await target(await pod('net-a-0', set))).pod.metadata.name).toBe('net-a-0')
  })

  test.each<[string, () => Promise<string>, RegExp]>([
    ['a text that is no token', async () => 'nothing', /does not accept the token/],
    ["a runner's token for another audience", () => tokenOf(run.pod, 'runner', 'other'), /does not accept the token/],
    ['a token without a pod', () => tokenOf(undefined), /does not belong to a pod/],
    ['a pod without a Job', () => tokenBelow('alone'), /is not the runner/],
    ['a Job without an experiment', async () => tokenBelow('plain-x', await job('plain')), /is not the runner/],
    [
      "a pod that names the runner's Job as its owner",
      () => tokenBelow('guest', run.job, 'stranger'),
      /is not the runner/,
    ],
    [
      'the runner of a finished experiment',
      async () => (await runner('over', { phase: 'Passed' })).token,
      /not in progress/,
    ],
    ['a runner after its deadline', async () => (await runner('late', {}, -1_000)).token, /not in progress/],
  ])('refuse the caller with %s', async (_, token, says) => {
    await expect(admission.callerOf(await token())).rejects.toThrow(says)
  })

  const FOREIGN = /does not belong to Testnet net/
  const inOther = async () =>
    statefulSet('net-a', await create(testnets, 'net', { spec: { groups } }, undefined, 'other'), 'other')
  const ofSecond = async () => statefulSet('two-a', await create(testnets, 'two', { spec: { groups } }))
  test.each<[string, () => Promise<KubeObject>, RegExp]>([
    ['with only the label and the name of a node', () => pod('net-a-1'), FOREIGN],
    ['that was given the StatefulSet as its owner', () => pod('payments-0', set), FOREIGN],
    ['of a StatefulSet with only the label', async () => pod('net-b-0', await statefulSet('net-b')), FOREIGN],
    ['of another testnet', async () => pod('two-a-0', await ofSecond()), FOREIGN],
    ['in another namespace', async () => pod('net-a-0', await inOther(), {}, 'other'), /there is no pod lab\/net-a-0/],
    ['on another machine', () => pod('net-a-2', set, { nodeName: 'machine-1' }), /is not on machine machine-0/],
    [
      'in the network of its machine',
      () => pod('net-a-3', set, { hostNetwork: true }),
      /uses the network of its machine/,
    ],
  ])('refuse a pod %s', async (_, make, says) => {
    await expect(target(await make())).rejects.toThrow(says)
  })

  test('admit a runner to the pods of the other testnets in its plan', async () => {
    const hub = await create(testnets, 'hub', { spec: { groups } })
    const { metadata } = await pod('hub-a-0', await statefulSet('hub-a', hub))
    const others = [{ name: 'hub', uid: hub.metadata.uid }]
    const plan = { seed: 'a', endsBy: new Date(Date.now() + 600_000).toISOString(), timetable: [], others }
    const ofBoth = await admission.callerOf((await runner('both', { plan })).token)
    expect((await admission.targetOf(ofBoth, { name: metadata.name, uid: metadata.uid! })).testnet.name).toBe('hub')
  })

  describe('for a Testnet that selects pods', () => {
    let selecting: AgentCaller
    const merge = (path: string, body: object) =>
      api.send({ method: 'PATCH', path, contentType: 'application/merge-patch+json', body, signal: never })
    const optIn = (namespace: string, value: string | null) =>
      merge(`/api/v1/namespaces/${namespace}`, { metadata: { labels: { 'trellis.dev/attach': value } } })
    const theirs = async (name: string, more: object = {}, own: object = { app: 'chain' }, namespace = 'lab') => {
      const body = { metadata: { name, labels: own }, spec: { containers, nodeName: MACHINE, ...more } }
      const { metadata } = (await post(collectionPath(resources.pods, namespace), body)) as unknown as KubeObject
      return { name, uid: metadata.uid! }
    }

    beforeAll(async () => {
      const pods = { labels: { app: 'chain' }, port: 26_657, container: 'main' }
      const group = { name: 'a', role: 'validator', pods, client: { exec: { api: 'cometbft' } } }
      await create(testnets, 'theirs', { spec: { chain: { protocol: 'exec' }, groups: [group] } })
      selecting = await admission.callerOf((await runner('selecting', {}, 600_000, 'theirs')).token)
      for (const namespace of ['lab', 'other']) await optIn(namespace, 'allowed')
    })

    test('admit only its own runner, and only while the namespace has opted in', async () => {
      const chosen = await theirs('chain-0')
      for (const value of [null, 'no']) {
        await optIn('lab', value)
        await expect(admission.targetOf(selecting, chosen)).rejects.toThrow('does not have the label')
      }
      await optIn('lab', 'allowed')
      expect((await admission.targetOf(selecting, chosen)).pod.metadata.name).toBe('chain-0')
      await expect(admission.targetOf(caller, chosen)).rejects.toThrow(FOREIGN)
    })

    test.each<[string, Parameters<typeof theirs>, RegExp]>([
      ['with other labels', ['shop', {}, { app: 'shop' }], /does not belong/],
      ['of Trellis', ['ours', {}, { app: 'chain', ...labels }], /does not belong/],
      ['in another namespace', ['far', {}, undefined, 'other'], /there is no pod lab/],
      ['with hostNetwork', ['wide', { hostNetwork: true }], /network of its machine/],
      ['with hostPID', ['deep', { hostPID: true }], /processes of its machine/],
    ])('refuse a pod %s', async (_, made, says) => {
      await expect(admission.targetOf(selecting, await theirs(...made))).rejects.toThrow(says)
    })

    test("signal only the node's container", async () => {
      const both = [...containers, { name: 'proxy', image: 'any' }]
      const chosen = await theirs('chain-1', { containers: both })
      const containerStatuses = both.map(each => ({ ...each, containerID: `any://${each.name}` }))
      await merge('/api/v1/namespaces/lab/pods/chain-1/status', { status: { containerStatuses } })
      await admission.targetOf(selecting, chosen, 'any://main')
      await expect(admission.targetOf(selecting, chosen, 'any://proxy')).rejects.toThrow('is not the container')
    })
  })

  test('cannot read a Secret, list pods or change one', async () => {
    const requests = [
      { method: 'GET', path: '/api/v1/namespaces/lab/secrets/net--testnet' },
      { method: 'GET', path: '/api/v1/pods' },
      { method: 'DELETE', path: '/api/v1/namespaces/lab/pods/net-a-0' },
    ] as const
    for (const request of requests)
      await expect(ofAgent.send({ ...request, signal: never })).rejects.toMatchObject({ status: 403 })
  })

  test('are named as the fix in the dry run of a client that needs UDP, where the cluster has none', async () => {
    const example = (name: string) =>
      parse(readFileSync(new URL(`../../examples/clients/${name}.yaml`, import.meta.url), 'utf8'))
    const exec = (p2p: string | number) => {
      const client = { exec: { command: ['a'], status: ['b'], ports: { p2p } } }
      const spec = { chain: { protocol: 'exec' }, image: 'any', groups: [{ name: 'a', role: 'miner', client }] }
      return { ...example('cometbft'), spec }
    }
    const answer = (body: object) =>
      post(collectionPath(testnets, 'lab'), body, { dryRun: 'All' }).then(
        () => 'accepted',
        (error: Error) => error.message,
      )
    for (const body of [example('cometbft-libp2p'), example('geth-discovery'), exec('9000/udp')])
      await expect
        .poll(() => answer(body), { timeout: 20_000 })
        .toMatch(/group \w+ needs UDP.*trellis install --agents/)
    for (const body of [example('cometbft-seeds'), exec(9000)]) expect(await answer(body)).toBe('accepted')
  })
})
