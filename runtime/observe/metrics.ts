// Registers the metrics of a node (api/metrics/node.ts), and measures the lag of its event loop.
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { Gauge } from 'prom-client'
import { type NodeMetrics, nodeMetrics } from '../../api/metrics/node.ts'
import { type MetricsRegistry, registerMetrics } from '../../foundation/metrics/metrics-registry.ts'

export type Metrics = MetricsRegistry<NodeMetrics>

/** Interval of the histogram's timer, which fires in an idle node too. */
const LAG_RESOLUTION_MS = 100

/** Creates the metrics of a node that has its own process. Every series gets the `labels`. */
export function createMetrics(
  labels: Readonly<Record<string, string>> = {},
  lagResolutionMs = LAG_RESOLUTION_MS,
): Metrics {
  const metrics = registerMetrics(nodeMetrics, { labels, ofProcess: true })
  const delay = monitorEventLoopDelay({ resolution: lagResolutionMs })
  delay.enable()
  const lag = metrics.get('trellis_node_event_loop_lag_seconds')
  metrics.onScrape(() => {
    // The histogram measures whole intervals of the timer, so the planned interval is subtracted.
    for (const [quantile, percent] of [
      ['0.5', 50],
      ['0.99', 99],
    ] as const) {
      lag.set({ quantile }, Math.max(0, delay.percentile(percent) / 1e9 - lagResolutionMs / 1_000))
    }
    delay.reset()
  })
  return {
    ...metrics,
    stop: () => {
      delay.disable()
      metrics.stop()
    },
  }
}

/**
 * Creates the metrics of a node that shares its process with others. Of the usual process metrics, it has only the
 * start time.
 */
export function createSharedMetrics(labels: Readonly<Record<string, string>>): Metrics {
  const metrics = registerMetrics(nodeMetrics, { labels })
  markStart(metrics)
  return metrics
}

/** Notes that the node has started now, in a process that may be older. */
export function markStart({ registry, forgetTotals }: Metrics): void {
  const name = 'process_start_time_seconds'
  registry.removeSingleMetric(name)
  new Gauge({ name, help: 'Unix time at which the node started.', registers: [registry] }).setToCurrentTime()
  forgetTotals()
}
