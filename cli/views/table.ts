// Formats a text table. Each column is as wide as its content, and two blanks separate the columns.

import { oneLine } from '../../foundation/text/printable.ts'
import { cut, padEnd, padStart, widthOf } from '../../foundation/text/width.ts'

export interface Column<T> {
  readonly title: string
  readonly cell: (row: T) => string
  /** Whether the cells are aligned to the right, like numbers. */
  readonly right?: boolean
  /** Whether the column is shown only with `-o wide`. */
  readonly wide?: boolean
  /** Colours a cell. It is called after padding, so that colour codes do not count towards the width. */
  readonly paint?: (row: T, text: string) => string
}

const GAP = '  '
const MIN_LAST_COLUMN_WIDTH = 12

/** Formats the table with its header. The last column is cut, so that the lines fit into `options.columns`. */
export function formatTable<T>(
  rows: readonly T[],
  all: readonly Column<T>[],
  options: { wide: boolean; columns: number },
): string {
  const shown = all.filter(column => options.wide || !column.wide)
  const cells = rows.map(row => shown.map(column => oneLine(column.cell(row))))
  const widths = shown.map((column, index) =>
    Math.max(widthOf(column.title), ...cells.map(line => widthOf(line[index] ?? ''))),
  )
  const last = shown.length - 1
  const before = widths.slice(0, last).reduce((sum, width) => sum + width + GAP.length, 0)
  widths[last] = Math.min(widths[last] ?? 0, Math.max(MIN_LAST_COLUMN_WIDTH, options.columns - before))
  const line = (texts: readonly string[], row: T | undefined): string =>
    shown
      .map((column, index) => {
        const width = widths[index] ?? 0
        const text = cut(texts[index] ?? '', width)
        const padded = column.right ? padStart(text, width) : index === last ? text : padEnd(text, width)
        return row !== undefined && column.paint ? column.paint(row, padded) : padded
      })
      .join(GAP)
      .trimEnd()
  return [
    line(
      shown.map(column => column.title),
      undefined,
    ),
    ...cells.map((texts, at) => line(texts, rows[at])),
  ].join('\n')
}
