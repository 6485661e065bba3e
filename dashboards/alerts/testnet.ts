// Alerts about testnets.
import {
  type AlertGroup,
  byTestnet,
  histogramPart,
  OF_TESTNET,
  series,
  THE_NODE,
  THE_TESTNET,
  unlessExperiment,
  unlessExperimentWithin,
} from './alert.ts'

/**
 * A chain counts as stalled after this many block intervals without a block. The time between blocks is exponentially
 * distributed, so one wait in e^15 (about three million) is longer by chance. That is once a month at a block per
 * second.
 */
export const STALLED_INTERVALS = 15
/** Finality counts as stalled this many checkpoints behind the head, which is twice the limit of `Finalizing`. */
const STALLED_CHECKPOINTS = 6
/** Without a partition, reorgs are one or two blocks deep. */
export const DEEP_REORG_BLOCKS = 5
/**
 * A clock may be off by this share of the block interval, or by the floor below if that is more. The floor is needed
 * because the estimate includes the delivery time of blocks.
 */
const DRIFT_SHARE = 0.5
const DRIFT_FLOOR_SECONDS = 0.5

const interval = series('trellis_node_block_interval_seconds')
const ofNode = `${OF_TESTNET}, node`
const REORG_DEPTH = 'trellis_node_reorg_depth'

export const testnetAlerts: AlertGroup = {
  name: 'trellis-testnet',
  alerts: [
    {
      name: 'NodeDown',
      severity: 'warning',
      expression: `${series('trellis_testnet_node_branch')} == 0\n${unlessExperiment}`,
      for: '1m',
      summary: `${THE_NODE} does not answer`,
      description: `${THE_NODE} has not answered for a minute, and no experiment explains it.`,
    },
    {
      name: 'TestnetPartitioned',
      severity: 'critical',
      expression: `${series('trellis_testnet_head_groups')} > 1\n${unlessExperiment}`,
      for: '15s',
      summary: `${THE_TESTNET} follows {{ $value }} chains`,
      description: `The nodes of testnet {{ $labels.namespace }}/{{ $labels.testnet }} follow {{ $value }} different chains, but no experiment is running within its deadline.`,
    },
    {
      name: 'HeadStalled',
      severity: 'critical',
      expression: `${byTestnet('min', series('trellis_node_head_age_seconds'))}\n  > ${STALLED_INTERVALS} * ${byTestnet('max', interval)}\n${unlessExperiment}`,
      for: '15s',
      summary: `${THE_TESTNET} has no new block`,
      description: `The newest block of testnet {{ $labels.namespace }}/{{ $labels.testnet }} is {{ $value | humanizeDuration }} old, more than ${STALLED_INTERVALS} times its block interval.`,
    },
    {
      name: 'FinalityStalled',
      severity: 'critical',
      expression: `${byTestnet('max', series('trellis_node_head_height'))} - ${byTestnet('max', series('trellis_node_finalized_height'))}\n  > ${STALLED_CHECKPOINTS} * ${byTestnet('max', series('trellis_node_checkpoint_interval'))}\n${unlessExperiment}`,
      for: '15s',
      summary: `${THE_TESTNET} does not finalize`,
      description: `The head of testnet {{ $labels.namespace }}/{{ $labels.testnet }} is {{ $value }} blocks above the last finalized one, more than ${STALLED_CHECKPOINTS} checkpoints.`,
    },
    {
      name: 'DeepReorg',
      severity: 'warning',
      // The threshold is 0.5 instead of 0, because the difference of two extrapolated increases is not exact.
      expression: `${byTestnet('sum', `increase(${histogramPart(REORG_DEPTH, 'count')}[10m]) - ignoring (le) increase(${histogramPart(REORG_DEPTH, { bound: DEEP_REORG_BLOCKS })}[10m])`)} > 0.5\n${unlessExperimentWithin('10m')}`,
      summary: `${THE_TESTNET} reverted more than ${DEEP_REORG_BLOCKS} blocks at once`,
      description: `Reorgs deeper than ${DEEP_REORG_BLOCKS} blocks in testnet {{ $labels.namespace }}/{{ $labels.testnet }} within 10 minutes, without an experiment: {{ $value | printf "%.0f" }}.`,
    },
    {
      name: 'MeshBelowLow',
      severity: 'warning',
      // Nodes with too few connections are excluded, as they cannot have a full mesh.
      expression: `count by (${OF_TESTNET}, topic) (\n  ${series('trellis_node_mesh_peers')} < on (${ofNode}) group_left () ${series('trellis_node_mesh_low')}\n  and on (${ofNode}) sum by (${ofNode}) (${series('trellis_node_peers')}) >= on (${ofNode}) ${series('trellis_node_mesh_low')}\n)\n${unlessExperiment}`,
      for: '2m',
      summary: `${THE_TESTNET} has too few mesh peers for {{ $labels.topic }}`,
      description: `Nodes of testnet {{ $labels.namespace }}/{{ $labels.testnet }} with fewer mesh peers for {{ $labels.topic }} than the low watermark, although they have enough connections: {{ $value }}.`,
    },
    {
      name: 'ClockDrift',
      severity: 'warning',
      expression: `abs(${series('trellis_node_clock_offset_seconds')})\n  > on (${ofNode}) group_left () clamp_min(${DRIFT_SHARE} * ${interval}, ${DRIFT_FLOOR_SECONDS})\n${unlessExperiment}`,
      for: '1m',
      summary: `${THE_NODE} has a wrong clock`,
      description: `The clock of ${THE_NODE.charAt(0).toLowerCase()}${THE_NODE.slice(1)} is {{ $value | humanizeDuration }} off from those of its peers, more than half of the block interval.`,
    },
  ],
}
