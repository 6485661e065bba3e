// An entry of the catalogue of metrics. Processes register all their metrics from the catalogue, and dashboards and alerts are
// checked against it. Names follow https://prometheus.io/docs/practices/naming/.

export interface MetricDefinition {
  readonly type: 'counter' | 'gauge' | 'histogram'
  /** Base unit, which is also the end of the name (before `_total`); absent for counts and ratios. */
  readonly unit?: 'seconds' | 'bytes'
  readonly labels: readonly string[]
  /** All values of labels with a fixed set of values. When all labels of a counter have one, every series begins at 0. */
  readonly values?: Readonly<Record<string, readonly string[]>>
  readonly help: string
  /** Upper bounds of a histogram's buckets, in its unit. */
  readonly buckets?: readonly number[]
}

export type MetricDefinitions = Readonly<Record<string, MetricDefinition>>
