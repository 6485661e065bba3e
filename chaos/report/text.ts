// The verdict as lines for a terminal: the findings as a table, then the result.

import type { Finding, Verdict } from '../../api/verdict.ts'
import { wrap } from '../../foundation/width.ts'
import { fidelityDetails, fidelityLines } from '../verdict/wording.ts'
import { aligned, type LineOptions, page, type ResultTone, resultLines } from './lines.ts'
import { phaseTable, targetTexts } from './phase-table.ts'

export interface TextOptions extends LineOptions {
  /** Evidence of findings that passed as well. */
  readonly verbose?: boolean
}

const marks: Readonly<Record<ResultTone, string>> = { good: '✔', bad: '✘', open: '○' }
/** Prefix of the value of a finding that did not pass. */
const wordOf = ({ passed }: Finding): string => (passed === false ? 'FAILED: ' : passed === null ? 'unknown: ' : '')

const toneOf = ({ passed }: Finding): ResultTone => (passed === null ? 'open' : passed ? 'good' : 'bad')

/** Ends with a newline. */
export function verdictText(verdict: Verdict, { verbose = false, ...options }: TextOptions): string {
  const { paint, columns } = page(options)
  const titles = Math.max(...verdict.findings.map(({ title }) => title.length))
  const indent = titles + 4
  const room = columns - indent
  const lines: string[] = []
  for (const finding of verdict.findings) {
    const tone = toneOf(finding)
    const [first = '', ...rest] = wrap(`${wordOf(finding)}${finding.value}`, room)
    lines.push(`${paint(tone, marks[tone])} ${finding.title.padEnd(titles)}  ${first}`)
    const more = [...rest, ...(finding.limit ? wrap(`limit: ${finding.limit}`, room) : [])]
    if (verbose || tone !== 'good') more.push(...finding.evidence.flatMap(line => wrap(`- ${line}`, room)))
    lines.push(...more.map(line => `${' '.repeat(indent)}${line}`), ...outputLines(finding, verbose))
  }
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
