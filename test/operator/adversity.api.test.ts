// Running testnets while people edit their objects and the operator lacks rights: a real API server and
// controller-manager, simulated kubelets.
// @module-tag full
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest'
import { ADMIN_TOKEN, TESTNET_FILE } from '../../operator/build/configuration.ts'
import { type ApiResource, type KubeObject, objectPath, resources } from '../../operator/runtime/resource.ts'
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import { never } from '../support/api-server.ts'
import type { Fault } from '../support/fault-proxy.ts'
import { serveNamespace, startOperatorForTest, startProxyForTest } from '../support/served-namespace.ts'
import { type SimulatedCluster, sharedCluster } from '../support/simulated-cluster.ts'
import { testConfig } from '../support/test-operator.ts'
import { smallSpec, TestnetHandle } from '../support/testnet-handle.ts'

const tier = inject('apiTier')
let cluster: SimulatedCluster
beforeAll(async () => {
  if (tier.missing === undefined) cluster = await sharedCluster()
})
afterAll(() => cluster?.down())

describe.skipIf(tier.missing !== undefined)('a testnet', () => {
  test('gets back deleted and edited objects, with the same genesis and token', async () => {
    const { net, namespace } = await serveNamespace(cluster)
    const read = <T extends KubeObject>(kind: ApiResource<T>, name: string) => cluster.get(kind, namespace, name)
    const remove = (kind: ApiResource, name: string) => cluster.writer.delete(kind, { namespace, name }, {}, never)
    const edit = (kind: ApiResource, name: string, body: object) => cluster.patch(kind, { namespace, name }, body)
    const token = async () => (await read(resources.secrets, 'net--testnet'))?.data?.[ADMIN_TOKEN]
    const genesis = async () => {
      const text = (await read(resources.configMaps, 'net--testnet'))?.data?.[TESTNET_FILE]
      return text === undefined ? undefined : JSON.parse(text).genesis
    }
    await net.apply()
    await net.ready()
    const first = { token: await token(), genesis: await genesis() }
    const again = async () => {
      await net.until('token and genesis are as they were', async () => (await token()) === first.token)
      await net.until('the genesis is', async () => JSON.stringify(await genesis()) === JSON.stringify(first.genesis))
    }

    await remove(resources.secrets, 'net--testnet')
    await again()
    await edit(resources.secrets, 'net--testnet', { data: { [ADMIN_TOKEN]: Buffer.from('short').toString('base64') } })
    await again()
    await edit(resources.configMaps, 'net--testnet', {
      data: { [TESTNET_FILE]: JSON.stringify({ genesis: { ...first.genesis, time: 0 } }) },
    })
    await again()
    await remove(resources.configMaps, 'net--testnet')
    await again()

    await edit(resources.statefulSets, 'net-miners', { spec: { replicas: 0 } })
    await net.until('it has its nodes', async () => (await net.statefulSet('miners'))?.spec?.replicas === 2)
    const [ofMiners] = await net.revisions('miners')
    const [ofBoot] = await net.revisions('boot')
    for (const kind of [resources.configMaps, resources.statefulSets]) {
      const name = kind === resources.configMaps ? ofMiners! : 'net-miners'
      await edit(kind, name, { metadata: { labels: { 'trellis.dev/testnet': null } } })
      await net.until(`${kind.kind} has its label`, async () => {
        const object = await read(kind as ApiResource<KubeObject>, name)
        return object?.metadata.labels?.['trellis.dev/testnet'] === 'net'
      })
    }
    for (const kind of [resources.configMaps, resources.secrets]) await remove(kind, ofBoot!)
    await remove(resources.statefulSets, 'net-boot')
    for (const name of ['net--nodes', 'net--bootstrap']) await remove(resources.services, name)
    await net.until('everything is there', async () => {
      const services = [await read(resources.services, 'net--nodes'), await read(resources.services, 'net--bootstrap')]
      return (await net.statefulSet('boot')) && services.every(service => service)
    })
    await net.ready()
  })

  test('gets its status back after somebody overwrote it', async () => {
    const { net } = await serveNamespace(cluster)
    await net.apply()
    await net.ready()
    const status = { conditions: null, nodes: null, groups: null, heads: null, headCount: 4_000, finalizedHeight: 1e9 }
    const contentType = 'application/merge-patch+json'
    const path = objectPath(testnets, net, 'status')
    const query = { fieldManager: 'hands' }
    await cluster.api.send({ method: 'PATCH', path, query, contentType, body: { status }, signal: never })
    await net.ready()
    await net.until('it counts right', async () => (await net.status()).headCount === 1)
    expect((await net.status()).nodes?.summary).toBe('3/3')
  })

  test('runs while the operator has no access to another namespace, which follows once it has', async () => {
    const good = await cluster.namespace()
    const shut = await cluster.namespace()
    const rule = (fault: Fault) => ({
      fault,
      match: ({ path }: { path: string }) => path.includes(`/namespaces/${shut}/`),
    })
    const proxy = await startProxyForTest(cluster)
    const open = proxy.inject(rule({ kind: 'fail', status: 403 }))
    const operator = await startOperatorForTest(proxy.kubeconfig, testConfig(good, { namespaces: [good, shut] }))
    const [net, other] = [good, shut].map(namespace => new TestnetHandle(cluster, namespace, 'net'))
    await net!.apply()
    await other!.apply(smallSpec)
    await net!.ready()
    const readyz = await fetch(`http://127.0.0.1:${operator.ports.health}/readyz`)
    expect([readyz.status, await readyz.text()]).toEqual([200, expect.stringContaining('ok')])
    const list = await fetch(`http://127.0.0.1:${operator.ports.api}/v1/namespaces/${good}/testnets/net`)
    expect(list.status).toBe(200)
    expect(await other!.status()).toEqual({ observedGeneration: 0 })
    open()
    await other!.ready()
  })
})
