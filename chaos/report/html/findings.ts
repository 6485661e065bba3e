// The list of findings.
import type { Finding, Verdict } from '../../../api/verdict.ts'
import { type FindingOutcome, findingOutcome } from '../outcome.ts'
import { element, textElement } from './markup.ts'
import { section } from './sections.ts'

/** `prefix`: for the ids of its elements, on pages with the findings of several runs. */
export const findingsSection = ({ findings }: Pick<Verdict, 'findings'>, prefix = ''): string =>
  section('Findings', ...findings.map(each => finding(each, prefix)))

const looks: Partial<Record<FindingOutcome, readonly [tone: string, mark: string]>> = {
  passed: ['good', '✔'],
  failed: ['bad', '✘'],
  warning: ['bad', '▲'],
}

function finding(found: Finding, prefix: string): string {
  const { id, title, value, limit, passed, evidence, output } = found
  const word = findingOutcome(found)
  const [tone, mark] = looks[word] ?? ['open', '○']
  const items = evidence.map(line => textElement('li', {}, line))
  const list = element('ul', {}, ...items) + (output ? textElement('pre', {}, output) : '')
  const shown = passed ? element('details', {}, textElement('summary', {}, 'evidence'), list) : list
  return element(
    'div',
    { class: 'finding', id: `${prefix}finding-${id}` },
    textElement('div', { class: `mark ${tone}`, 'aria-hidden': 'true' }, mark),
    element('div', {}, textElement('h3', {}, title), textElement('div', { class: `outcome ${tone}` }, word)),
    element(
      'div',
      { class: 'body' },
      textElement('p', {}, value),
      limit ? textElement('p', { class: 'note' }, `limit: ${limit}`) : '',
      evidence.length > 0 ? shown : '',
    ),
  )
}
