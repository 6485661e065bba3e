// Quantiles of measured values.

/** Returns the value below which the share `part` (0 to 1) of the values lies, or undefined for an empty list. */
export function quantile(values: readonly number[], part: number): number | undefined {
  return [...values].sort((a, b) => a - b)[Math.floor((values.length - 1) * part)]
}

/**
 * Returns the smallest value that at least `part` of the values do not exceed. Unlike `quantile`, a p99 of few values
 * is their maximum.
 */
export function nearestRank(values: readonly number[], part: number): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.max(0, Math.ceil(part * values.length) - 1)]
}

/** Returns the middle value, the lower of the two for an even count, or undefined for an empty list. */
export const median = (values: readonly number[]): number | undefined => quantile(values, 0.5)

/**
 * Returns the largest value, or null for an empty list. Unlike `Math.max(...values)`, it accepts a list of any length.
 */
export const largest = (values: readonly number[]): number | null =>
  values.length > 0 ? values.reduce((a, b) => Math.max(a, b)) : null
