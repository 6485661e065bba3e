// The row of CometBFT's own metrics on the dashboard.

import { byNode } from '../../dashboards/source/by-node.ts'
import { type DashboardSource, lines } from '../../dashboards/source/panel.ts'
import { perSecond, selectClient, sum } from '../../dashboards/source/series.ts'
import type { MetricDefinitions } from '../../foundation/metrics/metric-definition.ts'
export const cometbftMetrics = {
  cometbft_consensus_rounds: { type: 'gauge', labels: [], help: 'Round of the current height' },
  cometbft_consensus_round_voting_power_percent: {
    type: 'gauge',
    labels: ['vote_type'],
    help: 'Share of the power that voted in this round, from 0 to 1',
  },
  cometbft_consensus_missing_validators: {
    type: 'gauge',
    labels: [],
    help: 'Validators that did not sign the last commit',
  },
  cometbft_consensus_step_duration_seconds: { type: 'histogram', labels: ['step'], help: 'Time in each step' },
  cometbft_consensus_block_size_bytes: { type: 'gauge', labels: [], help: 'Size of the last block' },
  cometbft_p2p_message_receive_bytes_total: { type: 'counter', labels: [], help: 'Bytes received from peers' },
} as const satisfies MetricDefinitions

const series = selectClient<typeof cometbftMetrics>()
const shows = { client: 'No data from CometBFT' }
const graph = byNode(shows)

export const cometbftRow: DashboardSource['rows'][number] = {
  title: 'CometBFT',
  collapsed: true,
  panels: [
    graph(
      'Power that prevoted',
      'Share of the voting power whose prevotes each node has in its current round. It stays below two thirds without a quorum.',
      'percentunit',
      // The value is clamped because CometBFT 0.38 has been seen to report 1.5.
      `clamp_max(${series.gauge('cometbft_consensus_round_voting_power_percent', { vote_type: 'prevote' })}, 1)`,
    ),
    graph(
      'Round',
      'The consensus round of each node. Above 0, an earlier round of this height has failed.',
      'count',
      series.gauge('cometbft_consensus_rounds'),
    ),
    graph(
      'Missing validators',
      'Validators whose signatures the last commit lacks.',
      'count',
      series.gauge('cometbft_consensus_missing_validators'),
    ),
    lines({
      title: 'Time in each step',
      description: 'Mean duration of the consensus steps that ended. A step that hangs shows only when it ends.',
      unit: 's',
      shows,
      of: {
        '{{step}}': `${sum('step', perSecond(series.sum('cometbft_consensus_step_duration_seconds')))} / (${sum('step', perSecond(series.count('cometbft_consensus_step_duration_seconds')))} > 0)`,
      },
    }),
    graph(
      'Block size',
      'Size of each node’s last block.',
      'bytes',
      series.gauge('cometbft_consensus_block_size_bytes'),
    ),
    graph(
      'Received from peers',
      'Bytes per second that each node receives from its peers.',
      'Bps',
      perSecond(series.counter('cometbft_p2p_message_receive_bytes_total')),
    ),
  ],
}
