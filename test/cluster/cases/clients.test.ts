// CometBFT and a Cosmos SDK chain in pods, from images that contain nothing but the client. platform.test.ts has geth.
// @module-tag full

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { $ } from 'zx'
import { recordedAsFault } from '../../../chaos/faults/transactions/recorded.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { cosmos } from '../../../clients/cosmos/preset/cosmos.ts'
import { clients } from '../../../clients/families/presets.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { METRICS_PATH_ANNOTATION } from '../../../operator/build/client-ports.ts'
import { podName } from '../../../operator/build/names.ts'
import { attach } from '../../../sdk/library/index.ts'
import { faultOn, withoutWaiting } from '../../clients/experiment.ts'
import { labelsThatSucceeded, typesThatSucceeded } from '../../clients/generated.ts'
import { installed } from '../chart.ts'
import { loadClient } from '../client-image.ts'
import { inNetworkOf, nodePid } from '../cluster-nodes.ts'
import { Experiments } from '../experiments.ts'
import { type RunningTestnet, TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

const IMAGE = 'trellis.test/cometbft:built'
const { program: name, module } = clients.cometbft

const found = notOurMachines ? { missing: notOurMachines } : await goProgram(name, module, line => console.error(line))
if ('missing' in found) console.error(`CometBFT in pods is skipped: ${found.missing}`)

const validators = { name: 'validator', role: 'validator', count: 2 }

describe.skipIf('missing' in found)('CometBFT in a cluster', () => {
  let space: TestNamespace
  let testnet: RunningTestnet

  beforeAll(async () => {
    await installed()
    await loadClient(found, name, IMAGE)
    space = await TestNamespace.create('clients')
    const spec = { chain: { protocol: 'cometbft' }, image: IMAGE, load: { rate: 4 } }
    testnet = await space.testnet('cometbft', [validators, { name: 'full', role: 'full' }], spec)
    await testnet.untilReady(240_000)
  })
  afterAll(() => space?.remove())

  test('produces blocks, and reports them as our own nodes do', async () => {
    const status = await testnet.until('it has dialled all validators', 60_000, async () => {
      const status = await testnet.nodeStatus('full-0')
      return status.peers?.outbound === 2 && status
    })
    expect(status).toMatchObject({ stack: 'cometbft', version: module.version.slice(1) })
    expect(status.head.height).toBeGreaterThan(0)
    expect((await testnet.status()).nodes).toMatchObject({ desired: 3, ready: 3 })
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

  test('gets a service, which is cut off from its node and killed', async () => {
    const script = `let text = 'null'
      const poll = () => fetch('{TRELLIS_RPC_URL}/status').then(answer => answer.text()).then(last => (text = last), () => 0)
      setInterval(poll, 200)
      require('node:http').createServer((_, response) => response.end(text)).listen({port.api}, '{host}')`
    const network = { get: '/status', value: 'result.node_info.network' }
    const mirror = {
      name: 'mirror',
      uses: 'validator-0',
      image: given.nodeImage,
      command: ['/usr/local/bin/node', '--eval', script],
      ports: { api: 8000 },
      progress: { get: '/status', height: 'result.sync_info.latest_block_height' },
      compare: { service: network, node: network },
    }
    await testnet.change({ services: [mirror] })
    await testnet.untilReady(120_000)
    const record = await new Experiments(testnet).untilRecorded('service', {
      ...withoutWaiting,
      faults: [
        faultOn('mirror', 'cut', { partition: { shape: 'isolate' } }),
        faultOn('mirror', 'kill', { at: '5s', duration: '1s', kill: {} }),
      ],
    })
    const effect = judge(record).findings.find(({ id }) => id === 'effect')!
    expect(effect, effect.evidence.join('\n')).toMatchObject({ passed: true })
    const { progress, comparison } = record.services!.readings[0]!
    expect(progress!.height).toBeGreaterThan(0)
    expect(comparison).toMatchObject({ isEmpty: false, differences: [] })
  })
})

const exampled = notOurMachines
  ? { missing: notOurMachines }
  : await goProgram(cosmos.program, cosmos.module, console.error)
if ('missing' in exampled) console.error(`Cosmos SDK chains in pods are skipped: ${exampled.missing}`)

describe.skipIf('missing' in exampled)('a Cosmos SDK chain in a cluster', () => {
  let space: TestNamespace
  let testnet: RunningTestnet

  beforeAll(async () => {
    const image = 'trellis.test/exampled:built'
    await installed()
    await loadClient(exampled, cosmos.program, image)
    space = await TestNamespace.create('cosmos')
    const chaos = { differences: ['timeZone', 'cores', 'cache'] }
    testnet = await space.testnet('cosmos', [validators], { chain: { protocol: 'cosmos' }, image, chaos })
    await testnet.untilReady(240_000)
  })
  afterAll(() => space?.remove())

  test('makes one genesis in its pods, and takes a delegation', async () => {
    // As docs/guides/presets/cosmos.md does it.
    const { parameters } = await testnet.nodeStatus('validator-0')
    const inPod = ['exec', '-n', space.name, podName('cosmos', 'validator-0'), '-c', 'node', '--', '/usr/bin/exampled']
    const operate = (...args: string[]) =>
      $({
        quiet: true,
      })`${given.kubectl} --kubeconfig ${given.kubeconfig} ${inPod} ${args} --home ${parameters!.nodeHome}`
    const validator = (await operate('keys', 'show', 'validator-1', '--bech', 'val', '--address')).stdout.trim()
    await operate('tx', 'staking', 'delegate', validator, '50000000stake', '--from', 'validator-0', '--yes')
    await testnet.until('validator-1 knows its new weight', 60_000, async () =>
      (await testnet.nodeStatus('validator-1')).validators?.members.some(({ weight }) => weight === 150),
    )
  })

  test('executes generated transactions, and their written list again', async () => {
    const experiments = new Experiments(testnet)
    await experiments.apply('generate', { faults: [{ name: 'load', duration: '30s', transactions: { rate: 5 } }] })
    const { phase, message } = await experiments.untilOver('generate', 300_000)
    expect(phase, message).toBe('Passed')
    const first = await experiments.record('generate')
    expect(typesThatSucceeded(judge(first)).length).toBeGreaterThan(3)

    // The API server must keep the content of a draft, which has no schema.
    const written = { name: 'load', duration: '45s', ...recordedAsFault(first, 'load', Infinity) }
    const second = await experiments.untilRecorded('again', { ...withoutWaiting, faults: [written] })
    expect(labelsThatSucceeded(second).length).toBeGreaterThan(3)
  })
})
