// CometBFT and geth in pods, in images that contain nothing but the client: they are cut, killed and judged as our own nodes are.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import { clients } from '../../../clients/presets/index.ts'
import { goProgram } from '../../../foundation/go-tool.ts'
import { METRICS_PATH_ANNOTATION } from '../../../operator/build/client-ports.ts'
import { attach } from '../../../sdk/library/index.ts'
import { installed } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import { inNetworkOf, nodePid } from '../cluster-nodes.ts'
import { Experiments, example } from '../experiments.ts'
import { type RunningTestnet, TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

const IMAGE = 'trellis.test/cometbft:built'
const { program: name, module } = clients.cometbft

const found = notOurMachines ? { missing: notOurMachines } : await goProgram(name, module, line => console.error(line))
if ('missing' in found) console.error(`CometBFT in pods is skipped: ${found.missing}`)

describe.skipIf('missing' in found)('CometBFT in a cluster', () => {
  let space: TestNamespace
  let testnet: RunningTestnet
  let chaos: Experiments

  beforeAll(async () => {
    await installed()
    await loadClient(found, name, IMAGE)
    space = await TestNamespace.create('clients', 'privileged')
    const { spec } = await example('clients/cometbft')
    testnet = await space.testnet('cometbft', [], {
      ...spec,
      image: IMAGE,
      load: { rate: 10 },
      chaos: { kernel: true },
    })
    chaos = new Experiments(testnet)
    await testnet.untilReady(120_000)
  })
  afterAll(() => space?.remove())

  test('produces blocks, and reports them as our own nodes do', async () => {
    const status = await testnet.until('it has dialled all validators', 60_000, async () => {
      const status = await testnet.nodeStatus('full-0')
      return status.peers?.outbound === 4 && status
    })
    expect(status).toMatchObject({ stack: 'cometbft', version: module.version.slice(1) })
    expect(status.head.height).toBeGreaterThan(0)
    expect((await testnet.status()).nodes).toMatchObject({ desired: 5, ready: 5 })
  })

  test('serves its endpoints to other pods and to the library, and its metrics where the PodMonitor looks', async () => {
    const { metadata, spec, status } = (await testnet.pods()).find(({ metadata }) => metadata.name.endsWith('full-0'))!
    const port = (wanted: string) => spec!.containers[0]!.ports!.find(({ name }) => name === wanted)!.containerPort
    const inCluster = inNetworkOf(await nodePid(given.machines!, 'switch'))
    const read = (name: string, path = '') =>
      $`${inCluster} curl -sf ${`http://${status!.podIP}:${port(name)}${path}`}`.text()
    expect(await read('api', '/status')).toContain('"moniker":"full-0"')
    expect(await read('metrics', metadata.annotations![METRICS_PATH_ANNOTATION])).toContain('cometbft_consensus_height')
    await testnet.until('its load is in blocks', 60_000, async () =>
      (await read('http', '/metrics')).includes('result="succeeded"'),
    )

    await using net = await attach('cometbft', { cluster: { kubeconfig: given.kubeconfig, namespace: space.name } })
    const { rpc, metrics } = net.node('full-0').endpoints
    expect(await (await fetch(`${rpc}/status`)).json()).toMatchObject({
      result: { node_info: { network: net.chainId } },
    })
    expect(await (await fetch(metrics!)).text()).toContain('cometbft_consensus_height')
  })

  test('heals after it was cut by the kernel, paused and killed without its data', async () => {
    const select = (name: string) => ({ names: [name] })
    const faults = [
      { name: 'cut', duration: '10s', partition: { shape: 'halves' } },
      { name: 'pause', at: '20s', duration: '6s', select: select('validator-1'), pause: {} },
      { name: 'wipe', at: '20s', duration: '6s', select: select('full-0'), kill: { wipe: true } },
    ]
    const limits = [{ figure: 'finality', during: 'cut', is: 'stalls' }]
    await chaos.apply('all', { faults, limits, heal: { within: '60s', lostTransactions: 0 } })
    const over = await chaos.untilOver('all', 300_000)
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({
      phase: 'Passed',
      fidelity: 'kernel',
      faults: faults.map(({ name }) => ({ name, injected: over.faults?.find(fault => fault.name === name)?.targets })),
    })
  })

  test('heals after a wrong clock and a CPU limit that a pause interrupts', async () => {
    const select = (name: string) => ({ names: [name] })
    const faults = [
      { name: 'ahead', duration: '15s', select: select('validator-0'), clock: { ahead: '20s' } },
      { name: 'slow', duration: '15s', select: select('validator-1'), cpu: { limit: '10m' } },
      { name: 'pause', at: '5s', duration: '4s', select: select('validator-1'), pause: {} },
    ]
    await chaos.apply('machines', { faults, heal: { within: '60s' } })
    const over = await chaos.untilOver('machines', 300_000)
    expect(over, JSON.stringify(over, null, 1)).toMatchObject({ phase: 'Passed' })
  })

  test('grows by a node, without a restart of the others', async () => {
    const before = await testnet.pods()
    await testnet.changeGroups(group => (group.name === 'full' ? { ...group, count: 2 } : group))
    await testnet.untilReady(120_000)
    const after = new Map((await testnet.pods()).map(({ metadata, status }) => [metadata.name, { metadata, status }]))
    expect(after.size).toBe(before.length + 1)
    for (const { metadata } of before) expect(after.get(metadata.name)?.metadata.uid).toBe(metadata.uid)
  })
})

const geth = notOurMachines ? { missing: notOurMachines } : await goProgram('geth', clients.geth.module, console.error)
if ('missing' in geth) console.error(`geth in pods is skipped: ${geth.missing}`)

test.skipIf('missing' in geth)('nodes with geth heal in a cluster', async ({ onTestFinished }) => {
  const image = 'trellis.test/geth:built'
  await installed()
  await loadClient(geth, 'geth', image)
  const space = await TestNamespace.create('geth', 'privileged')
  onTestFinished(() => space.remove())
  const chain = { execution: 'geth', finality: { checkpointInterval: 4 } }
  const groups = [{ name: 'validator', role: 'miner', count: 2 }]
  const testnet = await space.testnet('geth', [], { chain, groups, image, chaos: { kernel: true } })
  await testnet.untilReady(180_000)
  const chaos = new Experiments(testnet)
  const faults = [
    { name: 'cut', duration: '10s', partition: { shape: 'halves' } },
    { name: 'ahead', at: '12s', duration: '8s', select: { names: ['validator-0'] }, clock: { ahead: '2s' } },
    { name: 'slow', at: '12s', duration: '8s', select: { names: ['validator-1'] }, cpu: { limit: '20m' } },
  ]
  await chaos.apply('cut', { faults, heal: { within: '90s', lostTransactions: 0 } })
  const over = await chaos.untilOver('cut', 300_000)
  expect(over, JSON.stringify(over, null, 1)).toMatchObject({ phase: 'Passed', fidelity: 'kernel' })
})
