// The fault `twins` in pods: a dormant twin keeps no testnet from being ready, runs for its fault, and is dormant again afterwards.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { installed } from '../chart.ts'
import { create } from '../cluster-api.ts'
import { Experiments, example } from '../experiments.ts'
import { TestNamespace, testnetKind } from '../testnets.ts'
import { notInstallable } from '../under-test.ts'

describe.skipIf(notInstallable)('twins in pods', () => {
  let space: TestNamespace
  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('twins', 'privileged')
    const { metadata, spec } = await example('twins')
    const { apiVersion, kind } = testnetKind
    const allowed = { ...spec, chaos: { kernel: true } }
    await create(testnetKind, { apiVersion, kind, metadata: { ...metadata, namespace: space.name }, spec: allowed })
    await space.running('twins').untilReady(180_000)
  })
  afterAll(() => space?.remove())

  test('the example passes, and the testnet is ready afterwards', async () => {
    const testnet = space.running('twins')
    const chaos = new Experiments(testnet)
    await chaos.apply('twins', (await example('chaos/twins')).spec)
    const over = await chaos.untilOver('twins', 240_000)
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({ phase: 'Passed', fidelity: 'kernel' })
    await testnet.untilReady(60_000)
  })
})
