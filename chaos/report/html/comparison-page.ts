// The report of a suite as one HTML file. It has a table of the runs, a table of the checks that each run has tested,
// and then the findings of each run.

import { type ComponentChildren, h } from 'preact'
import {
  type ComparedRun,
  type Finding,
  findingIds,
  type SuiteResult,
  type Verdict,
} from '../../../api/results/verdict.ts'
import {
  COMPARISON_NOTE,
  comparisonTable,
  fidelityNote,
  reasonsOf,
  runLabel,
  tallyText,
  UNFIT_TITLE,
  valuesText,
} from '../comparison.ts'
import { fidelityDetails } from '../fidelity.ts'
import { resultWords, untestedParts } from '../outcome.ts'
import { htmlDocument } from './document.ts'
import { Folded, Note, ReportTable, Section } from './sections/elements.ts'
import { FindingsSection } from './sections/findings.ts'
import { PhasesSection } from './sections/phases.ts'

const MARKS_NOTE =
  '✔ passed, (✔) passed with a part untested, ✘ failed, ○ unknown, – could not be tested. An empty cell means that the run did not test this.'

export function comparisonHtml(suiteResult: SuiteResult): string {
  const { result, experiment, testnet, runs, unfit = [] } = suiteResult
  return htmlDocument(
    suiteResult,
    h(
      'header',
      null,
      h('p', { class: `result ${result}` }, resultWords[result]),
      h('h1', null, `${experiment} on ${testnet}`),
      h('p', { class: 'reason' }, tallyText(suiteResult)),
      fidelityNote(suiteResult).map(text => h(Note, null, text)),
    ),
    h(Section, { title: 'Runs' }, h(RunsTable, { suiteResult }), h(Note, null, COMPARISON_NOTE)),
    h(Section, { title: 'Checks' }, h(ChecksTable, { runs }), h(Note, null, MARKS_NOTE)),
    unfit.length > 0 && h(Section, { title: UNFIT_TITLE }, h(UnfitTable, { unfit })),
    runs.map((run, index) => h(RunDetails, { run, index })),
  )
}

/**
 * The path may come from a file that another machine wrote. It is encoded and made relative, so that the link cannot
 * lead to another site.
 */
const ReportLink = ({ path }: { path: string }) =>
  h('a', { href: `./${path.split('/').map(encodeURIComponent).join('/')}` }, 'report')

function RunsTable({ suiteResult }: { suiteResult: SuiteResult }) {
  const [head = [], ...figures] = comparisonTable(suiteResult)
  const rows = suiteResult.runs.map((run, index): ComponentChildren[] => [
    ...(figures[index] ?? []),
    run.report !== undefined && h(ReportLink, { path: run.report }),
    reasonsOf(run).join('; '),
  ])
  return h(ReportTable, { class: 'runs', rows: [[...head, 'report', 'reason'], ...rows] })
}

const UnfitTable = ({ unfit }: Required<Pick<SuiteResult, 'unfit'>>) =>
  h(ReportTable, { rows: [['experiment', 'reason'], ...unfit.map(({ experiment, reason }) => [experiment, reason])] })

function markOf(finding: Finding | undefined, hasUntestedPart: boolean): string {
  if (!finding) return '–'
  if (finding.passed === null) return '○'
  if (!finding.passed) return '✘'
  return hasUntestedPart ? '(✔)' : '✔'
}

/** Shows how one run did in one check. A tooltip has the details. */
function CheckMark({ id, verdict }: { id: Finding['id']; verdict: Verdict }) {
  const finding = verdict.findings.find(each => each.id === id)
  const untested = untestedParts(verdict).filter(part => part.id === id)
  if (!finding && untested.length === 0) return null
  const lines = [
    ...(finding ? [`${finding.title}: ${finding.value}`] : []),
    ...untested.map(({ text }) => `Not tested: ${text}`),
  ]
  return h('span', { title: lines.join('; ') }, markOf(finding, untested.length > 0))
}

function ChecksTable({ runs }: Pick<SuiteResult, 'runs'>) {
  const found = runs.flatMap(({ verdict }) => [...verdict.findings, ...untestedParts(verdict)].map(({ id }) => id))
  // A check that no run has tested keeps its empty column.
  const ids = [...new Set([...findingIds, ...found])]
  const head = ['run', ...ids.map(id => h('span', { class: 'turned' }, id))]
  const rows = runs.map(({ values, verdict }) => [runLabel(values), ...ids.map(id => h(CheckMark, { id, verdict }))])
  return h(ReportTable, { class: 'checks', rows: [head, ...rows] })
}

/** Shows the findings and the figures of one run. They are folded if the run has passed. */
function RunDetails({ run: { number, values, verdict }, index }: { run: ComparedRun; index: number }) {
  const summary = `Run ${number ?? index + 1}: ${valuesText(values)}: ${resultWords[verdict.result]}`
  return h(
    Folded,
    { summary, isOpen: verdict.result !== 'passed' },
    h('p', { class: 'reason' }, `${verdict.reason}${fidelityDetails(verdict)}`),
    h(FindingsSection, { verdict, idPrefix: `run-${index + 1}-` }),
    h(PhasesSection, { verdict }),
  )
}
