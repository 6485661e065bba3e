// The conditions of a testnet say within 30 s why it cannot start, and it recovers when the cause is fixed.
// test/cluster/cases/causes.test.ts has the causes that a kubelet or the scheduler reports.
// @module-tag full
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { type KubeObject, objectPath, resource, resources } from '../../operator/runtime/resource.ts'
import { until } from '../cluster/until.ts'
import { never } from '../support/api-server.ts'
import { definitions, httpRouteDefinition } from '../support/gateway-api.ts'
import { serveNamespace } from '../support/served-namespace.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'
import { smallSpec } from '../support/testnet-handle.ts'

const tier = inject('apiTier')
const WITHIN_MS = 30_000
/** An informer retries a missing kind every 30 s. */
const RETRIED_MS = 90_000
const quotas = resource<KubeObject & { spec: unknown; status?: { hard?: object } }>(
  'v1',
  'ResourceQuota',
  'resourcequotas',
)
const policies = resource<KubeObject & { spec: unknown }>(
  'admissionregistration.k8s.io/v1',
  'ValidatingAdmissionPolicy',
  'validatingadmissionpolicies',
  { namespaced: false },
)
const bindings = resource<KubeObject & { spec: unknown }>(
  'admissionregistration.k8s.io/v1',
  'ValidatingAdmissionPolicyBinding',
  'validatingadmissionpolicybindings',
  { namespaced: false },
)

let cluster: SimulatedCluster
beforeAll(async () => {
  if (tier.missing === undefined) cluster = await simulatedCluster({ machines: ['sim-0', 'sim-1', 'doomed'] })
})
afterAll(() => cluster?.down())

async function quota(namespace: string, hard: Record<string, string>): Promise<() => Promise<unknown>> {
  const { apiVersion, kind } = quotas
  const metadata = { name: 'small', namespace }
  await cluster.writer.apply(quotas, { apiVersion, kind, metadata, spec: { hard } }, never)
  // Until its controller has counted, the API server refuses everything that the quota limits.
  await until(
    'the quota is counted',
    { withinMs: 20_000 },
    async () => (await cluster.get(quotas, namespace, 'small'))?.status?.hard,
  )
  return () => cluster.writer.delete(quotas, metadata, {}, never)
}

const withMiners = (more: object) => ({
  groups: [
    { name: 'boot', role: 'bootstrap' },
    { name: 'miners', role: 'miner', count: 2, ...more },
  ],
})

describe.skipIf(tier.missing !== undefined)('with `expose` and `pod`', () => {
  test(
    'a route waits for the Gateway API while all else runs, and every object goes with its field',
    async () => {
      const { net, namespace } = await serveNamespace(cluster)
      const hosts = { rpc: 'rpc.example.com' }
      const expose = {
        type: 'LoadBalancer',
        from: [{ ipBlock: { cidr: '10.20.0.0/16' } }, { namespaceSelector: {} }],
        ingress: { hosts, className: 'nginx', tlsSecretName: 'tls' },
        httpRoute: { hosts: { rpc: 'chain.example.com' }, parentRefs: [{ name: 'public' }] },
      }
      await net.apply(withMiners({ expose }))
      await net.says('Provisioned', /^GatewayApiMissing: .*spec\.groups\[1\]\.expose\.httpRoute/, RETRIED_MS)
      const group = async () => (await net.status()).groups?.[1]
      await net.until('the Secret exists', async () => (await group())?.secret, RETRIED_MS)
      const service = () => cluster.get(resources.services, namespace, 'net-miners')
      expect((await service())?.spec?.loadBalancerSourceRanges).toEqual(['10.20.0.0/16'])

      await cluster.writer.create(definitions, await httpRouteDefinition(), never)
      await net.ready(RETRIED_MS)
      expect((await group())?.externalAddresses).toEqual(['chain.example.com', 'rpc.example.com'])

      await net.patch(withMiners({ expose: {} }))
      const routes = async () => [
        ...(await cluster.list(resources.httpRoutes, namespace)),
        ...(await cluster.list(resources.ingresses, namespace)),
      ]
      await net.until('the routes are gone', async () => (await routes()).length === 0, RETRIED_MS)
      expect((await service())?.spec?.type).toBe('ClusterIP')
      await net.patch(withMiners({}))
      await net.until('the Service is gone', async () => !(await service()), RETRIED_MS)
      const notices = await cluster.list(resources.events, namespace)
      expect(notices.filter(({ reason }) => reason === 'Altered')).toEqual([])
    },
    6 * RETRIED_MS,
  )

  test(
    'a refused change of a running testnet is reported with its place',
    async () => {
      const { net } = await serveNamespace(cluster)
      await net.apply(withMiners({}))
      await net.ready(RETRIED_MS)
      for (const [group, place] of [
        [{ pod: { affinity: { nodeAfinity: {} } } }, 'pod.affinity'],
        [{ pod: { tolerations: [{ operator: 'Exists', value: 'a' }] } }, 'pod.tolerations'],
        [{ pod: { labels: { 'a b': 'c' } } }, 'pod.labels'],
        [{ expose: { from: [{ ipBlock: { cidr: '10.0.0.0/99' } }] } }, 'expose.from'],
        [{ pod: { priorityClassName: 'none' } }, 'pod.priorityClassName'],
      ] as const) {
        await net.patch(withMiners(group))
        await net.says(
          'Provisioned',
          new RegExp(`AdmissionRefused: .*Change spec\\.groups\\[1\\]\\.${place},`),
          RETRIED_MS,
        )
      }
      await net.patch(withMiners({}))
      await net.ready(RETRIED_MS)
    },
    7 * RETRIED_MS,
  )
})

