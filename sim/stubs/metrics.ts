// Replaces runtime/observe/metrics.ts. It leaves out the metrics of the process, which need real timers and large
// histograms.
import { nodeMetrics } from '../../api/metrics/node.ts'
import { registerMetrics } from '../../foundation/metrics/metrics-registry.ts'
import type { Metrics } from '../../runtime/observe/metrics.ts'

export const createMetrics = (labels: Readonly<Record<string, string>> = {}): Metrics =>
  registerMetrics(nodeMetrics, { labels })
