// Verdicts as JUnit XML: a test suite for each run, and a test case for each finding. CI systems read failures, skips
// and errors from it, and follow a case over time by its name. docs/guides/reports.md lists the names.

import type { SearchReport } from '../../../api/results/search.ts'
import type { ComparedRun, Finding, SuiteResult, Verdict } from '../../../api/results/verdict.ts'
import { required } from '../../../foundation/required.ts'
import { escapeUnprintable } from '../../../foundation/text/printable.ts'
import { clockText, sentenceOf } from '../../history/wording.ts'
import { failedFindings } from '../../verdict/judge.ts'
import { knownSentence } from '../../verdict/known-bugs.ts'
import { repetitionNote, tallyText } from '../comparison.ts'
import { imageLines } from '../image-lines.ts'
import { causeSuffix, remarkTexts } from '../outcome.ts'

type ReportedVerdict = Omit<Verdict, 'fidelity'> & Partial<Verdict>
type JudgedRun = Pick<ComparedRun, 'seconds'> &
  Partial<Pick<ComparedRun, 'values' | 'repeatedAfter'>> & { readonly verdict: ReportedVerdict }

/** A test suite that stands for no single run has none of these details. */
const WITHOUT_DETAILS = { targets: [], phases: [], findings: [], remarks: [] }

/** Returns the XML for one run, which took `seconds`. */
export const verdictJunit = (verdict: Verdict, seconds: number): string => runsJunit([{ verdict, seconds }])

/** Returns a test suite for the search as a whole, and one for a failed run of each find. */
export function searchJunit({ testnet, result, reason, seconds, finds }: SearchReport): string {
  const whole = { experiment: 'search', testnet, result, reason, ...WITHOUT_DETAILS }
  return runsJunit([
    { verdict: whole, seconds },
    ...finds
      .flatMap(find => [find, ...find.related])
      .map(({ verdict, folder, values, fails, of, command }) => ({
        verdict: { ...verdict, testnet, experiment: required(folder.split('/').at(-1), 'the name of', folder) },
        seconds: 0,
        values: { ...values, fails, of, command },
      })),
  ])
}

/**
 * Returns a test suite for each run. If some were not run, a further test suite has an error, so that the file does not
 * look green. An experiment that did not fit the testnet has a test suite whose only case is skipped, and so has a run
 * that `--rerun` has left out.
 */
export function comparisonJunit(suiteResult: SuiteResult): string {
  const { experiment, testnet, runs, combinations, unfit = [], passedBefore = [] } = suiteResult
  const about = { experiment: 'not-run', testnet, reason: tallyText(suiteResult), result: 'inconclusive' } as const
  const rest = { verdict: { ...about, ...WITHOUT_DETAILS }, seconds: 0 }
  const judged = runs.length < combinations ? [...runs, rest] : runs
  const skipped = [
    ...passedBefore.map(values =>
      skippedSuite(suiteName(testnet, String(values.experiment ?? experiment), values), 'it passed before'),
    ),
    ...unfit.map(({ experiment, reason }) => skippedSuite(suiteName(testnet, experiment), reason)),
  ]
  return junitDocument([...judged.map(testSuite), ...skipped])
}

/** Returns a test suite for each run. The values that a suite has varied become its properties. */
export const runsJunit = (runs: readonly JudgedRun[]): string => junitDocument(runs.map(testSuite))

interface TestSuite {
  readonly name: string
  readonly counts: Counts
  readonly seconds: number
  /** Each line is one element inside the test suite. */
  readonly lines: readonly string[]
}

