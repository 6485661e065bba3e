// The life of a testnet under the operator: a real API server and controller-manager, simulated kubelets and nodes.
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest'
import { ports, testnetSelector } from '../../operator/build/names.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { never } from '../support/api-server.ts'
import { canConnect } from '../support/network-policies.ts'
import { serveNamespace, startOperatorForTest } from '../support/served-namespace.ts'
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
  test('grows and shrinks without restarting its other nodes', async () => {
    const { net } = await serveNamespace(cluster)
    await net.apply()
    await net.ready()
    const uids = async () => new Map((await net.pods()).map(({ metadata }) => [metadata.name, metadata.uid]))
    const before = await uids()
    const groups = (count: number) => ({ groups: [smallSpec.groups[0], { ...smallSpec.groups[1], count }] })
    await net.patch(groups(5))
    await net.until('five miners', async () => (await net.status()).nodes?.summary === '6/6')
    await net.ready()
    for (const [name, uid] of before) expect((await uids()).get(name)).toBe(uid)
    await net.patch(groups(1))
    await net.until('one miner', async () => (await net.status()).nodes?.summary === '2/2')
    await net.ready()
    await net.until('the pods are gone', async () => (await net.podNames()).join() === 'net-boot-0,net-miners-0')
    expect((await uids()).get('net-miners-0')).toBe(before.get('net-miners-0'))
  })

  test('is ready before a late group joins, and starts that group at its height', { tags: 'full' }, async () => {
    const { net, namespace } = await serveNamespace(cluster)
    const late = { name: 'late', role: 'full', joins: { height: 80 } }
    await net.apply({ ...smallSpec, groups: [...smallSpec.groups, late] })
    await net.ready()
    expect((await net.status()).nodes?.summary).toBe('3/3')
    expect(await net.podNames()).not.toContain('net-late-0')
    await net.until('the late node', async () => (await net.status()).nodes?.summary === '4/4', 60_000)
    expect(cluster.kubelet.chain(namespace, 'net').height).toBeGreaterThanOrEqual(80)
    await net.ready()
  })

  test('starts after the testnet that it uses, and keeps its variables while that one is down', {
    tags: 'full',
  }, async () => {
    const { net, namespace, operator, proxy } = await serveNamespace(cluster)
    const hub = new TestnetHandle(cluster, namespace, 'hub')
    const using = (other: string) => ({
      services: [{ name: 'relayer', image: 'any', command: ['relay'], uses: ['boot-0', other] }],
    })
    await net.apply({ ...smallSpec, ...using('hub/miners-0') })
    await net.says('Provisioned', /^TestnetMissing: .* hub/)
    await hub.apply({ ...smallSpec, ...using('net/miners-0') })
    await net.until('one of them reports the cycle, and the other waits', async () => {
      const reasons = await Promise.all([hub, net].map(async each => (await each.status()).conditions?.[0]?.reason))
      return reasons.sort().join() === 'Invalid,WaitingForTestnet'
    })
    expect([...(await net.objects()), ...(await hub.objects())]).toEqual([])

    await hub.apply()
    await net.until('the relayer exists', () => net.statefulSet('relayer'))
    const policies = await cluster.list(resources.networkPolicies, namespace)
    const reaches = (from: string, to: string, port: number) =>
      canConnect(policies, testnetSelector(from), testnetSelector(to), port)
    expect([
      reaches('net', 'hub', ports.http),
      reaches('net', 'hub', ports.admin),
      reaches('hub', 'net', ports.http),
    ]).toEqual([true, false, false])

    const revisions = await net.revisions('relayer')
    await operator.stop()
    for (const each of [hub, net]) await each.patch({ suspend: true })
    await startOperatorForTest(proxy.kubeconfig, testConfig(namespace))
    await net.becomes('Provisioned', 'False', 'Suspended')
    expect(await net.revisions('relayer')).toEqual(revisions)
  })

  test('rolls out a new image pod by pod, and pauses while the chain does not grow', async () => {
    const { net, namespace } = await serveNamespace(cluster)
    await net.apply({ ...smallSpec, groups: [smallSpec.groups[0], { ...smallSpec.groups[1], count: 4 }] })
    await net.ready()
    const worst = { updated: 0, notReady: 0 }
    let watching = true
    const watch = (async () => {
      while (watching) {
        const pods = await net.pods()
        const notReady = 5 - pods.filter(({ status }) => status?.containerStatuses?.[0]?.ready).length
        worst.notReady = Math.max(worst.notReady, notReady)
        await delay(20)
      }
    })()
    await net.patch({ image: 'node:2' })
    await net.until('a first pod is new', async () => (await net.images()).includes('node:2'))
    cluster.kubelet.chain(namespace, 'net').stop()
    await net.until(
      'a pod is still old',
      async () => (await net.images()).filter(image => image === 'node:2').length >= 1,
    )
    const standing = (await net.images()).filter(image => image === 'node:2').length
    // At most the step that was decided before the chain stood still.
    await net.stays('no further step', 2_500, async () => {
      const images = await net.images()
      return images.includes('node:1') && images.filter(image => image === 'node:2').length <= standing + 1
    })
    cluster.kubelet.chain(namespace, 'net').go()
    await net.until('all pods are new', async () => (await net.images()).every(image => image === 'node:2'), 60_000)
    await net.ready()
    watching = false
    await watch
    expect(worst.notReady).toBe(1)
  })

  test('stops the rollout of a broken image after one pod, says why, and recovers with a good one', {
    tags: 'full',
  }, async () => {
    const { net } = await serveNamespace(cluster)
    await net.apply({ ...smallSpec, groups: [smallSpec.groups[0], { ...smallSpec.groups[1], count: 4 }] })
    await net.ready()
    const [old] = await net.revisions('miners')
    await net.patch({ image: 'pull-nothing:1', defaults: { logLevel: 'debug' } })
    await net.says('Ready', /ImagePull.*pull-nothing:1/)
    await net.stays('one pod only is broken', 2_000, async () => {
      const others = (await net.images()).filter(image => image !== 'node:1')
      return others.length <= 1 && others.every(image => image === 'pull-nothing:1')
    })
    expect(await net.revisions('miners')).toContain(old)
    await net.patch({ image: 'node:3' })
    await net.until('all pods are new', async () => (await net.images()).every(image => image === 'node:3'), 60_000)
    await net.ready()
    await net.until('the old settings are gone', async () => !(await net.revisions('miners')).includes(old!))
  })

  test('is suspended and resumed with the same genesis and token', async () => {
    const { net, namespace } = await serveNamespace(cluster)
    await net.apply()
    await net.ready()
    const kept = async () => [
      (await cluster.get(resources.configMaps, namespace, 'net--testnet'))?.data,
      (await cluster.get(resources.secrets, namespace, 'net--testnet'))?.data,
    ]
    const before = await kept()
    await net.patch({ suspend: true })
    await net.until('no pods', async () => (await net.pods()).length === 0)
    await net.becomes('Provisioned', 'False', 'Suspended')
    // `Ready` is false only while pods end. A suspended testnet has no such condition.
    await net.until('it has no Ready', async () =>
      (await net.stored())!.status!.conditions!.every(({ type }) => type !== 'Ready'),
    )
    await net.patch({ suspend: false })
    await net.ready()
    expect(await kept()).toEqual(before)
  })

  test('deletes only the group that was removed from its spec', async () => {
    const { net } = await serveNamespace(cluster)
    await net.apply({ ...smallSpec, groups: [...smallSpec.groups, { name: 'more', role: 'full', count: 2 }] })
    await net.ready()
    const keeps = (await net.pods()).filter(({ metadata }) => !metadata.name.includes('more'))
    await net.apply(smallSpec)
    await net.until('the group is gone', async () =>
      (await net.objects()).every(({ metadata }) => metadata.labels?.['trellis.dev/group'] !== 'more'),
    )
    await net.ready()
    expect((await net.pods()).map(({ metadata }) => metadata.uid)).toEqual(keeps.map(({ metadata }) => metadata.uid))
  })

  test('reports an object of the same name that it does not own, and continues when that is deleted', {
    tags: 'full',
  }, async () => {
    const { net, namespace } = await serveNamespace(cluster)
    const theirs = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'net--testnet', namespace },
      data: { a: '1' },
    }
    await cluster.writer.apply(resources.configMaps, theirs, never)
    await net.apply()
    const { message } = await net.becomes('Provisioned', 'False', 'NameTaken')
    expect(message).toContain('net--testnet')
    expect((await cluster.get(resources.configMaps, namespace, 'net--testnet'))?.data).toEqual({ a: '1' })
    await cluster.writer.delete(resources.configMaps, theirs.metadata, {}, never)
    await net.ready(45_000)
  })

  test('is served in each of 20 namespaces', { tags: 'full' }, async () => {
    const namespaces = await Promise.all(Array.from({ length: 20 }, () => cluster.namespace()))
    const config = testConfig(namespaces[0]!, { namespaces })
    const operator = await startOperatorForTest(cluster.tier.kubeconfigOf('admin'), config)
    const nets = [namespaces[0]!, namespaces[19]!].map(
      namespace => new TestnetHandle(cluster, namespace, 'net', operator.tail),
    )
    await Promise.all(nets.map(net => net.apply()))
    await Promise.all(nets.map(net => net.ready()))
  })

  test('leaves nothing behind when it is deleted, and its name can be reused at once', async () => {
    const { net } = await serveNamespace(cluster)
    await net.apply()
    await net.ready()
    await net.remove()
    await net.apply({ ...smallSpec, seed: 'another' })
    await net.ready(60_000)
    await net.remove()
    await net.until('nothing is left', async () => (await net.objects()).length === 0)
  })
})

test.skipIf(tier.missing !== undefined)(
  'a change of a testnet does not wait for the creation of others',
  { tags: 'full' },
  async () => {
    const { net, namespace, proxy } = await serveNamespace(cluster, { concurrency: 2 })
    await net.apply()
    await net.ready()
    const isOfNew = ({ path }: { readonly path: string }) => path.includes('/new-')
    const lift = proxy.inject({ match: isOfNew, fault: { kind: 'silence' } })
    const others = Array.from({ length: 10 }, (_, index) => new TestnetHandle(cluster, namespace, `new-${index}`))
    for (const other of others) await other.apply()
    await net.until('the creation has begun', async () => proxy.requests.some(isOfNew))

    await net.patch({ suspend: true })
    await net.becomes('Provisioned', 'False', 'Suspended', 10_000)

    for (const other of others) await other.remove()
    lift()
    proxy.cut(isOfNew)
  },
)
