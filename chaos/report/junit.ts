// Verdicts as JUnit XML: one test suite a run, one case a finding. CI systems read failures, skips and errors from it, and
// follow a case over time by its name. docs/guides/reports.md lists the names.

import type { SearchReport } from '../../api/results/search.ts'
import type { ComparedRun, Comparison, Finding, Verdict } from '../../api/results/verdict.ts'
import { clockText, sentenceOf } from '../history/wording.ts'
import { failedFindings } from '../verdict/judge.ts'
import { knownSentence } from '../verdict/known-bugs.ts'
import { tallyText } from './comparison.ts'
import { imageLines } from './image-lines.ts'
import { causeSuffix, remarkTexts } from './outcome.ts'

type ReportedVerdict = Omit<Verdict, 'fidelity'> & Partial<Verdict>
type JudgedRun = Pick<ComparedRun, 'seconds'> &
  Partial<Pick<ComparedRun, 'values'>> & { readonly verdict: ReportedVerdict }

/** What a test suite lacks that stands for no single run. */
const WITHOUT_DETAILS = { targets: [], phases: [], findings: [], remarks: [] }

/** `seconds`: how long the run took. */
export const verdictJunit = (verdict: Verdict, seconds: number): string => runsJunit([{ verdict, seconds }])

/** A test suite for the search as a whole, and one for a failed run of each find. */
export function searchJunit({ testnet, result, reason, seconds, finds }: SearchReport): string {
  const whole = { experiment: 'search', testnet, result, reason, ...WITHOUT_DETAILS }
  return runsJunit([
    { verdict: whole, seconds },
    ...finds
      .flatMap(find => [find, ...find.related])
      .map(({ verdict, folder, values, fails, of, command }) => ({
        verdict: { ...verdict, testnet, experiment: folder.split('/').at(-1)! },
        seconds: 0,
        values: { ...values, fails, of, command },
      })),
  ])
}

/** A test suite for each run. If some were not run, a further one has an error, so that the file does not look green. */
export function comparisonJunit(comparison: Comparison): string {
  const { testnet, runs, combinations } = comparison
  const about = { experiment: 'not-run', testnet, reason: tallyText(comparison), result: 'inconclusive' } as const
  const rest = { verdict: { ...about, ...WITHOUT_DETAILS }, seconds: 0 }
  return runsJunit(runs.length < combinations ? [...runs, rest] : runs)
}

/** A test suite for each run; the values of a matrix are properties of it. */
export function runsJunit(runs: readonly JudgedRun[]): string {
  const all = runs.map(run => ({ ...run, counts: countsOf(run.verdict) }))
  const sum = (of: (run: (typeof all)[number]) => number): number => all.reduce((total, run) => total + of(run), 0)
  const counts = {
    tests: sum(run => run.counts.tests),
    failures: sum(run => run.counts.failures),
    errors: sum(run => run.counts.errors),
    skipped: sum(run => run.counts.skipped),
  }
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${totals(
      counts,
      sum(run => run.seconds),
    )}>`,
    ...all.flatMap(({ counts, ...run }) => testSuite(run, totals(counts, run.seconds))),
    '</testsuites>',
    '',
  ].join('\n')
}

type Counts = Readonly<Record<'tests' | 'failures' | 'errors' | 'skipped', number>>

const totals = ({ tests, failures, errors, skipped }: Counts, seconds: number): string =>
  `tests="${tests}" failures="${failures}" errors="${errors}" skipped="${skipped}" time="${seconds.toFixed(3)}"`

/** True when a run failed although no finding did: then the case `verdict` reports the failure. */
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

function testSuite({ verdict, seconds, values }: JudgedRun, attributes: string): string[] {
  const suite = [verdict.testnet, verdict.experiment, ...(values?.seed === undefined ? [] : [values.seed])].join('/')
  const outcome =
    verdict.result === 'inconclusive'
      ? `<error message=${quoted(verdict.reason)}/>`
      : isUnexplained(verdict)
        ? `<failure type="verdict" message=${quoted(verdict.reason)}/>`
        : ''
  const { fidelity, result, cause, simulation } = verdict
  const properties = Object.entries({
    ...(fidelity && { fidelity }),
    result,
    ...(cause && { finding: cause.finding, cause: cause.kind }),
    ...values,
    ...simulation,
  })
  return [
    `  <testsuite name=${quoted(suite)} ${attributes}>`,
    `    <properties>${properties.map(([name, value]) => `<property name=${quoted(name)} value=${quoted(String(value))}/>`).join('')}</properties>`,
    `    <testcase classname=${quoted(suite)} name="verdict" time="${seconds.toFixed(3)}">${outcome}${systemOut([verdict.reason, ...remarkTexts(verdict), ...imageLines(verdict)])}</testcase>`,
    ...[...new Set([...failedFindings(verdict), ...verdict.findings])].map(finding => testCase(suite, finding)),
    ...(verdict.known ?? []).map(
      find =>
        `    <testcase classname=${quoted(suite)} name="known-${find.symptom}" time="0"><skipped message=${quoted(knownSentence(find))}/></testcase>`,
    ),
    '  </testsuite>',
  ]
}

/** The name is the finding's id, which does not change; the title is in the output. */
function testCase(suite: string, finding: Finding): string {
  const { id, title, value, limit, passed, at, evidence, output } = finding
  const text = `${title}${causeSuffix(finding)}: ${value}`
  const facts = [
    text,
    ...(at === undefined ? [] : [`at ${clockText(at)}`]),
    ...(limit ? [`limit: ${limit}`] : []),
    ...evidence,
  ]
  const outcome =
    passed === null
      ? `<skipped message=${quoted(text)}/>`
      : passed
        ? ''
        : `<failure type=${quoted(id)} message=${quoted(sentenceOf(finding))}>${escaped(facts.join('\n'))}</failure>`
  const lines = [...(passed === false ? [] : facts), ...(output ? [output] : [])]
  return `    <testcase classname=${quoted(suite)} name=${quoted(id)} time="0">${outcome}${systemOut(lines)}</testcase>`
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

/** Characters that XML 1.0 cannot hold become question marks: some come from nodes. */
const holdable = (text: string): string =>
  [...text]
    .map(character =>
      /[\t\n\r\u0020-\ud7ff\ue000-\ufffd]/.test(character) || character.codePointAt(0)! > 0xffff ? character : '?',
    )
    .join('')

const escaped = (text: string): string => holdable(text).replace(/[&<>]/g, character => entities[character]!)
const quoted = (text: string): string => `"${holdable(text).replace(/[&<>"\n]/g, character => entities[character]!)}"`
