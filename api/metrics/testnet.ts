// Metrics of testnets and experiments as seen from outside. The operator serves them in a cluster, the supervisor on
// one machine, where `namespace` is `local`.
import type { MetricDefinitions } from '../../foundation/metrics/metric-definition.ts'

const testnet = ['namespace', 'testnet'] as const
const experiment = [...testnet, 'experiment'] as const

export const testnetMetrics = {
  trellis_testnet_nodes: {
    type: 'gauge',
    labels: [...testnet, 'state'],
    help: 'Nodes of the testnet; state is desired or ready',
  },
  trellis_testnet_condition: {
    type: 'gauge',
    labels: [...testnet, 'condition'],
    help: '1 while the condition is True, 0 while it is not',
  },
  trellis_testnet_head_groups: {
    type: 'gauge',
    labels: testnet,
    help: 'Groups of nodes that follow different chains; more than 1 is a partition',
  },
  trellis_testnet_node_branch: {
    type: 'gauge',
    labels: [...testnet, 'group', 'node'],
    help: 'Branch that the node follows: its name, four hex digits, as a number; 1 for the trunk; 0 when the node does not answer',
  },
  trellis_testnet_head_height: {
    type: 'gauge',
    labels: [...testnet, 'bound'],
    help: 'Height of the lowest and of the highest head; bound is min or max',
  },
  trellis_testnet_finalized_height: { type: 'gauge', labels: testnet, help: 'Lowest finalized height of its nodes' },
  trellis_experiment_active: {
    type: 'gauge',
    labels: [...experiment, 'phase'],
    help: '1 in the phase that the experiment is in; absent once it is over',
  },
  trellis_experiment_faults_active: {
    type: 'gauge',
    labels: experiment,
    help: 'Faults of the experiment that are in force',
  },
  trellis_experiment_end_timestamp_seconds: {
    type: 'gauge',
    unit: 'seconds',
    labels: experiment,
    help: 'Latest Unix time at which the experiment ends, including the wait for the heal',
  },
  trellis_experiment_transaction_rate: {
    type: 'gauge',
    labels: [...experiment, 'state'],
    help: 'Transactions of the workload per second; state is sent, included or errors',
  },
  trellis_experiment_transaction_wait_seconds: {
    type: 'gauge',
    unit: 'seconds',
    labels: [...experiment, 'until', 'percentile'],
    help: 'Time that the latest transactions took, or have waited if that is longer; until is inclusion or finality, percentile is p50 or p99',
  },
  trellis_experiments_total: {
    type: 'counter',
    labels: [...testnet, 'verdict'],
    help: 'Experiments that are over; verdict is passed, failed, inconclusive or aborted',
  },
  trellis_experiment_heal_seconds: {
    type: 'histogram',
    unit: 'seconds',
    labels: testnet,
    help: 'Time from the end of the last fault until the testnet had healed',
    buckets: [0.5, 1, 2, 4, 6, 8, 10, 15, 20, 30, 45, 60, 120, 300],
  },
  trellis_attack_off_chain_seconds: {
    type: 'gauge',
    unit: 'seconds',
    labels: testnet,
    help: 'Longest time that a victim of the last attack was off the honest chain',
  },
  trellis_attack_deliveries: {
    type: 'gauge',
    labels: [...testnet, 'state'],
    help: 'Deliveries of honest blocks during the last attack; state is due or timely',
  },
  trellis_attack_peers: {
    type: 'gauge',
    labels: [...testnet, 'state'],
    help: 'Pairs of a victim and an identity in the last attack; state is attacking or dropped',
  },
  trellis_attack_cost_bytes: {
    type: 'gauge',
    unit: 'bytes',
    labels: [...testnet, 'side'],
    help: 'Payload sent for the last attack; side is attackers or victims',
  },
} as const satisfies MetricDefinitions

export type TestnetMetrics = typeof testnetMetrics
