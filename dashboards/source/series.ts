// PromQL selectors for the metrics of the catalogue, with the variables of the dashboards. Unknown metrics and labels
// do not compile, nor does the rate of anything but a counter.
import type { AgentMetrics } from '../../api/metrics/agent.ts'
import type { NodeMetrics } from '../../api/metrics/node.ts'
import type { OperatorMetrics } from '../../api/metrics/operator.ts'
import type { RunnerMetrics } from '../../api/metrics/runner.ts'
import type { TestnetMetrics } from '../../api/metrics/testnet.ts'
import type { MetricDefinition, MetricDefinitions } from '../../foundation/metrics/metric-definition.ts'

declare const of: unique symbol
/** A selector of an instant vector, with the type of its metric. */
export type Series<Type extends MetricDefinition['type']> = string & { readonly [of]: Type }

type Matchers<M extends MetricDefinitions, N extends keyof M> = Partial<Record<M[N]['labels'][number], string>>
type NameOfType<M extends MetricDefinitions, T extends MetricDefinition['type']> = {
  [N in keyof M]: M[N]['type'] extends T ? N : never
}[keyof M] &
  string

/** Selectors for the metrics of catalogue `M`. */
interface Selectors<M extends MetricDefinitions> {
  /** Selects a gauge. A label's value is literal, or a regular expression if it begins with `~`. */
  gauge<N extends NameOfType<M, 'gauge'>>(name: N, labels?: Matchers<M, N>): Series<'gauge'>
  counter<N extends NameOfType<M, 'counter'>>(name: N, labels?: Matchers<M, N>): Series<'counter'>
  /** Selects the buckets of a histogram, by `le`. */
  buckets<N extends NameOfType<M, 'histogram'>>(name: N, labels?: Matchers<M, N>): Series<'counter'>
  /** Selects the number of observations of a histogram. */
  count<N extends NameOfType<M, 'histogram'>>(name: N, labels?: Matchers<M, N>): Series<'counter'>
  /** Selects the sum of the observations of a histogram. */
  sum<N extends NameOfType<M, 'histogram'>>(name: N, labels?: Matchers<M, N>): Series<'counter'>
}

const matcher = ([label, text]: [string, string]): string =>
  text.startsWith('~') ? `${label}=~"${text.slice(1)}"` : `${label}="${text}"`

function selectors<M extends MetricDefinitions>(scope: Readonly<Record<string, string>>): Selectors<M> {
  const select = (name: string, labels: Partial<Record<string, string>> = {}): string =>
    `${name}{${Object.entries({ ...scope, ...(labels as Record<string, string>) })
      .map(matcher)
      .join(',')}}`
  return {
    gauge: (name, labels) => select(name, labels) as Series<'gauge'>,
    counter: (name, labels) => select(name, labels) as Series<'counter'>,
    buckets: (name, labels) => select(`${name}_bucket`, labels) as Series<'counter'>,
    count: (name, labels) => select(`${name}_count`, labels) as Series<'counter'>,
    sum: (name, labels) => select(`${name}_sum`, labels) as Series<'counter'>,
  }
}

const ofTestnet = { namespace: '~$namespace', testnet: '~$testnet' }
const ofNode = { ...ofTestnet, group: '~$group', node: '~$node' }

/** Selects the metrics of the nodes that the user has chosen in the dashboard. */
export const node = selectors<NodeMetrics>(ofNode)
/** Selects the metrics of all nodes of the testnet. */
export const everyNode = selectors<NodeMetrics>(ofTestnet)
/**
 * Selects the metrics about the testnet, which the operator or the testnet supervisor serves. `seenNode` limits them to
 * the chosen nodes.
 */
export const seen = selectors<TestnetMetrics>(ofTestnet)
export const seenNode = selectors<TestnetMetrics>(ofNode)
export const runner = selectors<RunnerMetrics>(ofTestnet)
export const agent = selectors<AgentMetrics>(ofNode)

/** prom-client's default metrics that the dashboards show. */
const processMetrics = {
  process_cpu_seconds_total: { type: 'counter', labels: [], help: 'CPU time used' },
  process_resident_memory_bytes: { type: 'gauge', labels: [], help: 'Resident memory' },
  process_start_time_seconds: { type: 'gauge', labels: [], help: 'Unix time of the start' },
} as const satisfies MetricDefinitions
export const nodeProcess = selectors<typeof processMetrics>(ofNode)

/** These labels select the metrics that the chosen clients of other projects serve themselves. */
const ofClient = { ...ofNode, component: 'client' }
export const selectClient = <Metrics extends MetricDefinitions>() => selectors<Metrics>(ofClient)
export const scrapeMetrics = {
  up: { type: 'gauge', labels: [], help: '1 while Prometheus can scrape the client' },
} as const
export const clientSeries = selectClient<typeof scrapeMetrics & typeof processMetrics>()

/** This label selects the chosen replicas of the operator by their address. */
const ofOperator = { instance: '~$operator' }
export const operator = selectors<OperatorMetrics>(ofOperator)
export const operatorProcess = selectors<typeof processMetrics>(ofOperator)

/** Returns the rate per second, over Grafana's window for the scrape interval. */
export const perSecond = (series: Series<'counter'>): string => `rate(${series}[$__rate_interval])`
/**
 * Returns the exact number of events since the previous point of a graph. `increase` does not work here: it
 * extrapolates each bucket of a histogram differently, which drew a deep reorg where there was a shallow one.
 */
export const perPoint = (series: Series<'counter'>): string => `clamp_min(${series} - ${series} offset $__interval, 0)`

/** Returns `operation by (labels) (expression)`. If `by` is empty, it aggregates over all series. */
const aggregate = (operation: 'sum' | 'min' | 'max' | 'avg' | 'count', by: string, expression: string): string =>
  by === '' ? `${operation}(${expression})` : `${operation} by (${by}) (${expression})`
export const sum = (by: string, expression: string): string => aggregate('sum', by, expression)
export const max = (by: string, expression: string): string => aggregate('max', by, expression)
export const min = (by: string, expression: string): string => aggregate('min', by, expression)
export const avg = (by: string, expression: string): string => aggregate('avg', by, expression)

/** Returns a quantile of a histogram's recent observations. `share` is between 0 and 1. */
export const histogramQuantile = (share: number, by: string, buckets: Series<'counter'>): string =>
  `histogram_quantile(${share}, ${sum(by === '' ? 'le' : `le, ${by}`, perSecond(buckets))})`

/**
 * Returns the expression, or a series called `none` with the value 0 while the expression has no data. A healthy
 * testnet then shows a zero instead of an empty panel. `alive` is a series that is always served. If even that is
 * missing, the panel stays empty.
 */
export const orNone = (label: string, expression: string, alive: string): string =>
  `(${expression}) or on() label_replace(0 * count(${alive}), "${label}", "none", "", "")`

/** Returns a function that gives the rates of a counter by labels. It applies `orNone` with the first label. */
export const ratesOrNone =
  (alive: string) =>
  (by: string, counter: Series<'counter'>): string =>
    orNone(by.replace(/,.*/, ''), sum(by, perSecond(counter)), alive)
