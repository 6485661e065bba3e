// Tables. They render only the rows that are on screen, so a thousand nodes cost little more than fifty.
import { Box } from 'ink'
import { Fragment, createElement as h, type ReactNode, use, useMemo } from 'react'
import type { CellRow } from '../model/cells.ts'
import { COLUMN_GAP, type FittedColumn, fitColumns, type ListColumn } from '../model/columns/column.ts'
import type { ViewListing } from '../model/lists.ts'
import { cursorIndex, type ListState, windowTop } from '../model/rows.ts'
import { CURSOR_MARK } from '../theme.ts'
import { SectionHeading } from './heading.ts'
import { Area, Stacked, useArea } from './layout.ts'
import { RowOfCells } from './row.ts'
import { ForcedTone, Toned } from './text.ts'

/** The rows leave this many columns for the mark of the cursor. */
const INDENT = 2

interface TableProps<T> {
  readonly rows: readonly T[]
  readonly columns: readonly ListColumn<T>[]
  /** The cursor is on the row with this index. Without it, the table shows its first rows. */
  readonly cursor?: number
  readonly order?: Pick<ListState, 'sort' | 'descending'>
}

/** Shows a header, and as many rows as fit into the enclosing area. */
export function DataTable<T>({ rows, columns, cursor = -1, order }: TableProps<T>) {
  const area = useArea()
  const fitted = useMemo(() => fitColumns(columns, rows, area.columns - INDENT), [columns, rows, area.columns])
  const visibleRows = Math.max(0, area.rows - 1)
  const top = windowTop(rows.length, visibleRows, cursor)
  const renderRow = (cells: CellRow) => h(RowOfCells, { cells, indent: INDENT, gap: COLUMN_GAP })
  return h(
    Stacked,
    null,
    renderRow(headerCells(fitted, order)),
    rows
      .slice(top, top + visibleRows)
      .map((row, index) =>
        h(Highlight, { key: index, isOn: top + index === cursor }, renderRow(bodyCells(fitted, row))),
      ),
  )
}

function headerCells<T>(fitted: readonly FittedColumn<T>[], order: TableProps<T>['order']): CellRow {
  const arrow = order?.descending ? '↓' : '↑'
  return fitted.map(({ column: { title, isRightAligned }, width }) => ({
    text: title === order?.sort ? title + arrow : title,
    tone: 'dim',
    width,
    isRightAligned,
  }))
}

const bodyCells = <T>(fitted: readonly FittedColumn<T>[], row: T): CellRow =>
  fitted.map(({ column, width }) => ({
    text: column.cell(row),
    tone: column.tone?.(row),
    width,
    isRightAligned: column.isRightAligned,
  }))

/** Marks the row under the cursor. A box cannot be shown in reverse, so a reversed blank line lies under the cells. */
function Highlight({ isOn, children }: { readonly isOn: boolean; readonly children?: ReactNode }) {
  const { columns } = useArea()
  const outerTone = use(ForcedTone)
  return h(
    ForcedTone,
    { value: isOn ? 'chosen' : outerTone },
    h(Stacked, null, isOn && h(Box, { position: 'absolute' }, h(Toned, null, CURSOR_MARK.padEnd(columns))), children),
  )
}

interface ListProps<T> {
  readonly listing: ViewListing<T>
  readonly list: ListState
}

/** Shows the table of a list view, with the cursor and the order that the user has chosen. */
export const ListTable = <T>({ listing: { rows, columns, ids }, list }: ListProps<T>) =>
  h(DataTable<T>, { rows, columns, cursor: cursorIndex(ids, list), order: list })

/** Shows the name of a list, its number of rows and its filter: `── nodes 12 of 40 ──── /miner ──`. */
export function ListHeading<T>({ name, listing: { rows, total }, list }: ListProps<T> & { readonly name: string }) {
  const count = rows.length === total ? total : `${rows.length} of ${total}`
  return h(SectionHeading, { title: `${name} ${count}`, hint: list.filter === '' ? '' : `/${list.filter}` })
}

/** Shows a list with its heading, in all the room that is left. */
export const ListSection = <T>(props: ListProps<T> & { readonly name: string }) =>
  h(Fragment, null, h(ListHeading<T>, props), h(Area, null, h(ListTable<T>, props)))
