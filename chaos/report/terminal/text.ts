// The verdict as lines for a terminal: its summary, and on request before that all findings, the remarks and
// the figures.

import type { Finding, Verdict } from '../../../api/results/verdict.ts'
import { printable } from '../../../foundation/text/printable.ts'
import { wrap } from '../../../foundation/text/width.ts'
import { clockText } from '../../history/wording.ts'
import { coverageTables } from '../coverage-text.ts'
import { DRIFT_NOTE, driftTable } from '../drift-text.ts'
import { exercisedSummary, unexercisedTexts } from '../exercised.ts'
import { fidelityDetails, fidelityLines } from '../fidelity.ts'
import { imageLines } from '../image-lines.ts'
import { proofLines } from '../operation-text.ts'
import {
  causeSuffix,
  type FindingOutcome,
  findingOutcome,
  groupedFindings,
  REMARKS_TITLE,
  remarkTexts,
} from '../outcome.ts'
import { PHASES_NOTE, phaseTable, targetTexts } from '../phase-table.ts'
import { aligned, type LineOptions, lineStyleOf, type ResultTone } from './lines.ts'
import { type SummaryOptions, summaryLines } from './summary.ts'

export interface TextOptions extends SummaryOptions {
  /** Shows the whole verdict before the summary. */
  readonly verbose?: boolean | undefined
}

/** The table of coverage has this many of the largest packages. The HTML report has all of them. */
const SHOWN_PACKAGES = 20

const marks: Readonly<Record<ResultTone, string>> = { good: '✔', bad: '✘', open: '○' }
/** Returns the words before the value of a finding that did not pass, such as `FAILED (proof): `. */
const wordOf = (finding: Finding): string =>
  finding.passed ? '' : `${finding.passed === false ? 'FAILED' : 'unknown'}${causeSuffix(finding)}: `

const tones: Readonly<Record<FindingOutcome, ResultTone>> = { passed: 'good', failed: 'bad', unknown: 'open' }

/** Returns the text that the command prints for a verdict. It ends with a newline. */
export function verdictText(verdict: Verdict, { verbose = false, ...options }: TextOptions): string {
  const lines = [...(verbose ? [...allLines(verdict, options), ''] : []), ...summaryLines(verdict, options)]
  const text = `${lines.map(line => line.trimEnd()).join('\n')}\n`
  // A text with colours goes to the terminal, which makes it printable and keeps them.
  return options.color ? text : printable(text)
}

/** Returns the whole verdict: each finding with its evidence, the remarks, the coverage and the figures. */
function allLines(verdict: Verdict, options: LineOptions): string[] {
  const { paint, columns } = lineStyleOf(options)
  // A run without a record has only its reason, of which the summary may show a part.
  if (verdict.findings.length === 0) return [verdict.reason]
  const titles = Math.max(...verdict.findings.map(({ title }) => title.length))
  const indent = titles + 4
  const findingLines = (finding: Finding): string[] => {
    const { title, value, limit, at, evidence, output } = finding
    const tone = tones[findingOutcome(finding)]
    const [first = '', ...rest] = [
      `${wordOf(finding)}${value}${finding.passed ? causeSuffix(finding) : ''}${at === undefined ? '' : ` (${clockText(at)})`}`,
      ...(limit ? [`limit: ${limit}`] : []),
      ...[...evidence, ...proofLines(finding)].map(line => `- ${line}`),
    ].flatMap(text => wrap(text, columns - indent))
    return [
      `${paint(tone, marks[tone])} ${title.padEnd(titles)}  ${first}`,
      ...rest.map(line => `${' '.repeat(indent)}${line}`),
      ...(output?.split('\n') ?? []).map(line => `  | ${line}`),
    ]
  }
  const remarks = remarkTexts(verdict).flatMap(text => wrap(`- ${text}`, columns, '  '))
  return [
    ...groupedFindings(verdict).flatMap(({ title, findings }) => [title, ...findings.flatMap(findingLines)]),
    ...(remarks.length > 0 ? [REMARKS_TITLE, ...remarks] : []),
    ...exercisedSummary(verdict),
    ...unexercisedTexts(verdict).flatMap(text => wrap(`- ${text}`, columns, '  ')),
    ...coverageTables(verdict.coverage, SHOWN_PACKAGES).flatMap(rows => ['', ...aligned(rows)]),
    '',
    ...[...targetTexts(verdict), ...(verdict.processes ?? [])].flatMap(text => wrap(text, columns)),
    ...(verdict.soak
      ? [...aligned(driftTable(verdict.soak.drift, true)), ...wrap(DRIFT_NOTE, columns)]
      : figures(verdict, columns)),
    '',
    ...wrap(`${fidelityLines[verdict.fidelity]}${fidelityDetails(verdict)}`, columns),
    ...imageLines(verdict),
  ]
}

/** Returns the table of the figures by phase. If it is wider than `room`, each row becomes a wrapped text. */
function figures(verdict: Verdict, room: number): string[] {
  const rows = phaseTable(verdict, true)
  const lines = aligned(rows)
  const table = lines.every(line => line.length <= room)
    ? lines
    : rows.slice(1).flatMap(([title, ...cells]) => wrap(`${title}: ${cells.join(', ')}`, room))
  return [...table, ...(verdict.phases.length > 1 && verdict.targets.length > 0 ? wrap(PHASES_NOTE, room) : [])]
}
