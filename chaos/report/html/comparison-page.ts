// The runs of a matrix as one HTML file: the table, then the findings of each run.

import type { ComparedRun, Comparison } from '../../../api/verdict.ts'
import { comparisonTable, FIGURES, fidelityNote, tallyText, valuesText } from '../comparison.ts'
import { fidelityDetails } from '../fidelity.ts'
import { resultWords } from '../outcome.ts'
import { htmlDocument } from './document.ts'
import { findingsSection } from './findings.ts'
import { element, tableOf, textElement } from './markup.ts'
import { phasesSection } from './phases.ts'
import { section } from './sections.ts'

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
    ...runs.map(runDetails),
  )
}

function table(comparison: Comparison): string {
  const [head = [], ...rows] = comparisonTable(comparison)
  const reasons = comparison.runs.map(({ verdict }) => (verdict.result === 'passed' ? '' : verdict.reason))
  return tableOf([[...head, 'reason'], ...rows.map((cells, index) => [...cells, reasons[index] ?? ''])])
}

/** Collapsed when the run passed. */
function runDetails({ values, verdict }: ComparedRun, index: number): string {
  return element(
    'details',
    verdict.result === 'passed' ? {} : { open: '' },
    textElement('summary', {}, `Run ${index + 1}: ${valuesText(values)}: ${resultWords[verdict.result]}`),
    textElement('p', { class: 'reason' }, `${verdict.reason}${fidelityDetails(verdict)}`),
    findingsSection(verdict, `run-${index + 1}-`),
    phasesSection(verdict),
  )
}
