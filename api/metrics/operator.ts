// Metrics of the operator, with the names of controller-runtime and client-go where these exist, so that their
// dashboards work. Sources: controller-runtime pkg/internal/controller/metrics, pkg/metrics; client-go tools/metrics.
import type { MetricDefinitions } from '../../foundation/metrics/metric-definition.ts'

// The buckets of controller-runtime and client-go.
const reconcileBuckets = [
  0.005, 0.01, 0.025, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4, 0.45, 0.5, 0.6, 0.7, 0.8, 0.9, 1, 1.25, 1.5, 1.75, 2,
  2.5, 3, 3.5, 4, 4.5, 5, 6, 7, 8, 9, 10, 15, 20, 25, 30, 40, 50, 60,
]
const queueBuckets = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 1e-3, 1e-2, 0.1, 1, 10, 100, 1_000]
const requestBuckets = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 45, 60]

export const operatorMetrics = {
  controller_runtime_reconcile_total: {
    type: 'counter',
    labels: ['controller', 'result'],
    help: 'Reconciliations; result is success, error, requeue or requeue_after',
  },
  controller_runtime_reconcile_errors_total: {
    type: 'counter',
    labels: ['controller'],
    help: 'Reconciliations that failed',
  },
  controller_runtime_terminal_reconcile_errors_total: {
    type: 'counter',
    labels: ['controller'],
    help: 'Reconciliations that failed and are not retried',
  },
  controller_runtime_reconcile_time_seconds: {
    type: 'histogram',
    unit: 'seconds',
    labels: ['controller'],
    help: 'Duration of a reconciliation',
    buckets: reconcileBuckets,
  },
  controller_runtime_max_concurrent_reconciles: {
    type: 'gauge',
    labels: ['controller'],
    help: 'Maximum number of concurrent reconciliations',
  },
  controller_runtime_active_workers: { type: 'gauge', labels: ['controller'], help: 'Running reconciliations' },
  workqueue_depth: { type: 'gauge', labels: ['name'], help: 'Waiting keys' },
  workqueue_adds_total: { type: 'counter', labels: ['name'], help: 'Keys added' },
  workqueue_retries_total: { type: 'counter', labels: ['name'], help: 'Keys added again after a failure' },
  workqueue_queue_duration_seconds: {
    type: 'histogram',
    unit: 'seconds',
    labels: ['name'],
    help: 'Time a key waits',
    buckets: queueBuckets,
  },
  workqueue_work_duration_seconds: {
    type: 'histogram',
    unit: 'seconds',
    labels: ['name'],
    help: 'Time to process a key',
    buckets: queueBuckets,
  },
  workqueue_unfinished_work_seconds: {
    type: 'gauge',
    unit: 'seconds',
    labels: ['name'],
    help: 'Total time of unfinished work so far',
  },
  workqueue_longest_running_processor_seconds: {
    type: 'gauge',
    unit: 'seconds',
    labels: ['name'],
    help: 'Time of the longest unfinished work so far',
  },
  rest_client_requests_total: {
    type: 'counter',
    labels: ['code', 'method', 'host'],
    help: 'Requests to the API server; code is <error> when there was no answer',
  },
  rest_client_request_duration_seconds: {
    type: 'histogram',
    unit: 'seconds',
    labels: ['method', 'host'],
    help: 'Duration of requests to the API server, without watches',
    buckets: requestBuckets,
  },
  leader_election_master_status: { type: 'gauge', labels: ['name'], help: '1 while this process leads' },
  trellis_operator_lists_total: { type: 'counter', labels: ['resource'], help: 'Lists that filled a cache' },
  trellis_operator_watch_breaks_total: {
    type: 'counter',
    labels: ['resource', 'reason', 'next'],
    help: 'Lists and watches that ended unexpectedly; next is the following step',
  },
  trellis_operator_cached_objects: { type: 'gauge', labels: ['resource'], help: 'Objects in a cache' },
  trellis_operator_watch_silent_seconds: {
    type: 'gauge',
    unit: 'seconds',
    labels: ['resource'],
    help: 'Time since the last data on a watch; at most a minute when the watch is healthy',
  },
  trellis_operator_events_dropped_total: {
    type: 'counter',
    labels: ['reason'],
    help: 'Events that were not written',
  },
} as const satisfies MetricDefinitions

export type OperatorMetrics = typeof operatorMetrics
