// Alerts about faults that outlast their experiment, and about the operator.
import { type AlertGroup, byTestnet, series, THE_TESTNET, unlessExperiment } from './alert.ts'

/** The alert fires when this share of the reconciliations fails. Single failures are normal, and are retried. */
const FAILED_SHARE = 0.25
/** A watch that is silent for this long is stale, because a healthy one is restarted within a minute. */
const STALE_SECONDS = 150

/**
 * Limits an expression to Trellis' operator. Other operators use controller-runtime's metric names too, but only ours
 * also serves this metric.
 */
const ours = (expression: string): string =>
  `${expression} and on (job, instance) ${series('trellis_operator_cached_objects')}`
const rate = (name: 'controller_runtime_reconcile_errors_total' | 'controller_runtime_reconcile_total'): string =>
  `sum by (namespace, controller) (${ours(`rate(${series(name)}[5m])`)})`

export const faultAlerts: AlertGroup = {
  name: 'trellis-faults',
  alerts: [
    {
      name: 'FaultOverdue',
      severity: 'warning',
      expression: `${byTestnet('count', `${series('trellis_node_link_rows')} > 0 or ${series('trellis_agent_rows')} > 0 or ${series('trellis_experiment_faults_active')} > 0`)}\n${unlessExperiment}`,
      for: '30s',
      summary: `${THE_TESTNET} has faults without an experiment`,
      description: `Testnet {{ $labels.namespace }}/{{ $labels.testnet }} has active faults, reported by {{ $value }} of its nodes or experiments, but no experiment is running within its deadline.`,
    },
  ],
}

export const operatorAlerts: AlertGroup = {
  name: 'trellis-operator',
  alerts: [
    {
      name: 'ReconcileErrors',
      severity: 'warning',
      expression: `${rate('controller_runtime_reconcile_errors_total')}\n  / ${rate('controller_runtime_reconcile_total')}\n  > ${FAILED_SHARE}`,
      for: '5m',
      summary: 'The {{ $labels.controller }} controller of the operator in {{ $labels.namespace }} keeps failing',
      description:
        '{{ $value | humanizePercentage }} of the reconciliations of the {{ $labels.controller }} controller have failed for five minutes.',
    },
    {
      name: 'WatchStale',
      severity: 'warning',
      expression: `max by (namespace, resource) (${series('trellis_operator_watch_silent_seconds')}) > ${STALE_SECONDS}`,
      for: '30s',
      summary: 'The operator in {{ $labels.namespace }} receives no changes of {{ $labels.resource }}',
      description:
        'The API server has sent nothing on the watch of {{ $labels.resource }} for {{ $value | humanizeDuration }}, so the operator works with outdated data.',
    },
    {
      name: 'OperatorAbsent',
      severity: 'critical',
      // Testnets on one machine have no operator. In a cluster, nodes or a recent operator show that one should exist.
      expression: `(\n  count(${series('trellis_node_info', { namespace: '!="local"' })})\n  or count(last_over_time(${series('trellis_operator_cached_objects')}[6h]))\n)\nunless on () (${ours(`${series('leader_election_master_status')} == 1`)})`,
      for: '2m',
      summary: 'No operator is the leader',
      description:
        'Trellis has had no leading operator for two minutes. Testnets keep running, but they are not repaired, changed or observed, and no experiment starts.',
    },
  ],
}
