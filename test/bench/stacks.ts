// The four network stacks side by side: the same testnet, load and cut on each, at two sizes, without and with 50 ms on
// every link.
import { setTimeout as delay } from 'node:timers/promises'
import { type StackName, stacks as stackNames } from '../../api/stacks.ts'
import { firstStable, type SampleRound } from '../../chaos/convergence.ts'
import { chainView } from '../../testnet/head-groups.ts'
import { scrape } from '../support/metrics.ts'
import { describeStatuses, Network, until, untilAgreed } from '../support/network.ts'
import { type HeardEvent, NodeEvents } from '../support/node-events.ts'
import { cpuSeconds, memory } from './process-usage.ts'
import { type Bench, median, percentile, type Row } from './row.ts'

const linkDelays = [0, 50]
const plans = {
  short: { sizes: [8, 20], watchMs: 30_000, cuts: 1 },
  long: { sizes: [8, 20, 40], watchMs: 120_000, cuts: 5 },
}
type Plan = (typeof plans)['short']
const cutMs = 10_000
const blockIntervalMs = 2_000
/** Looks in a row that must find one head, as in an experiment that says nothing else. */
const healSamples = 4
/** Blocks as young as this may still be on their way when the watch ends. */
const settleMs = 5_000

/** Little to do, so that twenty processes share two cores without waiting for them: the networks are compared, not the machine. */
const testnet = (stack: StackName, nodes: number, linkMs: number): string => `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: ${stack} }
spec:
  network:
    stack: ${stack}
    links: [{ delay: ${linkMs}ms }]
  chain: { blockInterval: ${blockIntervalMs}ms }
  load: { rate: 2, payload: 200B }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: full, role: full, count: ${nodes - 6} }
    - { name: load, role: load }
`

export const stacks: Bench = async ({ long, say }) => {
  const rows: Row[] = []
  const plan = long ? plans.long : plans.short
  for (const nodes of plan.sizes)
    for (const linkMs of linkDelays)
      for (const stack of stackNames) {
        const where = `${nodes} nodes, ${linkMs} ms`
        const measured = await measure(stack, nodes, linkMs, plan)
        say(
          `${stack}, ${where}: ${measured.map(({ name, value, unit }) => `${name} ${value.toPrecision(3)} ${unit}`).join(', ')}`,
        )
        rows.push(...measured.map(row => ({ ...row, name: `${where}: ${row.name}`, column: stack })))
      }
  return rows
}

async function measure(stack: StackName, nodes: number, linkMs: number, { watchMs, cuts }: Plan): Promise<Row[]> {
  const network = await Network.create(testnet(stack, nodes, linkMs))
  const events = new NodeEvents()
  try {
    await network.start()
    await untilAgreed(network, 4, 120_000)
    await delay(settleMs)
    await events.follow(network, 'block')
    const [before, from] = [await totals(network), Date.now()]
    await delay(watchMs)
    const [after, to] = [await totals(network), Date.now()]
    const spread = deliveries(events.heard, from, to - settleMs, nodes)
    const per = (of: keyof Totals, count: number): number => (after[of] - before[of]) / nodes / count
    const blocks = spread.blocks * ((to - from) / (to - settleMs - from))
    return [
      { name: 'delivery, p50', value: percentile(spread.delays, 50), unit: 'ms' },
      { name: 'delivery, p99', value: percentile(spread.delays, 99), unit: 'ms' },
      { name: 'reached by push', value: 100 * spread.pushed, unit: '%' },
      { name: 'reached in the end', value: 100 * spread.reached, unit: '%' },
      { name: 'messages a node and block', value: per('messages', blocks), unit: '' },
      { name: 'duplicates a node and block', value: per('duplicates', blocks), unit: '' },
      { name: 'sent a node and block', value: per('bytes', blocks) / 1_024, unit: 'KiB' },
      { name: 'peers a node', value: after.peers / nodes, unit: '' },
      { name: 'processor a node', value: (100 * per('cpu', 1)) / ((to - from) / 1_000), unit: '% of a core' },
      { name: 'memory a node', value: after.memory / nodes, unit: 'MiB' },
      { name: `one head after a cut of ${cutMs / 1_000} s`, value: await heal(network, cuts), unit: 's' },
    ]
  } finally {
    events.stop()
    await network.stop()
  }
}

interface Spread {
  readonly delays: readonly number[]
  readonly blocks: number
  /** Share of the other nodes that a block reached, 0..1: by gossip, and by any means. */
  readonly pushed: number
  readonly reached: number
}

/** Blocks that were made between the two moments, at the nodes that did not make them. */
function deliveries(heard: readonly HeardEvent[], from: number, to: number, nodes: number): Spread {
  const made = new Set<string>()
  for (const { event } of heard)
    if (event.kind === 'block' && event.from === 'self' && event.at >= from && event.at <= to) made.add(event.hash)
  const delays: number[] = []
  let pushed = 0
  for (const { event } of heard) {
    if (event.kind !== 'block' || event.from === 'self' || !made.has(event.hash)) continue
    delays.push(event.delayMs)
    if (!event.from.startsWith('sync:')) pushed++
  }
  const all = made.size * (nodes - 1)
  return { delays, blocks: made.size, pushed: pushed / all, reached: delays.length / all }
}

interface Totals {
  readonly messages: number
  readonly duplicates: number
  readonly bytes: number
  readonly peers: number
  readonly cpu: number
  readonly memory: number
}

async function totals(network: Network): Promise<Totals> {
  const reads = await Promise.all(network.nodes.map(node => scrape(node.client.endpoint.statusUrl)))
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)
  const all = (name: string, labels?: Record<string, string>): number => sum(reads.map(read => read(name, labels)))
  const processes = network.nodes.map(node => node.process?.pid)
  const duplicates = all('trellis_node_gossip_duplicates_total')
  return {
    duplicates,
    messages: duplicates + all('trellis_node_gossip_messages_total'),
    bytes: all('trellis_node_protocol_bytes_total', { direction: 'out' }),
    peers: all('trellis_node_peers'),
    cpu: sum(await Promise.all(processes.map(cpuSeconds))),
    memory: sum((await Promise.all(processes.map(memory))).map(({ resident }) => resident)),
  }
}

/** Seconds from the end of a cut into halves to one head, as a verdict counts them; the median. */
async function heal(network: Network, cuts: number): Promise<number> {
  const names = network.nodes.map(({ name }) => name)
  const [left, right] = [names.filter((_, index) => index % 2 === 0), names.filter((_, index) => index % 2 === 1)]
  const times: number[] = []
  for (let cut = 0; cut < cuts; cut++) {
    const end = Date.now() + cutMs
    await network.cut(`cut-${cut}`, left, right, { forMs: cutMs })
    await delay(end - Date.now())
    const rounds: SampleRound[] = []
    const state = async () => describeStatuses(await network.statuses())
    let healed: SampleRound | undefined
    const looked = async () => {
      rounds.push(await look(network, rounds.length))
      healed = firstStable(rounds, healSamples)
      return healed !== undefined
    }
    await until('one head', 120_000, looked, 100, state)
    times.push((healed!.at - end) / 1_000)
    await delay(settleMs)
  }
  return median(times)
}

async function look(network: Network, round: number): Promise<SampleRound> {
  const at = Date.now()
  const views = (await network.statuses()).map(status => ({ ...chainView(status), seenAt: at }))
  const answered = new Set(views.map(({ name }) => name))
  const silent = network.nodes.flatMap(({ name }) => (answered.has(name) ? [] : [name]))
  return { round, at, views, silent, blockIntervalMs }
}
