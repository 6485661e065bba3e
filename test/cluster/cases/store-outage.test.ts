// All cases share the store of results, so the one that stops it runs alone (vitest.config.ts).
// @module-tag full
import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { withoutWaiting } from '../../clients/experiment.ts'
import { installed } from '../chart.ts'
import { Experiments } from '../experiments.ts'
import { miners, TestNamespace } from '../testnets.ts'
import { shellIn } from '../typed.ts'
import { notInstallable } from '../under-test.ts'

test.skipIf(notInstallable)(
  'the store gets the evidence of a run that ended while it was down for a minute',
  async () => {
    await installed()
    const space = await TestNamespace.create('outage')
    onTestFinished(() => space.remove())
    const shell = await shellIn(space.name)
    onTestFinished(() => shell.remove())
    const testnet = await space.testnet('late', [miners(2)], { network: { topology: { shape: 'full' } } })
    await testnet.untilReady(120_000)
    const chaos = new Experiments(testnet)
    const scale = (replicas: number) =>
      shell.type(`kubectl -n trellis-system scale deploy trellis-results --replicas ${replicas}`)
    await scale(0)
    try {
      await chaos.apply('late', {
        ...withoutWaiting,
        faults: [{ name: 'cut', duration: '2s', partition: { shape: 'halves' } }],
      })
      await testnet.until('the run is judged', 240_000, async () => (await chaos.status('late')).reason === 'Judging')
      await delay(60_000)
      expect((await chaos.status('late')).message).toContain('waiting for the store of results')
    } finally {
      await scale(1)
    }
    await testnet.until('the store has the run', 180_000, async () => (await chaos.status('late')).record)
    await shell.type('TRELLIS_RUNS=late trellis chaos report late --context')
    expect((await shell.type('ls late/*/logs')).stdout).toContain('miner-0.log')
  },
)
