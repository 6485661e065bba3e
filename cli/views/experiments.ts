// Formats the table of `trellis chaos list`, with one line for each experiment.

import { age } from '../../foundation/text/format.ts'
import type { ExperimentRow } from '../../sdk/model/experiment-rows.ts'
import { type Column, formatTable } from './table.ts'

export function experimentTable(
  rows: readonly ExperimentRow[],
  options: { wide: boolean; columns: number; namespaces: boolean },
): string {
  const columns: Column<ExperimentRow>[] = [
    ...(options.namespaces ? [{ title: 'NAMESPACE', cell: (row: ExperimentRow) => row.namespace }] : []),
    { title: 'NAME', cell: row => row.name },
    { title: 'TESTNET', cell: row => row.testnet },
    { title: 'PHASE', cell: row => row.phase },
    { title: 'REASON', cell: row => row.reason || '-' },
    { title: 'HEAL', cell: row => row.healTime ?? '-', right: true },
    { title: 'REORG', cell: row => String(row.deepestReorg ?? '-'), right: true },
    { title: 'AGE', cell: row => age(row.ageMs), right: true },
    { title: 'FIDELITY', cell: row => row.fidelity ?? '-', wide: true },
    { title: 'MESSAGE', cell: row => row.message || '-', wide: true },
  ]
  return formatTable(rows, columns, options)
}

/**
 * Returns the table of the runs on this machine. It never cuts the messages, because they are what the user looks for.
 */
export function localRunTable(rows: readonly ExperimentRow[], wide: boolean): string {
  const columns: Column<ExperimentRow>[] = [
    { title: 'NAME', cell: row => row.name },
    { title: 'TESTNET', cell: row => row.testnet },
    { title: 'PHASE', cell: row => row.phase },
    { title: 'AGE', cell: row => age(row.ageMs), right: true },
    { title: 'FIDELITY', cell: row => row.fidelity ?? '-', wide: true },
    { title: 'PID', cell: row => String(row.pid ?? '-'), right: true, wide: true },
    { title: 'MESSAGE', cell: row => row.message || '-' },
  ]
  return formatTable(rows, columns, { wide, columns: Number.POSITIVE_INFINITY })
}
