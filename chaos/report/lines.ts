// Lines for a terminal, for all text reports.

import type { Result } from '../../api/results/verdict.ts'
import { wrap } from '../../foundation/text/width.ts'
import { resultWords } from './outcome.ts'

export interface LineOptions {
  /** Escape codes; false when the output is no terminal or NO_COLOR is set. */
  readonly color: boolean
  /** Columns; the widest texts wrap. */
  readonly width?: number
}

export type ResultTone = 'good' | 'bad' | 'open'
export const resultTones: Readonly<Record<Result, ResultTone>> = { passed: 'good', failed: 'bad', inconclusive: 'open' }

// Blue and orange rather than green and red, and always with a glyph and a word, for readers who cannot distinguish colours.
const codes: Readonly<Record<ResultTone, string>> = { good: '\u001b[34m', bad: '\u001b[38;5;208m', open: '\u001b[2m' }

const MIN_WIDTH = 60
const DEFAULT_WIDTH = 120

export function page({ color, width = DEFAULT_WIDTH }: LineOptions): {
  readonly paint: (tone: ResultTone, text: string) => string
  readonly columns: number
} {
  return {
    paint: (tone, text) => (color ? `${codes[tone]}${text}\u001b[0m` : text),
    columns: Math.max(MIN_WIDTH, width),
  }
}

/** `✔ Passed: halves on quickstart: ` and the reason. */
export function resultLines(
  { result, experiment, testnet }: { readonly result: Result; readonly experiment: string; readonly testnet: string },
  reason: string,
  options: LineOptions,
): string[] {
  const { paint, columns } = page(options)
  const word = resultWords[result]
  const [head = '', ...tail] = wrap(`${word}: ${experiment} on ${testnet}: ${reason}`, columns)
  return [paint(resultTones[result], word) + head.slice(word.length), ...tail]
}

/** Columns two spaces apart. */
export function aligned(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map(row => row[column]?.length ?? 0))) ?? []
  return rows.map(row =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  )
}
