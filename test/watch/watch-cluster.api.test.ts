// `trellis watch` of a cluster, in a real terminal: a real API server with its service proxy, a real operator, simulated
// kubelets, and a runner that says what the test says.
// @module-tag full

import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest'
import { formatTraffic } from '../../api/cluster/status-texts.ts'
import { listen } from '../../foundation/net/http-listener.ts'
import { experiments } from '../../operator/chaos/stored-experiment.ts'
import { commandLine } from '../local/command-line.ts'
import { eventually, temporaryRoot } from '../local/testnet-folder.ts'
import { never } from '../support/api-server.ts'
import { type ClusterEgress, clusterEgress, operatorService } from '../support/cluster-egress.ts'
import { askPageServer } from '../support/page-server.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'
import { ExperimentHandle } from '../support/simulated-runner.ts'
import { startTestOperator, type TestOperator, testConfig, testRunner } from '../support/test-operator.ts'
import { TestnetHandle } from '../support/testnet-handle.ts'
import { TmuxScreen, tmuxMissing } from './tmux.ts'

const tier = inject('apiTier')
const missing = tier.missing ?? tmuxMissing()
if (missing) console.log(`skipped, the dashboard of a cluster: ${missing}`)
const program = resolve(import.meta.dirname, '../../dist/trellis.js')

const files = temporaryRoot()
let cluster: SimulatedCluster
let egress: ClusterEgress
let operator: TestOperator
let startOperator: () => Promise<void>
let namespace: string
let net: TestnetHandle
const closers: (() => unknown)[] = [files.remove]

