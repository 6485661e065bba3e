// Formats the result of a search as lines for a terminal. It also writes the summary in the folder of each *find*,
// which is a failure that the search has confirmed.

import { type Find, faultsTried, type SearchReport, survivedText } from '../../../api/results/search.ts'
import { age, plural } from '../../../foundation/text/format.ts'
import { wrap } from '../../../foundation/text/width.ts'
import { gapSentence } from '../../verdict/gaps.ts'
import { valuesText } from '../comparison.ts'
import { coverageTexts, hardlyReached } from '../coverage-text.ts'
import { type LineOptions, lineStyleOf, resultLines } from './lines.ts'

/**
 * Returns how often a find fails, such as `fails 9 of 10 runs`. A simulated run always has the same result with the
 * same seed, so there the rate is that of runs with different seeds.
 */
function rateOf({ fails, of, isRare, verdict }: Find): string {
  const rate = `${fails > 1 ? 'fails' : 'failed'} ${fails} of ${plural(of, 'run')}`
  if (verdict.fidelity !== 'simulated' || isRare) return rate
  return of === 1
    ? 'fails with its seed, and has not run with others'
    : `${rate} with different seeds, and always with its own`
}

const settingsOf = ({ nodes, values }: Find): string[] => [
  `a testnet of ${plural(nodes, 'node')}${Object.keys(values).length > 0 ? `, drawn with ${valuesText(values)}` : ''}`,
]

/** The faults of a find take at most this many lines in a terminal. If there are more, the last ones are shown. */
const SHOWN_FAULTS = 8

function whyNotShrunk({ isRare, isShrunk }: Find): string[] {
  if (isRare) return ['It did not fail again, so it is not shrunk. The folder has the evidence of that run.']
  return isShrunk
    ? []
    : ['The search ended before every smaller form was tried; the same command with `--resume` continues it.']
}

const relatedTexts = ({ related }: Find): string[] =>
  related.map(
    other => `Probably the same bug, in ${other.folder.split('/').at(-1)}/: ${other.verdict.reason} (${rateOf(other)})`,
  )

const lastFaults = ({ faults }: Find): readonly string[] =>
  faults.length > SHOWN_FAULTS
    ? [`${faults.length - SHOWN_FAULTS + 1} faults, and then:`, ...faults.slice(1 - SHOWN_FAULTS)]
    : faults

/** Returns `41 faults that took effect: 20 kill, 21 partition`, and what else was tried. */
function triedTexts(tried: SearchReport['tried']): string[] {
  const { faults, differentFaults, pairs, restarts, blocks, oldestChain, longestLife, assertions, crashPoints } = tried
  const themes = Object.entries(tried.themes).map(([theme, runs]) => `${runs} ${theme}`)
  const boundaries = Object.entries(tried.boundaries ?? {}).map(([name, count]) => `${count} ${name}`)
  const operations = Object.entries(tried.operations).map(([unit, count]) => plural(count, unit))
  const counts = Object.entries(faults).sort(([, a], [, b]) => b - a)
  const kinds = counts.map(([kind, count]) => `${count} ${kind}`).join(', ')
  const untried = crashPoints ? crashPoints.known - crashPoints.survived - crashPoints.failed.length : 0
  const types = Object.values(tried.transactionTypes ?? {})
  const exercised = `${types.filter(Boolean).length} of ${plural(types.length, 'type')} of transactions succeeded`
  const reached = assertions > 0 ? `, ${plural(assertions, 'assertion')} reached` : ''
  return [
    `${plural(faultsTried({ faults }), 'fault')} that took effect, ${differentFaults} without repetitions${kinds && `: ${kinds}`}`,
    `${pairs.length} of ${plural((counts.length * (counts.length - 1)) / 2, 'pair')} of these kinds in one stage`,
    ...(themes.length > 0 ? [`whole runs that passed: ${themes.join(', ')}`] : []),
    ...(boundaries.length > 0 ? [`boundaries crossed: ${boundaries.join(', ')}`] : []),
    ...(types.length > 0 ? [exercised] : []),
    `${plural(restarts, 'restart')}, ${plural(blocks, 'block')}${reached}`,
    `the oldest chain had ${plural(oldestChain, 'block')}, and the oldest process ran for ${age(longestLife * 1_000)}`,
    operations.length > 0 ? `checked: ${operations.join(', ')}` : 'no transaction was checked',
    ...(tried.functions ? [`threads were held at ${plural(tried.functions, 'function')}`] : []),
    ...(crashPoints ? [`${survivedText(crashPoints)}${untried > 0 ? `, ${untried} not tested` : ''}`] : []),
  ]
}