describe.skipIf(tier.missing !== undefined)('the condition names', () => {
  test('a quota that leaves no room for pods', async () => {
    const { net } = await serveNamespace(cluster)
    const lift = await quota(net.namespace, { pods: '1' })
    await net.apply()
    await net.says('Provisioned', /^QuotaExceeded: .*exceeded quota: small/, WITHIN_MS)
    // The StatefulSet's controller backs off, and the operator makes it try again.
    const retriedAt = async () => (await net.statefulSet('miners'))?.metadata.annotations?.['trellis.dev/retried-at']
    await net.until('the controller is made to try again', retriedAt)
    const first = await retriedAt()
    await net.until('and again', async () => (await retriedAt()) !== first)
    await lift()
    await net.ready(30_000)
  })

  test('a quota that leaves no room for our objects', async () => {
    const { net } = await serveNamespace(cluster)
    const lift = await quota(net.namespace, { 'count/statefulsets.apps': '1' })
    await net.apply()
    await net.says('Provisioned', /^QuotaExceeded: .*StatefulSet net-miners.*exceeded quota: small/, WITHIN_MS)
    // The quota had room for one of them.
    expect((await net.statefulSet('boot'))?.metadata.name).toBe('net-boot')
    await lift()
    await net.ready(60_000)
  })

  test('a policy that refuses our objects', async () => {
    const { net } = await serveNamespace(cluster)
    const { namespace } = net
    const policy = {
      apiVersion: policies.apiVersion,
      kind: policies.kind,
      metadata: { name: `no-sets-${namespace}` },
      spec: {
        matchConstraints: {
          resourceRules: [
            { apiGroups: ['apps'], apiVersions: ['v1'], resources: ['statefulsets'], operations: ['CREATE'] },
          ],
        },
        validations: [{ expression: 'false', message: 'no sets on Fridays' }],
      },
    }
    const binding = {
      apiVersion: bindings.apiVersion,
      kind: bindings.kind,
      metadata: policy.metadata,
      spec: {
        policyName: policy.metadata.name,
        validationActions: ['Deny'],
        matchResources: { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } } },
      },
    }
    await cluster.writer.apply(policies, policy, never)
    await cluster.writer.apply(bindings, binding, never)
    const dry = () =>
      cluster.api.send({
        method: 'POST',
        path: `/apis/apps/v1/namespaces/${namespace}/statefulsets`,
        query: { dryRun: 'All' },
        body: {
          apiVersion: 'apps/v1',
          kind: 'StatefulSet',
          metadata: { name: 'x' },
          spec: {
            serviceName: 'x',
            selector: { matchLabels: { a: 'b' } },
            template: { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'x', image: 'x' }] } },
          },
        },
        signal: never,
      })
    await until('the policy is enforced', { withinMs: 20_000 }, () =>
      dry().then(
        () => false,
        error => /Fridays/.test(error.message),
      ),
    )
    await net.apply()
    await net.says('Provisioned', /^AdmissionRefused: .*no sets on Fridays/, WITHIN_MS)
    await cluster.writer.delete(bindings, policy.metadata, {}, never)
    await cluster.writer.delete(policies, policy.metadata, {}, never)
    await net.ready(60_000)
  })

  test('a volume that is not bound, until its pods get a machine', async () => {
    const { net } = await serveNamespace(cluster)
    const { kubelet } = cluster
    kubelet.hold = ({ metadata }) => metadata.namespace === net.namespace
    onTestFinished(() => {
      kubelet.hold = () => false
    })
    await net.apply({ ...smallSpec, defaults: { storage: { size: '1Gi', className: 'nowhere' } } })
    await net.until('there are pods', async () => (await net.pods()).length === 3)
    const message = '0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims.'
    const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }]
    for (const { metadata } of await net.pods())
      await cluster.api.send({
        method: 'PATCH',
        path: objectPath(resources.pods, metadata, 'status'),
        contentType: 'application/merge-patch+json',
        body: { status: { conditions } },
        signal: never,
      })
    await net.says('Provisioned', /^VolumeNotBound: .*data-net-.*nowhere/, WITHIN_MS)
    kubelet.hold = () => false
    await net.ready(60_000)
  })

  test('a machine that is lost, before the cluster says so', async () => {
    // Only an operator of the whole cluster watches machines.
    const { net } = await serveNamespace(cluster, { namespaces: [] })
    await net.apply({ ...smallSpec, groups: [smallSpec.groups[0], { ...smallSpec.groups[1], count: 6 }] })
    await net.ready()
    const lostAt = performance.now()
    cluster.kubelet.lose('doomed')
    await net.says('Provisioned', /^NodeLost: .*doomed/, 35_000)
    // The machine may have renewed its lease up to ten seconds before it was lost.
    expect(performance.now() - lostAt).toBeLessThan(30_000)
    await cluster.writer.delete(resources.nodes, { name: 'doomed' }, {}, never)
    for (const { metadata, spec } of await net.pods())
      if (spec?.nodeName === 'doomed')
        await cluster.api.send({
          method: 'DELETE',
          path: `/api/v1/namespaces/${net.namespace}/pods/${metadata.name}`,
          query: { gracePeriodSeconds: '0' },
          signal: never,
        })
    await net.ready(60_000)
  })
})
