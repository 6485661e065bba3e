// Defines the Grafana dashboard of one testnet as a whole: whether its nodes agree, and whether its chain grows. In a
// panel, `of` maps each legend to its PromQL query. `seen` selects the metrics that Trellis serves about the whole
// testnet.
import { exactly } from './meaning.ts'
import { currentState, finalizedHeight, headHeight, heightSpread, partitionMap } from './overview.ts'
import { type DashboardSource, lines, states } from './panel.ts'
import { avg, everyNode, histogramQuantile, max, min, node, perSecond, seen, sum } from './series.ts'

export const testnet: DashboardSource = {
  uid: 'trellis-testnet',
  title: 'Trellis / Testnet',
  description: 'One testnet as a whole: agreement, progress, and the sides of a partition.',
  variables: ['namespace', 'testnet', 'group', 'node'],
  rows: [
    currentState,
    {
      title: 'Partition map and conditions',
      panels: [
        ...partitionMap,
        states({
          title: 'Conditions',
          description: 'The conditions that `trellis status` shows.',
          unit: 'count',
          of: { '{{condition}}': max('condition', seen.gauge('trellis_testnet_condition')) },
          meanings: [exactly(0, 'false', 'red'), exactly(1, 'true', 'blue')],
        }),
      ],
    },
    {
      title: 'Chain',
      panels: [
        lines({
          title: 'Heads',
          description: 'Highest and lowest head, by group of nodes.',
          unit: 'count',
          of: {
            '{{group}} highest': max('group', node.gauge('trellis_node_head_height')),
            '{{group}} lowest': min('group', node.gauge('trellis_node_head_height')),
          },
        }),
        lines({
          title: 'Height spread',
          description: 'Blocks between the highest and the lowest head. Grows while one side of a partition is faster.',
          unit: 'count',
          of: { blocks: heightSpread },
        }),
        lines({
          title: 'Finality',
          description:
            'Heights of heads, justified and finalized checkpoints. Finality stops while no side has two thirds of the weight.',
          unit: 'count',
          of: {
            'highest head': headHeight,
            'highest justified': max('', everyNode.gauge('trellis_node_justified_height')),
            'lowest finalized': finalizedHeight,
          },
        }),
        lines({
          title: 'Blocks produced',
          description: 'Blocks per second that nodes produced, by group.',
          unit: 'blocks/s',
          of: {
            '{{group}}': sum(
              'group',
              perSecond(node.counter('trellis_node_blocks_imported_total', { source: 'self' })),
            ),
          },
        }),
        lines({
          title: 'Block delivery',
          description: 'Time from a block’s timestamp to its arrival by gossip.',
          unit: 's',
          of: {
            median: histogramQuantile(0.5, '', everyNode.buckets('trellis_node_block_delivery_seconds')),
            '95th percentile': histogramQuantile(0.95, '', everyNode.buckets('trellis_node_block_delivery_seconds')),
          },
        }),
        lines({
          title: 'Peers',
          description: 'Connected peers of a node, by group. Nodes on the small side of a cut lose most of them.',
          unit: 'count',
          of: {
            '{{group}} minimum': min('group', sum('group, node', node.gauge('trellis_node_peers'))),
            '{{group}} mean': avg('group', sum('group, node', node.gauge('trellis_node_peers'))),
          },
        }),
      ],
    },
  ],
}
