// Formats the table of `trellis chaos list NAME` for a series of runs. Each run has a line, with its heal time as a
// bar.

import { median } from '../../foundation/math/statistics.ts'
import { plural, secondsText } from '../../foundation/text/format.ts'
import type { HistoryRow } from '../../sdk/model/run-history.ts'
import { type Column, formatTable } from './table.ts'

const BAR_CELLS = 10

const healTimes = (rows: readonly HistoryRow[]): number[] => rows.flatMap(({ healMs }) => healMs ?? [])

export function historyTable(rows: readonly HistoryRow[], options: { wide: boolean; columns: number }): string {
  const longest = Math.max(1, ...healTimes(rows))
  const columns: Column<HistoryRow>[] = [
    { title: 'NAME', cell: row => row.name },
    { title: 'CREATED (UTC)', cell: row => row.createdAt.slice(0, 16).replace('T', ' ') },
    { title: 'PHASE', cell: row => row.phase },
    { title: 'REORG', cell: row => String(row.deepestReorg ?? '-'), right: true },
    { title: 'HEAL', cell: row => row.healTime ?? '-', right: true },
    { title: '', cell: row => '█'.repeat(Math.ceil(((row.healMs ?? 0) / longest) * BAR_CELLS)) },
    { title: 'NOTE', cell: noteOf },
    { title: 'MESSAGE', cell: row => row.message || '-', wide: true },
  ]
  return formatTable(rows, columns, options)
}

const noteOf = ({ phase, reason, cause, values, specChanged }: HistoryRow): string =>
  [
    phase !== 'Passed' && (cause ? `${cause.finding}: ${cause.kind}` : reason),
    values ?? (specChanged && 'spec changed'),
  ]
    .filter(Boolean)
    .join('; ')

/** Returns a line that sums up the heal times, or no line if no run has healed. */
export function healSummary(rows: readonly HistoryRow[]): string[] {
  const times = healTimes(rows)
  const middle = median(times)
  if (middle === undefined) return []
  const [typical, least, most] = [middle, Math.min(...times), Math.max(...times)].map(ms => secondsText(ms, 1))
  return [`heal time in ${times.length} of ${plural(rows.length, 'run')}: median ${typical}, from ${least} to ${most}`]
}
