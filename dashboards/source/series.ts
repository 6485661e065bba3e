// PromQL selectors for the metrics of the catalogue, with the variables of the dashboards. Unknown metrics and labels do not
// compile, nor does the rate of anything but a counter.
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
  /** A gauge. A label's value is literal, or a regular expression after `~`. */
  gauge<N extends NameOfType<M, 'gauge'>>(name: N, labels?: Matchers<M, N>): Series<'gauge'>
  counter<N extends NameOfType<M, 'counter'>>(name: N, labels?: Matchers<M, N>): Series<'counter'>
  /** The buckets of a histogram, by `le`. */
  buckets<N extends NameOfType<M, 'histogram'>>(name: N, labels?: Matchers<M, N>): Series<'counter'>
  /** The number of observations of a histogram. */
  count<N extends NameOfType<M, 'histogram'>>(name: N, labels?: Matchers<M, N>): Series<'counter'>
  /** The sum of the observations of a histogram. */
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

/** Metrics served by the selected nodes. */
export const node = selectors<NodeMetrics>(ofNode)
/** Metrics served by all nodes of the testnet. */
export const everyNode = selectors<NodeMetrics>(ofTestnet)
/** Metrics about the testnet, served by the operator or the supervisor; `seenNode`: about the selected nodes. */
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

/** Metrics that the selected clients of other projects serve themselves. */
const ofClient = { ...ofNode, component: 'client' }
export const selectClient = <Metrics extends MetricDefinitions>() => selectors<Metrics>(ofClient)
export const scrapeMetrics = {
  up: { type: 'gauge', labels: [], help: '1 while Prometheus can scrape the client' },
} as const
export const clientSeries = selectClient<typeof scrapeMetrics & typeof processMetrics>()

/** The selected replicas of the operator, by address. */
const ofOperator = { instance: '~$operator' }
export const operator = selectors<OperatorMetrics>(ofOperator)
export const operatorProcess = selectors<typeof processMetrics>(ofOperator)

/** Returns the rate per second, over Grafana's window for the scrape interval. */
export const perSecond = (series: Series<'counter'>): string => `rate(${series}[$__rate_interval])`
/**
 * The exact number of events since the previous point of a graph. `increase` extrapolates each bucket of a histogram differently,
 * which drew a deep reorg where there was a shallow one.
 */
export const perPoint = (series: Series<'counter'>): string => `clamp_min(${series} - ${series} offset $__interval, 0)`

/** `operation by (labels) (expression)`; over everything without labels. */
const aggregate = (operation: 'sum' | 'min' | 'max' | 'avg' | 'count', by: string, expression: string): string =>
  by === '' ? `${operation}(${expression})` : `${operation} by (${by}) (${expression})`
export const sum = (by: string, expression: string): string => aggregate('sum', by, expression)
export const max = (by: string, expression: string): string => aggregate('max', by, expression)
export const min = (by: string, expression: string): string => aggregate('min', by, expression)
export const avg = (by: string, expression: string): string => aggregate('avg', by, expression)

/** The quantile of a histogram's observations of late. */
export const histogramQuantile = (share: number, by: string, buckets: Series<'counter'>): string =>
  `histogram_quantile(${share}, ${sum(by === '' ? 'le' : `le, ${by}`, perSecond(buckets))})`

/**
 * A 0 called `none` as long as nothing of the kind has happened, so that a healthy testnet shows that it looked. Nothing
 * when `alive`, a series that is always served, is not there.
 */
export const orNone = (label: string, expression: string, alive: string): string =>
  `(${expression}) or on() label_replace(0 * count(${alive}), "${label}", "none", "", "")`

/** Returns a function that gives the rates of a counter by labels, with a 0 called `none` under the first (see `orNone`). */
export const ratesOrNone =
  (alive: string) =>
  (by: string, counter: Series<'counter'>): string =>
    orNone(by.split(',')[0]!, sum(by, perSecond(counter)), alive)
