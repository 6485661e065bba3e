// The operator as a process: how it starts and ends, and several of them while their leaders are killed and stopped.
// TRELLIS_CAMPAIGN=full kills or stops 30 leaders.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { seededRng, shuffled } from '../../foundation/math/random.ts'
import { DRAIN_MS } from '../../operator/runtime/operate.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { until } from '../cluster/until.ts'
import { isFull, seeds } from '../support/campaign.ts'
import type { FaultProxy, Seen } from '../support/fault-proxy.ts'
import { startProxyForTest } from '../support/served-namespace.ts'
import { type SimulatedCluster, sharedCluster } from '../support/simulated-cluster.ts'
import { type OperatorProcess, spawnOperator, testConfig } from '../support/test-operator.ts'
import { smallSpec, TestnetHandle } from '../support/testnet-handle.ts'

const tier = inject('apiTier')
let cluster: SimulatedCluster
let folder: string
/** Starting a process and taking over a lease take seconds; on a busy machine, tens of seconds. */
const TAKEOVER_MS = 90_000
/** A replaced leader ends its reconciliations, then its events, before it exits. */
const EXIT_MS = 2 * DRAIN_MS + 10_000

beforeAll(async () => {
  if (tier.missing !== undefined) return
  cluster = await sharedCluster()
  folder = mkdtempSync(join(tmpdir(), 'trellis-operator-'))
})
afterAll(async () => {
  await cluster?.down()
  if (folder) rmSync(folder, { recursive: true })
})

function start(program: 'main' | 'quick', kubeconfig: string, config: ReturnType<typeof testConfig>): OperatorProcess {
  const operator = spawnOperator(program, kubeconfig, config, folder)
  onTestFinished(async () => {
    operator.kill('SIGKILL')
    await operator.ended()
  })
  return operator
}
const says = (operator: OperatorProcess, words: string) =>
  until(`it says ${words}`, { withinMs: TAKEOVER_MS, describe: () => operator.lines.join('\n') }, () =>
    operator.lines.find(line => line.includes(words)),
  )

