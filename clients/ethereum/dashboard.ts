// The row of geth's own metrics on the dashboard.

import { byNode } from '../../dashboards/source/by-node.ts'
import { type DashboardSource, lines } from '../../dashboards/source/panel.ts'
import { max, perPoint, perSecond, selectClient } from '../../dashboards/source/series.ts'
import type { MetricDefinitions } from '../../foundation/metrics/metric-definition.ts'
export const gethMetrics = {
  // geth declares its counters as gauges.
  chain_head_block: { type: 'gauge', labels: [], help: 'Number of the head block' },
  chain_head_finalized: { type: 'gauge', labels: [], help: 'Number of the finalized block' },
  chain_reorg_drop: { type: 'counter', labels: [], help: 'Blocks that reorgs reverted' },
  txpool_pending: { type: 'gauge', labels: [], help: 'Transactions that can be executed' },
  txpool_queued: { type: 'gauge', labels: [], help: 'Transactions that wait for a lower nonce' },
  p2p_peers: { type: 'gauge', labels: [], help: 'Connected peers' },
  p2p_ingress: { type: 'counter', labels: [], help: 'Bytes received from peers' },
  system_memory_used: { type: 'gauge', labels: [], help: 'Bytes of the heap in use' },
} as const satisfies MetricDefinitions

const series = selectClient<typeof gethMetrics>()
const shows = { client: 'No data from geth' }
const graph = byNode(shows)

export const gethRow: DashboardSource['rows'][number] = {
  title: 'geth',
  collapsed: true,
  panels: [
    lines({
      title: 'Head and finalized block',
      description: 'Numbers of each geth’s head, and of the highest block that any of them knows as final.',
      unit: 'count',
      shows,
      of: {
        '{{node}}': max('node', series.gauge('chain_head_block')),
        finalized: max('', series.gauge('chain_head_finalized')),
      },
    }),
    graph(
      'Reverted blocks',
      'Blocks that each geth reverted, since the previous point.',
      'count',
      perPoint(series.counter('chain_reorg_drop')),
    ),
    lines({
      title: 'Transaction pool',
      description:
        'Transactions in the fullest pool: those that can be executed, and those that wait for a lower nonce.',
      unit: 'count',
      shows,
      of: {
        pending: max('', series.gauge('txpool_pending')),
        queued: max('', series.gauge('txpool_queued')),
      },
    }),
    graph('Peers', 'Other geths that each one is connected to.', 'count', series.gauge('p2p_peers')),
    graph(
      'Received from peers',
      'Bytes per second that each geth receives from its peers.',
      'Bps',
      perSecond(series.counter('p2p_ingress')),
    ),
    graph('Heap', 'Memory that the objects of each geth occupy.', 'bytes', series.gauge('system_memory_used')),
  ],
}
