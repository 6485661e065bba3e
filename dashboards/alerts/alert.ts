// Defines what an alert is, and the PromQL that several alerts share. A metric or label that is not in the catalogue
// (api/metrics/) does not compile.
import type { AgentMetrics } from '../../api/metrics/agent.ts'
import type { NodeMetrics } from '../../api/metrics/node.ts'
import type { OperatorMetrics } from '../../api/metrics/operator.ts'
import type { TestnetMetrics } from '../../api/metrics/testnet.ts'

type Catalogue = NodeMetrics & TestnetMetrics & OperatorMetrics & AgentMetrics
/** Every series gets these labels from its scrape. */
type ScrapeLabel = 'namespace' | 'testnet' | 'group' | 'node' | 'le'
type LabelOf<N extends keyof Catalogue> = Catalogue[N]['labels'][number] | ScrapeLabel

interface Alert {
  readonly name: string
  /** `critical` means that the testnet does not work, `warning` that it soon may not, and `info` is worth a look. */
  readonly severity: 'critical' | 'warning' | 'info'
  readonly expression: string
  /** How long the expression must hold, as a Prometheus duration; by default the alert fires at once. */
  readonly for?: string
  /** The summary is one line. It names the affected series with Prometheus' templates. */
  readonly summary: string
  readonly description: string
}

export interface AlertGroup {
  readonly name: string
  readonly alerts: readonly Alert[]
}

/** Returns the selector for the series of a metric whose labels match, for example `{ namespace: '!="local"' }`. */
export function series<N extends keyof Catalogue>(name: N, matchers: Partial<Record<LabelOf<N>, string>> = {}): string {
  const list = Object.entries(matchers).map(([label, match]) => `${label}${match}`)
  return list.length === 0 ? name : `${name}{${list.join(',')}}`
}

/** Returns the selector for the count of a histogram, or for its bucket with this upper bound. */
export function histogramPart<N extends keyof Catalogue>(name: N, part: 'count' | { readonly bound: number }): string {
  if (part === 'count') return `${name}_count`
  // Prometheus 3 writes integer bounds with a decimal place, Prometheus 2 without.
  return `${name}_bucket{le=~"${part.bound}(\\\\.0)?"}`
}

/** These labels identify a testnet. */
export const OF_TESTNET = 'namespace, testnet'
export const byTestnet = (operation: 'min' | 'max' | 'sum' | 'count', expression: string): string =>
  `${operation} by (${OF_TESTNET}) (${expression})`

const end = series('trellis_experiment_end_timestamp_seconds')
/** Silences an alert while an experiment runs on the testnet, until its deadline. */
export const unlessExperiment = `unless on (${OF_TESTNET}) ${end} > time()`
/** Silences an alert that looks back in time, if an experiment ran on the testnet within the window. */
export const unlessExperimentWithin = (window: string): string =>
  `unless on (${OF_TESTNET}) last_over_time(${end}[${window}])`

/** These templates name the testnet or the node in the text of an alert. */
export const THE_TESTNET = 'Testnet {{ $labels.namespace }}/{{ $labels.testnet }}'
export const THE_NODE = 'Node {{ $labels.node }} of testnet {{ $labels.namespace }}/{{ $labels.testnet }}'