describe.skipIf(tier.missing !== undefined)('the operator process', () => {
  test('leads, serves, and on SIGTERM releases its lease and exits with code 0', async () => {
    const namespace = await cluster.namespace()
    const operator = start('main', cluster.tier.kubeconfigOf('admin'), testConfig(namespace))
    const net = new TestnetHandle(cluster, namespace, 'net', () => operator.lines.join('\n'))
    await net.apply()
    await net.ready(60_000)
    const started = JSON.parse(await says(operator, '"started"')) as { health: number; api: number }
    const get = async (port: number, path: string) => {
      const response = await fetch(`http://127.0.0.1:${port}${path}`)
      return { status: response.status, text: await response.text() }
    }
    expect((await get(started.health, '/readyz')).status).toBe(200)
    const metrics = await get(started.health, '/metrics')
    expect(metrics.text).toMatch(/leader_election_master_status\{name="trellis-operator"\} 1/)
    const nodes = await get(started.api, `/v1/namespaces/${namespace}/testnets/net/nodes`)
    expect(JSON.parse(nodes.text)).toMatchObject([
      { name: 'boot-0', state: 'ready' },
      { name: 'miners-0' },
      { name: 'miners-1' },
    ])
    const began = performance.now()
    operator.kill('SIGTERM')
    expect(await operator.ended()).toBe(0)
    expect(performance.now() - began).toBeLessThan(10_000)
    const lease = await cluster.get(resources.leases, namespace, 'trellis-operator')
    expect(lease?.spec?.holderIdentity ?? '').toBe('')
    expect(
      operator.lines.filter(line => /"level":"(error|warn)"/.test(line) && !line.includes('lost the lease')),
    ).toEqual([])
  })

  test('answers read requests while another replica leads', async () => {
    const namespace = await cluster.namespace()
    const kubeconfig = cluster.tier.kubeconfigOf('admin')
    const leader = start('quick', kubeconfig, testConfig(namespace))
    await says(leader, '"leading"')
    const follower = start('main', kubeconfig, testConfig(namespace))
    const { api } = JSON.parse(await says(follower, '"started"')) as { api: number }
    await says(follower, '"following"')
    const net = new TestnetHandle(cluster, namespace)
    await net.apply()
    await net.ready(60_000)
    const base = `http://127.0.0.1:${api}/v1/namespaces/${namespace}/testnets/net`
    const nodes = async () =>
      (await (await fetch(`${base}/nodes`)).json()) as { state: string; height: number | null }[]
    await until(
      'it has status of all nodes',
      { withinMs: 10_000, describe: async () => JSON.stringify(await nodes()) },
      async () => (await nodes()).every(({ state, height }) => state === 'ready' && height !== null),
    )
  })

  test.each(seeds('leaders', 1, 1))(
    'leaves writing to one process at a time while leaders are killed and stopped: %s',
    { tags: 'full', timeout: isFull ? 1_800_000 : 480_000 },
    async seed => {
      const namespace = await cluster.namespace()
      const config = testConfig(namespace)
      const net = new TestnetHandle(cluster, namespace)
      interface Candidate {
        readonly process: OperatorProcess
        readonly proxy: FaultProxy
      }
      const all: Candidate[] = []
      /** Those that the test has neither killed nor stopped. */
      let candidates: Candidate[] = []
      /** Keeps two running, as a Deployment does: a leader that cannot renew its lease in time exits by itself. */
      const refill = async () => {
        candidates = candidates.filter(({ process }) => process.child.exitCode === null)
        while (candidates.length < 2) {
          const proxy = await startProxyForTest(cluster)
          const candidate = { process: start('quick', proxy.kubeconfig, config), proxy }
          candidates.push(candidate)
          all.push(candidate)
        }
      }
      await refill()
      await net.apply()
      const holder = async () =>
        (await cluster.get(resources.leases, namespace, config.lease))?.spec?.holderIdentity ?? ''
      const isWrite = ({ method, path }: Seen) => method !== 'GET' && !path.includes('/leases')
      const writesOf = ({ proxy }: Candidate) => proxy.requests.filter(isWrite)

      // Changes the size of a group all the time, so that the leader always has something to write.
      let changing = true
      const changes = (async () => {
        for (let turn = 0; changing; turn++) {
          const count = 2 + (turn % 3)
          await net.patch({ groups: [smallSpec.groups[0], { ...smallSpec.groups[1], count }] }).catch(() => {})
          await delay(150)
        }
      })()
      const endChanges = async () => {
        changing = false
        await changes
      }
      onTestFinished(endChanges)

      const kinds = ['SIGKILL', 'SIGSTOP', 'SIGTERM', 'SIGSTOP', 'SIGKILL'] as const
      const kills = isFull ? 30 : 3
      const fates = shuffled(
        Array.from({ length: kills }, (_, index) => kinds[index % kinds.length]!),
        seededRng(seed),
      )
      const describeAll = async () =>
        JSON.stringify({
          holder: await holder(),
          all: all.map(each => [each.process.identity, writesOf(each).length, each.process.lines.slice(-3)]),
        })
      const leaderWith = (what: string, writes: number) =>
        until(what, { withinMs: TAKEOVER_MS, describe: describeAll }, async () => {
          await refill()
          const identity = await holder()
          return candidates.find(each => each.process.identity === identity && writesOf(each).length >= writes)
        })
      for (const fate of fates) {
        const leader = await leaderWith('a leader writes', 4)
        candidates = candidates.filter(each => each !== leader)
        await refill()
        leader.process.kill(fate)
        if (fate !== 'SIGSTOP') continue
        await leaderWith('another process leads and writes', 1)
        // When it continues, it still takes itself for the leader.
        leader.process.kill('SIGCONT')
        await until(
          'the replaced leader exits',
          { withinMs: EXIT_MS, describe: () => leader.process.lines.slice(-15).join('\n') },
          () => leader.process.child.exitCode !== null,
        )
      }
      await endChanges()
      await net.patch({ groups: smallSpec.groups })
      await net.ready(60_000)
      for (const { process } of all)
        if (process.child.exitCode === 1)
          expect(process.lines.join('\n'), `${process.identity} exited by itself`).toContain('lost the lease')

      // Each writer sends its last write before the next one sends its first.
      const writers = all
        .map(each => ({ name: each.process.identity, writes: writesOf(each) }))
        .filter(({ writes }) => writes.length > 0)
        .sort((a, b) => a.writes[0]!.at - b.writes[0]!.at)
      expect(writers.length).toBeGreaterThan(kills / 2)
      const late = writers.flatMap(({ name, writes }, index) => {
        const next = writers[index + 1]
        if (next === undefined) return []
        const began = next.writes[0]!.at
        return writes
          .filter(({ at }) => at >= began)
          .map(
            ({ method, path, at }) =>
              `${name}: ${method} ${path} ${Math.round(at - began)} ms after ${next.name} began`,
          )
      })
      expect(late).toEqual([])
      console.log(`${seed}: ${writers.map(({ name, writes }) => `${name} ${writes.length}`).join(', ')} writes`)
    },
  )
})
