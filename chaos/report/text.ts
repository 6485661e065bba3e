// The verdict as lines for a terminal: the findings by group, the remarks, the figures, then the result.

import type { Finding, Verdict } from '../../api/verdict.ts'
import { wrap } from '../../foundation/width.ts'
import { firstLines } from '../verdict/wording.ts'
import { fidelityDetails, fidelityLines } from './fidelity.ts'
import { aligned, type LineOptions, page, type ResultTone, resultLines } from './lines.ts'
import { causeSuffix, groupedFindings, REMARKS_TITLE, remarkTexts } from './outcome.ts'
import { phaseTable, targetTexts } from './phase-table.ts'

export interface TextOptions extends LineOptions {
  /** Shows the limits and the evidence of findings that passed as well. */
  readonly verbose?: boolean
}

/** Lines of a finding's evidence that are shown without `verbose`. */
const FIRST_EVIDENCE = 5

const marks: Readonly<Record<ResultTone, string>> = { good: '✔', bad: '✘', open: '○' }
/** Prefix of the value of a finding that did not pass. */
const wordOf = (finding: Finding): string =>
  finding.passed ? '' : `${finding.passed === false ? 'FAILED' : 'unknown'}${causeSuffix(finding)}: `

const toneOf = ({ passed }: Finding): ResultTone => (passed === null ? 'open' : passed ? 'good' : 'bad')

/** Ends with a newline. */
export function verdictText(verdict: Verdict, { verbose = false, ...options }: TextOptions): string {
  const { paint, columns } = page(options)
  const titles = Math.max(...verdict.findings.map(({ title }) => title.length))
  const indent = titles + 4
  const room = columns - indent
  const findingLines = (finding: Finding): string[] => {
    const { title, value, limit, passed, evidence } = finding
    const tone = toneOf(finding)
    const shown = verbose ? evidence : firstLines(evidence, FIRST_EVIDENCE)
    const details = verbose || !passed ? [...(limit ? [`limit: ${limit}`] : []), ...shown.map(line => `- ${line}`)] : []
    const [first = '', ...rest] = [`${wordOf(finding)}${value}`, ...details].flatMap(text => wrap(text, room))
    return [
      `${paint(tone, marks[tone])} ${title.padEnd(titles)}  ${first}`,
      ...rest.map(line => `${' '.repeat(indent)}${line}`),
      ...outputLines(finding, verbose),
    ]
  }
  const lines = groupedFindings(verdict).flatMap(({ title, findings }) => [title, ...findings.flatMap(findingLines)])
  const remarks = remarkTexts(verdict).flatMap(text =>
    wrap(text, columns - 2).map((line, index) => `${index === 0 ? '-' : ' '} ${line}`),
  )
  if (remarks.length > 0) lines.push(REMARKS_TITLE, ...remarks)
  const events = [...targetTexts(verdict), ...processTexts(verdict, verbose)]
  lines.push('', ...events.flatMap(text => wrap(text, columns)), ...figures(verdict, columns, verbose))
  lines.push(
    '',
    ...wrap(`${fidelityLines[verdict.fidelity]}${fidelityDetails(verdict)}`, columns),
    ...resultLines(verdict, verdict.reason, options),
  )
  return `${lines.map(line => line.trimEnd()).join('\n')}\n`
}

/** Starts and ends of processes that are shown without `verbose`. */
const FIRST_PROCESSES = 8

function processTexts({ processes = [] }: Verdict, verbose: boolean): readonly string[] {
  if (verbose || processes.length <= FIRST_PROCESSES) return processes
  return [...processes.slice(0, FIRST_PROCESSES - 1), '--verbose shows the later starts and ends of processes']
}

/** Lines of output that are shown of a command that succeeded. */
const LAST_LINES = 3

function outputLines({ output, passed }: Finding, verbose: boolean): string[] {
  const lines = output?.split('\n') ?? []
  const isCut = passed && !verbose && lines.length > LAST_LINES
  return (isCut ? ['…', ...lines.slice(-LAST_LINES)] : lines).map(line => `  | ${line}`)
}

/** The figures by phase; where they do not fit, a text for each row. */
function figures(verdict: Verdict, room: number, verbose: boolean): string[] {
  const rows = phaseTable(verdict, verbose)
  const lines = aligned(rows)
  if (lines.every(line => line.length <= room)) return lines
  return rows.slice(1).flatMap(([title, ...cells]) => wrap(`${title}: ${cells.join(', ')}`, room))
}
