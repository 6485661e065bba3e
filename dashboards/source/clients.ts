import { exactly } from './meaning.ts'
import { currentState, headAges, partitionMap } from './overview.ts'
import { type DashboardSource, lines, type PanelSource, type PanelUnit, states, table } from './panel.ts'
import { clientSeries, max, node, perPoint, perSecond, ratesOrNone, sum } from './series.ts'

const alive = node.gauge('trellis_node_info')
const rates = ratesOrNone(alive)
const ofMetrics = { client: 'The client serves no metrics, or Prometheus does not scrape them' }
const ofProcess = { client: 'The client does not serve this metric' }
const ofCometbft = { client: 'No data from CometBFT' }
const ofGeth = { client: 'No data from geth' }

/** Returns a function that makes a graph with a line for each node. */
const byNode =
  (shows: PanelSource['shows']) =>
  (title: string, description: string, unit: PanelUnit, expression: string): PanelSource =>
    lines({ title, description, unit, shows, of: { '{{node}}': sum('node', expression) } })
const observed = byNode('healthy')
const cometbft = byNode(ofCometbft)
const geth = byNode(ofGeth)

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
          `${clientSeries.gauge('txpool_pending')} or on (node) ${node.gauge('trellis_node_pool_transactions')}`,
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
    {
      title: 'CometBFT',
      collapsed: true,
      panels: [
        cometbft(
          'Power that prevoted',
          'Share of the voting power whose prevotes each node has in its current round. It stays below two thirds without a quorum.',
          'percentunit',
          // CometBFT 0.38 has reported 1.5.
          `clamp_max(${clientSeries.gauge('cometbft_consensus_round_voting_power_percent', { vote_type: 'prevote' })}, 1)`,
        ),
        cometbft(
          'Round',
          'The consensus round of each node. Above 0, an earlier round of this height has failed.',
          'count',
          clientSeries.gauge('cometbft_consensus_rounds'),
        ),
        cometbft(
          'Missing validators',
          'Validators whose signatures the last commit lacks.',
          'count',
          clientSeries.gauge('cometbft_consensus_missing_validators'),
        ),
        lines({
          title: 'Time in each step',
          description: 'Mean duration of the consensus steps that ended. A step that hangs shows only when it ends.',
          unit: 's',
          shows: ofCometbft,
          of: {
            '{{step}}': `${sum('step', perSecond(clientSeries.sum('cometbft_consensus_step_duration_seconds')))} / (${sum('step', perSecond(clientSeries.count('cometbft_consensus_step_duration_seconds')))} > 0)`,
          },
        }),
        cometbft(
          'Block size',
          'Size of each node’s last block.',
          'bytes',
          clientSeries.gauge('cometbft_consensus_block_size_bytes'),
        ),
        cometbft(
          'Received from peers',
          'Bytes per second that each node receives from its peers.',
          'Bps',
          perSecond(clientSeries.counter('cometbft_p2p_message_receive_bytes_total')),
        ),
      ],
    },
    {
      title: 'geth',
      collapsed: true,
      panels: [
        lines({
          title: 'Head and finalized block',
          description: 'Numbers of each geth’s head, and of the highest block that any of them knows as final.',
          unit: 'count',
          shows: ofGeth,
          of: {
            '{{node}}': max('node', clientSeries.gauge('chain_head_block')),
            finalized: max('', clientSeries.gauge('chain_head_finalized')),
          },
        }),
        geth(
          'Reverted blocks',
          'Blocks that each geth reverted, since the previous point.',
          'count',
          perPoint(clientSeries.counter('chain_reorg_drop')),
        ),
        lines({
          title: 'Transaction pool',
          description:
            'Transactions in the fullest pool: those that can be executed, and those that wait for a lower nonce.',
          unit: 'count',
          shows: ofGeth,
          of: {
            pending: max('', clientSeries.gauge('txpool_pending')),
            queued: max('', clientSeries.gauge('txpool_queued')),
          },
        }),
        geth('Peers', 'Other geths that each one is connected to.', 'count', clientSeries.gauge('p2p_peers')),
        geth(
          'Received from peers',
          'Bytes per second that each geth receives from its peers.',
          'Bps',
          perSecond(clientSeries.counter('p2p_ingress')),
        ),
        geth('Heap', 'Memory that the objects of each geth occupy.', 'bytes', clientSeries.gauge('system_memory_used')),
      ],
    },
  ],
}
