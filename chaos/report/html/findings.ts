// The finding that decided, the others that did not pass folded under it, the rest by group, and the remarks.
import type { Finding, KnownFind, Verdict } from '../../../api/results/verdict.ts'
import { plural } from '../../../foundation/text/format.ts'
import { proofLines } from '../operation-text.ts'
import {
  causeSuffix,
  type FindingOutcome,
  findingOutcome,
  groupedFindings,
  REMARKS_TITLE,
  remarkTexts,
} from '../outcome.ts'
import { element, textElement } from './markup.ts'
import { section } from './sections.ts'

export const leadOf = ({ findings, cause }: Pick<Verdict, 'findings' | 'cause'>): Finding | undefined =>
  findings.find(({ id }) => id === cause?.finding)

/** `prefix`: for the ids of its elements, on pages with the findings of several runs. */
export function findingsSection(
  verdict: Pick<Verdict, 'findings' | 'remarks' | 'gaps' | 'known' | 'cause'>,
  prefix = '',
): string {
  const heading = (title: string): string => textElement('h3', {}, title)
  const shown = (findings: readonly Finding[]): string[] => findings.map(each => finding(each, prefix))
  const lead = leadOf(verdict)
  const others = verdict.findings.filter(each => !each.passed && each !== lead)
  const titles = others.map(({ title }) => title).join(', ')
  const summary = textElement(
    'summary',
    {},
    `${plural(others.length, 'more finding')} did not pass, perhaps because of that: ${titles}`,
  )
  const folded = others.length > 0 ? [element('details', { class: 'more' }, summary, ...shown(others))] : []
  const groups = groupedFindings({ ...verdict, findings: verdict.findings.filter(({ passed }) => passed) }).flatMap(
    ({ title, findings }) => [heading(title), ...shown(findings)],
  )
  const items = remarkTexts({ ...verdict, known: [] }).map(text => textElement('li', {}, text))
  const remarks = items.length > 0 ? [heading(REMARKS_TITLE), element('ul', { class: 'remarks' }, ...items)] : []
  return section(
    'Findings',
    ...shown(lead ? [lead] : []),
    ...folded,
    ...(verdict.known ?? []).map(knownFind),
    ...groups,
    ...remarks,
  )
}

function knownFind({ id, symptom, versions, issue, evidence }: KnownFind): string {
  const value = `\`${id}\` met this bug in version ${versions.join(', ') || 'unknown'}: ${issue}`
  return element(
    'div',
    { class: 'finding' },
    textElement('div', { class: 'mark open', 'aria-hidden': 'true' }, '!'),
    element('div', {}, textElement('h4', {}, symptom), textElement('div', { class: 'outcome open' }, 'known bug')),
    element('div', { class: 'body' }, ...[value, ...evidence].map(text => textElement('p', {}, text))),
  )
}

const looks: Readonly<Record<FindingOutcome, readonly [tone: string, mark: string]>> = {
  passed: ['good', '✔'],
  failed: ['bad', '✘'],
  unknown: ['open', '○'],
}

function finding(found: Finding, prefix: string): string {
  const { id, title, value, limit, passed, evidence, output } = found
  const outcome = findingOutcome(found)
  const [tone, mark] = looks[outcome]
  const word = outcome + causeSuffix(found)
  const items = [...evidence, ...proofLines(found)].map(line => textElement('li', {}, line))
  const list = element('ul', {}, ...items) + (output ? textElement('pre', {}, output) : '')
  const shown = passed ? element('details', {}, textElement('summary', {}, 'evidence'), list) : list
  return element(
    'div',
    { class: 'finding', id: `${prefix}finding-${id}` },
    textElement('div', { class: `mark ${tone}`, 'aria-hidden': 'true' }, mark),
    element('div', {}, textElement('h4', {}, title), textElement('div', { class: `outcome ${tone}` }, word)),
    element(
      'div',
      { class: 'body' },
      textElement('p', {}, value),
      limit ? textElement('p', { class: 'note' }, `limit: ${limit}`) : '',
      items.length > 0 || output ? shown : '',
    ),
  )
}
