// The third step of `trellis chaos run`. It passes the runs to the loop in sdk/suite/run-all.ts, shows their progress
// and collects their results.

import { join } from 'node:path'
import type { Coverage } from '../../../api/observing/coverage.ts'
import type { ComparedRun } from '../../../api/results/verdict.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { coverageOfAll } from '../../../chaos/model/run-coverage.ts'
import type { RunProgress } from '../../../chaos/progress/progress.ts'
import { compare, valuesText } from '../../../chaos/report/comparison.ts'
import { resultWords } from '../../../chaos/report/outcome.ts'
import type { RunResult } from '../../../sdk/run.ts'
import { runFiles } from '../../../sdk/run-folder/files.ts'
import { goSideBySide, type RunAllOptions, runAll } from '../../../sdk/suite/run-all.ts'
import { SuiteDisplay } from '../../suite-display.ts'
import { reportSuiteSoFar } from './reports.ts'
import type { CommandPlan, NumberedRun } from './run-plan.ts'
import type { RunCommand } from './run-setup.ts'
import { suiteWriter } from './suite.ts'

/** The results so far may be written for this long, and beyond that for this share of the suite's time. */
const FREE_WRITING_MS = 5_000
const WRITING_SHARE = 0.05

type EndedRun = RunResult & Pick<ComparedRun, 'repeatedAfter'>
type RunInFolder = Pick<ComparedRun, 'values' | 'verdict'> & { readonly folder: string }

/** Collects the results of a command's runs. It does not keep the records of a suite, because they are large. */
export class RunsOutcome {
  /** If the command has a single run and no table, this is the whole result of that run. */
  only: RunResult | undefined
  coverage: Coverage | undefined
  /** The name of the testnet that `--keep-running` has left running. */
  keptTestnet: string | undefined
  /** This line of output tells the user where the suite's HTML report is. */
  pageLine: string | undefined
  /** Both lists are indexed by a run's place in the plan. A run that has not ended leaves a hole. */
  readonly #runs: ComparedRun[] = []
  readonly #folders: RunInFolder[] = []

  get runs(): ComparedRun[] {
    return this.#runs.filter(Boolean)
  }

  get folders(): RunInFolder[] {
    return this.#folders.filter(Boolean)
  }

  add({ index, values }: NumberedRun, { seconds, verdict, folder, record, repeatedAfter }: EndedRun): void {
    const report = folder && (record ?? verdict.soak) && join(folder, runFiles.report)
    this.#runs[index] = {
      number: index + 1,
      values,
      seconds,
      verdict,
      ...(report && { report }),
      ...(repeatedAfter && { repeatedAfter }),
    }
    this.coverage = coverageOfAll([{ coverage: this.coverage }, record])
    if (folder) this.#folders[index] = { values, verdict, folder }
  }
}

/**
 * Carries out the runs, and writes the folder of the suite.
 * @throws the first error, if no run could be carried out
 */
export async function carryOutRuns(command: RunCommand, plan: CommandPlan): Promise<RunsOutcome> {
  const { options, driver, start, progress, stop, force } = command
  const outcome = new RunsOutcome()
  const writeSuite = plan.isCompared ? suiteWriter(driver.runsFolder, plan.suite, plan.origin, progress) : undefined
  const writeSoFar = (): void => {
    if (!writeSuite) return
    writeSuite(outcome.runs, false)
    reportSuiteSoFar(compare(plan.suite, outcome.runs), options)
  }
  // All runs count as not run from the start. Otherwise a suite that is killed, or of which no run can begin, would
  // leave the result of an earlier one for `--rerun`, `merge` and the CI system to read.
  writeSoFar()
  const keepResults = sparingly(writeSoFar)
  const { requests, suiteDisplay } = withDisplay(command, plan)
  const onKept = ({ metadata }: Testnet): void => {
    outcome.keptTestnet = metadata.name
  }
  const terms: RunAllOptions<NumberedRun> = {
    start: start && { ...start, force },
    onKept: options.keepRunning ? onKept : undefined,
    jobs: plan.jobs,
    failsFast: options.failFast,
    onWarning: line => progress.line(line),
    progressOf: request => suiteDisplay?.begin(request) ?? progress,
    onResult: (request, result) => {
      outcome.add(request, result)
      if (!plan.isCompared) outcome.only = result
      keepResults()
      showEnd(command, plan, { values: request.values, verdict: result.verdict }, outcome.runs.length)
    },
  }
  try {
    await runAll(driver, requests, terms, stop)
  } finally {
    outcome.pageLine = writeSuite?.(outcome.runs, true)
    suiteDisplay?.close()
  }
  progress.clear()
  return outcome
}

/**
 * Returns a function that calls `write`, unless the writes have used up their share of the time. Each write has all runs
 * so far, so only thousands of short simulations do that. A write that fails is repeated, and reported, at the end.
 */
function sparingly(write: () => void): () => void {
  const beganAt = performance.now()
  let spentMs = 0
  return () => {
    const now = performance.now()
    if (spentMs > FREE_WRITING_MS + WRITING_SHARE * (now - beganAt)) return
    try {
      write()
    } catch {
      // The other runs go on.
    }
    spentMs += performance.now() - now
  }
}

/**
 * Connects each run to the display of its progress. Real runs that execute side by side share a `SuiteDisplay`, which
 * the caller must close.
 */
function withDisplay({ options, progress, display, terminal }: RunCommand, { runs, jobs, isCompared }: CommandPlan) {
  const requests = runs.map(run => {
    const onProgress = (now: RunProgress): void =>
      suiteDisplay ? suiteDisplay.update(request, now) : display.update(now)
    const request: NumberedRun = { ...run, onProgress: options.simulated && isCompared ? undefined : onProgress }
    return request
  })
  const suiteDisplay: SuiteDisplay | undefined =
    goSideBySide(runs, jobs) && !options.simulated ? new SuiteDisplay(progress, terminal.live, requests) : undefined
  return { requests, suiteDisplay }
}

/** Erases the progress of a run that has ended. In a suite, it also prints how many runs have ended. */
function showEnd(
  { options, progress, display }: RunCommand,
  plan: CommandPlan,
  { values, verdict }: Pick<ComparedRun, 'values' | 'verdict'>,
  endedRuns: number,
): void {
  display.reset()
  if (!plan.isCompared) return
  const count = `${endedRuns} of ${plan.runs.length}`
  if (options.simulated) progress.update(`${count} runs simulated`)
  else progress.line(`run ${count}, ${valuesText(values)}: ${resultWords[verdict.result]}: ${verdict.reason}`)
}
