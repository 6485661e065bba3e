// Defines `trellis chaos judge`, which judges a finished run again, and `trellis chaos report`, which finds or writes
// the HTML report of a run.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Command } from 'commander'
import { required } from '../../../foundation/required.ts'
import { NewerFormatError } from '../../../foundation/stored-format.ts'
import type { Recording, StepListener } from '../../../sdk/driver.ts'
import { UsageError } from '../../../sdk/errors.ts'
import { describeFailure } from '../../../sdk/failure.ts'
import { numberedFile } from '../../../sdk/output-file.ts'
import { secondsOf } from '../../../sdk/recorded-run.ts'
import { judgeRecording, type RunResult, storeRecord } from '../../../sdk/run.ts'
import { recordFiles, runFiles } from '../../../sdk/run-folder/files.ts'
import { rootOfRunFolders } from '../../../sdk/run-folder/store.ts'
import { readRunFile, type UnreadVerdict } from '../../../sdk/run-folder/stored-run.ts'
import { shownPath } from '../../../sdk/shown-path.ts'
import type { SetExit } from '../../exit-codes.ts'
import type { Terminal } from '../../terminal.ts'
import { addPlaceOptions, type PlaceOptions } from '../place.ts'
import {
  addReportOptions,
  checkReports,
  type ReportOptions,
  reportRun,
  reportSuiteResult,
  writeReport,
} from './reports.ts'
import { findRun, notesTo, RUN_ARGUMENT, type StoredRunEvidence, withClusterOf } from './run-source.ts'

type JudgeOptions = PlaceOptions & ReportOptions

export function addJudge(chaos: Command, terminal: Terminal, setExit: SetExit): void {
  const add = (name: string, summary: string, description: string): Command =>
    addReportOptions(
      addPlaceOptions(chaos.command(`${name} [run]`).summary(summary).description(`${description} ${RUN_ARGUMENT}`)),
    )
  add(
    'report',
    'find or write the HTML report of a finished run',
    'Prints the verdict of a finished run, or that of a soak test so far, and the path of its report. --report writes it to a file of your choice, also for a run without a folder. The exit code is 0 whatever the result.',
  ).action(async (run: string | undefined, options: JudgeOptions) => {
    const found = findAndCheck(run, options, terminal)
    if (typeof found !== 'string' && showStored(found, options, terminal)) return
    const hasReport = await judgeRun(found, options, terminal, () => {})
    if (!hasReport && !options.report) terminal.err('add `--report FILE` to write the HTML report')
  })
  add('judge', 'judge a finished run again', 'Judges a finished run again. The exit code is its result.').action(
    async (run: string | undefined, options: JudgeOptions) => {
      await judgeRun(findAndCheck(run, options, terminal), options, terminal, setExit)
    },
  )
}

/** Finds the run, and checks that the reports can be written without harm to it. @throws UsageError */
function findAndCheck(run: string | undefined, options: JudgeOptions, terminal: Terminal): StoredRunEvidence | string {
  checkReports(options, [run])
  const found = findRun(run, options, terminal)
  const folder = typeof found === 'string' ? undefined : found.folder
  if (folder)
    checkReports(
      options,
      [...recordFiles, runFiles.verdict].map(file => join(folder, file)),
    )
  return found
}

/**
 * Prints the verdict that is stored in the run's folder. Unlike a new verdict, it may include the findings of the
 * user's checks. Returns false, and prints nothing, if the run must be judged again for a verdict or a report.
 */
function showStored(found: StoredRunEvidence, options: ReportOptions, terminal: Terminal): boolean {
  const { folder, record, verdict, recordError, unread } = found
  if (!folder) return false
  if (unread && (unread.isNewer || !record)) return showAsWritten(folder, unread, options, terminal)
  if (!verdict || (record && !existsSync(join(folder, runFiles.report)))) return false
  const whyNoRecord = recordError ? describeFailure(recordError).problems.join('; ') : 'its folder has none'
  if (recordError) terminal.err(`only the stored verdict can be shown: ${whyNoRecord}`)
  if (record && options.record) storeRecord(record, options.record, notesTo(terminal))
  const times = record
    ? { seconds: secondsOf(record.phases) }
    : judgeRecording({ reported: verdict, whyNoRecord }, notesTo(terminal))
  reportRun({ ...found, ...times, verdict }, options, terminal, () => {})
  return true
}