/**
 * Returns the result of a search. `verb` is the name of the command, such as `explore`. The text ends with a newline.
 */
export function searchText(report: SearchReport, verb: string, options: LineOptions): string {
  const { paint, columns } = lineStyleOf(options)
  const indented = (text: string): string[] =>
    wrap(text, columns - 4).map((line, index) => `${index > 0 ? '    ' : '  '}${line}`)
  const section = (title: string, texts: readonly string[]): string[] =>
    texts.length > 0 ? [title, ...texts.flatMap(indented), ''] : []
  const { runs, reducedRuns, furtherRuns, seconds, seed } = report
  const kindsByReason = Map.groupBy(report.notDrawn, ({ why }) => why)
  const further = furtherRuns > 0 ? `, and ${plural(furtherRuns, 'further run')} to confirm and shrink` : ''
  const reduced = reducedRuns > 0 ? ` (${reducedRuns} with fewer nodes or less load)` : ''
  const lines = [
    ...section('Tried:', verb === 'explore' ? [...triedTexts(report.tried), ...coverageTexts(report.coverage)] : []),
    ...section('Not survived:', report.tried.crashPoints?.failed.map(point => `a crash of ${point}`) ?? []),
    ...report.finds.flatMap(find => [
      `${paint('bad', '✘')} ${find.folder}: ${rateOf(find)}`,
      ...[
        ...lastFaults(find),
        ...settingsOf(find),
        find.verdict.reason,
        ...whyNotShrunk(find),
        ...relatedTexts(find),
      ].flatMap(indented),
      // The command is not wrapped, so that it can be copied.
      `  ${find.command}`,
      '',
    ]),
    ...report.unconfirmed.flatMap(({ folder, why, verdict }) =>
      section(`${paint('open', '○')} ${folder}: not confirmed`, [verdict.reason, why]),
    ),
    ...section(
      'Inconclusive runs:',
      report.inconclusive.map(({ reason, runs }) => `${runs} like this: ${reason}`),
    ),
    ...section(
      'Gaps:',
      report.gaps.map(gap => `in ${plural(gap.runs, 'run')}, ${gapSentence(gap)}`),
    ),
    ...section(
      'Not drawn:',
      [...kindsByReason].map(([why, all]) => `${all.map(({ kind }) => kind).join(', ')}: ${why}`),
    ),
    ...section('No run reached:', runs.passed + runs.failed > 0 ? report.unreached : []),
    ...section('Code that hardly ran:', hardlyReached(report.coverage, Object.keys(report.tried.faults))),
    ...wrap(
      `${runs.passed} passed, ${runs.failed} failed, ${runs.inconclusive} inconclusive${reduced}${further}; ${age(seconds * 1_000)}, seed ${seed}`,
      columns,
    ),
    ...resultLines({ ...report, experiment: verb }, report.reason, options),
  ]
  return `${lines.join('\n')}\n`
}

/** Returns the Markdown that describes a find in its folder. */
export const findSummary = (find: Find): string =>
  `${[
    `# ${find.folder.split('/').at(-1)}`,
    `This experiment ${rateOf(find)}.`,
    [...find.faults, ...settingsOf(find)].map(line => `- ${line}`).join('\n'),
    `> ${find.verdict.reason}`,
    'To repeat it, in this folder:',
    `    ${find.command}`,
    'verdict.txt and report.html show one run that failed. original/ has the experiment as it first failed.',
    ...whyNotShrunk(find),
    ...relatedTexts(find),
  ].join('\n\n')}\n`
