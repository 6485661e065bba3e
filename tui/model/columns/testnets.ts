// Defines the columns of the dashboard's list of testnets. On a narrow screen, the column with the greatest `priority`
// is left out first. For `numberColumn`, that is the second argument.

import { age } from '../../../foundation/text/format.ts'
import type { TestnetReport } from '../../../sdk/model/testnet-summary.ts'
import { type StatusTone, statusGlyph } from '../../theme.ts'
import { type ListColumn, numberColumn } from './column.ts'

const namespaceColumn: ListColumn<TestnetReport> = {
  title: 'NAMESPACE',
  priority: 5,
  maxWidth: 24,
  cell: row => row.namespace,
}

export function testnetColumns(reports: readonly TestnetReport[]): ListColumn<TestnetReport>[] {
  const hasNamespaces = reports.some(({ namespace }) => namespace !== '')
  return [
    ...(hasNamespaces ? [namespaceColumn] : []),
    { title: 'NAME', priority: 0, maxWidth: 40, cell: row => row.name },
    { title: 'STATE', priority: 0, cell: row => `${statusGlyph(stateTone(row))} ${row.state}`, tone: stateTone },
    numberColumn('READY', 1, row => row.ready, {
      cell: row => (row.state === 'dead' ? '-' : `${row.ready}/${row.nodes}`),
    }),
    numberColumn('HEADS', 2, row => row.headCount, {
      cell: row => (row.headCount > 1 ? `▲ ${row.headCount}` : String(row.headCount || '-')),
      tone: row => (row.headCount > 1 ? 'warn' : undefined),
    }),
    numberColumn('HEIGHT', 1, row => row.height?.max ?? null),
    numberColumn('FINAL', 3, row => row.finalized),
    numberColumn('AGE', 4, row => row.ageMs, { cell: row => age(row.ageMs) }),
    { title: 'PLACE', priority: 6, cell: row => row.place, maxWidth: 60, minWidth: 16 },
  ]
}

function stateTone({ state, headCount, ready, nodes }: TestnetReport): StatusTone {
  if (state === 'dead' || state === 'failed') return 'bad'
  if (state !== 'running') return 'dim'
  return headCount > 1 || ready < nodes ? 'warn' : 'good'
}
