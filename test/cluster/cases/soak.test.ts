// One runner makes all rounds of a soak, says the verdict so far in the status, and stores the folder.
// @module-tag full

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Verdict } from '../../../api/results/verdict.ts'
import { installed } from '../chart.ts'
import { Experiments } from '../experiments.ts'
import { miners, TestNamespace } from '../testnets.ts'
import { type Shell, shellIn } from '../typed.ts'
import { notInstallable } from '../under-test.ts'

describe.skipIf(notInstallable)('a soak', () => {
  let space: TestNamespace
  let shell: Shell

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('soak')
    shell = await shellIn(space.name)
  })
  afterAll(async () => {
    await shell?.remove()
    await space?.remove()
  })

  test('has the verdict so far in its status, and keeps it when it is aborted', async () => {
    const chain = { blockInterval: '500ms', finality: { checkpointInterval: 2 } }
    const testnet = await space.testnet('net', [miners(2)], { chain, network: { topology: { shape: 'full' } } })
    await testnet.untilReady(180_000)
    const chaos = new Experiments(testnet)
    await chaos.apply('soak', { soak: { for: '6m' }, faults: [] })
    const soFar = await testnet.until('the third round has begun', 300_000, async () => {
      const status = await chaos.status('soak')
      if (status.endedAt) throw new Error(`it has ended: ${JSON.stringify(status)}`)
      return /in round 3; so far nothing has failed/.test(status.message ?? '') && status
    })
    expect(soFar.verdict).toContainEqual(expect.stringContaining('No fork'))
    await chaos.abort('soak')
    expect(await chaos.untilOver('soak')).toMatchObject({ phase: 'Aborted', record: expect.any(String) })

    const { stdout } = await shell.type(`trellis chaos report soak -n ${space.name} -o json`)
    const { soak } = JSON.parse(stdout) as Verdict
    expect(soak?.drift.map(({ figure }) => figure)).toEqual(expect.arrayContaining(['memory', 'restartTime']))
  })
})
