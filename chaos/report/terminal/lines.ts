// What all reports for a terminal share: colours, the width of a line, the line with the result, and tables.

import type { Result } from '../../../api/results/verdict.ts'
import { coloured, type Style } from '../../../foundation/text/theme.ts'
import { wrap } from '../../../foundation/text/width.ts'
import { resultWords } from '../outcome.ts'

export interface LineOptions {
  /** This allows escape codes. It is false when the output is no terminal or NO_COLOR is set. */
  readonly color: boolean
  /** Texts are wrapped to this many columns. */
  readonly width?: number
}

export type ResultTone = 'good' | 'bad' | 'open'
export const resultTones: Readonly<Record<Result, ResultTone>> = { passed: 'good', failed: 'bad', inconclusive: 'open' }

const styles: Readonly<Record<ResultTone, Style>> = { good: 'good', bad: 'bad', open: 'dim' }

const MIN_WIDTH = 60
const DEFAULT_WIDTH = 120

/** Returns a function that colours a text if the options allow it, and the number of columns that a line may have. */
export function lineStyleOf({ color, width = DEFAULT_WIDTH }: LineOptions): {
  readonly paint: (tone: ResultTone, text: string) => string
  readonly columns: number
} {
  return {
    paint: (tone, text) => (color ? coloured(styles[tone], text) : text),
    columns: Math.max(MIN_WIDTH, width),
  }
}

/** Returns a text such as `✔ Passed: halves on quickstart: REASON`, wrapped into lines. */
export function resultLines(
  { result, experiment, testnet }: { readonly result: Result; readonly experiment: string; readonly testnet: string },
  reason: string,
  options: LineOptions,
): string[] {
  const { paint, columns } = lineStyleOf(options)
  const word = resultWords[result]
  const [head = '', ...tail] = wrap(`${word}: ${experiment} on ${testnet}: ${reason}`, columns)
  return [paint(resultTones[result], word) + head.slice(word.length), ...tail]
}

/** Returns the rows of a table as lines, with two spaces between the columns. */
export function aligned(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map(row => row[column]?.length ?? 0))) ?? []
  return rows.map(row =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  )
}
