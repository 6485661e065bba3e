// Steps and checks as pods (docs/commands.md).
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { resources } from '../../../operator/runtime/resource.ts'
import { installed } from '../chart.ts'
import { list, remove } from '../cluster-api.ts'
import { Experiments } from '../experiments.ts'
import { boot, miners, type RunningTestnet, TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

const node = (script: string) => ({ image: given.nodeImage, command: ['/usr/local/bin/node', '--eval', script] })

describe.skipIf(notOurMachines)('commands in a cluster', () => {
  let space: TestNamespace
  let testnet: RunningTestnet
  let chaos: Experiments
  const commandPods = () => list(resources.pods, space.name, 'app.kubernetes.io/name=trellis-command')

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('commands')
    testnet = await space.testnet('own', [boot, miners(2, { expose: {} })])
    await testnet.untilReady(240_000)
    chaos = new Experiments(testnet)
  })
  afterAll(() => space?.remove())

  test('a step reaches its node and has no token, and a check fails the run', async () => {
    const step = node(`const { env } = process
      const hasToken = fs.existsSync('/var/run/secrets/kubernetes.io')
      fetch(env.TRELLIS_RPC_URL + '/status').then(answer => answer.json())
        .then(({ name }) => console.log(name, hasToken, env.TRELLIS_ACCOUNT_0_PRIVATE_KEY, '$$ $(HOME)'))`)
    await chaos.apply('own', {
      faults: [{ name: 'ask', select: { names: ['miner-1'] }, run: step }],
      heal: { checks: [{ name: 'mine', ...node('process.exit(3)') }] },
    })
    const { phase, message } = await chaos.untilOver('own', 300_000)
    expect([phase, message]).toEqual(['Failed', expect.stringContaining('Check mine: it ended with exit code 3')])
    expect((await chaos.record('own')).commands![0]!.output).toBe('miner-1 false (redacted) $$ $(HOME)')
    await testnet.until('the pods are gone', 60_000, async () => (await commandPods()).length === 0)
  })

  test('a check whose program is not in its image is no failed check', async () => {
    await chaos.apply('missing', {
      faults: [{ name: 'idle', run: node('0') }],
      heal: { checks: [{ name: 'mine', image: given.nodeImage, command: ['/no-such-program'] }] },
    })
    const { phase, message } = await chaos.untilOver('missing', 300_000)
    expect([phase, message]).toEqual(['Inconclusive', expect.stringContaining('could not be started')])
  })

  test('a step ends with its runner, and the next runner does not repeat it', async () => {
    await chaos.apply('lost', {
      faults: [{ name: 'long', run: { ...node('setInterval(() => {}, 1000)'), timeout: '10m' } }],
    })
    await testnet.until('the step runs', 180_000, async () => (await commandPods())[0]?.status?.phase === 'Running')
    const [runner] = (await commandPods())[0]!.metadata.ownerReferences!
    await remove(resources.pods, { namespace: space.name, name: runner!.name })
    const { phase, message } = await chaos.untilOver('lost', 300_000)
    expect([phase, message]).toEqual(['Inconclusive', expect.stringContaining('its runner was replaced')])
    await testnet.until('its pod is gone', 60_000, async () => (await commandPods()).length === 0)
  })
})
