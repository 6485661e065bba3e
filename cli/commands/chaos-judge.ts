// trellis chaos judge RUN: judges a finished run again. trellis chaos report RUN: the same for its HTML report.

import type { Command } from 'commander'
import { storeAndJudge } from '../../sdk/run.ts'
import type { SetExit } from '../exit-codes.ts'
import type { Terminal } from '../terminal.ts'
import { addReportOptions, checkReports, type ReportOptions, report, reportComparison } from './chaos-reports.ts'
import { addPlaceOptions, type PlaceOptions } from './place.ts'
import { isRunFile, loadRun, notesTo, RUN_ARGUMENT, withClusterOf } from './run-source.ts'

type JudgeOptions = PlaceOptions & ReportOptions

export function addJudge(chaos: Command, terminal: Terminal, setExit: SetExit): void {
  const add = (name: string, summary: string, description: string): Command =>
    addReportOptions(
      addPlaceOptions(chaos.command(`${name} <run>`).summary(summary).description(`${description} ${RUN_ARGUMENT}`)),
    )
  add(
    'report',
    'write the HTML report of a finished run',
    'Writes the report of a finished run to NAME.html, or to the file of --report, and prints its verdict. The exit code is 0 whatever the result.',
  ).action(async (run: string, options: JudgeOptions) => {
    const withFile = (name: string) => ({ ...options, report: options.report ?? `${name.replaceAll('/', '-')}.html` })
    const { report } = await judgeRun(run, options, withFile, terminal, () => {})
    terminal.err(`the report is in ${report}`)
  })
  add('judge', 'judge a finished run again', 'Judges a finished run again. The exit code is its result.').action(
    async (run: string, options: JudgeOptions) => void (await judgeRun(run, options, () => options, terminal, setExit)),
  )
}

/** Prints the verdict and writes the reports. `optionsFor` gives their files by the name of the run; its result is returned. */
async function judgeRun(
  run: string,
  place: JudgeOptions,
  optionsFor: (name: string) => ReportOptions,
  terminal: Terminal,
  setExit: SetExit,
): Promise<ReportOptions> {
  checkReports(place)
  if (isRunFile(run)) {
    const record = await loadRun(run, place, terminal)
    const options = optionsFor(record.experiment.name)
    report(storeAndJudge({ record }, options.record, notesTo(terminal)), options, terminal, setExit)
    return options
  }
  const { compareRuns, finishedExperiment, requireRecord } = await import('../../sdk/cluster/chaos-results.ts')
  return await withClusterOf(run, place, terminal, async (cluster, progress, signal) => {
    const over = await finishedExperiment(cluster, run, progress, signal)
    const options = optionsFor(over.metadata.name)
    const comparison = await compareRuns(cluster, over, options.record, progress, signal)
    if (comparison) reportComparison(comparison, options, terminal, setExit)
    else {
      const recording = await requireRecord(cluster, over, progress, signal)
      report(storeAndJudge(recording, options.record, progress), options, terminal, setExit)
    }
    return options
  })
}
