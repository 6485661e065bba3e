// The runs of a suite as one table for a terminal, with the reason below each run that did not pass.
import type { SuiteResult } from '../../../api/results/verdict.ts'
import { required } from '../../../foundation/required.ts'
import { wrap } from '../../../foundation/text/width.ts'
import { COMPARISON_NOTE, comparisonTable, fidelityNote, reasonsOf, tallyText } from '../comparison.ts'
import { distributionLines } from './distribution.ts'
import { aligned, type LineOptions, lineStyleOf, resultLines } from './lines.ts'

const INDENT = '     '

/** Returns the table, followed by the result of the whole suite. The text ends with a newline. */
export function comparisonText(suiteResult: SuiteResult, options: LineOptions): string {
  const { columns } = lineStyleOf(options)
  const table = comparisonTable(suiteResult)
  const [head = [], ...rows] = table
  const [title = '', ...fitting] = aligned(table)
  const fits = [title, ...fitting].every(line => line.length <= columns)
  // If the table is too wide, each row repeats the column titles.
  const withTitles = (row: readonly string[]): string => row.map((cell, column) => `${head[column]} ${cell}`).join(', ')
  const linesOfRuns = fits ? fitting.map(line => [line]) : rows.map(row => wrap(withTitles(row), columns))
  const lines = suiteResult.runs.flatMap((run, index) => [
    ...required(linesOfRuns[index], 'the row of run', index),
    ...reasonsOf(run)
      .flatMap(text => wrap(text, columns - INDENT.length))
      .map(line => `${INDENT}${line}`),
  ])
  const onlySeedsDiffer = suiteResult.runs.every(({ values }) => Object.keys(values).join() === 'seed')
  const figures = [
    ...(fits ? [title] : []),
    ...lines,
    '',
    ...wrap(COMPARISON_NOTE, columns),
    '',
    ...(onlySeedsDiffer ? distributionLines(suiteResult.runs) : []),
  ]
  return `${[
    ...(suiteResult.runs.length > 0 ? figures : []),
    ...resultLines(suiteResult, tallyText(suiteResult), options),
    ...fidelityNote(suiteResult).flatMap(note => wrap(note, columns)),
  ].join('\n')}\n`
}
