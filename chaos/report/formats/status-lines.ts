// A verdict as the lines of a status, which kubectl, the dashboard and the web page show. sdk/watch/verdict-sections.ts
// reads them.
import { MAX_VERDICT_LINE_CHARS, MAX_VERDICT_REMARKS } from '../../../api/cluster/status.ts'
import type { Finding, Verdict } from '../../../api/results/verdict.ts'
import { firstLines } from '../../history/wording.ts'
import { causeSuffix, findingOutcome, groupedFindings, REMARKS_TITLE, remarkTexts } from '../outcome.ts'

/**
 * Returns the title of each group, followed by a line for each of its findings, and then the remarks in the same way.
 */
export function statusLines(verdict: Pick<Verdict, 'findings' | 'remarks' | 'gaps' | 'known'>): string[] {
  const remarks = firstLines(remarkTexts(verdict), MAX_VERDICT_REMARKS)
  return [
    ...groupedFindings(verdict).flatMap(({ title, findings }) => [title, ...findings.map(lineOf)]),
    ...(remarks.length > 0 ? [REMARKS_TITLE, ...remarks.map(text => `remark: ${text}`)] : []),
  ].map(line => line.slice(0, MAX_VERDICT_LINE_CHARS))
}

const MAX_SUMMARY_FINDINGS = 8
const MAX_SUMMARY_REMARKS = 3

/**
 * Returns fewer lines of the same form. Failures come first, and the findings of a group that have passed share
 * one line.
 */
export function verdictSummaryLines(verdict: Parameters<typeof statusLines>[0]): string[] {
  const groups = groupedFindings(verdict)
  const ofPassed = groups.flatMap(({ title, findings }) => {
    const titles = findings.filter(({ passed }) => passed).map(finding => `${finding.title}${causeSuffix(finding)}`)
    return titles.length > 0 ? `passed: ${title}: ${titles.join('; ')}` : []
  })
  const all = groups.flatMap(({ findings }) => findings)
  const others = [false, null].flatMap(result => all.filter(({ passed }) => passed === result))
  const omitted = others.length - MAX_SUMMARY_FINDINGS
  return [
    ...others.slice(0, MAX_SUMMARY_FINDINGS).map(lineOf),
    ...(omitted > 0 ? [`remark: the report has ${omitted} more that did not pass`] : []),
    ...ofPassed,
    ...firstLines(remarkTexts(verdict), MAX_SUMMARY_REMARKS).map(text => `remark: ${text}`),
  ].map(line => line.slice(0, MAX_VERDICT_LINE_CHARS))
}

/** This many lines of evidence follow the sentence of a finding that has not passed. */
const FIRST_EVIDENCE = 2

function lineOf(finding: Finding): string {
  const { title, value, limit, passed, evidence } = finding
  const proof = evidence.slice(0, FIRST_EVIDENCE)
  const demand = limit ? ` (limit: ${limit})` : ''
  if (passed) return `passed: ${title}: ${value}${causeSuffix(finding)}`
  return `${findingOutcome(finding)}: ${title}${causeSuffix(finding)}: ${[value, ...proof].join('; ')}${demand}`
}
