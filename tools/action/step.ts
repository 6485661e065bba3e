// The decisions of the GitHub Action (action.yml): the command for its inputs, and the summary of the command's result. Pure.
import { join, relative } from 'node:path'
import type { SearchReport } from '../../api/search.ts'
import type { Comparison, Result, Verdict } from '../../api/verdict.ts'
import { tallyText, valuesText } from '../../chaos/report/comparison.ts'
import { resultWords } from '../../chaos/report/outcome.ts'

export const ACTION_RESULT_FILE = 'result.json'
export const ACTION_JUNIT_FILE = 'junit.xml'
/** A summary may have 1 MiB, and `--seeds` can make thousands of runs. */
const MAX_DETAILS = 20

export interface ActionOutcome {
  readonly result: Result | 'error'
  readonly sentence: string
  /** A line for each run of several that did not pass, or for each find. */
  readonly details: readonly string[]
}

/** Returns the arguments of `trellis` that write the results into `folder`, or what is wrong with the inputs. */
export function actionArguments(env: NodeJS.ProcessEnv, folder: string): string[] | { problem: string } {
  const { INPUT_TESTNET: testnet, INPUT_EXPERIMENT: experiment, INPUT_SEARCH: search, INPUT_OPTIONS = '' } = env
  const options = [
    ...(INPUT_OPTIONS.match(/\S+/g) ?? []),
    `--report-json=${join(folder, ACTION_RESULT_FILE)}`,
    `--junit=${join(folder, ACTION_JUNIT_FILE)}`,
  ]
  if (experiment && !search) {
    const on = testnet ? [`--on=${testnet}`] : []
    return ['chaos', 'run', ...options, ...on, `--report=${join(folder, 'report.html')}`, '--', experiment]
  }
  if (!search || experiment) return { problem: 'set one of the inputs `experiment` and `search` of the action' }
  if (!testnet) return { problem: 'a search needs the input `testnet` of the action; set it to the file of a Testnet' }
  return ['explore', ...options, `--for=${search}`, `--out=${join(folder, 'found')}`, '--', testnet]
}

/** Describes what the command wrote to `--report-json`. The folders of finds become relative to `folder`. */
export function describeActionReport(report: Verdict | Comparison | SearchReport, folder: string): ActionOutcome {
  const { result } = report
  if ('finds' in report) {
    const details = report.finds
      .flatMap(find => [find, ...find.related])
      .map(find => `${relative(folder, find.folder)}: ${find.verdict.reason}`)
    return { result, sentence: report.reason, details }
  }
  if (!('combinations' in report)) return { result, sentence: report.reason, details: [] }
  const details = report.runs
    .filter(({ verdict }) => verdict.result !== 'passed')
    .map(({ values, verdict }) => `${valuesText(values)}: ${verdict.reason}`)
  return { result, sentence: tallyText(report), details }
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

/** A sentence may quote what a client has logged, which must not become a link or an image. */
const literal = (text: string): string => text.replace(/\s+/g, ' ').replace(/[\\`*_[\]<>&|~$#]/g, '\\$&')

/** Returns the Markdown for the job's summary. */
export function formatActionSummary({ result, sentence, details }: ActionOutcome, subject: string): string {
  const more = details.length > MAX_DETAILS ? [`and ${details.length - MAX_DETAILS} more`] : []
  const items = [...details.slice(0, MAX_DETAILS), ...more].map(detail => `- ${literal(detail)}\n`)
  const title = result === 'error' ? '✗ No run' : resultWords[result]
  return `### Trellis: ${literal(subject)}\n\n**${title}:** ${literal(sentence)}\n\n${items.join('')}\n`
}

/** Returns the lines for the file of the step's outputs. */
export const formatActionOutputs = (outputs: Readonly<Record<string, string>>): string =>
  Object.entries(outputs)
    .map(([name, value]) => `${name}=${value.replace(/[\r\n]+/g, ' ')}\n`)
    .join('')