/**
 * Prints the files of a run as its release wrote them, for a verdict that this release cannot read. Returns true.
 * @throws UsageError if the folder lacks them, or if the options ask for what only a readable verdict gives
 */
function showAsWritten(folder: string, unread: UnreadVerdict, options: ReportOptions, terminal: Terminal): true {
  const { output = 'table', reportJson, junit, summary, coverage, record } = options
  const isJson = output === 'json' && unread.isNewer
  const text = readRunFile(folder, isJson ? runFiles.verdict : runFiles.text)
  const needsVerdict = (output !== 'table' && !isJson) || (reportJson ?? junit ?? summary ?? coverage ?? record)
  if (text === undefined || needsVerdict) throw unreadError(folder, unread)
  terminal.err(`the verdict is shown as it was written: ${unread.problem}`)
  terminal.out(text)
  const page = readRunFile(folder, runFiles.report)
  if (page === undefined) return true
  writeReport('report', options, () => page)
  terminal.err(`report: ${shownPath(options.report ?? join(folder, runFiles.report))}`)
  return true
}

const unreadError = (folder: string, { problem, isNewer }: UnreadVerdict): Error =>
  isNewer
    ? new NewerFormatError(problem)
    : new UsageError(problem, `read ${runFiles.text} or ${runFiles.report} in ${shownPath(folder)}`, 'invalid-input')

/**
 * Judges a run, prints the verdict and writes the requested reports. A string is the name of an experiment in the
 * cluster. Returns true if it has downloaded the run's folder, which contains a report.
 */
async function judgeRun(
  run: StoredRunEvidence | string,
  options: JudgeOptions,
  terminal: Terminal,
  setExit: SetExit,
): Promise<boolean> {
  if (typeof run !== 'string') {
    const { record, verdict, logs, threads, dataFile, folder, source, recordError, unread } = run
    if (recordError) throw recordError
    if (folder && unread && !record) throw unreadError(folder, unread)
    const recording = record
      ? { record }
      : { reported: required(verdict, 'the stored verdict'), whyNoRecord: 'its folder has none' }
    reportRun(
      { ...judgeAgain(recording, options.record, notesTo(terminal)), logs, threads, dataFile, folder, source },
      options,
      terminal,
      setExit,
    )
    return false
  }
  const { compareRuns, finishedExperiment, requireRecord } = await import('../../../sdk/cluster/experiments/results.ts')
  return await withClusterOf(options, terminal, async (cluster, progress, signal) => {
    const finished = await finishedExperiment(cluster, run, progress, signal)
    const judgeOne = (recording: Recording, number: number): RunResult =>
      judgeAgain(recording, options.record && numberedFile(options.record, number), progress)
    const suiteResult = await compareRuns(cluster, finished, judgeOne, progress, signal)
    if (suiteResult) {
      reportSuiteResult(suiteResult, options, terminal, setExit)
      return false
    }
    const recording = await requireRecord(cluster, finished, progress, signal, rootOfRunFolders(terminal.env))
    const evidence = { logs: await recording.logs(), threads: await recording.threads(), folder: recording.folder }
    reportRun({ ...judgeAgain(recording, options.record, progress), ...evidence }, options, terminal, setExit)
    return recording.folder !== undefined
  })
}

/** Judges the recording. If there is a `recordFile`, it first writes the record there. */
function judgeAgain(recording: Recording, recordFile: string | undefined, progress: StepListener): RunResult {
  if (recording.record && recordFile) storeRecord(recording.record, recordFile, progress)
  return judgeRecording(recording, progress)
}
