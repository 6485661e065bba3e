// Compares the runs of a suite, and words the table that every report of a suite shows. A suite runs several
// experiments, or one experiment with several combinations of values.

import { type ComparedRun, type PhaseFigures, type Result, type SuiteResult, worst } from '../../api/results/verdict.ts'
import { percentText, plural, span } from '../../foundation/text/format.ts'
import { fidelityLines } from './fidelity.ts'
import { figureOf, resultWords } from './outcome.ts'

/**
 * Returns the runs with the worst of their results. If there are fewer runs than `suite.combinations`, the suite
 * cannot pass.
 */
export function compare(suite: Omit<SuiteResult, 'result' | 'runs'>, runs: readonly ComparedRun[]): SuiteResult {
  const incomplete: Result[] = runs.length < suite.combinations ? ['inconclusive'] : []
  return { ...suite, result: worst(...incomplete, ...runs.map(({ verdict }) => verdict.result)), runs }
}

/** Returns a text such as `3 of 6 runs passed, 1 failed, 2 not run`. */
export function tallyText({ combinations, runs, unfit = [], passedBefore = [], shard }: SuiteResult): string {
  if (combinations === 0 && passedBefore.length > 0)
    return `nothing to run again, because ${plural(passedBefore.length, 'run')} passed before`
  if (combinations === 0 && shard)
    return `nothing to run in shard ${shard.number}/${shard.of}, because the suite has only ${plural(shard.suiteRuns, 'run')}`
  const count = (result: Result): number => runs.filter(({ verdict }) => verdict.result === result).length
  const others = [
    [count('failed'), 'failed'],
    [count('inconclusive'), 'inconclusive'],
    [combinations - runs.length, 'not run'],
    [runs.filter(({ repeatedAfter }) => repeatedAfter).length, 'repeated with fewer runs at a time'],
    [passedBefore.length, 'more passed before'],
    [unfit.length, 'more did not fit the testnet'],
  ] as const
  return [
    `${count('passed')} of ${plural(combinations, 'run')} passed${shard ? ` in shard ${shard.number}/${shard.of}` : ''}`,
    ...others.flatMap(([number, what]) => (number > 0 ? [`${number} ${what}`] : [])),
  ].join(', ')
}

/** Returns what a table says about a run beside its figures: why it did not pass, and why it was repeated. */
export const reasonsOf = ({ verdict, repeatedAfter }: Pick<ComparedRun, 'verdict' | 'repeatedAfter'>): string[] => [
  ...(verdict.result === 'passed' ? [] : [verdict.reason]),
  ...repetitionNote(repeatedAfter),
]

/** Returns a line with the reason of a run's first attempt, or no line if the run was not repeated. */
export const repetitionNote = (repeatedAfter: string | undefined): string[] =>
  repeatedAfter ? [`repeated after: ${repeatedAfter}`] : []

/** The heading above the experiments that a suite has left out. */
export const UNFIT_TITLE = 'Experiments that did not fit'

/** This note explains the last columns of `comparisonTable`. */
export const COMPARISON_NOTE = 'Reorg depth and lag in blocks; block rate and lag during the faults.'

/** Returns a head row, and for each run a row with its number, its values, its result and its figures. */
export function comparisonTable({ runs }: SuiteResult): string[][] {
  const fields = [...new Set(runs.flatMap(({ values }) => Object.keys(values)))]
  return [
    ['run', ...shortNames(fields), 'result', 'healed', 'reorg', 'block rate', 'lag'],
    ...runs.map((run, index) => [
      String(run.number ?? index + 1),
      ...fields.map(field => String(run.values[field] ?? '-')),
      resultWords[run.verdict.result],
      ...figuresOf(run),
    ]),
  ]
}

function figuresOf({ verdict }: ComparedRun): string[] {
  const during: PhaseFigures | undefined = verdict.phases.find(({ name }) => name === 'during')
  const orDash = (value: number | null | undefined, text: (value: number) => string): string =>
    value === null || value === undefined ? '-' : text(value)
  return [
    orDash(figureOf(verdict, 'healed', 'tookMs'), span),
    orDash(figureOf(verdict, 'healed', 'deepestBlocks'), String),
    orDash(during?.blockRate, percentText),
    orDash(during?.lag, String),
  ]
}

/**
 * Shortens the paths of fields to the shortest ends that still differ, such as `percent`, or `far.duration`
 * and `near.duration`.
 */
export function shortNames(fields: readonly string[]): string[] {
  const end = (field: string, parts: number): string => field.split('.').slice(-parts).join('.')
  return fields.map(field => {
    // The last part of a limit's path is only a word such as `atMost`, so the limit's name is kept with it.
    let parts = field.startsWith('limits.') ? 2 : 1
    while (fields.some(other => other !== field && end(other, parts) === end(field, parts))) parts++
    return end(field, parts)
  })
}

/** Returns a text such as `percent 34%, duration 10s`. */
export function valuesText(values: ComparedRun['values']): string {
  const names = shortNames(Object.keys(values))
  return Object.values(values)
    .map((value, index) => `${names[index]} ${value}`)
    .join(', ')
}

/**
 * Returns a line if any run was simulated, so that nobody takes its times for measurements. Otherwise it returns
 * no line.
 */
export const fidelityNote = ({ runs }: SuiteResult): string[] =>
  runs.some(({ verdict }) => verdict.simulation) ? [fidelityLines.simulated] : []

/** Returns `halves`, or `halves, duration 10s`: the experiment of a folder by its name alone, and the other values. */
export function runLabel({ experiment, ...others }: ComparedRun['values']): string {
  return [experiment, valuesText(others)].filter(Boolean).join(', ')
}
