// Metrics of the runner of an experiment.
import type { MetricDefinitions } from '../../foundation/metrics/metric-definition.ts'

export const runnerMetrics = {
  trellis_runner_faults_active: { type: 'gauge', labels: ['fault', 'kind'], help: '1 while the fault is in force' },
  trellis_runner_targets: {
    type: 'gauge',
    labels: ['fault', 'state'],
    help: 'Target nodes of a fault; state is selected, injected or recovered',
  },
  trellis_runner_injection_skew_seconds: {
    type: 'gauge',
    unit: 'seconds',
    labels: ['fault'],
    help: 'Time between the injection of a fault into the first and the last node; for faults on links and clocks',
  },
  trellis_runner_lease_renewals_total: {
    type: 'counter',
    labels: ['outcome'],
    help: 'Renewals of leases at nodes or agents; outcome is renewed or failed',
  },
} as const satisfies MetricDefinitions

export type RunnerMetrics = typeof runnerMetrics
