// All metrics, by the process that serves them.

import type { MetricDefinitions } from '../../foundation/metrics/metric-definition.ts'
import { agentMetrics } from './agent.ts'
import { nodeMetrics } from './node.ts'
import { nodeNotes } from './node-notes.ts'
import { operatorMetrics } from './operator.ts'
import { runnerMetrics } from './runner.ts'
import { testnetMetrics } from './testnet.ts'

export interface Catalogue {
  readonly title: string
  /** One sentence: which process serves them, and with which additional labels. */
  readonly served: string
  readonly metrics: MetricDefinitions
  /** Further explanations, one paragraph each. */
  readonly notes?: readonly string[]
}

export const catalogues: readonly Catalogue[] = [
  {
    title: 'Node',
    served:
      'Every node serves these at `/metrics` with the labels `testnet`, `node` and `group`, besides prom-client’s own `process_` and `nodejs_` metrics. Sidecars that share a process leave those and the lag of the event loop out, except for `process_start_time_seconds`.',
    metrics: nodeMetrics,
    notes: nodeNotes,
  },
  {
    title: 'Testnet and experiments',
    served:
      'The leading operator serves these in a cluster, and `trellis up` on one machine (`namespace` is `local` there). They describe the view from outside; series of deleted objects disappear. A run counts once, when its end is first written into its status (for a local run, when `trellis up` sees it), so that a restarted operator does not count it again.',
    metrics: testnetMetrics,
  },
  {
    title: 'Operator',
    served:
      'The operator serves these about itself, with controller-runtime’s and client-go’s names where these have one, besides prom-client’s own `process_` and `nodejs_` metrics.',
    metrics: operatorMetrics,
  },
  {
    title: 'Runner',
    served:
      'The Job of an experiment serves these on its port `metrics` while it runs, with the labels `namespace`, `testnet` and `experiment`, besides prom-client’s own `process_` and `nodejs_` metrics.',
    metrics: runnerMetrics,
  },
  {
    title: 'Net agent',
    served:
      'The net agent of each machine serves these on its port `net-agent`, without a token. A series about a pod has its `namespace`, `testnet`, `group` and `node`.',
    metrics: agentMetrics,
  },
]
