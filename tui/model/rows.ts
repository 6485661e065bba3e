// Filters and sorts the rows of a list, moves its cursor, and chooses the rows that are on screen.

/** This is what the user has chosen in a list. The cursor stays on its row when other rows come, go or move. */
export interface ListState {
  /** The cursor is on the row with this id. It is undefined until the user moves the cursor. */
  readonly cursor: string | undefined
  /** The cursor stays at this index if its row disappears. In a scrolling text, this is the scroll position. */
  readonly index: number
  readonly filter: string
  /** The rows are sorted by the column with this title. If it is undefined, they keep their order. */
  readonly sort: string | undefined
  readonly descending: boolean
}

export const freshList: ListState = { cursor: undefined, index: 0, filter: '', sort: undefined, descending: false }

/** Returns the rows whose text contains every word of the filter, and none of its `!words`. It ignores case. */
export function filterRows<T>(rows: readonly T[], filter: string, textOf: (row: T) => string): readonly T[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean)
  if (words.length === 0) return rows
  return rows.filter(row => {
    const text = textOf(row).toLowerCase()
    return words.every(word => {
      const isNegated = word.length > 1 && word.startsWith('!')
      return isNegated ? !text.includes(word.slice(1)) : text.includes(word)
    })
  })
}

/**
 * Returns the rows in order. Rows whose value is null come last in both directions, and equal rows keep their order.
 */
export function sortRows<T>(
  rows: readonly T[],
  sortBy: (row: T) => string | number | null,
  descending: boolean,
): readonly T[] {
  const sign = descending ? -1 : 1
  return rows
    .map(row => ({ row, value: sortBy(row) }))
    .sort((a, b) => {
      if (a.value === null || b.value === null) return Number(a.value === null) - Number(b.value === null)
      return sign * compare(a.value, b.value)
    })
    .map(({ row }) => row)
}

/** With `numeric`, `miner-2` comes before `miner-10`. */
const collator = new Intl.Collator('en', { numeric: true })
const compare = (a: string | number, b: string | number): number =>
  typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b))

/** Returns the index of the row under the cursor, or 0 in an empty list. */
export function cursorIndex(ids: readonly string[], { cursor, index }: ListState): number {
  const found = cursor === undefined ? -1 : ids.indexOf(cursor)
  return found >= 0 ? found : Math.max(0, Math.min(index, ids.length - 1))
}

/** Moves the cursor down by `rows`, or up if that is negative. The cursor stops at the ends of the list. */
export function moveCursor(list: ListState, ids: readonly string[], rows: number): ListState {
  const index = Math.max(0, Math.min(ids.length - 1, cursorIndex(ids, list) + rows))
  return { ...list, index, cursor: ids[index] }
}

/** Returns the index of the first row on screen. The cursor is in the middle, except near the ends of the list. */
export const windowTop = (rowCount: number, height: number, cursor: number): number =>
  Math.max(0, Math.min(cursor - Math.floor(height / 2), rowCount - height))
