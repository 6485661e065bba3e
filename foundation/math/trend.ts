// Estimates the slope of a series of measurements, with a method that a few outliers do not disturb.

import { quantile } from './statistics.ts'

/** The normal quantile of a two-sided confidence of 95 %. */
const Z_95 = 1.96

export interface Trend {
  /** The change of `value` for each unit of `at`. */
  readonly slope: number
  /**
   * Its 95 % confidence interval, if the errors of the points are independent. With up to four points it is the range
   * of all slopes.
   */
  readonly low: number
  readonly high: number
}

/**
 * Estimates the slope as the median of the slopes between all pairs of points (Theil and Sen, with the interval of Sen
 * 1968). Returns undefined unless two points have different times. It takes quadratic time.
 */
export function trendOf(points: readonly { readonly at: number; readonly value: number }[]): Trend | undefined {
  const slopes = points.flatMap((a, index) =>
    points.slice(index + 1).flatMap(b => (b.at === a.at ? [] : (b.value - a.value) / (b.at - a.at))),
  )
  const { length } = points
  const deviation = Math.sqrt((length * (length - 1) * (2 * length + 5)) / 18)
  const outside = Math.max(0, 1 / 2 - (Z_95 * deviation) / (2 * slopes.length))
  const slope = quantile(slopes, 1 / 2)
  const low = quantile(slopes, outside)
  const negatedHigh = quantile(
    slopes.map(each => -each),
    outside,
  )
  if (slope === undefined || low === undefined || negatedHigh === undefined) return undefined
  return { slope, low, high: -negatedHigh }
}
