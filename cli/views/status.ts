// Formats the output of `trellis status`.
import { shortHash } from '../../api/values/hash.ts'
import { branchLabel } from '../../chaos/model/chain/branches.ts'
import { age } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { glyphs, type Paint } from '../../foundation/text/theme.ts'
import type { ConditionRow, HeadSummary, TestnetSummary } from '../../sdk/model/testnet-summary.ts'
import { type Column, formatTable } from './table.ts'

/** Returns a table with one line for each testnet. */
export function testnetTable(
  rows: readonly TestnetSummary[],
  options: { wide: boolean; columns: number; namespaces: boolean },
): string {
  const columns: Column<TestnetSummary>[] = [
    ...(options.namespaces ? [{ title: 'NAMESPACE', cell: (row: TestnetSummary) => row.namespace }] : []),
    { title: 'NAME', cell: row => row.name },
    { title: 'STATE', cell: row => row.state },
    { title: 'NODES', cell: row => `${row.ready}/${row.nodes}`, right: true },
    { title: 'HEADS', cell: row => String(row.headCount || '-'), right: true },
    { title: 'HEIGHT', cell: row => heights(row), right: true },
    { title: 'FINALIZED', cell: row => String(row.finalized ?? '-'), right: true },
    { title: 'RESTARTS', cell: row => String(row.restarts ?? '-'), right: true },
    { title: 'AGE', cell: row => age(row.ageMs), right: true },
    { title: 'PLACE', cell: row => row.place, wide: true },
    { title: 'FILE', cell: row => row.file, wide: true },
  ]
  return formatTable(rows, columns, options)
}

/** Formats the conditions of a testnet, and its heads if there is more than one. */
export function conditionLines(
  conditions: readonly ConditionRow[],
  heads: readonly HeadSummary[],
  paint: Paint,
): string {
  const nameWidth = Math.max(...conditions.map(({ name }) => name.length))
  const lines = conditions.map(({ name, holds, reason }) => {
    const glyph = holds ? paint('good', glyphs.good) : paint('warn', glyphs.warn)
    return `${glyph} ${name.padEnd(nameWidth)}  ${reason}`
  })
  return [...lines, ...(heads.length > 1 ? headLines(heads) : [])].join('\n')
}

/** Returns a line for each branch, with the nodes that follow it. */
function headLines(groups: readonly HeadSummary[]): string[] {
  return groups.map(
    ({ name, hash, height, count, members, forkHeight }) =>
      `  ${branchLabel(name)}, head ${shortHash(hash)} at ${height}${forkHeight === null ? '' : `, forked after ${forkHeight}`}: ${count}${members.length > 0 ? ` (${listed(members)})` : ''}`,
  )
}

function heights({ height }: TestnetSummary): string {
  if (height === null) return '-'
  return height.min === height.max ? String(height.max) : `${height.min}-${height.max}`
}
