// The columns of the list of testnets.

import { age } from '../../foundation/text/format.ts'
import { glyphs, type Style } from '../../foundation/text/theme.ts'
import type { TestnetReport } from '../../sdk/model/testnet-summary.ts'
import type { ListColumn } from './columns.ts'
import { numberColumn } from './columns.ts'

export function testnetColumns(reports: readonly TestnetReport[]): ListColumn<TestnetReport>[] {
  const namespaces = reports.some(({ namespace }) => namespace !== '')
  return [
    ...(namespaces ? [{ title: 'NAMESPACE', priority: 5, cell: (row: TestnetReport) => row.namespace, max: 24 }] : []),
    { title: 'NAME', priority: 0, max: 40, cell: row => row.name },
    { title: 'STATE', priority: 0, cell: row => stateOf(row).join(' '), tone: row => toneOf(row) },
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
    { title: 'PLACE', priority: 6, cell: row => row.place, max: 60, min: 16 },
  ]
}

function stateOf({ state, headCount, ready, nodes }: TestnetReport): [string, string] {
  if (state === 'dead' || state === 'failed') return [glyphs.bad, state]
  if (state !== 'running') return [glyphs.idle, state]
  return headCount > 1 || ready < nodes ? [glyphs.warn, state] : [glyphs.good, state]
}

function toneOf(row: TestnetReport): Style {
  const [glyph] = stateOf(row)
  return glyph === glyphs.bad ? 'bad' : glyph === glyphs.warn ? 'warn' : glyph === glyphs.good ? 'good' : 'dim'
}
