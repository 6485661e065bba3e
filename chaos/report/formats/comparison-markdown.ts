// The runs of a suite as Markdown, for the summary of a CI job or a comment on a pull request.

import type { SuiteResult } from '../../../api/results/verdict.ts'
import { printable } from '../../../foundation/text/printable.ts'
import { COMPARISON_NOTE, comparisonTable, fidelityNote, reasonsOf, tallyText, UNFIT_TITLE } from '../comparison.ts'
import { resultWords } from '../outcome.ts'

/** GitHub allows a summary 1 MiB, and `--seeds` can make thousands of runs. */
const MAX_ROWS = 200

/**
 * Escapes a text for Markdown. A sentence may quote what a client has logged, which must not become a link or an image.
 */
export const markdownText = (text: string): string =>
  printable(text)
    .replace(/\s+/g, ' ')
    .replace(/[\\`*_[\]<>&|~$#]/g, '\\$&')

const row = (cells: readonly string[]): string => `| ${cells.map(markdownText).join(' | ')} |`

/**
 * Returns a heading, the result, a table in which the runs that did not pass come first, and the experiments that did
 * not fit. The text ends with a newline.
 */
export function comparisonMarkdown(suiteResult: SuiteResult): string {
  const { experiment, testnet, result, runs, unfit = [] } = suiteResult
  const [head = [], ...cells] = comparisonTable(suiteResult)
  const rows = runs
    .map((run, index) => ({ hasPassed: run.verdict.result === 'passed', run, cells: cells[index] ?? [] }))
    .sort((a, b) => Number(a.hasPassed) - Number(b.hasPassed))
    .map(({ run, cells }) => row([...cells, reasonsOf(run).join('; ')]))
  const table = [row([...head, 'reason']), row([...head, ''].map(() => '---')), ...rows.slice(0, MAX_ROWS)]
  const leftOut = unfit.map(({ experiment, reason }) => `- ${markdownText(`${experiment}: ${reason}`)}`)
  return `${[
    `### Trellis: ${markdownText(`${experiment} on ${testnet}`)}`,
    `**${resultWords[result]}:** ${tallyText(suiteResult)}`,
    table.join('\n'),
    ...(rows.length > MAX_ROWS ? [`And ${rows.length - MAX_ROWS} more.`] : []),
    ...[COMPARISON_NOTE, ...fidelityNote(suiteResult)].map(markdownText),
    ...(leftOut.length > 0 ? [`#### ${UNFIT_TITLE}`, leftOut.join('\n')] : []),
  ].join('\n\n')}\n`
}
