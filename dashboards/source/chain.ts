// Defines the Grafana dashboard of the chain: heads, reorgs, imports, sync and the pool of each node. In a panel, `of`
// maps each legend to its PromQL query.
import { exactly } from './meaning.ts'
import { headAges } from './overview.ts'
import { type DashboardSource, heat, lines, states } from './panel.ts'
import { histogramQuantile, max, node, perPoint, perSecond, ratesOrNone, sum } from './series.ts'

const rates = ratesOrNone(node.gauge('trellis_node_info'))
const importing = node.buckets('trellis_node_block_import_seconds')

export const chain: DashboardSource = {
  uid: 'trellis-chain',
  title: 'Trellis / Sync and chain',
  description: 'Heads, finality, reorgs, imports, sync and the pool, by node.',
  variables: ['namespace', 'testnet', 'group', 'node'],
  rows: [
    {
      title: 'Heads',
      panels: [
        lines({
          title: 'Height',
          description: 'Height of each node’s head.',
          unit: 'count',
          of: { '{{node}}': max('node', node.gauge('trellis_node_head_height')) },
        }),
        lines({
          title: 'Age of the head',
          description:
            'Time since each node’s head was produced, and the mean time between blocks. It keeps growing on a node that receives no blocks.',
          unit: 's',
          of: {
            '{{node}}': max('node', headAges(node)),
            'block interval': max('', node.gauge('trellis_node_block_interval_seconds')),
          },
        }),
        lines({
          title: 'Checkpoints',
          description:
            'Height of each node’s last finalized checkpoint, of the highest justified one, and the number of blocks between checkpoints.',
          unit: 'count',
          of: {
            '{{node}}': max('node', node.gauge('trellis_node_finalized_height')),
            'highest justified': max('', node.gauge('trellis_node_justified_height')),
            'blocks between checkpoints': max('', node.gauge('trellis_node_checkpoint_interval')),
          },
        }),
      ],
    },
    {
      title: 'Reorgs',
      panels: [
        heat({
          title: 'Depth of reorgs',
          description:
            'Number of reorgs by how many blocks they reverted. Single blocks are normal forks; deep reorgs follow a partition.',
          unit: 'count',
          of: { '{{le}}': sum('le', perPoint(node.buckets('trellis_node_reorg_depth'))) },
        }),
        lines({
          title: 'Reorgs',
          description: 'Head changes that reverted at least one block, since the previous point.',
          unit: 'count',
          of: { '{{node}}': sum('node', perPoint(node.counter('trellis_node_reorgs_total'))) },
        }),
        lines({
          title: 'Returned transactions and equivocations',
          description:
            'Transactions per second that reorgs returned to the pool, and conflicting blocks or votes by one producer.',
          unit: '/s',
          of: {
            'transactions returned': sum('', perSecond(node.counter('trellis_node_transactions_returned_total'))),
            equivocations: sum('', perSecond(node.counter('trellis_node_equivocations_total'))),
          },
        }),
        lines({
          title: 'Forks',
          description:
            'Branch tips above the finalized block that each node knows and that no block merged. 1 means no fork.',
          unit: 'count',
          of: { '{{node}}': max('node', node.gauge('trellis_node_branch_tips')) },
        }),
        lines({
          title: 'Blocks merged',
          description:
            'Blocks per second that each node’s main chain merged from other branches. Only with DAG consensus.',
          unit: 'blocks/s',
          of: { '{{node}}': sum('node', perSecond(node.counter('trellis_node_blocks_merged_total'))) },
        }),
      ],
    },
    {
      title: 'Imports',
      panels: [
        lines({
          title: 'Blocks imported',
          description: 'Blocks per second on all selected nodes, by source.',
          unit: 'blocks/s',
          stacked: true,
          of: { '{{source}}': sum('source', perSecond(node.counter('trellis_node_blocks_imported_total'))) },
        }),
        lines({
          title: 'Time to import a block',
          description: 'Time to verify, execute and store a block.',
          unit: 's',
          of: {
            median: histogramQuantile(0.5, '', importing),
            '95th percentile': histogramQuantile(0.95, '', importing),
          },
        }),
        lines({
          title: 'Rejected blocks and votes',
          description: 'Per second, by the rule that they broke.',
          unit: '/s',
          of: {
            'vote: {{reason}}': rates('reason', node.counter('trellis_node_votes_rejected_total')),
            'block: {{reason}}': rates('reason', node.counter('trellis_node_blocks_rejected_total')),
          },
        }),
        lines({
          title: 'Transactions imported',
          description: 'Transactions per second in imported blocks.',
          unit: 'tx/s',
          of: { '{{node}}': sum('node', perSecond(node.counter('trellis_node_transactions_imported_total'))) },
        }),
        lines({
          title: 'Orphans',
          description: 'Blocks on each node that wait for their parent.',
          unit: 'count',
          of: { '{{node}}': max('node', node.gauge('trellis_node_orphans')) },
        }),
      ],
    },
    {
      title: 'Sync',
      panels: [
        lines({
          title: 'Speed',
          description: 'Blocks per second that each node imports through sync.',
          unit: 'blocks/s',
          of: {
            '{{node}}': sum('node', perSecond(node.counter('trellis_node_blocks_imported_total', { source: 'sync' }))),
          },
        }),
        lines({
          title: 'Remaining blocks',
          description: 'Blocks between each node’s head and its sync target.',
          unit: 'count',
          of: {
            '{{node}}': `clamp_min(${max('node', node.gauge('trellis_node_sync_target_height'))} - ${max('node', node.gauge('trellis_node_head_height'))}, 0)`,
          },
        }),
        lines({
          title: 'Snapshot height',
          description: 'Height of the snapshot that each node started from. It serves only the blocks above.',
          unit: 'count',
          of: { '{{node}}': max('node', node.gauge('trellis_node_base_height')) },
        }),
        states({
          title: 'Fetching',
          description: 'Whether each node is fetching missing blocks.',
          unit: 'count',
          width: 12,
          of: { '{{node}}': max('node', node.gauge('trellis_node_syncing')) },
          meanings: [exactly(0, 'idle', 'gray'), exactly(1, 'fetching', 'blue')],
        }),
        lines({
          title: 'Requests to peers',
          description: 'Requests per second from the selected nodes, by method and outcome.',
          unit: 'req/s',
          width: 12,
          of: { '{{method}} {{outcome}}': rates('method, outcome', node.counter('trellis_node_sync_requests_total')) },
        }),
        lines({
          title: 'Requests served',
          description: 'Requests per second from peers to the selected nodes, by method and outcome.',
          unit: 'req/s',
          width: 12,
          of: {
            '{{method}} {{outcome}}': rates('method, outcome', node.counter('trellis_node_served_requests_total')),
          },
        }),
        lines({
          title: 'Rate-limited requests',
          description: 'Requests per second from peers that exceeded the rate limit, by method.',
          unit: 'req/s',
          width: 12,
          of: { '{{method}}': rates('method', node.counter('trellis_node_rate_limited_total')) },
        }),
      ],
    },
    {
      title: 'Pool',
      panels: [
        lines({
          title: 'Transactions in the pool',
          description: 'Transactions in each node’s pool.',
          unit: 'count',
          of: { '{{node}}': max('node', node.gauge('trellis_node_pool_transactions')) },
        }),
        lines({
          title: 'Size of the pool',
          description: 'Size of the transactions in each node’s pool.',
          unit: 'bytes',
          of: { '{{node}}': max('node', node.gauge('trellis_node_pool_bytes')) },
        }),
        lines({
          title: 'Received transactions',
          description:
            'Transactions per second that reached the pools, by source and outcome. For clients of other projects also the results of the load in blocks.',
          unit: 'tx/s',
          of: {
            '{{source}} {{outcome}}': rates(
              'source, outcome',
              node.counter('trellis_node_transactions_received_total'),
            ),
            'load {{result}}': rates('result', node.counter('trellis_node_load_transactions_total')),
          },
        }),
      ],
    },
  ],
}
