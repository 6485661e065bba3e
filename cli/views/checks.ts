// Formats the output of `trellis check`, with one line for each check.

import type { RunProgress } from '../../chaos/progress/progress.ts'
import { glyphs, type Paint, type Style } from '../../foundation/text/theme.ts'
import type { CheckRow, CheckState } from '../../sdk/check/row.ts'
import type { TestnetCheck } from '../../sdk/check/testnet.ts'
import { formatTable } from './table.ts'

/** Gives each state its glyph, its style and its word. */
const marks: Readonly<Record<CheckState, readonly [string, Style, string]>> = {
  ok: [glyphs.good, 'good', 'ok'],
  missing: [glyphs.bad, 'bad', 'failed'],
  without: [glyphs.warn, 'warn', 'limited'],
}

/**
 * Formats the table of checks. Those with a fix are repeated in full below the table, because a column would cut their
 * text.
 */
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

/** Returns what the check of a testnet is doing during its run. */
export function checkProgressLine({ phase, faults }: RunProgress): string {
  if (phase === 'preflight' || phase === 'steady-state') return 'comparing the chain with its promises'
  if (phase === 'done') return 'ending the run'
  if (faults.length === 0) return 'watching the chain'
  return phase === 'inject' ? 'restarting nodes, and then killing them' : 'watching the chain recover'
}

export const ALL_NODES_HINT = 'if the client needs all nodes of the file, add --all-nodes'

/**
 * Returns the last line of a testnet's check. `isReduced` says that the check ran with fewer nodes than the file has.
 */
export function checkSummary({ rows, result, isComplete }: TestnetCheck, isReduced: boolean): string {
  const names = (state: CheckState): string =>
    [...new Set(rows.flatMap(row => (row.state === state ? row.name : [])))].join(', ')
  if (result === 'inconclusive') return `the check is inconclusive; see the lines for: ${names('without')}`
  if (result === 'passed')
    return `the check passed${names('without') && `; verdicts will not measure all of: ${names('without')}`}`
  if (isComplete) return `the check failed: ${names('missing')}`
  return `the check stopped at the first mistake${isReduced ? `; ${ALL_NODES_HINT}` : ''}`
}
