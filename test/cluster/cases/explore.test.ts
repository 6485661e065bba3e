// A search whose runs are testnets and Jobs of a cluster.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { experiments } from '../../../operator/chaos/stored-experiment.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { explore } from '../../../sdk/library/index.ts'
import { temporaryRoot } from '../../local/testnet-folder.ts'
import { installed } from '../chart.ts'
import { list, remove } from '../cluster-api.ts'
import { TestNamespace, testnetKind } from '../testnets.ts'
import { given, notInstallable } from '../under-test.ts'

describe.skipIf(notInstallable)('a search in a cluster', () => {
  let space: TestNamespace
  const folder = temporaryRoot()
  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('explore')
  })
  afterAll(async () => {
    folder.remove()
    await space?.remove()
  })

  test('runs two Jobs at a time, goes on when a run is lost, and leaves nothing', async () => {
    const testnet = {
      metadata: { name: 'net' },
      spec: {
        chain: { blockInterval: '500ms', finality: { checkpointInterval: 4 } },
        network: { topology: { shape: 'full' as const } },
        groups: [{ name: 'miner', role: 'miner' as const, count: 3 }],
      },
    }
    const cluster = { kubeconfig: given.kubeconfig, namespace: space.name }
    const searching = explore(testnet, { cluster, faults: ['pause'], runs: 3, jobs: 2, seed: 'one', out: folder.root })
    await vi.waitFor(async () => expect(await list(resources.jobs, space.name)).toHaveLength(2), {
      timeout: 180_000,
      interval: 500,
    })
    expect(await list(testnetKind, space.name)).toHaveLength(2)
    const [lost] = await list(experiments, space.name)
    await remove(experiments, lost!.metadata)
    const { runs, result, reason } = await searching
    expect({ runs, result }, reason).toEqual({ runs: { passed: 2, failed: 0, inconclusive: 1 }, result: 'passed' })
    expect([...(await list(testnetKind, space.name)), ...(await list(experiments, space.name))]).toEqual([])
  })
})
