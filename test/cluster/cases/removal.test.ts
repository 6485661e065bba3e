// Parts of a testnet that are no longer asked for, a testnet whose time is over, and one whose namespace is deleted.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Testnet } from '../../../api/testnet.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { installed } from '../chart.ts'
import { get, remove } from '../cluster-api.ts'
import { objectsOf, untilNothingIsLeft } from '../leftovers.ts'
import { boot, miners, TestNamespace, testnetKind } from '../testnets.ts'
import { notInstallable } from '../under-test.ts'
import { until } from '../until.ts'

describe.skipIf(notInstallable)('the operator removes', () => {
  let space: TestNamespace
  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('removal')
  })
  afterAll(() => space?.remove())

  test.concurrent('a group that was removed from the spec, and nothing else', async () => {
    const testnet = await space.testnet('smaller', [boot, miners(1), { name: 'watcher', role: 'full' }])
    await testnet.untilReady(60_000)
    const kept = (await testnet.pod('miner-0'))!.metadata.uid
    const { spec } = await testnet.stored()
    await testnet.change({
      network: { topology: { shape: 'full' } },
      groups: (spec as Testnet['spec']).groups.filter(({ role }) => role === 'miner'),
    })
    await testnet.until('all of the two groups is gone', 60_000, async () =>
      (await objectsOf(space.name, 'smaller')).every(name => !/smaller-(boot|watcher)|--bootstrap/.test(name)),
    )
    const { nodes } = await testnet.untilReady(60_000)
    expect(nodes).toMatchObject({ desired: 1, ready: 1 })
    expect(kept).toBeDefined()
    expect(await get(resources.services, { namespace: space.name, name: 'smaller--nodes' })).toBeDefined()
    await testnet.delete()
    await untilNothingIsLeft(space.name, 'smaller')
  })

  test.concurrent('a testnet whose time is over', async () => {
    const testnet = await space.testnet('brief', [miners(1)])
    await testnet.untilReady(60_000)
    // Only now, because a slow start could outlast it.
    const createdAt = Date.parse((await get(testnetKind, testnet))!.metadata.creationTimestamp!)
    await testnet.change({ ttl: '45s' })
    await testnet.until('it is gone', 90_000, async () => (await get(testnetKind, testnet)) === undefined)
    expect(Date.now() - createdAt).toBeGreaterThanOrEqual(45_000)
    await untilNothingIsLeft(space.name, 'brief')
  })
})

test.skipIf(notInstallable)('a namespace with a running testnet can be deleted', async ({ onTestFinished }) => {
  await installed()
  const space = await TestNamespace.create('delete-namespace')
  onTestFinished(() => space.remove())
  const testnet = await space.testnet('doomed', [miners(1)])
  await testnet.untilReady(60_000)
  await remove(resources.namespaces, space)
  await until(
    'the namespace is gone',
    { withinMs: 90_000, everyMs: 200, describe: async () => (await objectsOf(space.name)).join('\n') },
    async () => (await get(resources.namespaces, space)) === undefined,
  )
})
