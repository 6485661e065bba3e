// An entry of the catalogue of metrics. Processes register all their metrics from the catalogue, and dashboards and
// alerts are checked against it. Names follow https://prometheus.io/docs/practices/naming/.

export interface MetricDefinition {
  readonly type: 'counter' | 'gauge' | 'histogram'
  /** The name of the metric ends in this unit, before any `_total`. Counts and ratios have no unit. */
  readonly unit?: 'seconds' | 'bytes'
  readonly labels: readonly string[]
  /**
   * Lists the possible values of each label that has a fixed set. If all labels of a counter do, its series are
   * exported as 0 from the start.
   */
  readonly values?: Readonly<Record<string, readonly string[]>>
  readonly help: string
  /** Upper bounds of a histogram's buckets, in its unit. */
  readonly buckets?: readonly number[]
}

export type MetricDefinitions = Readonly<Record<string, MetricDefinition>>
