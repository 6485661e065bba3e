// The library against the operator: a testnet in pods, its endpoints on this machine, and a script that the runner's Job follows.
// @module-tag full
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { experiments } from '../../../operator/chaos/stored-experiment.ts'
import { start } from '../../../sdk/library/index.ts'
import { withoutWaiting } from '../../clients/experiment.ts'
import { installed } from '../chart.ts'
import { list } from '../cluster-api.ts'
import { TestNamespace, testnetKind } from '../testnets.ts'
import { given, notInstallable } from '../under-test.ts'

describe.skipIf(notInstallable)('the library in a cluster', () => {
  let space: TestNamespace
  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('library')
  })
  afterAll(() => space?.remove())

  test('starts a testnet, reaches its nodes, runs a script with a step, and leaves nothing', async () => {
    await using net = await start(
      {
        metadata: { name: 'lib' },
        spec: {
          chain: { blockInterval: '500ms', finality: { checkpointInterval: 4 } },
          network: { stack: 'websocket', topology: { shape: 'full' } },
          groups: [{ name: 'miner', role: 'miner', count: 2 }],
        },
      },
      { cluster: { kubeconfig: given.kubeconfig, namespace: space.name } },
    )
    await net.until({ finalized: 1 })
    const statusOf = async (node: string) => (await fetch(`${net.node(node).endpoints.rpc}/status`)).json()
    const verdict = await net.experiment(async chaos => {
      const cut = await chaos.inject({ partition: { shape: 'halves' } })
      for (const name of cut.targets) expect(await statusOf(name)).toMatchObject({ name, testnet: net.name })
      await delay(3_000)
      await cut.lift()
      await chaos.inject({ pause: {}, select: { names: ['miner-1'] } })
      const command = ['node', '--print', 'process.env.TRELLIS_NODE']
      const step = await chaos.inject({ run: { image: given.nodeImage!, command } })
      await step.lift()
    }, withoutWaiting)
    expect(verdict.record.windows, verdict.reason).toMatchObject([
      { fault: 'partition' },
      { fault: 'pause' },
      { fault: 'run' },
    ])
    expect(verdict.record.commands).toMatchObject([{ exitCode: 0, output: 'miner-0' }])
    const [cut, pause] = verdict.record.experiment.faults
    expect(cut!.durationMs).toBeGreaterThanOrEqual(3_000)
    expect(pause).toMatchObject({ name: 'pause', atMs: expect.toSatisfy(atMs => atMs > cut!.durationMs!) })
    expect(await net.logs('miner-0', { tail: 2 })).toHaveLength(2)
    await net.stop()
    expect([...(await list(testnetKind, space.name)), ...(await list(experiments, space.name))]).toEqual([])
  })
})
