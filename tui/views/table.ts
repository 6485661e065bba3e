// Draws a table with a cursor, and only the rows on screen.
import { cellText, fitColumns, GAP } from '../model/columns.ts'
import type { ViewListing } from '../model/lists.ts'
import { cursorIndex, type ListState, windowTop } from '../model/rows.ts'
import { empty, line, type ScreenLine, type TextSpan } from './line.ts'

/** A header and `height - 1` rows, with empty lines after the last. Without `list` it has no cursor. */
export function tableLines<T>(
  listing: ViewListing<T>,
  list: ListState | undefined,
  columns: number,
  height: number,
): ScreenLine[] {
  const { rows, id } = listing
  const fitted = fitColumns(listing.columns, rows, columns - MARK.length)
  const heads = fitted.columns.map((column, index) => {
    const mark = column.title === list?.sort ? (list.descending ? '↓' : '↑') : ''
    return cellText(column, `${column.title}${mark}`, fitted.widths[index]!)
  })
  const body = Math.max(0, height - 1)
  const cursor = list ? cursorIndex(rows.map(id), list) : -1
  const top = windowTop(rows.length, body, cursor)
  const shown = rows.slice(top, top + body).map((row, offset): ScreenLine => {
    const chosen = top + offset === cursor
    const spans: TextSpan[] = [['accent', chosen ? MARK : ' '.repeat(MARK.length)]]
    fitted.columns.forEach((column, index) => {
      const text = cellText(column, column.cell(row), fitted.widths[index]!)
      spans.push([column.tone?.(row), text], [undefined, ' '.repeat(GAP)])
    })
    return { spans: spans.slice(0, -1), chosen }
  })
  const header = line(['dim', ' '.repeat(MARK.length) + heads.join(' '.repeat(GAP))])
  return [header, ...shown, ...Array.from({ length: body - shown.length }, () => empty)]
}

const MARK = '❯ '

/** `12 of 40` while filtered, else the number of rows. */
export const countOf = <T>({ rows, all }: ViewListing<T>): string =>
  rows.length === all ? String(all) : `${rows.length} of ${all}`