beforeAll(async () => {
  if (missing) return
  egress = await clusterEgress()
  closers.push(() => egress.close())
  cluster = await simulatedCluster({ apiServerArgs: egress.apiServerArgs })
  closers.push(() => cluster.down())
  const { kubelet, tier } = cluster
  namespace = await cluster.namespace()
  const system = await cluster.namespace()
  const connectTo = await operatorService(cluster, egress, system)
  startOperator = async () => {
    operator = await startTestOperator(
      tier.kubeconfigOf('admin'),
      testConfig(system, { runner: testRunner, namespaces: [namespace] }),
    )
    connectTo(operator)
  }
  await startOperator()
  closers.push(() => operator.stop())
  const peer = { id: 'p', name: 'miners-1', address: '/ip4/192.0.2.9/tcp/1', direction: 'outbound', score: 1.5 }
  kubelet.answers.set('/v1/peers', { peers: [{ ...peer, latencyMs: 12, connectedAt: Date.now(), head: null }] })
  const producer = 'ab'.repeat(32)
  const block = { kind: 'block', producer, delayMs: 31, transactions: 4, from: 'self' }
  const events = [
    { ...block, hash: 'c'.repeat(64), parent: 'd'.repeat(64), height: 2 },
    { kind: 'reorg', depth: 3, from: {}, to: { hash: 'c'.repeat(64), height: 2 }, returned: 0, dropped: 0 },
  ]
  const lines = events.map(event => `event: ${event.kind}\ndata: ${JSON.stringify({ at: Date.now(), ...event })}\n\n`)
  kubelet.answers.set('/v1/events', lines.join(''))
  net = new TestnetHandle(cluster, namespace, 'net', () => operator.tail())
  await net.apply()
  await net.ready()
})
afterAll(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

async function watch(...words: string[]): Promise<TmuxScreen> {
  const env = { KUBECONFIG: cluster.tier.kubeconfig, TERM: 'xterm-256color', NO_COLOR: '' }
  const command = `${process.execPath} ${program} watch ${words.join(' ')}; echo ended with $?`
  const screen = await TmuxScreen.start(command, env, { columns: 110, rows: 32 })
  closers.push(() => screen.close())
  return screen
}

describe.skipIf(missing !== undefined)('the dashboard of a cluster', () => {
  test('shows nodes, a partition and the loss of the operator, and starts and aborts an experiment', async () => {
    const screen = await watch('net', '-n', namespace)
    await screen.shows(/ › net +● live[\s\S]*3\/3 ready[\s\S]*── one chain[\s\S]*❯ boot-0 +● ready +\d+/)
    await screen.shows(/ · last block \w+ ago/)
    await screen.shows(/reorg of 3 blocks/)
    await screen.keys('Enter')
    await screen.shows(/› boot-0[\s\S]*last reorgs[\s\S]*── peers 1[\s\S]*miners-1 +→ outbound +1\.5 +12 ms/)
    await screen.keys('Escape')

    const { height } = cluster.kubelet.chain(namespace, 'net')
    cluster.kubelet.forks.set(`${namespace}/net-miners-1`, { name: 'fork', since: height })
    await screen.shows(/2 chains[^\n]*: a partition[\s\S]* █+ +1 on fork.*miners-1[\s\S]* ▓+ +2 on main/)
    cluster.kubelet.forks.clear()
    await screen.shows(/── one chain/)

    const file = join(files.root, 'cut.yaml')
    writeFileSync(
      file,
      `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: cut }
spec:
  testnet: another
  faults: [{ name: split, duration: 60s, partition: { shape: halves } }]
`,
    )
    const cut = new ExperimentHandle(cluster, namespace, 'cut', () => operator.tail())
    const { hold } = cluster.kubelet
    cluster.kubelet.hold = pod => pod.metadata.namespace !== namespace || hold(pod)
    await screen.type(`:run ${file}`)
    await screen.shows(/run cut\.yaml on net\? y yes/)
    await screen.keys('y')
    await screen.shows(/── experiments 1[\s\S]*cut +○ Pending/)
    const pod = await cut.placedRunner()
    const stamp = new Date().toISOString()
    await cut.say({
      phase: 'Injecting',
      reason: 'FaultsInForce',
      message: 'waiting for the end of the last fault',
      startedAt: stamp,
      traffic: formatTraffic({ intervalMs: 2_000, intervals: [{ hasFault: true, sent: 20, included: 14, errors: 0 }] }),
      faults: [
        {
          name: 'split',
          state: 'active',
          dueAt: new Date(Date.now() + 60_000).toISOString(),
          targets: 3,
          injected: 3,
          recovered: 0,
        },
      ],
    })
    await screen.shows(
      /▲ Injecting[\s\S]*▲ split active, \d+ s left, cuts 2 from 1[\s\S]*── timeline[\s\S]*split ends, in/,
    )
    await screen.shows(/ included +7\/s/)
    await screen.keys('C-d')
    await screen.shows(/abort cut and lift its faults\? y yes/)
    await screen.keys('y')
    await cut.until('its runner is asked to end', async () => (await cut.job())?.metadata.deletionTimestamp)
    expect((await cluster.get(experiments, namespace, 'cut'))?.spec).toMatchObject({ testnet: 'net', abort: true })
    const verdict = ['Validity of the test', 'unknown: Valid test conditions (the run was aborted): aborted: by you']
    await cut.say({
      phase: 'Aborted',
      reason: 'Aborted',
      message: 'aborted',
      startedAt: stamp,
      endedAt: stamp,
      verdict,
    })
    await cut.leave(pod)
    await screen.shows(/○ Aborted[\s\S]*── findings[\s\S]*aborted: by you/)
    await screen.keys('b')
    await screen.shows(/── blocks/)

    await screen.keys('Escape', 'Escape')
    await screen.shows(/❯ boot-0/)
    await operator.stop()
    const lost = await screen.shows(/▲ \d+s old[\s\S]*❯ boot-0[\s\S]*▲ the operator .*retrying/)
    expect(lost).toContain('3/3 ready')
    expect((await screen.coloured()).split('\n')[1]).toContain('\u001b[2m')
    await startOperator()
    await screen.shows(/› net +● live/)
    await screen.keys('q')
    await screen.shows(/ended with 0/)
  })

  test('shows changes in the list of all testnets, and changes nothing with --readonly', async () => {
    const screen = await watch('-n', namespace, '--readonly')
    await screen.shows(/❯ boot-0/)
    await screen.keys('r', 'C-d')
    await screen.keys('Escape')
    const other = new TestnetHandle(cluster, namespace, 'other')
    await other.apply()
    await screen.shows(/── testnets 2[\s\S]*net +● running +3\/3[\s\S]*other/)
    await other.remove()
    await screen.shows(/── testnets 1/)
    await screen.keys('q')
  })
})

test.skipIf(missing !== undefined)('`trellis open` reads genesis, peers and nodes through the API server', async () => {
  const cli = commandLine({ KUBECONFIG: cluster.tier.kubeconfig })
  const open = cli.start(['open', 'net', '-n', namespace, '--no-browser', '--port', '0'])
  closers.push(cli.remove, () => open.child.kill())
  const address = new URL(await eventually(() => /^http:.*\n/.exec(open.output().stdout)?.[0], open.output, 120_000))
  expect(await askPageServer(address, { kind: 'genesis' })).toMatchObject({ chainId: 'net' })
  await expect
    .poll(() => askPageServer(address, { kind: 'peers', node: 'boot-0' }), { timeout: 120_000 })
    .toEqual(['miners-1'])

  // The API server does not proxy to loopback, where simulated pods are: this one moves to a server that echoes paths.
  const echo = await listen((request, response) => response.end(request.url), { host: '127.0.0.1', port: 0 })
  closers.push(echo.close)
  // The operator would poll the new address.
  await operator.stop()
  const ip = '192.0.2.3'
  egress.routes.set(`${ip}:17402`, echo.port)
  await cluster.api.send({
    method: 'PATCH',
    path: `/api/v1/namespaces/${namespace}/pods/net-boot-0/status`,
    contentType: 'application/merge-patch+json',
    body: { status: { podIP: ip, podIPs: [{ ip }] } },
    signal: never,
  })
  const path = '/v1/sync/status/00'
  expect(await askPageServer(address, { kind: 'read', node: 'boot-0', path })).toEqual({ status: 200, text: path })
  open.child.kill('SIGINT')
  expect((await open.ended).code).toBe(0)
})
