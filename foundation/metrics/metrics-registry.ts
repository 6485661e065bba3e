// Registers the metrics of a catalogue with prom-client, for all processes. Names and labels that are not in the
// catalogue do not compile.
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client'
import type { MetricDefinition, MetricDefinitions } from './metric-definition.ts'

type LabelOf<M extends MetricDefinitions, N extends keyof M> = M[N]['labels'][number]
type MetricOf<M extends MetricDefinitions, N extends keyof M> = M[N]['type'] extends 'counter'
  ? Counter<LabelOf<M, N>>
  : M[N]['type'] extends 'gauge'
    ? Gauge<LabelOf<M, N>>
    : Histogram<LabelOf<M, N>>
type CounterOf<M extends MetricDefinitions> = {
  [N in keyof M]: M[N]['type'] extends 'counter' ? N : never
}[keyof M] &
  string

export interface MetricsRegistry<M extends MetricDefinitions> {
  /** The registry of prom-client, for the content type, and for metrics outside the catalogue. */
  readonly registry: Registry
  /** Returns the metric of this name, typed with its kind and labels. */
  get<N extends keyof M & string>(name: N): MetricOf<M, N>
  /** Calls and awaits `set` before every scrape, to update gauges. */
  onScrape(set: () => void | Promise<void>): void
  /** Raises a counter to a total that is counted elsewhere; a lower total is ignored. */
  raise<N extends CounterOf<M>>(name: N, labels: Record<LabelOf<M, N>, string>, total: number): void
  /** Notes that the totals of `raise` begin at 0 again. The counters keep their values. */
  forgetTotals(): void
  /** Returns the text for GET /metrics. Concurrent calls share one result. */
  scrape(): Promise<string>
  /** Removes all metrics. */
  stop(): void
}

/**
 * prom-client samples the delay of the event loop at this interval. We do not use the result, and each sample wakes an
 * idle process.
 */
const LOOP_RESOLUTION_MS = 60_000

export interface RegisterOptions {
  /** These labels are added to every series, including those of prom-client itself. */
  readonly labels?: Readonly<Record<string, string>>
  /** Adds prom-client's `process_` and `nodejs_` metrics. */
  readonly ofProcess?: boolean
}

/**
 * Registers the metrics of one process in a new registry. If the process has several catalogues, merge them into
 * one object.
 */
export function registerMetrics<M extends MetricDefinitions>(
  definitions: M,
  { labels = {}, ofProcess = false }: RegisterOptions = {},
): MetricsRegistry<M> {
  const registry = new Registry()
  registry.setDefaultLabels({ ...labels })
  if (ofProcess) collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LOOP_RESOLUTION_MS })
  // These figures include the sampling interval, so they would be wrong by a minute.
  for (const figure of ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'])
    registry.removeSingleMetric(`nodejs_eventloop_lag_${figure}_seconds`)
  const metrics = new Map<string, Counter | Gauge | Histogram>()
  for (const [name, definition] of Object.entries(definitions)) {
    const metric = register(registry, name, definition)
    metrics.set(name, metric)
    if (metric instanceof Counter) for (const series of knownSeries(definition)) metric.inc(series, 0)
  }
  const scrapers: (() => void | Promise<void>)[] = []
  const totals = new Map<string, number>()
  let running: Promise<string> | undefined
  const scrape = async (): Promise<string> => {
    for (const set of scrapers) await set()
    return await registry.metrics()
  }
  return {
    registry,
    get: <N extends keyof M & string>(name: N) => metrics.get(name) as MetricOf<M, N>,
    onScrape: set => void scrapers.push(set),
    raise: (name, labels, total) => {
      const key = `${name} ${JSON.stringify(labels)}`
      const before = totals.get(key) ?? 0
      if (total < before) return
      totals.set(key, total)
      const counter = metrics.get(name) as Counter
      counter.inc(labels, total - before)
    },
    forgetTotals: () => totals.clear(),
    scrape: () => {
      running ??= scrape().finally(() => {
        running = undefined
      })
      return running
    },
    stop: () => registry.clear(),
  }
}

/** Returns every combination of the labels' values. The list is empty if one label has no fixed set of values. */
export function knownSeries({ labels, values = {} }: MetricDefinition): Record<string, string>[] {
  return labels.reduce<Record<string, string>[]>(
    (series, label) => series.flatMap(known => (values[label] ?? []).map(value => ({ ...known, [label]: value }))),
    [{}],
  )
}

function register(registry: Registry, name: string, definition: MetricDefinition): Counter | Gauge | Histogram {
  const { type, help, labels, buckets } = definition
  const base = { name, help, labelNames: [...labels], registers: [registry] }
  if (type === 'counter') return new Counter(base)
  if (type === 'gauge') return new Gauge(base)
  return new Histogram({ ...base, ...(buckets && { buckets: [...buckets] }) })
}
