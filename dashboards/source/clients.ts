// Defines the Grafana dashboard for the clients of other projects: what Trellis observes of them, and the metrics that
// they serve. In a panel, `of` maps each legend to its PromQL query.
import { type clientMetrics, clientRows } from '../../clients/families/dashboards.ts'
import { byNode } from './by-node.ts'
import { exactly } from './meaning.ts'
import { currentState, headAges, partitionMap } from './overview.ts'
import { type DashboardSource, lines, states, table } from './panel.ts'
import { clientSeries, max, node, perPoint, perSecond, ratesOrNone, selectClient, sum } from './series.ts'

const alive = node.gauge('trellis_node_info')
const rates = ratesOrNone(alive)
// A panel shows one of these texts when it has no data.
const ofMetrics = { client: 'The client serves no metrics, or Prometheus does not scrape them' }
const ofProcess = { client: 'The client does not serve this metric' }

/** Makes a graph, with a line for each node, of a value that Trellis observes of any client. */
const observed = byNode('healthy')

export const otherClients: DashboardSource = {
  uid: 'trellis-clients',
  title: 'Trellis / Clients',
  description:
    'Clients of other projects: what Trellis observes of any client, and the metrics that they serve themselves.',
  variables: ['namespace', 'testnet', 'group', 'node'],
  rows: [
    currentState,
    { title: 'Partition map', panels: partitionMap },
    {
      title: 'Any client',
      panels: [
        observed('Height', 'Height of each node’s head.', 'count', node.gauge('trellis_node_head_height')),
        observed(
          'Age of the head',
          'Time since the timestamp of each node’s head. It keeps growing on a node that receives no blocks.',
          's',
          headAges(node),
        ),
        lines({
          title: 'Peers',
          description: 'Peers that each node reports. A client can take a while to give up those behind a cut.',
          unit: 'count',
          withoutData: 'The client does not report its peers',
          of: { '{{node}}': sum('node', node.gauge('trellis_node_peers')) },
        }),
        observed(
          'Blocks imported',
          'New blocks per second in each node’s chain.',
          'blocks/s',
          perSecond(node.counter('trellis_node_blocks_imported_total')),
        ),
        observed(
          'Transactions imported',
          'Transactions per second in those blocks.',
          'tx/s',
          perSecond(node.counter('trellis_node_transactions_imported_total')),
        ),
        observed(
          'Reverted blocks',
          'Blocks that reorgs reverted on each node, since the previous point.',
          'count',
          perPoint(node.sum('trellis_node_reorg_depth')),
        ),
        observed(
          'Transactions in the pool',
          'Transactions in each node’s pool. Also 0 where the client does not report its pool.',
          'count',
          // The node beside a geth has no pool of its own.
          `${selectClient<typeof clientMetrics>().gauge('txpool_pending')} or on (node) ${node.gauge('trellis_node_pool_transactions')}`,
        ),
        lines({
          title: 'Load',
          description:
            'Transactions of `spec.load` per second that succeeded or failed in a block, or were skipped because the client was too slow.',
          unit: 'tx/s',
          stacked: true,
          of: { '{{result}}': rates('result', node.counter('trellis_node_load_transactions_total')) },
        }),
        table({
          title: 'Nodes',
          description: 'The selected nodes. `stack` is the client, or the network stack of Trellis’ own node.',
          unit: 'count',
          width: 8,
          of: { nodes: sum('node, stack, version', alive) },
        }),
      ],
    },
    {
      title: 'A client with a metrics endpoint',
      collapsed: true,
      panels: [
        states({
          title: 'Scrapes',
          description: 'Whether Prometheus gets the metrics of each client.',
          unit: 'count',
          width: 8,
          shows: ofMetrics,
          of: { '{{node}}': max('node', clientSeries.gauge('up')) },
          meanings: [exactly(0, 'down', 'red'), exactly(1, 'up', 'blue')],
        }),
        byNode(ofProcess)(
          'CPU',
          'Share of one core that each client uses, without its sidecar.',
          'percentunit',
          perSecond(clientSeries.counter('process_cpu_seconds_total')),
        ),
        byNode(ofProcess)(
          'Memory',
          'Resident memory of each client, without its sidecar.',
          'bytes',
          clientSeries.gauge('process_resident_memory_bytes'),
        ),
      ],
    },
    ...clientRows,
  ],
}
