// Describes a column of a table, and chooses the columns that fit the screen. Ink lays out each row on its own, so the
// widths that all rows share are computed here.

import type { Style } from '../../../foundation/text/theme.ts'
import { widthOf } from '../../../foundation/text/width.ts'

export interface ListColumn<T> {
  readonly title: string
  readonly cell: (row: T) => string
  /** On a narrow screen, the column with the greatest number is left out first. A column with 0 always stays. */
  readonly priority: number
  readonly isRightAligned?: boolean
  readonly tone?: (row: T) => Style | undefined
  /** Returns the value to sort by. Without it, rows are sorted by the text of the cell. */
  readonly sortBy?: (row: T) => string | number | null
  /** Longer texts are truncated. */
  readonly maxWidth?: number
  /** The column may shrink to this width before any column is left out. Without it, the column does not shrink. */
  readonly minWidth?: number
}

export interface FittedColumn<T> {
  readonly column: ListColumn<T>
  readonly width: number
}

export const COLUMN_GAP = 2
/** If even the columns that always stay do not fit, the widest one is truncated, but not below this width. */
const MIN_TRUNCATED_WIDTH = 8

/** Returns the columns that fit into `tableWidth`. Each is as wide as its widest text, if there is room for that. */
export function fitColumns<T>(
  columns: readonly ListColumn<T>[],
  rows: readonly T[],
  tableWidth: number,
): FittedColumn<T>[] {
  const kept = columns.map(column => {
    const width = naturalWidth(column, rows)
    return { column, width, minWidth: Math.min(width, column.minWidth ?? width) }
  })
  const excess = (measure: 'width' | 'minWidth'): number =>
    kept.reduce((sum, each) => sum + each[measure], 0) + COLUMN_GAP * (kept.length - 1) - tableWidth

  while (excess('minWidth') > 0) {
    const leastImportant = kept.reduce((a, b) => (b.column.priority >= a.column.priority ? b : a))
    if (leastImportant.column.priority === 0) break
    kept.splice(kept.indexOf(leastImportant), 1)
  }
  // The least important columns shrink first.
  for (const each of kept.toSorted((a, b) => b.column.priority - a.column.priority))
    each.width = Math.max(each.minWidth, each.width - Math.max(0, excess('width')))
  const widest = kept.reduce((a, b) => (b.width > a.width ? b : a))
  if (excess('width') > 0) widest.width = Math.max(MIN_TRUNCATED_WIDTH, widest.width - excess('width'))
  return kept
}

function naturalWidth<T>(column: ListColumn<T>, rows: readonly T[]): number {
  // The title needs room for the arrow that shows the sort order.
  let width = widthOf(column.title) + 1
  for (const row of rows) width = Math.max(width, widthOf(column.cell(row)))
  return Math.min(width, column.maxWidth ?? width)
}

/** Returns a column that sorts by a number, and shows a dash where the number is null. */
export const numberColumn = <T>(
  title: string,
  priority: number,
  numberOf: (row: T) => number | null,
  overrides?: Partial<ListColumn<T>>,
): ListColumn<T> => ({
  title,
  priority,
  isRightAligned: true,
  cell: row => String(numberOf(row) ?? '-'),
  sortBy: numberOf,
  ...overrides,
})
