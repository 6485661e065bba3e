// Defines the Grafana dashboard of the Kubernetes operator: leader election, reconciliations, and requests to the API
// server. In a panel, `of` maps each legend to its PromQL query.
import { exactly } from './meaning.ts'
import { type DashboardSource, lines, onlyIf, states } from './panel.ts'
import { histogramQuantile, max, operator, operatorProcess, perSecond, ratesOrNone, sum } from './series.ts'

/** Every panel shows this text when it has no data, because there is no operator outside a cluster. */
const byOperator = { cluster: 'No data: the operator exists only in a cluster' }
const alive = operator.gauge('leader_election_master_status')
const rates = ratesOrNone(alive)

export const operators: DashboardSource = {
  uid: 'trellis-operator',
  title: 'Trellis / Operator',
  description: 'The operator: leader election, reconciliations, and requests to the API server.',
  variables: ['operator'],
  rows: [
    {
      title: 'Leader and reconciliations',
      panels: onlyIf(byOperator, [
        states({
          title: 'Leader',
          description: 'Replicas of the operator, of which one is the leader.',
          unit: 'count',
          of: { '{{instance}}': max('instance', operator.gauge('leader_election_master_status')) },
          meanings: [exactly(0, 'standby', 'gray'), exactly(1, 'leader', 'blue')],
        }),
        lines({
          title: 'Reconciliations',
          description: 'Per second, by controller and result.',
          unit: '/s',
          width: 12,
          of: {
            '{{controller}} {{result}}': sum(
              'controller, result',
              perSecond(operator.counter('controller_runtime_reconcile_total')),
            ),
          },
        }),
        lines({
          title: 'Failed reconciliations',
          description:
            'Per second, by controller: failures that are retried, and permanent ones, which wait for a change.',
          unit: '/s',
          width: 12,
          of: {
            '{{controller}} failed': rates('controller', operator.counter('controller_runtime_reconcile_errors_total')),
            '{{controller}} permanent': rates(
              'controller',
              operator.counter('controller_runtime_terminal_reconcile_errors_total'),
            ),
          },
        }),
        lines({
          title: 'Reconciliation time',
          description: 'Duration of reconciliations, by controller (95th percentile).',
          unit: 's',
          width: 12,
          of: {
            '{{controller}}': histogramQuantile(
              0.95,
              'controller',
              operator.buckets('controller_runtime_reconcile_time_seconds'),
            ),
          },
        }),
        lines({
          title: 'Workers',
          description: 'Running reconciliations, and the maximum at a time.',
          unit: 'count',
          width: 12,
          of: {
            '{{controller}} active': sum('controller', operator.gauge('controller_runtime_active_workers')),
            '{{controller}} maximum': max('controller', operator.gauge('controller_runtime_max_concurrent_reconciles')),
          },
        }),
      ]),
    },
    {
      title: 'Queues',
      panels: onlyIf(byOperator, [
        lines({
          title: 'Waiting keys',
          description: 'Objects that wait for a worker, by queue.',
          unit: 'count',
          width: 12,
          of: { '{{name}}': sum('name', operator.gauge('workqueue_depth')) },
        }),
        lines({
          title: 'Keys added',
          description: 'Per second, by queue, and those added again after a failure.',
          unit: '/s',
          width: 12,
          of: {
            '{{name}} added': sum('name', perSecond(operator.counter('workqueue_adds_total'))),
            '{{name}} retried': rates('name', operator.counter('workqueue_retries_total')),
          },
        }),
        lines({
          title: 'Queue and work time',
          description: 'Time that keys wait and are worked on, by queue (95th percentile).',
          unit: 's',
          width: 12,
          of: {
            '{{name}} queue': histogramQuantile(0.95, 'name', operator.buckets('workqueue_queue_duration_seconds')),
            '{{name}} work': histogramQuantile(0.95, 'name', operator.buckets('workqueue_work_duration_seconds')),
          },
        }),
        lines({
          title: 'Unfinished work',
          description:
            'How long unfinished work has been running: in total, and the longest. Keeps growing when work hangs.',
          unit: 's',
          width: 12,
          of: {
            '{{name}} total': sum('name', operator.gauge('workqueue_unfinished_work_seconds')),
            '{{name}} longest': max('name', operator.gauge('workqueue_longest_running_processor_seconds')),
          },
        }),
      ]),
    },
    {
      title: 'API server',
      panels: onlyIf(byOperator, [
        lines({
          title: 'Requests',
          description: 'Per second, by method and status code; `<error>` without an answer.',
          unit: 'req/s',
          of: { '{{method}} {{code}}': sum('method, code', perSecond(operator.counter('rest_client_requests_total'))) },
        }),
        lines({
          title: 'Request time',
          description: 'Duration of requests, by method (95th percentile). Excludes watches.',
          unit: 's',
          of: {
            '{{method}}': histogramQuantile(0.95, 'method', operator.buckets('rest_client_request_duration_seconds')),
          },
        }),
        lines({
          title: 'Watch silence',
          description: 'Time since the last data from the server, by resource. More than a minute means a dead watch.',
          unit: 's',
          of: { '{{resource}}': max('resource', operator.gauge('trellis_operator_watch_silent_seconds')) },
        }),
        lines({
          title: 'Broken watches and lists',
          description: 'Lists and watches per second that broke, by reason and next step, and completed lists.',
          unit: '/s',
          of: {
            '{{resource}} {{reason}} {{next}}': rates(
              'resource, reason, next',
              operator.counter('trellis_operator_watch_breaks_total'),
            ),
            '{{resource}} listed': sum('resource', perSecond(operator.counter('trellis_operator_lists_total'))),
          },
        }),
        lines({
          title: 'Cached objects',
          description: 'By resource.',
          unit: 'count',
          of: { '{{resource}}': max('resource', operator.gauge('trellis_operator_cached_objects')) },
        }),
        lines({
          title: 'Dropped events',
          description: 'Kubernetes events per second that were not written, by reason.',
          unit: '/s',
          of: { '{{reason}}': rates('reason', operator.counter('trellis_operator_events_dropped_total')) },
        }),
      ]),
    },
    {
      title: 'Process',
      panels: onlyIf(byOperator, [
        lines({
          title: 'CPU',
          description: 'Share of one core that each replica uses.',
          unit: 'percentunit',
          width: 12,
          of: {
            '{{instance}}': `${sum('instance', perSecond(operatorProcess.counter('process_cpu_seconds_total')))} and on(instance) ${alive}`,
          },
        }),
        lines({
          title: 'Memory',
          description: 'Resident memory of each replica.',
          unit: 'bytes',
          width: 12,
          of: {
            '{{instance}}': `${max('instance', operatorProcess.gauge('process_resident_memory_bytes'))} and on(instance) ${alive}`,
          },
        }),
      ]),
    },
  ],
}
