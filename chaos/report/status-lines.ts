// A verdict as the lines of a status, which kubectl, the dashboard and the web page show. sdk/watch/verdict-sections.ts reads them.
import { MAX_VERDICT_LINE_CHARS, MAX_VERDICT_REMARKS } from '../../api/status.ts'
import type { Finding, Verdict } from '../../api/verdict.ts'
import { firstLines } from '../history/wording.ts'
import { causeSuffix, findingOutcome, groupedFindings, REMARKS_TITLE, remarkTexts } from './outcome.ts'

/** Returns the title of each group, followed by a line for each of its findings, and then the remarks in the same way. */
export function statusLines(verdict: Pick<Verdict, 'findings' | 'remarks' | 'gaps' | 'known'>): string[] {
  const remarks = firstLines(remarkTexts(verdict), MAX_VERDICT_REMARKS)
  return [
    ...groupedFindings(verdict).flatMap(({ title, findings }) => [title, ...findings.map(lineOf)]),
    ...(remarks.length > 0 ? [REMARKS_TITLE, ...remarks.map(text => `remark: ${text}`)] : []),
  ].map(line => line.slice(0, MAX_VERDICT_LINE_CHARS))
}

/** Lines of evidence that follow the sentence of a finding that has not passed. */
const FIRST_EVIDENCE = 2

function lineOf(finding: Finding): string {
  const { title, value, limit, passed, evidence } = finding
  const proof = evidence.slice(0, FIRST_EVIDENCE)
  const demand = limit ? ` (limit: ${limit})` : ''
  if (passed) return `passed: ${title}: ${value}${causeSuffix(finding)}`
  return `${findingOutcome(finding)}: ${title}${causeSuffix(finding)}: ${[value, ...proof].join('; ')}${demand}`
}
