// Measures partitions that the kernel enforces in a real Kubernetes cluster: how far apart in time the targets are cut,
// which packets still cross, when the cut expires after all of Trellis was killed, and how long the network takes to
// heal.
import { setTimeout as delay } from 'node:timers/promises'
import { LEASE_MS } from '../../chaos/model/run-length.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { type Pod, resource, resources } from '../../operator/runtime/resource.ts'
import { down, up } from '../cluster/cluster.ts'
import type { ClusterPlan } from '../cluster/cluster-plan.ts'
import type { Experiments } from '../cluster/experiments.ts'
import { asEnvironment, notOurMachinesWith } from '../cluster/given.ts'
import { crashAll } from '../cluster/pod-processes.ts'
import { prepared } from '../cluster/preparation.ts'
import type { RunningTestnet, TestNamespace } from '../cluster/testnets.ts'
import { until } from '../cluster/until.ts'
import { type HealParts, healParts } from './heal-parts.ts'
import { countDelivered, type PodRules, watchPods } from './pod-rules.ts'
import { type Bench, type BenchOptions, percentile, type Row } from './row.ts'

const machines = 2
const sizes = { short: [10], long: [10, 50] }
const heals = {
  short: [{ seconds: 10, count: 5 }],
  long: [
    { seconds: 10, count: 30 },
    { seconds: 60, count: 5 },
  ],
}
/**
 * The block interval depends on the number of pods. Fifty pods on two cores get a long one, so that mining leaves them
 * the time to start.
 */
const blockIntervals: Readonly<Record<number, string>> = { 10: '500ms', 50: '5s' }
const CUT_SECONDS = 10
/** This long after the cut has reached its last target, the packets that were already queued have arrived. */
const SETTLED_MS = 200
const peers: Readonly<Record<number, { readonly name: string; readonly value: number }>> = {
  10: { name: 'CometBFT, 4 nodes, p50', value: 6.7 },
  60: { name: 'CometBFT, 4 nodes, p50', value: 23 },
}

interface Ground {
  readonly plan: ClusterPlan
  readonly space: TestNamespace
  readonly testnet: RunningTestnet
  readonly chaos: Experiments
  readonly count: number
}

export const chaosCluster: Bench = async options => {
  if (notOurMachinesWith(process.env) === undefined)
    return await onCluster((await import('../cluster/under-test.ts')).given.machines!, options)
  const state = `${cacheFolder()}/cluster-bench`
  try {
    const made = await up({ state, nodes: machines, log: options.say })
    // The code in test/cluster reads the cluster's address from the environment.
    Object.assign(process.env, asEnvironment(await prepared(made, options.say)))
    return await onCluster(made.plan, options)
  } finally {
    await down(state)
  }
}

async function onCluster(plan: ClusterPlan, options: BenchOptions): Promise<Row[]> {
  const { setAgents } = await import('../cluster/chart.ts')
  await setAgents(true)
  const rows: Row[] = []
  for (const count of options.long ? sizes.long : sizes.short)
    try {
      rows.push(...(await ofSize(plan, count, options)))
    } catch (error) {
      // If the machine is too small for fifty pods, the figures for ten are still reported.
      if (rows.length === 0) throw error
      options.say(`${count} pods: not measured: ${error}`)
    }
  return rows
}

async function ofSize(plan: ClusterPlan, count: number, options: BenchOptions): Promise<Row[]> {
  const { boot, miners, TestNamespace } = await import('../cluster/testnets.ts')
  const { Experiments } = await import('../cluster/experiments.ts')
  const space = await TestNamespace.create(`chaos-${count}`)
  try {
    const groups = [boot, miners(4), { name: 'full', role: 'full', count: count - 5 }]
    const chain = { blockInterval: blockIntervals[count], finality: { checkpointInterval: 4 } }
    const testnet = await space.testnet('net', groups, { chain })
    await testnet.untilReady(400_000)
    const ground = { plan, space, testnet, chaos: new Experiments(testnet), count }
    const rows = await injected(ground, options)
    if (count === sizes.short[0])
      rows.push(...(await healed(ground, options)), await recreated(ground), await expired(ground, options))
    return rows
  } finally {
    await space.remove()
  }
}

const halves = (seconds: number) => ({
  injector: 'kernel',
  steadyState: { within: '120s' },
  faults: [{ name: 'cut', duration: `${seconds}s`, partition: { shape: 'halves' } }],
  heal: { within: '90s', observe: '5s' },
})

/**
 * Returns a partition whose sides are known in advance, so that each pod can be watched on its path to a peer on the
 * other side.
 */
const cutGroups = (seconds: number) => ({
  ...halves(seconds),
  faults: [
    { name: 'cut', duration: `${seconds}s`, partition: { shape: 'groups', groups: [['boot', 'miner'], ['full']] } },
  ],
})
const isFull = ({ metadata }: Pod): boolean => metadata.name.includes('-full-')
const across = (pods: readonly Pod[], pod: Pod): Pod[] => pods.filter(peer => isFull(peer) !== isFull(pod))
const peerAcross =
  (pods: readonly Pod[]) =>
  (pod: Pod): Pod =>
    across(pods, pod)[0]!

