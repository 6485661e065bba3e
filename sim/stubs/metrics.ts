// In the place of runtime/observe/metrics.ts: without the metrics of the process, which take real timers and large histograms.
import { nodeMetrics } from '../../api/metrics/node.ts'
import { registerMetrics } from '../../foundation/metrics/metrics-registry.ts'
import type { Metrics } from '../../runtime/observe/metrics.ts'

export const createMetrics = (labels: Readonly<Record<string, string>> = {}): Metrics =>
  registerMetrics(nodeMetrics, { labels })
