// The runs of a matrix as one table for a terminal, with the reason below each run that did not pass.
import type { Comparison } from '../../api/results/verdict.ts'
import { wrap } from '../../foundation/text/width.ts'
import { comparisonTable, FIGURES, fidelityNote, tallyText } from './comparison.ts'
import { distributionLines } from './distribution.ts'
import { aligned, type LineOptions, page, resultLines } from './lines.ts'

const INDENT = '     '

/** Ends with a newline. */
export function comparisonText(comparison: Comparison, options: LineOptions): string {
  const { columns } = page(options)
  const table = comparisonTable(comparison)
  const [head = [], ...rows] = table
  const [title = '', ...fitting] = aligned(table)
  const fits = [title, ...fitting].every(line => line.length <= columns)
  const lines = comparison.runs.flatMap(({ verdict, repeatedAfter }, index) => [
    // If the table is too wide, each row repeats the column titles.
    ...(fits
      ? [fitting[index]!]
      : wrap(rows[index]!.map((cell, column) => `${head[column]} ${cell}`).join(', '), columns)),
    ...[verdict.result !== 'passed' && verdict.reason, repeatedAfter && `repeated after: ${repeatedAfter}`]
      .flatMap(text => (text ? wrap(text, columns - INDENT.length) : []))
      .map(line => `${INDENT}${line}`),
  ])
  const onlySeedsDiffer = comparison.runs.every(({ values }) => Object.keys(values).join() === 'seed')
  return `${[
    ...(fits ? [title] : []),
    ...lines,
    '',
    ...wrap(FIGURES, columns),
    '',
    ...(onlySeedsDiffer ? distributionLines(comparison.runs) : []),
    ...resultLines(comparison, tallyText(comparison), options),
    ...fidelityNote(comparison).flatMap(note => wrap(note, columns)),
  ].join('\n')}\n`
}