async function injected(ground: Ground, { say }: BenchOptions): Promise<Row[]> {
  const { plan, testnet, chaos, count } = ground
  const skews: number[] = []
  const crossed: number[] = []
  for (let round = 0; round < 3; round++) {
    const pods = await testnet.pods()
    const watched: PodRules[] = await watchPods(plan, pods, peerAcross(pods))
    await chaos.apply(`skew-${round}`, cutGroups(CUT_SECONDS))
    await testnet.until('every pod is cut', 300_000, () => watched.every(({ watch }) => watch.cutAt !== undefined))
    const times = watched.map(({ watch }) => watch.cutAt!)
    skews.push(Math.max(...times) - Math.min(...times))
    await delay(SETTLED_MS)
    const counted = await Promise.all(
      watched.map(
        async each =>
          await countDelivered(
            each,
            across(pods, each.pod).map(({ status }) => status!.podIP!),
          ),
      ),
    )
    await delay(Math.max(0, Math.max(...times) + CUT_SECONDS * 500 - Date.now()))
    const packets = await Promise.all(counted.map(read => read()))
    crossed.push(packets.reduce((sum, each) => sum + each, 0))
    for (const { watch } of watched) watch.close()
    const { phase } = await chaos.untilOver(`skew-${round}`, 300_000)
    say(`${count} pods: ${skews.at(-1)} ms from the first to the last, ${crossed.at(-1)} packets across; ${phase}`)
  }
  return [
    {
      name: `first to last target cut, ${count} pods on ${machines} machines`,
      value: percentile(skews, 50),
      unit: 'ms',
      aim: '<= 50 ms',
      note: `median of ${skews.length}, ${Math.max(...skews)} at most; when each pod's kernel first refuses a packet, tried every 2 ms`,
    },
    {
      name: `packets delivered across the cut, ${count} pods`,
      value: Math.max(...crossed),
      unit: 'packets',
      aim: '0',
      note: `from ${SETTLED_MS} ms after the last target was cut; the most of ${crossed.length}`,
    },
  ]
}

async function healed({ testnet, chaos }: Ground, { long, say }: BenchOptions): Promise<Row[]> {
  const rows: Row[] = []
  for (const { seconds, count } of long ? heals.long : heals.short) {
    const all: HealParts[] = []
    for (let round = 0; round < count; round++) {
      const name = `heal-${seconds}-${round}`
      await testnet.untilReady(120_000)
      await chaos.apply(name, halves(seconds))
      const { phase, message } = await chaos.untilOver(name, 400_000)
      const parts = healParts(await chaos.record(name))
      say(`cut of ${seconds} s ${round + 1}/${count}: ${phase}: ${message} ${JSON.stringify(parts)}`)
      if (parts) all.push(parts)
    }
    rows.push(...healRows(seconds, count, all))
  }
  return rows
}

function healRows(cutSeconds: number, count: number, all: readonly HealParts[]): Row[] {
  const row = (what: string, p: number, of: (parts: HealParts) => number): Row => ({
    name: `heal after ${cutSeconds} s in the cluster, ${what}`,
    value: percentile(
      all.map(parts => of(parts) / 1_000),
      p,
    ),
    unit: 's',
  })
  const healed = ({ healed }: HealParts) => healed
  return [
    {
      ...row('p50', 50, healed),
      peer: peers[cutSeconds]!,
      note: `${all.length} of ${count} healed; to one head on all nodes`,
    },
    row('p90', 90, healed),
    row('worst', 100, healed),
    row('first connection across, p50', 50, ({ connected }) => connected),
    row('then first block from across, p50', 50, ({ connected, fetched }) => fetched - connected),
    row('then one head everywhere, p50', 50, ({ fetched, healed }) => healed - fetched),
  ]
}

async function recreated({ testnet, chaos }: Ground): Promise<Row> {
  const { recreateUnderCut } = await import('../cluster/kernel-rules.ts')
  await testnet.untilReady(120_000)
  await chaos.apply('recreated', halves(120))
  await chaos.untilInForce('recreated')
  const { tookMs } = await recreateUnderCut(testnet, 'miner-0', 5)
  await chaos.abort('recreated')
  await chaos.untilOver('recreated')
  return {
    name: 'a new pod has its rules after it got its address',
    value: tookMs / 1_000,
    unit: 's',
    aim: '<= 5 s',
    note: 'two seconds, and the time to read the rules through the API server',
  }
}

async function expired({ plan, testnet, chaos, space }: Ground, { say }: BenchOptions): Promise<Row> {
  const { agentPods, operatorPod, release } = await import('../cluster/chart.ts')
  const { change, remove } = await import('../cluster/cluster-api.ts')
  await testnet.untilReady(120_000)
  const pods = await testnet.pods()
  const watched = await watchPods(plan, pods, peerAcross(pods))
  await chaos.apply('expiry', cutGroups(120))
  await chaos.untilInForce('expiry')
  const victims = [...(await chaos.runners('expiry')), ...pods, ...(await agentPods()), await operatorPod()]
  const deployments = resource('apps/v1', 'Deployment', 'deployments')
  const operators = (replicas: number) =>
    change(deployments, { namespace: release.namespace, name: release.deployment }, { spec: { replicas } })
  // No new operator may start: it would renew the lease that is to expire.
  const scaled = operators(0)
  const killedAt = await crashAll(
    plan,
    victims.map(({ metadata }) => metadata.uid!),
  )
  await scaled
  await remove(resources.jobs, { namespace: space.name, name: 'expiry--runner' })
  const open = () => watched.every(({ watch }) => watch.openAt !== undefined)
  await until('the cut has lapsed', { withinMs: 2 * LEASE_MS, everyMs: 50 }, async () => open())
  for (const { watch } of watched) watch.close()
  await operators(1)
  const seconds = (Math.max(...watched.map(({ watch }) => watch.openAt!)) - killedAt) / 1_000
  say(`all killed: the cut lapsed after ${seconds.toFixed(2)} s`)
  return {
    name: 'the cut has lapsed after SIGKILL of runner, agents, nodes and operator',
    value: seconds,
    unit: 's',
    aim: `<= ${LEASE_MS / 1_000 + 1} s`,
    note: `lease of ${LEASE_MS / 1_000} s, renewed every three; until the last pod's kernel lets a packet across`,
  }
}
