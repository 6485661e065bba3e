// The runs of a suite as one HTML file: the table, the checks that each run has tested, and then the findings of each run.

import {
  type ComparedRun,
  type Comparison,
  type Finding,
  findingIds,
  type Verdict,
} from '../../../api/results/verdict.ts'
import { comparisonTable, FIGURES, fidelityNote, runLabel, tallyText, valuesText } from '../comparison.ts'
import { fidelityDetails } from '../fidelity.ts'
import { resultWords, untestedParts } from '../outcome.ts'
import { htmlDocument } from './document.ts'
import { findingsSection } from './findings.ts'
import { element, escaped, tableOfMarkup, textElement } from './markup.ts'
import { phasesSection } from './phases.ts'
import { note, section } from './sections.ts'

export function comparisonHtml(comparison: Comparison): string {
  const { result, experiment, testnet, runs } = comparison
  return htmlDocument(
    comparison,
    element(
      'header',
      {},
      textElement('p', { class: `result ${result}` }, resultWords[result]),
      textElement('h1', {}, `${experiment} on ${testnet}`),
      textElement('p', { class: 'reason' }, tallyText(comparison)),
      ...fidelityNote(comparison).map(note => textElement('p', { class: 'note' }, note)),
    ),
    section('Runs', table(comparison), textElement('p', { class: 'note' }, FIGURES)),
    section('Checks', checksTable(comparison), note(MARKS)),
    ...runs.map(runDetails),
  )
}

const MARKS =
  '✔ passed, (✔) passed with a part untested, ✘ failed, ○ unknown, – could not be tested. An empty cell means that the run did not test this.'

/** The path may come from a file that another machine wrote, so it must not become the address of another site. */
const linkTo = (path: string, text: string): string =>
  textElement('a', { href: `./${path.split('/').map(encodeURIComponent).join('/')}` }, text)

function table(comparison: Comparison): string {
  const [head = [], ...rows] = comparisonTable(comparison).map(cells => cells.map(escaped))
  const ends = comparison.runs.map(({ verdict, report }) => [
    report === undefined ? '' : linkTo(report, 'report'),
    verdict.result === 'passed' ? '' : escaped(verdict.reason),
  ])
  const all = rows.map((cells, index) => [...cells, ...(ends[index] ?? [])])
  return tableOfMarkup([[...head, 'report', 'reason'], ...all], 'runs')
}

function markOf(finding: Finding | undefined, hasUntestedPart: boolean): string {
  if (!finding) return '–'
  if (finding.passed === null) return '○'
  if (!finding.passed) return '✘'
  return hasUntestedPart ? '(✔)' : '✔'
}

function checkCell(id: Finding['id'], verdict: Verdict): string {
  const finding = verdict.findings.find(each => each.id === id)
  const untested = untestedParts(verdict).filter(part => part.id === id)
  if (!finding && untested.length === 0) return ''
  const lines = [
    ...(finding ? [`${finding.title}: ${finding.value}`] : []),
    ...untested.map(({ text }) => `Not tested: ${text}`),
  ]
  return textElement('span', { title: lines.join('; ') }, markOf(finding, untested.length > 0))
}

function checksTable({ runs }: Comparison): string {
  const found = runs.flatMap(({ verdict }) => [...verdict.findings, ...untestedParts(verdict)].map(({ id }) => id))
  // A check that no run has tested keeps its empty column.
  const ids = [...new Set([...findingIds, ...found])]
  const rows = runs.map(({ values, verdict }) => [escaped(runLabel(values)), ...ids.map(id => checkCell(id, verdict))])
  return tableOfMarkup([['run', ...ids.map(id => textElement('span', { class: 'turned' }, id))], ...rows], 'checks')
}

/** Collapsed when the run passed. */
function runDetails({ number, values, verdict }: ComparedRun, index: number): string {
  return element(
    'details',
    verdict.result === 'passed' ? {} : { open: '' },
    textElement('summary', {}, `Run ${number ?? index + 1}: ${valuesText(values)}: ${resultWords[verdict.result]}`),
    textElement('p', { class: 'reason' }, `${verdict.reason}${fidelityDetails(verdict)}`),
    findingsSection(verdict, `run-${index + 1}-`),
    phasesSection(verdict),
  )
}
