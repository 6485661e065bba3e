// Blocks through 20 processes with 50 ms on every link: when they arrive, how often, and against the fewest hops that
// the mesh of that moment allows.
import { setTimeout as delay } from 'node:timers/promises'
import { readPeers } from '../../api/read-node.ts'
import { MIN_COMPACT_BLOCK_BYTES } from '../../api/stacks.ts'
import { byteCount } from '../../api/units.ts'
import { MIN_BYTES_IN_BODY } from '../../node/chain/body.ts'
import { scrape } from '../support/metrics.ts'
import { describeStatuses, Network, until } from '../support/network.ts'
import { type HeardEvent, NodeEvents } from '../support/node-events.ts'
import { against, type Bench, type BenchOptions, percentile, type Row } from './row.ts'

export const NODES = 20
export const LINK_MS = 50
export const deliveryCases = {
  // A block without transactions weighs 0.3 KiB.
  small: { size: '1 KiB', rate: 1, payload: '600B' },
  large: { size: '100 KiB', rate: 2, payload: '50KiB' },
}
const watchMs = { short: 40_000, long: 120_000 }

const testnet = (rate: number, payload: string): string => `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: delivery }
spec:
  network:
    links: [{ delay: ${LINK_MS}ms }]
  load: { rate: ${rate}, payload: ${payload} }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: full, role: full, count: ${NODES - 6} }
    - { name: load, role: load }
`

export const delivery: Bench = async options => {
  const rows: Row[] = []
  for (const blocks of Object.values(deliveryCases)) {
    const { size } = blocks
    const { delays, floors, duplicates, sentKiB } = await measureDelivery(blocks, options)
    for (const p of [50, 99] as const)
      rows.push(
        against(percentile(floors, p), {
          name: `delivery of ${size}, p${p}`,
          value: percentile(delays, p),
          unit: 'ms',
          ...(p === 99 && { aim: '<= 1.25 x floor' }),
          note: `${delays.length} deliveries; floor: hops x ${LINK_MS} ms`,
        }),
      )
    rows.push(
      {
        name: `duplicates per delivery, ${size}`,
        value: duplicates,
        unit: 'messages',
      },
      {
        name: `sent per node and block, ${size}`,
        value: sentKiB,
        unit: 'KiB',
        note: 'everything on the wire: blocks, transactions, votes, control, encryption',
      },
    )
  }
  return rows
}

/**
 * Delay and floor of each delivery in milliseconds, duplicates for each, and what a node sent for each block: in all, and to
 * relay the block, as a multiple of its size.
 */
export async function measureDelivery(
  { size, rate, payload }: typeof deliveryCases.small,
  { long, say }: BenchOptions,
) {
  const network = await Network.create(testnet(rate, payload))
  const events = new NodeEvents()
  try {
    await network.start()
    await until(
      'a mesh everywhere',
      90_000,
      async () => {
        const statuses = await network.statuses()
        return (
          statuses.length === NODES && statuses.every(({ mesh, head }) => (mesh.block ?? 0) >= 4 && head.height > 5)
        )
      },
      500,
      async () => describeStatuses(await network.statuses()),
    )
    // Grafting settles within some heartbeats.
    await delay(10_000)
    await events.follow(network, 'mesh,block', true)
    const before = await totals(network)
    const from = Date.now()
    await delay(long ? watchMs.long : watchMs.short)
    const after = await totals(network)
    const measured = deliveries(
      events.heard,
      from,
      rate * byteCount(payload) < MIN_COMPACT_BLOCK_BYTES ? await peersOf(network) : new Map(),
    )
    const spread = after.firsts - before.firsts
    const duplicates = (after.duplicates - before.duplicates) / spread
    const [delays, floors] = [measured.map(({ delayMs }) => delayMs), measured.map(({ floorMs }) => floorMs)]
    say(`${size}: ${delays.length} deliveries, ${duplicates.toFixed(2)} duplicates each`)
    const sentKiB = (after.sentBytes - before.sentBytes) / NODES / Math.max(1, spread / (NODES - 1)) / 1_024
    // Blocks contain all the load of that time.
    const blockBytes = (rate * (MIN_BYTES_IN_BODY + byteCount(payload)) * (Date.now() - from)) / 1_000
    const relayedPerBlock = (after.relayedBytes - before.relayedBytes) / NODES / blockBytes
    return { delays, floors, duplicates, sentKiB, relayedPerBlock }
  } finally {
    events.stop()
    await network.stop()
  }
}

async function peersOf({ nodes }: Network): Promise<Map<string, string[]>> {
  const peers = await Promise.all(
    nodes.map(async ({ client }) => readPeers(await (await fetch(`${client.endpoint.statusUrl}/v1/peers`)).text())),
  )
  return new Map(nodes.map((node, index) => [node.name, peers[index]!.flatMap(({ name }) => name ?? [])]))
}

interface Delivery {
  readonly delayMs: number
  readonly floorMs: number
}

/**
 * Blocks received since `from`, by gossip or by sync, each against the distance from its producer over the meshes of that moment.
 * `flooded`: the peers of each producer that sends its blocks to all of them.
 */
function deliveries(
  heard: readonly HeardEvent[],
  from: number,
  flooded: ReadonlyMap<string, readonly string[]>,
): Delivery[] {
  const mesh = new Map<string, readonly string[]>()
  const producers = new Map<string, string>()
  const found: Delivery[] = []
  for (const { node, event } of heard)
    if (event.kind === 'block' && event.from === 'self') producers.set(event.hash, node)
  for (const { node, event } of [...heard].sort((a, b) => a.event.at - b.event.at)) {
    if (event.kind === 'mesh' && event.topic === 'block') mesh.set(node, event.peers)
    if (event.kind !== 'block' || event.at < from || event.from === 'self') continue
    const producer = producers.get(event.hash)
    if (producer === undefined) continue
    const links = new Map(mesh).set(producer, flooded.get(producer) ?? mesh.get(producer) ?? [])
    found.push({ delayMs: event.delayMs, floorMs: (distance(links, producer, node) ?? 1) * LINK_MS })
  }
  return found
}

/** Hops by breadth-first search; a mesh link carries both ways. */
function distance(mesh: ReadonlyMap<string, readonly string[]>, from: string, to: string): number | undefined {
  const links = new Map<string, Set<string>>()
  const link = (a: string, b: string) => links.set(a, (links.get(a) ?? new Set()).add(b))
  for (const [node, peers] of mesh)
    for (const peer of peers) {
      link(node, peer)
      link(peer, node)
    }
  const hops = new Map([[from, 0]])
  for (const [node, at] of hops) {
    if (node === to) return at
    for (const next of links.get(node) ?? []) if (!hops.has(next)) hops.set(next, at + 1)
  }
  return undefined
}

async function totals(network: Network) {
  const reads = await Promise.all(network.nodes.map(node => scrape(node.client.endpoint.statusUrl)))
  const sum = (name: string, labels: Record<string, string>) =>
    reads.reduce((total, read) => total + read(name, labels), 0)
  return {
    firsts: sum('trellis_node_gossip_messages_total', { topic: 'block' }),
    duplicates: sum('trellis_node_gossip_duplicates_total', { topic: 'block' }),
    relayedBytes: sum('trellis_node_block_sent_bytes_total', {}),
    sentBytes: sum('trellis_node_link_delayed_bytes_total', { direction: 'out' }),
  }
}
