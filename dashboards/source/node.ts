// Defines the Grafana dashboard of nodes as processes: their connections, their resources, and the faults on their
// links. In a panel, `of` maps each legend to its PromQL query.
import { exactly } from './meaning.ts'
import { type DashboardSource, heat, lines, states, table } from './panel.ts'
import { max, node, nodeProcess, perPoint, perSecond, ratesOrNone, sum } from './series.ts'

const alive = node.gauge('trellis_node_info')
const rates = ratesOrNone(alive)

export const nodes: DashboardSource = {
  uid: 'trellis-node',
  title: 'Trellis / Node',
  description: 'Nodes as processes: connections, resources, and faults on their links.',
  variables: ['namespace', 'testnet', 'group', 'node'],
  rows: [
    {
      title: 'Overview',
      panels: [
        table({
          title: 'Nodes',
          description: 'The selected nodes with role, region, stack and version.',
          unit: 'count',
          of: { nodes: sum('group, node, role, region, stack, version', alive) },
        }),
      ],
    },
    {
      title: 'Connections',
      panels: [
        lines({
          title: 'Peers',
          description: 'Connected peers of each node, by direction.',
          unit: 'count',
          width: 12,
          of: { '{{node}} {{direction}}': sum('node, direction', node.gauge('trellis_node_peers')) },
        }),
        lines({
          title: 'Dials',
          description: 'Connection attempts per second of the selected nodes, by outcome.',
          unit: '/s',
          width: 12,
          of: { '{{outcome}}': rates('outcome', node.counter('trellis_node_dials_total')) },
        }),
        heat({
          title: 'Dial backoff',
          description: 'Failed dials, by the time until the next attempt.',
          unit: 's',
          width: 12,
          of: { '{{le}}': sum('le', perPoint(node.buckets('trellis_node_redial_backoff_seconds'))) },
        }),
        lines({
          title: 'Closed connections',
          description: 'Per second, by reason.',
          unit: '/s',
          width: 12,
          of: { '{{reason}}': rates('reason', node.counter('trellis_node_disconnects_total')) },
        }),
      ],
    },
    {
      title: 'Partition suspicion and clocks',
      panels: [
        states({
          title: 'Suspects a partition',
          description:
            'Each node’s own estimate, from the blocks that it receives and the peers that it lost. Only Trellis’ own node makes one.',
          unit: 'count',
          of: { '{{node}}': max('node', node.gauge('trellis_node_partition_suspected')) },
          meanings: [exactly(0, 'no suspicion', 'gray'), exactly(1, 'suspects a partition', 'red')],
        }),
        lines({
          title: 'Block deficit probability',
          description:
            'Probability of receiving so few blocks if all validators were reachable. A small value suggests a partition.',
          unit: 'percentunit',
          of: { '{{node}}': max('node', node.gauge('trellis_node_block_deficit_probability')) },
        }),
        lines({
          title: 'Lost peers',
          description: 'Share of the peers of the last ten minutes that are still disconnected.',
          unit: 'percentunit',
          of: { '{{node}}': max('node', node.gauge('trellis_node_peers_lost_ratio')) },
        }),
        lines({
          title: 'Clock offset',
          description: 'Each node’s clock minus the timestamps of arriving blocks. Includes the time of delivery.',
          unit: 's',
          signed: true,
          of: { '{{node}}': max('node', node.gauge('trellis_node_clock_offset_seconds')) },
        }),
      ],
    },
    {
      title: 'Process',
      panels: [
        lines({
          title: 'CPU',
          description: 'Share of one core that each node uses.',
          unit: 'percentunit',
          of: { '{{node}}': sum('node', perSecond(nodeProcess.counter('process_cpu_seconds_total'))) },
        }),
        lines({
          title: 'Memory',
          description: 'Resident memory of each node.',
          unit: 'bytes',
          of: { '{{node}}': max('node', nodeProcess.gauge('process_resident_memory_bytes')) },
        }),
        lines({
          title: 'Event-loop lag',
          description: 'Delay of timers since the last scrape, by quantile.',
          unit: 's',
          of: { '{{node}} {{quantile}}': max('node, quantile', node.gauge('trellis_node_event_loop_lag_seconds')) },
        }),
        lines({
          title: 'Uptime',
          description: 'Time since each node’s process started.',
          unit: 's',
          of: { '{{node}}': `time() - ${max('node', nodeProcess.gauge('process_start_time_seconds'))}` },
        }),
        lines({
          title: 'Data directory',
          description: 'Size of the selected nodes’ stores on disk, by part.',
          unit: 'bytes',
          stacked: true,
          of: { '{{part}}': sum('part', node.gauge('trellis_node_store_bytes')) },
        }),
        lines({
          title: 'Event streams',
          description: 'Open /v1/events streams of each node.',
          unit: 'count',
          of: { '{{node}}': max('node', node.gauge('trellis_node_event_clients')) },
        }),
      ],
    },
    {
      title: 'Links',
      panels: [
        lines({
          title: 'Fault rules',
          description: 'Active rules of userspace faults on each node.',
          unit: 'count',
          of: { '{{node}}': max('node', node.gauge('trellis_node_link_rows')) },
        }),
        lines({
          title: 'Held and delayed bytes',
          description: 'Bytes per second that the selected nodes held for a drop, or delayed.',
          unit: 'Bps',
          of: {
            'held {{direction}}': rates('direction', node.counter('trellis_node_link_held_bytes_total')),
            'delayed {{direction}}': rates('direction', node.counter('trellis_node_link_delayed_bytes_total')),
          },
        }),
        lines({
          title: 'Leaked bytes',
          description: 'Bytes per second that passed despite a drop. Any value above 0 is a bug in Trellis.',
          unit: 'Bps',
          of: { '{{direction}}': rates('direction', node.counter('trellis_node_link_leaked_bytes_total')) },
        }),
      ],
    },
  ],
}
