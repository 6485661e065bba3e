const BARS = '▁▂▃▄▅▆▇█'

/**
 * Draws the last `columns` values as a row of small bars. A null becomes a blank.
 * The highest bar stands for the greatest of those values, or for `minScale` if that is greater.
 */
export function sparkline(values: readonly (number | null)[], columns: number, minScale = 1): string {
  const shown = columns > 0 ? values.slice(-columns) : []
  const scale = Math.max(minScale, ...shown.map(value => value ?? 0))
  const barOf = (value: number): string => BARS.charAt(Math.max(0, Math.round((value / scale) * (BARS.length - 1))))
  return shown.map(value => (value === null ? ' ' : barOf(value))).join('')
}
