// Produces the output of `chaos run`, `chaos judge` and `chaos report`: the verdict on stdout, the report files and the
// exit code.

import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Command } from 'commander'
import type { Coverage } from '../../../api/observing/coverage.ts'
import { resultFormat } from '../../../api/results/format.ts'
import { exitCodes, type SuiteResult, type Verdict } from '../../../api/results/verdict.ts'
import { coverageOfAll } from '../../../chaos/model/run-coverage.ts'
import { compare } from '../../../chaos/report/comparison.ts'
import { RESTORE_NOTE } from '../../../chaos/report/evidence/scene.ts'
import { comparisonMarkdown } from '../../../chaos/report/formats/comparison-markdown.ts'
import { verdictJson } from '../../../chaos/report/formats/json.ts'
import { verdictJunit } from '../../../chaos/report/formats/junit.ts'
import { lcovOf } from '../../../chaos/report/formats/lcov.ts'
import { comparisonText } from '../../../chaos/report/terminal/comparison-text.ts'
import type { LineOptions } from '../../../chaos/report/terminal/lines.ts'
import type { SummaryOptions } from '../../../chaos/report/terminal/summary.ts'
import { verdictText } from '../../../chaos/report/terminal/text.ts'
import { trellis } from '../../../foundation/text/command-line.ts'
import { plain } from '../../../foundation/text/theme.ts'
import { checkOutputs, type Output, writeOutput } from '../../../sdk/output-file.ts'
import { isStream } from '../../../sdk/output-stream.ts'
import type { RunResult } from '../../../sdk/run.ts'
import { reportPageOf, runFiles, shownScene } from '../../../sdk/run-folder/files.ts'
import { readRunFile } from '../../../sdk/run-folder/stored-run.ts'
import { shownPath } from '../../../sdk/shown-path.ts'
import { seenFrom, suiteFiles } from '../../../sdk/suite/results.ts'
import type { ExitCode, SetExit } from '../../exit-codes.ts'
import { encodeOutput, type Format, outputOption } from '../../output.ts'
import { withProgramName } from '../../program-name.ts'
import type { Terminal } from '../../terminal.ts'

export interface ReportOptions {
  readonly output?: Format
  readonly reportJson?: string
  readonly report?: string
  readonly junit?: string
  readonly summary?: string
  readonly record?: string
  readonly coverage?: string
  readonly verbose?: boolean
}

/** Lists the options that name a file to write. */
const fileOptions = {
  report: { option: '--report', kind: 'report' },
  reportJson: { option: '--report-json', kind: 'result' },
  junit: { option: '--junit', kind: 'junit' },
  summary: { option: '--summary', kind: 'summary' },
  coverage: { option: '--coverage', kind: 'coverage' },
  record: { option: '--record', kind: 'record' },
} as const satisfies Partial<Record<keyof ReportOptions, Omit<Output, 'file'>>>

type FileOption = keyof typeof fileOptions

/** Writes the file of an option, if the user has set it. @throws UsageError */
export function writeReport(name: FileOption, options: ReportOptions, textOf: (file: string) => string): void {
  const file = options[name]
  if (file !== undefined) writeOutput({ ...fileOptions[name], file }, textOf(file))
}

/** Adds the options for output that can be made from verdicts alone, without the records of the runs. */
export const addResultOptions = (command: Command): Command =>
  command
    .option('--report <file>', 'write a report as one HTML file')
    .option('--report-json <file>', 'write the verdict as JSON')
    .option('--junit <file>', 'write the verdict as JUnit XML')
    .option('--summary <file>', 'write the table of the runs as Markdown')
    .option('-v, --verbose', 'show all findings with their evidence, and the figures')
    .addOption(outputOption(['table', 'json', 'yaml']))

/** Adds the options of `addResultOptions`, and those that need the records of the runs. */
export const addReportOptions = (command: Command): Command =>
  addResultOptions(command)
    .option('--coverage <file>', "write which of the clients' code ran, as lcov")
    .option('--record <file>', 'write the recorded run, for `trellis chaos judge` and `report`')

/**
 * Prints the verdict of one run, writes the requested reports and sets the exit code. The caller has already written
 * the file of `--record`. `source` is the file from which the record was read, if any.
 */
