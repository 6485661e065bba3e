// The part of `trellis chaos run` that is about several runs: which of them take place, how many at a time, and their one result.

import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import type { Comparison, Shard } from '../../../api/results/verdict.ts'
import { compare, valuesText } from '../../../chaos/report/comparison.ts'
import type { RunRequest, StepListener } from '../../../sdk/driver.ts'
import { UsageError } from '../../../sdk/errors.ts'
import { whyOnlyOneCopy } from '../../../sdk/scheduling/scheduler.ts'
import { shownPath } from '../../../sdk/shown-path.ts'
import {
  keepSuite,
  lastSuiteResult,
  readSuiteResult,
  type SuiteIdentity,
  suiteFiles,
  suiteText,
} from '../../../sdk/suite/results.ts'
import { type SuiteRun, takeShard, withoutPassed } from '../../../sdk/suite/selection.ts'

export interface SuiteOptions {
  readonly simulated?: boolean
  readonly keepRunning?: boolean
  readonly jobs?: number
  readonly shard?: Pick<Shard, 'number' | 'of'>
  readonly failFast?: boolean
  /** The file of an earlier result, or true for the last one on this machine. */
  readonly rerun?: string | true
}

/** Returns the runs that `--shard` and `--rerun` leave, and what the result says about the others. @throws UsageError */
export function selectRuns<Run extends SuiteRun>(
  all: readonly Run[],
  { shard, rerun }: SuiteOptions,
  about: SuiteIdentity,
  runsFolder: string,
): Pick<Comparison, 'shard' | 'passedBefore'> & { readonly runs: readonly Run[] } {
  const own = shard ? takeShard(all, shard) : { runs: all }
  if (!rerun) return own
  const earlier = rerun === true ? lastSuiteResult(runsFolder, about) : readSuiteResult(rerun)
  if (suiteText(earlier) !== suiteText(about))
    throw new UsageError(
      `${rerun} is the result of ${suiteText(earlier)}, and not of ${suiteText(about)}`,
      'repeat the command that wrote it, or leave out --rerun',
    )
  const [twice] =
    Map.groupBy(all, ({ values }) => valuesText(values))
      .entries()
      .find(([, alike]) => alike.length > 1) ?? []
  if (twice) throw new UsageError(`--rerun cannot tell apart two runs of ${twice}`, 'give each experiment its own name')
  return { ...own, ...withoutPassed(own.runs, earlier) }
}

/** Returns the number of runs at a time, or undefined to let the room of the machine or the cluster decide. It says why runs must take turns. */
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

/** Leaves the folder of the suite, and returns the line that names its page. A full disk must not cost the result, so it never throws. */
export function keepResult(runsFolder: string, ...given: Parameters<typeof compare>): string {
  try {
    return `report of all runs: ${shownPath(join(keepSuite(runsFolder, compare(...given)), suiteFiles.report.name))}`
  } catch (error) {
    return `the folder of the suite cannot be written: ${(error as Error).message}`
  }
}
