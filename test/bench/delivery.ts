// Measures how fast blocks spread through 20 nodes with 50 ms on every link, and how many bytes that takes.
import { setTimeout as delay } from 'node:timers/promises'
import { byteCount } from '../../api/values/units.ts'
import { MIN_BYTES_IN_BODY } from '../../node/chain/body.ts'
import { scrape } from '../support/metrics.ts'
import { describeStatuses, Network, until } from '../support/network.ts'
import { NodeEvents } from '../support/node-events.ts'
import type { BenchOptions } from './row.ts'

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

/**
 * Returns the delay of each delivery in milliseconds, by gossip or by sync, and what a node sent for each block: in all, and to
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
    // The gossip mesh needs a few heartbeats to settle.
    await delay(10_000)
    await events.follow(network, 'block')
    const before = await totals(network)
    const from = Date.now()
    await delay(long ? watchMs.long : watchMs.short)
    const after = await totals(network)
    const delays = events.heard.flatMap(({ event }) =>
      event.kind === 'block' && event.at >= from && event.from !== 'self' ? [event.delayMs] : [],
    )
    const spread = after.firsts - before.firsts
    const duplicates = (after.duplicates - before.duplicates) / spread
    say(`${size}: ${delays.length} deliveries, ${duplicates.toFixed(2)} duplicates each`)
    const sentKiB = (after.sentBytes - before.sentBytes) / NODES / Math.max(1, spread / (NODES - 1)) / 1_024
    // Blocks contain all the load of that time.
    const blockBytes = (rate * (MIN_BYTES_IN_BODY + byteCount(payload)) * (Date.now() - from)) / 1_000
    const relayedPerBlock = (after.relayedBytes - before.relayedBytes) / NODES / blockBytes
    return { delays, sentKiB, relayedPerBlock }
  } finally {
    events.stop()
    await network.stop()
  }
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
