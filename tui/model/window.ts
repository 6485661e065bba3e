// Defines the sizes of the terminal dashboard that both its key handling and its views depend on.
import { type DashboardState, topOf } from './state.ts'

export interface ScreenSize {
  readonly columns: number
  readonly rows: number
}

/** A smaller window shows only the size that it needs. */
export const MIN_SCREEN: ScreenSize = { columns: 60, rows: 14 }

export const isLargeEnough = ({ columns, rows }: ScreenSize): boolean =>
  columns >= MIN_SCREEN.columns && rows >= MIN_SCREEN.rows

/** Returns how many rows a page key moves by. */
export const pageRowsOf = ({ rows }: ScreenSize): number => Math.max(1, rows - 12)

/**
 * Returns how many rows of a scrolling text are visible. The header, the text's title and the footer take the others.
 */
export function textRowsOf(state: DashboardState, { rows }: ScreenSize): number {
  const headerRows = topOf(state).testnet === '' ? 1 : 2
  return rows - headerRows - 2
}
