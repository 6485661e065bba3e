// The metrics that clients of other projects serve themselves, as far as a dashboard shows them.
// No test checks these names, so compare them with the client's `/metrics` when you change its pinned version.
import type { MetricDefinitions } from '../../foundation/metric-definition.ts'

export const clientMetrics = {
  up: { type: 'gauge', labels: [], help: '1 while Prometheus can scrape the client' },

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
