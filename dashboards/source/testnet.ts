import { atLeast, exactly, headGroup, headGroupMeanings, within } from './meaning.ts'
import { type DashboardSource, lines, number, states } from './panel.ts'
import { avg, everyNode, histogramQuantile, max, min, node, orNone, perSecond, seen, seenNode, sum } from './series.ts'

const highest = max('', seen.gauge('trellis_testnet_head_height', { bound: 'max' }))
const lowest = min('', seen.gauge('trellis_testnet_head_height', { bound: 'min' }))
const finalized = min('', seen.gauge('trellis_testnet_finalized_height'))
const headGroupCount = max('', seen.gauge('trellis_testnet_head_groups'))
const spread = `${highest} - ${lowest}`
const finalityLag = `${highest} - ${finalized}`
const alive = seen.gauge('trellis_testnet_nodes', { state: 'desired' })

export const testnet: DashboardSource = {
  uid: 'trellis-testnet',
  title: 'Trellis / Testnet',
  description: 'One testnet as a whole: agreement, progress, and the sides of a partition.',
  variables: ['namespace', 'testnet', 'group', 'node'],
  rows: [
    {
      title: 'Now',
      panels: [
        number({
          title: 'Head groups',
          description: 'Groups of nodes that follow different chains. More than one means a partition or a short fork.',
          unit: 'short',
          of: { groups: headGroupCount },
          meanings: headGroupMeanings,
        }),
        number({
          title: 'Nodes',
          description: 'Ready nodes, and the number that the testnet should have.',
          unit: 'short',
          of: {
            ready: max('', seen.gauge('trellis_testnet_nodes', { state: 'ready' })),
            desired: max('', seen.gauge('trellis_testnet_nodes', { state: 'desired' })),
          },
        }),
        number({
          title: 'Height spread',
          description: 'Blocks between the highest and the lowest head. A few are normal while a block travels.',
          unit: 'short',
          of: { blocks: spread },
          meanings: [
            within(0, 2, 'together', 'green'),
            within(3, 9, 'apart', 'yellow'),
            atLeast(10, 'far apart', 'red'),
          ],
        }),
        number({
          title: 'Finality lag',
          description:
            'Blocks between the highest head and the lowest finalized checkpoint. Grows while no quorum votes.',
          unit: 'short',
          of: { blocks: finalityLag },
        }),
        number({
          title: 'Age of the head',
          description: 'Time since the newest head of any node was produced.',
          unit: 's',
          of: { age: min('', everyNode.gauge('trellis_node_head_age_seconds')) },
        }),
        number({
          title: 'Active faults',
          description: 'Active faults of all experiments.',
          unit: 'short',
          of: { faults: orNone('experiment', sum('', seen.gauge('trellis_experiment_faults_active')), alive) },
          meanings: [exactly(0, 'none', 'green'), atLeast(1, 'faults active', 'orange')],
        }),
      ],
    },
    {
      title: 'Partition map and conditions',
      panels: [
        states({
          title: 'Head group of each node',
          description:
            'The partition map: nodes with the same colour and text follow the same chain. Group 1 is the largest.',
          unit: 'short',
          of: { '{{node}}': max('node', seenNode.gauge('trellis_testnet_node_branch')) },
          meanings: headGroup,
        }),
        states({
          title: 'Conditions',
          description: 'The conditions that `trellis status` shows.',
          unit: 'short',
          width: 12,
          of: { '{{condition}}': max('condition', seen.gauge('trellis_testnet_condition')) },
          meanings: [exactly(0, 'false', 'red'), exactly(1, 'true', 'green')],
        }),
        lines({
          title: 'Head groups over time',
          description: 'Groups of nodes that follow different chains. A fault is active during shaded times.',
          unit: 'short',
          width: 12,
          of: { groups: headGroupCount },
        }),
      ],
    },
    {
      title: 'Chain',
      panels: [
        lines({
          title: 'Heads',
          description: 'Highest and lowest head, by group of nodes.',
          unit: 'short',
          of: {
            '{{group}} highest': max('group', node.gauge('trellis_node_head_height')),
            '{{group}} lowest': min('group', node.gauge('trellis_node_head_height')),
          },
        }),
        lines({
          title: 'Height spread',
          description:
            'Blocks between the highest and the lowest head. Grows during a partition and falls when it heals.',
          unit: 'short',
          of: { blocks: spread },
        }),
        lines({
          title: 'Finality',
          description:
            'Heights of heads, justified and finalized checkpoints. Finality stops while no side has two thirds of the weight.',
          unit: 'short',
          of: {
            'highest head': highest,
            'highest justified': max('', everyNode.gauge('trellis_node_justified_height')),
            'lowest finalized': finalized,
          },
        }),
        lines({
          title: 'Blocks produced',
          description: 'Blocks per second that nodes produced, by group.',
          unit: 'cps',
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
          unit: 'short',
          of: {
            '{{group}} minimum': min('group', sum('group, node', node.gauge('trellis_node_peers'))),
            '{{group}} mean': avg('group', sum('group, node', node.gauge('trellis_node_peers'))),
          },
        }),
      ],
    },
  ],
}
