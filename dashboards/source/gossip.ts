// Defines the Grafana dashboard of gossip: how blocks, transactions and votes spread between the built-in nodes. In a
// panel, `of` maps each legend to its PromQL query.
import { type DashboardSource, heat, lines } from './panel.ts'
import { avg, histogramQuantile, max, min, node, perPoint, perSecond, ratesOrNone, sum } from './series.ts'

const rates = ratesOrNone(node.gauge('trellis_node_info'))
const delivery = node.buckets('trellis_node_block_delivery_seconds')
const messages = node.counter('trellis_node_gossip_messages_total')
const duplicates = node.counter('trellis_node_gossip_duplicates_total')
const mesh = node.gauge('trellis_node_mesh_peers')

export const gossip: DashboardSource = {
  uid: 'trellis-gossip',
  title: 'Trellis / Gossip',
  description: 'How blocks, transactions and votes spread: delay, overhead and misbehaving peers.',
  variables: ['namespace', 'testnet', 'group', 'node'],
  rows: [
    {
      title: 'Delivery',
      panels: [
        heat({
          title: 'Block delivery',
          description:
            'Blocks by the time from their timestamp to their arrival. After a partition heals, late blocks fill the upper rows.',
          unit: 's',
          of: { '{{le}}': sum('le', perPoint(delivery)) },
        }),
        lines({
          title: 'Block delivery by group',
          description: 'Time until a block reaches the nodes of a group (95th percentile).',
          unit: 's',
          of: { '{{group}}': histogramQuantile(0.95, 'group', delivery) },
        }),
        lines({
          title: 'Block relay',
          description:
            'Bytes sent to relay blocks on gossipsub and websocket: whole, compact, and for transactions that a peer lacked.',
          unit: 'Bps',
          stacked: true,
          of: { '{{form}}': sum('form', perSecond(node.counter('trellis_node_block_sent_bytes_total'))) },
        }),
      ],
    },
    {
      title: 'Messages',
      panels: [
        lines({
          title: 'New messages',
          description: 'New gossip messages per second on all selected nodes, by topic and validation result.',
          unit: 'msg/s',
          stacked: true,
          of: { '{{topic}} {{verdict}}': sum('topic, verdict', perSecond(messages)) },
        }),
        lines({
          title: 'Duplicates per message',
          description: 'How often a message arrives again. In a mesh that floods, about the mesh size minus one.',
          unit: 'short',
          of: {
            '{{topic}}': `${sum('topic', perSecond(duplicates))} / (${sum('topic', perSecond(messages))} > 0)`,
          },
        }),
        lines({
          title: 'Ignored and rejected messages',
          description: 'Gossip messages per second that were ignored or rejected, by topic.',
          unit: 'msg/s',
          of: {
            '{{topic}} {{verdict}}': rates(
              'topic, verdict',
              node.counter('trellis_node_gossip_messages_total', { verdict: '~ignore|reject' }),
            ),
          },
        }),
      ],
    },
    {
      title: 'Mesh and peers',
      panels: [
        lines({
          title: 'Mesh size',
          description:
            'Mesh peers per topic: minimum and mean over the selected nodes. Below the low watermark a node grafts more.',
          unit: 'count',
          of: {
            '{{topic}} minimum': min('topic', mesh),
            '{{topic}} mean': avg('topic', mesh),
            'low watermark': max('', node.gauge('trellis_node_mesh_low')),
          },
        }),
        lines({
          title: 'Grafts and prunes',
          description:
            'Mesh changes per second. Many grafts are normal after a partition; many of both all the time mean an unstable mesh.',
          unit: '/s',
          of: {
            'graft {{direction}}': rates('direction', node.counter('trellis_node_mesh_grafts_total')),
            'prune {{direction}}': rates('direction', node.counter('trellis_node_mesh_prunes_total')),
          },
        }),
        lines({
          title: 'Scores of peers',
          description:
            'Quantiles of peer scores, averaged over the selected nodes. The conduct score is at most 0; peers far below are dropped.',
          unit: 'short',
          signed: true,
          of: { '{{score}} {{quantile}}': avg('score, quantile', node.gauge('trellis_node_peer_score')) },
        }),
        lines({
          title: 'Bytes by protocol',
          description: 'Bytes per second that the selected nodes send, by protocol.',
          unit: 'Bps',
          stacked: true,
          of: {
            '{{protocol}}': sum(
              'protocol',
              perSecond(node.counter('trellis_node_protocol_bytes_total', { direction: 'out' })),
            ),
          },
        }),
        lines({
          title: 'Offences',
          description: 'Offences of peers per second, by kind.',
          unit: '/s',
          of: { '{{offence}}': rates('offence', node.counter('trellis_node_offences_total')) },
        }),
        lines({
          title: 'Bans',
          description: 'Banned peers per second, by reason.',
          unit: '/s',
          of: { '{{reason}}': rates('reason', node.counter('trellis_node_bans_total')) },
        }),
      ],
    },
  ],
}
