// The text of `trellis check`: one line per check.

import { glyphs, type Paint, type Style } from '../../foundation/theme.ts'
import type { CheckRow, CheckState } from '../../sdk/check/row.ts'
import { formatTable } from './table.ts'

/** Glyph, style and word of each state. */
const marks: Readonly<Record<CheckState, readonly [string, Style, string]>> = {
  ok: [glyphs.good, 'good', 'ok'],
  missing: [glyphs.bad, 'bad', 'failed'],
  without: [glyphs.warn, 'warn', 'limited'],
}

/** Checks that failed are repeated in full below the table, as a column would cut their text. */
export function checkText(rows: readonly CheckRow[], options: { columns: number; paint: Paint }): string {
  const { columns, paint } = options
  const text = formatTable<CheckRow>(
    rows,
    [
      { title: 'CHECK', cell: row => row.name },
      {
        title: 'STATE',
        cell: row => `${marks[row.state][0]} ${marks[row.state][2]}`,
        paint: (row, cell) => paint(marks[row.state][1], cell),
      },
      { title: 'FOUND', cell: row => row.found },
    ],
    { wide: false, columns },
  )
  const fixes = rows.filter(({ fix }) => fix !== '')
  if (fixes.length === 0) return text
  const lines = fixes.map(
    ({ name, state, found, fix }) => `${paint(marks[state][1], marks[state][0])} ${name}: ${found}; ${fix}`,
  )
  return [text, '', ...lines].join('\n')
}
