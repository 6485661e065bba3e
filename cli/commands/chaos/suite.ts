// The part of `trellis chaos run` that handles a suite, which is a command with several runs. It decides which runs
// take place and how many at a time, and stores their joint result.

import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import type { ComparedRun, Shard, SuiteResult } from '../../../api/results/verdict.ts'
import { compare, valuesText } from '../../../chaos/report/comparison.ts'
import type { RunRequest, StepListener } from '../../../sdk/driver.ts'
import { UsageError } from '../../../sdk/errors.ts'
import { whyOnlyOneCopy } from '../../../sdk/scheduling/scheduler.ts'
import { shownPath } from '../../../sdk/shown-path.ts'
import {
  createSuiteFolder,
  lastSuiteResult,
  pruneSuiteFolders,
  readSuiteResult,
  type SuiteIdentity,
  suiteFiles,
  suiteText,
  writeSuiteFolder,
} from '../../../sdk/suite/results.ts'
import { type SuiteRun, takeShard, withoutPassed } from '../../../sdk/suite/selection.ts'
import { warn } from '../../../sdk/warn.ts'

export interface SuiteOptions {
  readonly simulated?: boolean
  readonly keepRunning?: boolean
  readonly jobs?: number
  readonly shard?: Pick<Shard, 'number' | 'of'>
  readonly failFast?: boolean
  /** This is the file of an earlier result, or true for the last result on this machine. */
  readonly rerun?: string | true
}

/** Tells apart the files of two suites that have the same names. */
export interface SuiteSource {
  /** The paths of the files on this machine. They stay the same when the user corrects a file before `--rerun`. */
  readonly origin: string
  /** What the files contain. It is the same on all machines that run a shard. */
  readonly content: string
}

/**
 * Selects the runs according to `--shard` and `--rerun`. It also returns what the suite's result says about the runs
 * that were left out.
 * @throws UsageError if `--rerun` does not fit the earlier result
 */
export function selectRuns<Run extends SuiteRun>(
  all: readonly Run[],
  { shard, rerun }: SuiteOptions,
  about: SuiteIdentity,
  runsFolder: string,
  { origin, content }: SuiteSource,
): Pick<SuiteResult, 'shard' | 'passedBefore'> & { readonly runs: readonly Run[] } {
  const selected = shard ? takeShard(all, shard, content) : { runs: all }
  if (!rerun) return selected
  const earlier = rerun === true ? lastSuiteResult(runsFolder, about, origin) : readSuiteResult(rerun)
  if (suiteText(earlier) !== suiteText(about))
    throw new UsageError(
      `${rerun} is the result of ${suiteText(earlier)}, and not of ${suiteText(about)}`,
      'repeat the command that wrote it, or leave out --rerun',
    )
  const [duplicate] =
    Map.groupBy(all, ({ values }) => valuesText(values))
      .entries()
      .find(([, alike]) => alike.length > 1) ?? []
  if (duplicate)
    throw new UsageError(`--rerun cannot tell apart two runs of ${duplicate}`, 'give each experiment its own name')
  return { ...selected, ...withoutPassed(selected.runs, earlier) }
}

/**
 * Returns how many runs execute at a time, or undefined to let the free capacity of the machine or cluster decide. If
 * the runs must execute one after another, it prints the reason.
 */
export function jobsFor(
  runs: readonly Pick<RunRequest, 'testnet'>[],
  { jobs, simulated, keepRunning }: SuiteOptions,
  { isInCluster, isStarted }: { readonly isInCluster: boolean; readonly isStarted: boolean },
  progress: StepListener,
): number | undefined {
  if (simulated) return jobs ?? availableParallelism()
  if (runs.length < 2 || jobs === 1) return 1
  const why =
    (!isStarted && 'they share a testnet that runs already; name its file with --on to give each its own') ||
    (keepRunning && '--keep-running starts the testnet under its own name') ||
    runs.map(({ testnet }) => whyOnlyOneCopy(testnet, isInCluster)).find(Boolean)
  if (why) progress.line(`the runs take turns, because ${why}`)
  return why ? 1 : jobs
}

/**
 * Returns a function that writes the folder of the suite with the runs so far, and returns a line that says where its
 * report is. That function never throws, so that a full disk does not cost the user the result.
 */
export function suiteWriter(
  runsFolder: string,
  suite: Omit<SuiteResult, 'result' | 'runs'>,
  origin: string,
  progress: StepListener,
): (runs: readonly ComparedRun[], isOver: boolean) => string {
  let folder: string | undefined
  return (runs, isOver) => {
    try {
      const isNew = folder === undefined
      folder ??= createSuiteFolder(runsFolder, suite.experiment)
      writeSuiteFolder(folder, compare(suite, runs), origin, isOver)
      if (isNew) warn(progress, pruneSuiteFolders(runsFolder))
      return `report of all runs: ${shownPath(join(folder, suiteFiles.report.name))}`
    } catch (error) {
      return `the folder of the suite cannot be written: ${(error as Error).message}`
    }
  }
}
