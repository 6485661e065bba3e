// Shows the rows of cells that the model makes. Most cells stay the same from one frame to the next, so rows and cells
// are memoized, and React and Ink's layout skip them.
import { Box } from 'ink'
import { createElement as h, memo, type ReactNode } from 'react'
import type { CellRow, TextCell } from '../model/cells.ts'
import { Toned } from './text.ts'

const FixedCell = memo(({ text, tone, width, isRightAligned }: TextCell) =>
  h(
    Box,
    { width, flexShrink: 0, justifyContent: isRightAligned ? 'flex-end' : 'flex-start' },
    h(Toned, { tone }, text),
  ),
)

interface RowProps {
  readonly cells: CellRow
  /** The first cell begins after this many columns. */
  readonly indent?: number
  /** This many columns separate the cells that have a width. */
  readonly gap?: number
}

/** Shows one line: first the cells that have a width, and then the others, which share the rest of the line. */
export const RowOfCells = memo(({ cells, indent = 1, gap = 0 }: RowProps) => {
  const fixedCells = cells.filter(({ width }) => width !== undefined)
  const otherCells = cells.filter(({ width }) => width === undefined)
  return h(
    Box,
    { paddingLeft: indent, columnGap: gap, height: 1, flexShrink: 0 },
    ...fixedCells.map(cell => h(FixedCell, cell)),
    otherCells.length > 0 && h(Toned, null, ...otherCells.map(({ tone, text }) => h(Toned, { tone }, text))),
  )
}, isSameRow)

/** Returns an element for each row. */
export const renderRows = (rows: readonly CellRow[]): ReactNode[] =>
  rows.map((cells, index) => h(RowOfCells, { key: index, cells }))

function isSameRow(a: RowProps, b: RowProps): boolean {
  if (a.indent !== b.indent || a.gap !== b.gap || a.cells.length !== b.cells.length) return false
  return a.cells.every((cell, index) => isSameCell(cell, b.cells[index]))
}

const isSameCell = (a: TextCell, b: TextCell | undefined): boolean =>
  a.text === b?.text && a.tone === b.tone && a.width === b.width && a.isRightAligned === b.isRightAligned