export function reportRun(
  result: RunResult & { readonly source?: string | undefined },
  options: ReportOptions,
  terminal: Terminal,
  setExit: SetExit,
): void {
  const { record, verdict, seconds, whyNoRecord, folder, logs, source } = result
  const scene = shownScene(result)
  const storedPage = record || verdict.soak ? undefined : readRunFile(folder, runFiles.report)
  const hasReport = record !== undefined || verdict.soak !== undefined || storedPage !== undefined
  const missing = [!hasReport && options.report && '--report', !record && options.record && '--record'].filter(Boolean)
  if (missing.length > 0)
    terminal.err(`no recorded run: ${whyNoRecord}; nothing was written for ${missing.join(' and ')}`)
  if (hasReport) writeReport('report', options, () => storedPage ?? reportPageOf(result, scene) ?? '')
  writeReport('reportJson', options, () => verdictJson(verdict))
  writeReport('junit', options, () => verdictJunit(verdict, seconds))
  const about = { experiment: verdict.experiment, testnet: verdict.testnet, combinations: 1 }
  writeReport('summary', options, () => comparisonMarkdown(compare(about, [{ values: {}, seconds, verdict }])))
  reportCoverage(coverageOfAll([record]), options, terminal)
  // A run that was killed has left no report in its folder.
  const report = hasReport
    ? (options.report ?? (folder && [join(folder, runFiles.report)].find(existsSync)))
    : undefined
  const results = { record, logs, folder: folder && shownPath(folder), report: report && shownPath(report) }
  const stored = results.folder ?? source ?? (record && options.record)
  const more = stored && !options.verbose ? trellis`chaos judge ${stored} -v` : undefined
  terminal.out(formatVerdict(verdict, options, terminal, { ...results, ...scene, more }))
  if (options.output === 'json' || options.output === 'yaml') {
    if (scene.restore) terminal.err(`\`${scene.restore}\` ${RESTORE_NOTE}`)
    if (folder) terminal.err(`results: ${results.folder}`)
  }
  setExit(exitCodes[verdict.result] as ExitCode)
}

/** Writes the file of `--coverage`, or says why there is none. */
export function reportCoverage(coverage: Coverage | undefined, options: ReportOptions, terminal: Terminal): void {
  if (options.coverage === undefined) return
  const why = coverage?.unseen[0] ?? 'no run has ended on a testnet with `spec.chaos.coverage: true`'
  if (coverage?.programs.length) writeReport('coverage', options, () => lcovOf(coverage))
  else terminal.err(`nothing was written for --coverage: ${why}`)
}

/** Writes the result of a suite into the files that the options name, as far as `isWanted` accepts them. */
function writeSuiteResult(suiteResult: SuiteResult, options: ReportOptions, isWanted = (_file: string) => true): void {
  for (const name of Object.keys(suiteFiles) as (keyof typeof suiteFiles)[]) {
    const file = options[name]
    if (file !== undefined && isWanted(file))
      writeReport(name, options, () => suiteFiles[name].textOf(seenFrom(dirname(file), suiteResult)))
  }
}

/**
 * Writes the reports of a suite that still runs. Before the first result, it only replaces those of an earlier command.
 * A stream is left alone, so that it gets only one result.
 */
export const reportSuiteSoFar = (suiteResult: SuiteResult, options: ReportOptions): void =>
  writeSuiteResult(suiteResult, options, file => !isStream(file) && (suiteResult.runs.length > 0 || existsSync(file)))

/** Prints the table of a suite's runs, writes the requested reports and sets the exit code. */
export function reportSuiteResult(
  suiteResult: SuiteResult,
  options: ReportOptions,
  terminal: Terminal,
  setExit: SetExit,
): void {
  const { output, verbose } = options
  writeSuiteResult(suiteResult, options)
  if (output === 'json' || output === 'yaml') terminal.out(encodeOutput(resultFormat.stamp(suiteResult), output))
  else {
    if (verbose) for (const { verdict } of suiteResult.runs) terminal.out(formatVerdict(verdict, { verbose }, terminal))
    terminal.out(withProgramName(comparisonText(suiteResult, lineOptionsFor(terminal)), terminal.env))
  }
  setExit(exitCodes[suiteResult.result] as ExitCode)
}

/** Returns the colour and width with which a report is printed on this terminal. */
export const lineOptionsFor = ({ columns, paint }: Terminal): LineOptions => ({
  color: paint !== plain,
  ...(Number.isFinite(columns) && { width: columns }),
})

function formatVerdict(
  verdict: Verdict,
  { output, verbose }: Pick<ReportOptions, 'output' | 'verbose'>,
  terminal: Terminal,
  results: Partial<SummaryOptions> = {},
): string {
  if (output === 'json' || output === 'yaml') return encodeOutput(resultFormat.stamp(verdict), output)
  return withProgramName(verdictText(verdict, { verbose, ...results, ...lineOptionsFor(terminal) }), terminal.env)
}

/**
 * Checks before a run that its reports can be written afterwards, and would replace nothing but earlier reports.
 * `inputs` are the files that the command reads, and `records` are all files of `--record`, if it numbers them.
 * @throws UsageError
 */
export function checkReports(
  options: Pick<ReportOptions, FileOption>,
  inputs: readonly (string | undefined)[],
  records: readonly (string | undefined)[] = [options.record],
): void {
  const outputs = Object.entries(fileOptions).flatMap(([name, traits]) => {
    const files = name === 'record' ? records : [options[name as FileOption]]
    return files.flatMap(file => (file === undefined ? [] : { ...traits, file }))
  })
  checkOutputs(outputs, inputs)
}
