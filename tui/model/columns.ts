// Chooses the columns of a table that fit, leaving out the least important.

import type { Style } from '../../foundation/text/theme.ts'
import { cut, padEnd, padStart, widthOf } from '../../foundation/text/width.ts'

export interface ListColumn<T> {
  readonly title: string
  readonly cell: (row: T) => string
  /** 0 always stays; the greatest number is left out first. */
  readonly priority: number
  readonly right?: boolean
  readonly tone?: (row: T) => Style | undefined
  /** The value to sort by; the text by default. */
  readonly value?: (row: T) => string | number | null
  /** Longer texts are cut. */
  readonly max?: number
  /** Its texts may be cut to this width before any column is left out. */
  readonly min?: number
}

export interface FittedColumns<T> {
  readonly columns: readonly ListColumn<T>[]
  readonly widths: readonly number[]
}

export const GAP = 2
const MIN_CUT = 8

/** The columns that fit into `columns`, each as wide as its widest text if possible. */
export function fitColumns<T>(all: readonly ListColumn<T>[], rows: readonly T[], columns: number): FittedColumns<T> {
  const widths = widthsOf(all, rows)
  const measured = all.map((column, index) => {
    const width = widths[index]!
    return { column, width, least: Math.min(width, column.min ?? width) }
  })
  const total = (of: 'width' | 'least'): number =>
    measured.reduce((sum, each) => sum + each[of], 0) + GAP * (measured.length - 1)
  while (total('least') > columns) {
    const last = measured.reduce((a, b) => (b.column.priority >= a.column.priority ? b : a))
    if (last.column.priority === 0) break
    measured.splice(measured.indexOf(last), 1)
  }
  for (const each of measured.toSorted((a, b) => b.column.priority - a.column.priority))
    each.width = Math.max(each.least, each.width - Math.max(0, total('width') - columns))
  const over = total('width') - columns
  const widest = measured.reduce((a, b) => (b.width > a.width ? b : a))
  if (over > 0) widest.width = Math.max(MIN_CUT, widest.width - over)
  return { columns: measured.map(({ column }) => column), widths: measured.map(({ width }) => width) }
}

/** A cache, because frames are drawn more often than rows change. */
const measuredRows = new WeakMap<readonly unknown[], { readonly all: readonly unknown[]; readonly widths: number[] }>()

function widthsOf<T>(all: readonly ListColumn<T>[], rows: readonly T[]): readonly number[] {
  const known = measuredRows.get(rows)
  if (known?.all === all) return known.widths
  const widths = all.map(column => {
    let width = widthOf(column.title) + 1
    for (const row of rows) width = Math.max(width, widthOf(column.cell(row)))
    return Math.min(width, column.max ?? width)
  })
  measuredRows.set(rows, { all, widths })
  return widths
}

/** The text, cut or padded to the width of its column. */
export function cellText<T>(column: ListColumn<T>, text: string, width: number): string {
  const short = cut(text, width)
  return column.right ? padStart(short, width) : padEnd(short, width)
}

export const sortValue = <T>(column: ListColumn<T> | undefined): ((row: T) => string | number | null) | undefined =>
  column && (column.value ?? column.cell)

/** Returns a column of numbers, which is sorted by them and shows a dash for a missing one. */
export const numberColumn = <T>(
  title: string,
  priority: number,
  value: (row: T) => number | null,
  more?: Partial<ListColumn<T>>,
): ListColumn<T> => ({ title, priority, right: true, cell: row => String(value(row) ?? '-'), value, ...more })