function junitDocument(suites: readonly TestSuite[]): string {
  const sum = (countIn: (suite: TestSuite) => number): number =>
    suites.reduce((total, suite) => total + countIn(suite), 0)
  const counts = {
    tests: sum(suite => suite.counts.tests),
    failures: sum(suite => suite.counts.failures),
    errors: sum(suite => suite.counts.errors),
    skipped: sum(suite => suite.counts.skipped),
  }
  const seconds = sum(suite => suite.seconds)
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${totals(counts, seconds)}>`,
    ...suites.flatMap(suite => [
      `  <testsuite name=${quoted(suite.name)} ${totals(suite.counts, suite.seconds)}>`,
      ...suite.lines.map(line => `    ${line}`),
      '  </testsuite>',
    ]),
    '</testsuites>',
    '',
  ].join('\n')
}

type Counts = Readonly<Record<'tests' | 'failures' | 'errors' | 'skipped', number>>

const totals = ({ tests, failures, errors, skipped }: Counts, seconds: number): string =>
  `tests="${tests}" failures="${failures}" errors="${errors}" skipped="${skipped}" time="${seconds.toFixed(3)}"`

/** Returns true if a run failed although no finding did. The test case `verdict` then reports the failure. */
const isUnexplained = ({ result, findings }: ReportedVerdict): boolean =>
  result === 'failed' && !findings.some(({ passed }) => passed === false)

function countsOf(verdict: ReportedVerdict): Counts {
  const { findings, result, known = [] } = verdict
  return {
    tests: findings.length + known.length + 1,
    failures: findings.filter(({ passed }) => passed === false).length + (isUnexplained(verdict) ? 1 : 0),
    // An inconclusive run must not look green: the case `verdict` has an error, even if no finding failed.
    errors: result === 'inconclusive' ? 1 : 0,
    skipped: findings.filter(({ passed }) => passed === null).length + known.length,
  }
}

/** Returns the element that marks the test case `verdict`, or the empty string if that case passes. */
function outcomeOfVerdict(verdict: ReportedVerdict): string {
  if (verdict.result === 'inconclusive') return `<error message=${quoted(verdict.reason)}/>`
  return isUnexplained(verdict) ? `<failure type="verdict" message=${quoted(verdict.reason)}/>` : ''
}

const suiteName = (testnet: string, experiment: string, values?: JudgedRun['values']): string =>
  [testnet, experiment, ...(values?.seed === undefined ? [] : [values.seed])].join('/')

function testSuite({ verdict, seconds, values, repeatedAfter }: JudgedRun): TestSuite {
  const suite = suiteName(verdict.testnet, verdict.experiment, values)
  const outcome = outcomeOfVerdict(verdict)
  const { fidelity, result, cause, simulation } = verdict
  const properties = Object.entries({
    ...(fidelity && { fidelity }),
    result,
    ...(cause && { finding: cause.finding, cause: cause.kind }),
    ...values,
    ...simulation,
  })
  const notes = [verdict.reason, ...repetitionNote(repeatedAfter), ...remarkTexts(verdict), ...imageLines(verdict)]
  const lines = [
    `<properties>${properties.map(([name, value]) => `<property name=${quoted(name)} value=${quoted(String(value))}/>`).join('')}</properties>`,
    `<testcase classname=${quoted(suite)} name="verdict" time="${seconds.toFixed(3)}">${outcome}${systemOut(notes)}</testcase>`,
    ...[...new Set([...failedFindings(verdict), ...verdict.findings])].map(finding => testCase(suite, finding)),
    ...(verdict.known ?? []).map(find => skippedCase(suite, `known-${find.symptom}`, knownSentence(find))),
  ]
  return { name: suite, counts: countsOf(verdict), seconds, lines }
}

function skippedSuite(name: string, reason: string): TestSuite {
  return {
    name,
    counts: { tests: 1, failures: 0, errors: 0, skipped: 1 },
    seconds: 0,
    lines: [skippedCase(name, 'verdict', reason)],
  }
}

const skippedCase = (suite: string, name: string, reason: string): string =>
  `<testcase classname=${quoted(suite)} name=${quoted(name)} time="0"><skipped message=${quoted(reason)}/></testcase>`

/** Names the test case by the finding's id, which does not change. The finding's title is in the output. */
function testCase(suite: string, finding: Finding): string {
  const { id, title, value, limit, passed, at, evidence, output } = finding
  const text = `${title}${causeSuffix(finding)}: ${value}`
  const facts = [
    text,
    ...(at === undefined ? [] : [`at ${clockText(at)}`]),
    ...(limit ? [`limit: ${limit}`] : []),
    ...evidence,
  ]
  let outcome = ''
  if (passed === null) outcome = `<skipped message=${quoted(text)}/>`
  else if (!passed)
    outcome = `<failure type=${quoted(id)} message=${quoted(sentenceOf(finding))}>${escaped(facts.join('\n'))}</failure>`
  const lines = [...(passed === false ? [] : facts), ...(output ? [output] : [])]
  return `<testcase classname=${quoted(suite)} name=${quoted(id)} time="0">${outcome}${systemOut(lines)}</testcase>`
}

const systemOut = (lines: readonly string[]): string =>
  lines.length > 0 ? `<system-out>${escaped(lines.join('\n'))}</system-out>` : ''

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\n': '&#10;',
}

const entityOf = (character: string): string => required(entities[character], 'the entity of', character)

/** Replaces the characters that XML 1.0 does not allow with question marks. Texts from nodes may have them. */
const validInXml = (text: string): string =>
  text.replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '?')

const referenceTo = (character: string): string => `&#${character.charCodeAt(0)};`

const escaped = (text: string, special = /[&<>]/g): string =>
  escapeUnprintable(validInXml(text).replace(special, entityOf), referenceTo)
const quoted = (text: string): string => `"${escaped(text, /[&<>"\n]/g)}"`
