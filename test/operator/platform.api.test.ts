// What a real API server makes of `expose` and `pod`, and how its refusals reach the status.
// @module-tag full
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest'
import { resources } from '../../operator/runtime/resource.ts'
import { never } from '../support/api-server.ts'
import { definitions, httpRouteDefinition } from '../support/gateway-api.ts'
import { serveNamespace } from '../support/served-namespace.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'

const tier = inject('apiTier')
/** An informer retries a missing kind every 30 s. */
const WITHIN_MS = 90_000

let cluster: SimulatedCluster
beforeAll(async () => {
  if (tier.missing === undefined) cluster = await simulatedCluster()
})
afterAll(() => cluster?.down())

const withMiners = (more: object) => ({
  groups: [
    { name: 'boot', role: 'bootstrap' },
    { name: 'miners', role: 'miner', count: 2, ...more },
  ],
})

describe.skipIf(tier.missing !== undefined)('with a real API server', () => {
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
      await net.says('Provisioned', /^GatewayApiMissing: .*spec\.groups\[1\]\.expose\.httpRoute/, WITHIN_MS)
      const group = async () => (await net.status()).groups?.[1]
      await net.until('the Secret exists', async () => (await group())?.secret, WITHIN_MS)
      const service = () => cluster.get(resources.services, namespace, 'net-miners')
      expect((await service())?.spec?.loadBalancerSourceRanges).toEqual(['10.20.0.0/16'])

      await cluster.writer.create(definitions, await httpRouteDefinition(), never)
      await net.ready(WITHIN_MS)
      expect((await group())?.externalAddresses).toEqual(['chain.example.com', 'rpc.example.com'])

      await net.patch(withMiners({ expose: {} }))
      const routes = async () => [
        ...(await cluster.list(resources.httpRoutes, namespace)),
        ...(await cluster.list(resources.ingresses, namespace)),
      ]
      await net.until('the routes are gone', async () => (await routes()).length === 0, WITHIN_MS)
      expect((await service())?.spec?.type).toBe('ClusterIP')
      await net.patch(withMiners({}))
      await net.until('the Service is gone', async () => !(await service()), WITHIN_MS)
      const notices = await cluster.list(resources.events, namespace)
      expect(notices.filter(({ reason }) => reason === 'Altered')).toEqual([])
    },
    6 * WITHIN_MS,
  )

  test(
    'a refused change of a running testnet is reported with its place',
    async () => {
      const { net } = await serveNamespace(cluster)
      await net.apply(withMiners({}))
      await net.ready(WITHIN_MS)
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
          WITHIN_MS,
        )
      }
      await net.patch(withMiners({}))
      await net.ready(WITHIN_MS)
    },
    7 * WITHIN_MS,
  )
})
