// Quantiles of measured values.

/** The value below which `part` of the values lie; undefined without values. */
export function quantile(values: readonly number[], part: number): number | undefined {
  return [...values].sort((a, b) => a - b)[Math.floor((values.length - 1) * part)]
}

/** Returns the smallest value that at least `part` of the values do not exceed. Unlike `quantile`, a p99 of few values is their maximum. */
export function nearestRank(values: readonly number[], part: number): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.max(0, Math.ceil(part * values.length) - 1)]
}

/** The middle value; undefined without values. */
export const median = (values: readonly number[]): number | undefined => quantile(values, 0.5)

/** Returns the largest of any number of values; null when there is none. */
export const largest = (values: readonly number[]): number | null =>
  values.length > 0 ? values.reduce((a, b) => Math.max(a, b)) : null
