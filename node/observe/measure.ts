// Sets the gauges that are measured at each scrape.

import { trueTimeOf } from '../../api/control/time-jumps.ts'
import { nodeMetrics } from '../../api/metrics/node.ts'
import { nearestRank } from '../../foundation/math/statistics.ts'
import { required } from '../../foundation/required.ts'
import { steadyNow } from '../../runtime/clock.ts'
import type { LinkRows } from '../../runtime/links/link-rows.ts'
import type { ClockOffset } from '../../runtime/observe/clock-offset.ts'
import { measureLinks } from '../../runtime/observe/measure-links.ts'
import type { Metrics } from '../../runtime/observe/metrics.ts'
import type { Ledger } from '../ledger.ts'
import type { LightLedger } from '../light/light-ledger.ts'
import type { Network } from '../network.ts'
import type { NodeContext } from '../node-context.ts'
import type { PeerInfo } from '../port/stack.ts'
import type { PartitionWatch } from './partition-watch.ts'

export interface MeasureParts extends Pick<NodeContext, 'jumps'> {
  readonly ledger: Ledger | LightLedger
  readonly network: Network
  readonly links: LinkRows
  readonly partition: PartitionWatch
  readonly clockOffset: ClockOffset
  /** Returns the milliseconds since the epoch. */
  readonly now: () => number
}

export function measure(metrics: Metrics, measured: MeasureParts): void {
  measureChain(metrics, measured)
  measurePeers(metrics, measured)
  measureLinks(metrics, measured.links)
  const { suspected, probability, lostRatio } = measured.partition.read()
  metrics.get('trellis_node_partition_suspected').set(suspected ? 1 : 0)
  metrics.get('trellis_node_block_deficit_probability').set(probability)
  metrics.get('trellis_node_peers_lost_ratio').set(lostRatio)
  const offsetMs = measured.clockOffset.estimate(steadyNow())
  const offset = metrics.get('trellis_node_clock_offset_seconds')
  if (offsetMs === undefined) offset.remove()
  else offset.set(offsetMs / 1_000)
}

function measureChain(metrics: Metrics, { ledger, network, now, jumps }: MeasureParts): void {
  const { chain, pool, importer } = ledger
  const { state, target } = network.syncer.progress
  metrics.get('trellis_node_head_height').set(chain.head.height)
  metrics.get('trellis_node_justified_height').set(chain.justified.height)
  metrics.get('trellis_node_finalized_height').set(ledger.finalized.height)
  const madeAt = trueTimeOf(jumps(), chain.head.timestamp)
  metrics.get('trellis_node_head_age_seconds').set(Math.max(0, now() - madeAt) / 1_000)
  metrics.get('trellis_node_branch_tips').set(chain.tips().length)
  metrics.get('trellis_node_syncing').set(state === 'syncing' ? 1 : 0)
  metrics.get('trellis_node_sync_target_height').set(target)
  metrics.get('trellis_node_base_height').set(ledger.store.base)
  metrics.get('trellis_node_pool_transactions').set(pool.count)
  metrics.get('trellis_node_pool_bytes').set(pool.bytes)
  metrics.get('trellis_node_orphans').set(importer.orphans)
}

function measurePeers(metrics: Metrics, { network }: MeasureParts): void {
  const { stack, peering } = network
  const peers = stack.peers()
  const kindOf = ({ id }: PeerInfo) => peering.keeper.kindOf(id)
  const { values } = nodeMetrics.trellis_node_peers
  for (const direction of values.direction) {
    for (const kind of values.kind) {
      const count = peers.filter(peer => peer.direction === direction && kindOf(peer) === kind).length
      metrics.get('trellis_node_peers').set({ direction, kind }, count)
    }
  }
  for (const topic of nodeMetrics.trellis_node_mesh_peers.values.topic) {
    metrics.get('trellis_node_mesh_peers').set({ topic }, stack.mesh(topic).length)
  }
  const scores = metrics.get('trellis_node_peer_score')
  scores.reset()
  const wanted = nodeMetrics.trellis_node_peer_score.values.quantile
  for (const [score, scoreOf] of [
    ['conduct', peering.scoreOf.bind(peering)],
    ['routing', stack.routingScore?.bind(stack)],
  ] as const) {
    const found = scoreOf === undefined ? [] : peers.map(({ id }) => scoreOf(id))
    if (found.length === 0) continue
    for (const quantile of wanted)
      scores.set({ score, quantile }, required(nearestRank(found, Number(quantile)), 'quantile', quantile))
  }
  for (const { protocol, ...bytes } of stack.traffic?.() ?? []) {
    metrics.raise('trellis_node_protocol_bytes_total', { protocol, direction: 'in' }, bytes.in)
    metrics.raise('trellis_node_protocol_bytes_total', { protocol, direction: 'out' }, bytes.out)
  }
}
