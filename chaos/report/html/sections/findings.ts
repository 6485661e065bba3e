// The section with the findings of a verdict. The finding that decided the result comes first, and the others that did
// not pass are folded below it. Then come the known bugs, the findings that passed, and the remarks.

import { h } from 'preact'
import type { Finding, KnownFind, Verdict } from '../../../../api/results/verdict.ts'
import { plural } from '../../../../foundation/text/format.ts'
import { proofLines } from '../../operation-text.ts'
import {
  causeSuffix,
  decidingFindingOf,
  type FindingOutcome,
  findingOutcome,
  groupedFindings,
  REMARKS_TITLE,
  remarkTexts,
} from '../../outcome.ts'
import { Folded, Note, Section, TextList } from './elements.ts'

interface FindingsSectionProps {
  readonly verdict: Pick<Verdict, 'findings' | 'remarks' | 'gaps' | 'known' | 'cause'>
  /** It keeps the ids of the elements unique on a page with the findings of several runs. */
  readonly idPrefix?: string
}

export function FindingsSection({ verdict, idPrefix = '' }: FindingsSectionProps) {
  const rowOf = (finding: Finding) => h(FindingRow, { finding, idPrefix })
  const deciding = decidingFindingOf(verdict)
  const others = verdict.findings.filter(finding => !finding.passed && finding !== deciding)
  const titles = others.map(({ title }) => title).join(', ')
  const summary = `${plural(others.length, 'more finding')} did not pass, perhaps because of that: ${titles}`
  const passedGroups = groupedFindings({ ...verdict, findings: verdict.findings.filter(({ passed }) => passed) })
  // The known bugs have rows of their own.
  const remarks = remarkTexts({ ...verdict, known: [] })
  return h(
    Section,
    { title: 'Findings' },
    deciding && rowOf(deciding),
    others.length > 0 && h(Folded, { class: 'more', summary }, others.map(rowOf)),
    verdict.known?.map(find => h(KnownBugRow, { find })),
    passedGroups.map(({ title, findings }) => [h('h3', null, title), findings.map(rowOf)]),
    remarks.length > 0 && [h('h3', null, REMARKS_TITLE), h(TextList, { class: 'remarks', texts: remarks })],
  )
}

function KnownBugRow({ find: { id, symptom, versions, issue, evidence } }: { find: KnownFind }) {
  const value = `\`${id}\` met this bug in version ${versions.join(', ') || 'unknown'}: ${issue}`
  const paragraphs = [value, ...evidence].map(text => h('p', null, text))
  return h(
    'div',
    { class: 'finding' },
    h('div', { class: 'mark open', 'aria-hidden': 'true' }, '!'),
    h('div', null, h('h4', null, symptom), h('div', { class: 'outcome open' }, 'known bug')),
    h('div', { class: 'body' }, paragraphs),
  )
}

const outcomeStyles: Readonly<Record<FindingOutcome, readonly [tone: string, mark: string]>> = {
  passed: ['good', '✔'],
  failed: ['bad', '✘'],
  unknown: ['open', '○'],
}

function FindingRow({ finding, idPrefix }: { finding: Finding; idPrefix: string }) {
  const { id, title, value, limit } = finding
  const outcome = findingOutcome(finding)
  const [tone, mark] = outcomeStyles[outcome]
  return h(
    'div',
    { class: 'finding', id: `${idPrefix}finding-${id}` },
    h('div', { class: `mark ${tone}`, 'aria-hidden': 'true' }, mark),
    h('div', null, h('h4', null, title), h('div', { class: `outcome ${tone}` }, outcome + causeSuffix(finding))),
    h(
      'div',
      { class: 'body' },
      h('p', null, value),
      limit && h(Note, null, `limit: ${limit}`),
      h(Evidence, { finding }),
    ),
  )
}

/** The evidence is folded only if the finding has passed. */
function Evidence({ finding }: { finding: Finding }) {
  const { passed, evidence, output } = finding
  const texts = [...evidence, ...proofLines(finding)]
  if (texts.length === 0 && !output) return null
  const content = [h(TextList, { texts }), output && h('pre', null, output)]
  return passed ? h(Folded, { summary: 'evidence' }, content) : content
}
