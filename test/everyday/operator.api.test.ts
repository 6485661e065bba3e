// A testnet comes up under the operator: a real API server and controller-manager, simulated kubelets and nodes.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiTier } from '../cluster/api-tier.ts'
import { serveNamespace } from '../support/served-namespace.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'

const missing = await apiTier.missing()
if (missing !== undefined) console.error(`the test against an API server is skipped: ${missing}`)
let cluster: SimulatedCluster
beforeAll(async () => {
  if (missing === undefined) cluster = await simulatedCluster()
})
afterAll(() => cluster?.down())

describe.skipIf(missing !== undefined)('a testnet', () => {
  test('becomes ready, and then causes no more writes', async () => {
    const { net, namespace, proxy } = await serveNamespace(cluster)
    const writes = () => proxy.writes().filter(({ path }) => !path.includes('/leases')).length
    await net.apply()
    await net.ready()
    expect(await net.podNames()).toEqual(['net-boot-0', 'net-miners-0', 'net-miners-1'])
    expect((await net.status()).nodes).toEqual({ desired: 3, ready: 3, summary: '3/3' })
    for (const each of await net.objects()) expect(each.metadata.ownerReferences?.length).toBeGreaterThan(0)
    cluster.kubelet.chain(namespace, 'net').stop()
    // A still chain, nothing else: nothing is written for longer than a status may be old.
    // Heights alone may be written late, and then there is nothing more to tell.
    let quietSince = performance.now()
    let count = writes()
    await net.until(
      'nothing is written for 4 s',
      async () => {
        if (writes() !== count) quietSince = performance.now()
        count = writes()
        return performance.now() - quietSince > 4_000
      },
      45_000,
    )
  })
})
