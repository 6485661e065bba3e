// The pure part of the GitHub Action (action.yml). It turns the action's inputs into a command line, and the command's
// result into the job's summary.
import { join, relative } from 'node:path'
import type { SearchReport } from '../../api/results/search.ts'
import type { Result, SuiteResult, Verdict } from '../../api/results/verdict.ts'
import { tallyText } from '../../chaos/report/comparison.ts'
import { comparisonMarkdown, markdownText } from '../../chaos/report/formats/comparison-markdown.ts'
import { resultWords } from '../../chaos/report/outcome.ts'
import { oneLine, printable } from '../../foundation/text/printable.ts'

export const ACTION_RESULT_FILE = 'result.json'
export const ACTION_JUNIT_FILE = 'junit.xml'
/** The summary lists at most this many details, because GitHub limits it to 1 MiB. */
const MAX_DETAILS = 20

export interface ActionOutcome {
  readonly result: Result | 'error'
  readonly sentence: string
  /** There is one line for each failure that a search found, or for each error after the first. */
  readonly details: readonly string[]
  /** A suite brings its own Markdown, which replaces the usual summary. */
  readonly markdown?: string
}

/**
 * Returns the arguments with which `trellis` writes its results into `folder`, or a problem if the inputs are invalid.
 * @param shardResults The result files in the folder that the input `merge` names.
 */
export function actionArguments(
  env: NodeJS.ProcessEnv,
  folder: string,
  shardResults: readonly string[],
): string[] | { problem: string } {
  const { INPUT_TESTNET: testnet, INPUT_EXPERIMENT: experiment, INPUT_SEARCH: search, INPUT_OPTIONS = '' } = env
  const options = [
    ...(INPUT_OPTIONS.match(/\S+/g) ?? []),
    `--report-json=${join(folder, ACTION_RESULT_FILE)}`,
    `--junit=${join(folder, ACTION_JUNIT_FILE)}`,
  ]
  const report = `--report=${join(folder, 'report.html')}`
  if ([experiment, search, env.INPUT_MERGE].filter(Boolean).length !== 1)
    return { problem: 'set one of the inputs `experiment`, `search` and `merge` of the action' }
  if (experiment) return ['chaos', 'run', ...options, ...(testnet ? [`--on=${testnet}`] : []), report, '--', experiment]
  if (!search)
    return shardResults.length > 0
      ? ['chaos', 'merge', ...options, report, '--', ...shardResults]
      : { problem: `${env.INPUT_MERGE} has no results of shards; download their artifacts into it` }
  if (!testnet) return { problem: 'a search needs the input `testnet` of the action; set it to the file of a Testnet' }
  return ['explore', ...options, `--for=${search}`, `--out=${join(folder, 'found')}`, '--', testnet]
}

/** Describes what the command wrote to `--report-json`. The folders of finds become relative to `folder`. */
export function describeActionReport(report: Verdict | SuiteResult | SearchReport, folder: string): ActionOutcome {
  const { result } = report
  if ('finds' in report) {
    const details = report.finds
      .flatMap(find => [find, ...find.related])
      .map(find => `${relative(folder, find.folder)}: ${find.verdict.reason}`)
    return { result, sentence: report.reason, details }
  }
  if (!('combinations' in report)) return { result, sentence: report.reason, details: [] }
  return { result, sentence: tallyText(report), details: [], markdown: comparisonMarkdown(report) }
}

/** Describes a command that ended without a result, by its errors or else by its last line. */
export function describeActionError(stderr: string): ActionOutcome {
  const lines = stderr.trim().split('\n')
  const errors = lines.filter(line => line.startsWith('✗ ')).map(line => line.slice(2))
  return {
    result: 'error',
    sentence: errors[0] ?? (lines.at(-1) || 'trellis gave no reason'),
    details: errors.slice(1),
  }
}

/** Returns the Markdown for the job's summary. */
export function formatActionSummary({ result, sentence, details, markdown }: ActionOutcome, subject: string): string {
  if (markdown) return markdown
  const more = details.length > MAX_DETAILS ? [`and ${details.length - MAX_DETAILS} more`] : []
  const items = [...details.slice(0, MAX_DETAILS), ...more].map(detail => `- ${markdownText(detail)}\n`)
  const title = result === 'error' ? '✗ No run' : resultWords[result]
  return `### Trellis: ${markdownText(subject)}\n\n**${title}:** ${markdownText(sentence)}\n\n${items.join('')}\n`
}

/** Returns the lines for the file of the step's outputs. A later step may print them, so they are printable too. */
export const formatActionOutputs = (outputs: Readonly<Record<string, string>>): string =>
  Object.entries(outputs)
    .map(([name, value]) => `${name}=${printable(oneLine(value))}\n`)
    .join('')

/** Returns the line that shows a warning on the page of the run. The runner decodes `%0A` and the like in it. */
export const formatActionWarning = (text: string): string =>
  `::warning::${printable(oneLine(text)).replaceAll('%', '%25')}`
