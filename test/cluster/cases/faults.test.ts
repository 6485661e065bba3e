// What commands, twins, attackers and the disk faults of built-in nodes do in pods without privileges.
// No test here waits for a verdict.
// @module-tag full

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { judge } from '../../../chaos/verdict/judge.ts'
import { experiments } from '../../../operator/chaos/stored-experiment.ts'
import { resources } from '../../../operator/runtime/resource.ts'
import { faultOn, withoutWaiting } from '../../clients/experiment.ts'
import { installed } from '../chart.ts'
import { list } from '../cluster-api.ts'
import { Experiments } from '../experiments.ts'
import { boot, miners, quick, type RunningTestnet, TestNamespace } from '../testnets.ts'
import { given, notInstallable } from '../under-test.ts'

const groups = [boot, miners(3), { name: 'twin', role: 'twin', twinOf: 'miner' }]
const node = (script: string) => ({ image: given.nodeImage, command: ['/usr/local/bin/node', '--eval', script] })
const writeOutputs = node(`fs.writeFileSync('outputs.json', JSON.stringify({ password: 'tr0ub' + '4dor' }))`)
const services = [{ name: 'portal', uses: 'miner-0', image: given.nodeImage, prepare: [writeOutputs.command] }]

describe.skipIf(notInstallable)('in pods', () => {
  let space: TestNamespace
  let testnet: RunningTestnet
  let chaos: Experiments

  beforeAll(async () => {
    await installed()
    space = await TestNamespace.create('faults')
    const attacker = { name: 'x', role: 'attacker', identities: 2 }
    // The power loss comes without `chaos.watchWrites`.
    const chain = { ...quick.chain, promises: { acceptGaps: ['durability'] } }
    testnet = await space.testnet('net', [...groups, attacker], { services, chain })
    chaos = new Experiments(testnet)
    // A dormant twin keeps no testnet from being ready.
    await testnet.untilReady(240_000)
  })
  afterAll(() => space?.remove())

  test('a step reaches its node with secret outputs and no token, checks need no shell, and an attack has every identity', async () => {
    const step = node(`const { env } = process
      const hasToken = ['/var/run/secrets/kubernetes.io', '/etc/trellis', '/etc/trellis-runner'].some(fs.existsSync)
      fetch(env.TRELLIS_RPC_URL + '/status').then(answer => answer.json())
        .then(({ name }) => console.log(name, hasToken, env.TRELLIS_ACCOUNT_0_PRIVATE_KEY, env.TRELLIS_PORTAL_PASSWORD, '$$ $(HOME)'))`)
    const attack = { strategy: 'flood', requestsPerSecond: 2 }
    const checks = [
      { name: 'repeated', every: '2s', ...node('') },
      { name: 'failing', ...node('process.exit(3)') },
      { name: 'missing', image: given.nodeImage, command: ['/no-such-program'] },
    ]
    const record = await chaos.untilRecorded('commands', {
      steadyState: withoutWaiting.steadyState,
      faults: [
        { name: 'ask', select: { names: ['miner-1'] }, run: step },
        faultOn('boot-0', 'flood', { duration: '8s', attack }),
      ],
      heal: { within: '2m', observe: '1s' },
      checks,
    })
    expect([...record.commands!, ...record.checks!]).toMatchObject([
      { name: 'ask', output: 'miner-1 false (redacted) (redacted) $$ $(HOME)' },
      { name: 'repeated', misses: [], tries: expect.toSatisfy(tries => tries > 1) },
      { name: 'failing', misses: [{ exitCode: 3 }] },
      { name: 'missing', misses: [{ problem: expect.stringContaining('could not be started') }] },
    ])
    expect((await chaos.status('commands')).attack).toMatchObject({
      attacking: 2,
      servedBytes: expect.toSatisfy(bytes => bytes > 0),
    })
    const commandPods = () => list(resources.pods, space.name, 'app.kubernetes.io/name=trellis-command')
    await testnet.until('the pods are gone', 60_000, async () => (await commandPods()).length === 0)
  })

  test('a twin runs and signs during its fault', async () => {
    // Attackers would relay around its partition.
    await testnet.change({ groups, services: null })
    await testnet.untilReady(180_000)
    const faults = [{ name: 'twins', duration: '12s', twins: {} }]
    const { findings } = judge(await chaos.untilRecorded('twins', { ...withoutWaiting, faults }))
    expect(findings.find(({ id }) => id === 'effect')!.value).toMatch(/twin-0 signed [1-9]/)
  })

  test('nodes lose power or find their disk full, and come back', async () => {
    const { windows } = await chaos.untilRecorded('disks', {
      ...withoutWaiting,
      faults: [
        faultOn('miner-0', 'power', { powerLoss: {} }),
        faultOn('miner-1', 'full', { duration: '8s', disk: { full: true } }),
      ],
    })
    const { power, full } = Object.fromEntries(windows.map(window => [window.fault, window]))
    expect(power?.hits?.[0]?.lost).toBeDefined()
    expect(full?.machines?.[0]?.failedCalls).toBeGreaterThan(0)
    await testnet.untilReady(180_000)
  })

  test('experiments on a missing testnet end after their time, run after run', async () => {
    const faults = [{ name: 'halves', duration: '10m', partition: { shape: 'halves' } }]
    await chaos.apply('many', { testnet: 'nowhere', steadyState: { within: '1s' }, faults, repeat: 2, keep: 1 })
    expect(await chaos.untilOver('many')).toMatchObject({ message: '0 of 2 runs passed, 2 inconclusive' })
    const left = async () => (await list(experiments, space.name)).map(({ metadata }) => metadata.name)
    await expect.poll(left, { timeout: 30_000 }).not.toContain('many-1')
  })
})
