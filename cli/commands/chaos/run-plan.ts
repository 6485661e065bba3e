// The second step of `trellis chaos run`: it decides which runs take place, and how many of them at a time.

import { basename, resolve } from 'node:path'
import { valuesOf } from '../../../api/experiment/vary.ts'
import type { Comparison } from '../../../api/results/verdict.ts'
import { testnetsIn } from '../../../api/testnet/several-testnets.ts'
import { canHaveCoverage, runsClients, seedOf } from '../../../api/testnet/testnet.ts'
import { seedOfTargets } from '../../../chaos/experiment/resolve.ts'
import { runLabel } from '../../../chaos/report/comparison.ts'
import type { RunRequest, StepListener } from '../../../sdk/driver.ts'
import { UnfitError, UsageError } from '../../../sdk/errors.ts'
import type { PlannedRun } from '../../../sdk/experiment-plan.ts'
import { runWarnings } from '../../../sdk/model/run-warnings.ts'
import { numbered } from '../../../sdk/recorded-run.ts'
import { assertRunnable, mapOrRefuseAll } from '../../../sdk/refusals.ts'
import type { SuiteIdentity } from '../../../sdk/suite/results.ts'
import { expectedMsOf, type SuiteRun } from '../../../sdk/suite/selection.ts'
import type { ShownRun } from '../../suite-display.ts'
import { runWarningText } from '../../views/experiment-plan.ts'
import { checkReports } from './reports.ts'
import { type RunCommand, type RunOptions, whatNeedsOperator } from './run-setup.ts'
import { jobsFor, selectRuns } from './suite.ts'

/** `name` is that of the experiment, where a folder has several. */
type SourcedRun = PlannedRun & Pick<RunRequest, 'written'> & { readonly name?: string }
/** `index` is its place among all runs, also those that `--shard` and `--rerun` leave out. */
export type NumberedRun = RunRequest & SuiteRun & ShownRun & { readonly index: number }

export interface CommandPlan {
  /** One for each experiment and each combination of its variations. */
  readonly planned: readonly PlannedRun[]
  /** The runs that this command carries out. */
  readonly runs: readonly NumberedRun[]
  /** How many runs go on at a time; undefined lets the room of the machine or the cluster decide. */
  readonly jobs: number | undefined
  /** Whether the result is a table of runs, and not the verdict of one. */
  readonly isCompared: boolean
  /** What that table says beside its runs. */
  readonly suite: Omit<Comparison, 'result' | 'runs'>
}

/** Each costs a second simulation, for its logs. */
const MAX_SEED_FOLDERS = 10

/** Plans the runs, and checks that their reports can be written. @throws UsageError */
export async function planCommand(command: RunCommand): Promise<CommandPlan> {
  const { options, isFolder, experiment, driver } = command
  const { planned, unfit } = await planAll(command)
  if (options.coverage !== undefined) assertCoverage(planned)
  const isCompared = isFolder || Boolean(experiment.spec.variations ?? options.seeds ?? options.shard ?? options.rerun)
  const about = { ...identityOf(command, planned), ...(isFolder && { unfit }) }
  const all = requestsOf(planned, options, isCompared, sharedByAllRuns(command))
  const { runs, ...selection } = selectRuns(all, options, about, driver.runsFolder)
  const jobs = chooseJobs(command, runs)
  checkReports({ ...options, record: runs[0]?.recordFile })
  return { planned, runs, jobs, isCompared, suite: { ...about, ...selection, combinations: runs.length } }
}

/** Tells whether the command simulates many seeds. A seed repeats its run, so few of those leave a folder, and the suite leaves none. */
export const simulatesSeeds = ({ simulated = false, seeds }: RunOptions): boolean => simulated && seeds !== undefined

/** Prints before the first run what may make one inconclusive. Throws UsageError when a run could not prove anything. */
export function warnBeforeRuns(runs: readonly PlannedRun[], progress: Pick<StepListener, 'line'>, prefix = ''): void {
  assertRunnable(runs, prefix)
  for (const warning of runWarnings(runs)) progress.line(`${prefix}${runWarningText(warning)}`)
}

/**
 * Plans the runs of all experiments. For those of a folder it prints their warnings, and a line for each portable one
 * that does not fit, which is then left out. It throws the refusals of all others together.
 */
async function planAll({ driver, sources, on, isFolder, progress, stop }: RunCommand) {
  const planned: SourcedRun[] = []
  const unfit: { experiment: string; reason: string }[] = []
  await mapOrRefuseAll(sources, async ({ file, parsed, written }) => {
    const { name } = parsed.value.metadata
    try {
      // `runAll` starts a testnet for each object, so with a copy no experiment meets what another has left.
      const runs = await driver.plan(
        { document: parsed, file, on: structuredClone(on) ?? parsed.value.spec.testnet },
        stop,
      )
      if (isFolder) warnBeforeRuns(runs, progress, `${name}: `)
      const spec = { ...(written.spec as object), testnet: runs[0]!.testnet.metadata.name }
      planned.push(...runs.map(run => ({ ...run, written: { ...written, spec }, ...(isFolder && { name }) })))
    } catch (error) {
      if (!isFolder || !(error instanceof UnfitError)) throw error
      progress.line(error.message)
      unfit.push({ experiment: name, reason: error.reason })
    }
  })
  if (planned.length === 0) throw new UsageError('no experiment of the folder fits', 'choose another testnet with --on')
  return { planned, unfit }
}

/** Refuses `--coverage` where no record would have it. */
function assertCoverage(planned: readonly PlannedRun[]): void {
  if (planned.some(({ experiment }) => experiment.spec.soak))
    throw new UsageError(
      '--coverage does not apply to a soak test',
      'write `spec.chaos.coverage: true`, and take coverage.lcov from the folder of its last round',
    )
  const without = planned.find(
    ({ testnet }) => !testnetsIn(testnet).some(({ spec }) => spec.chaos?.coverage && runsClients(spec)),
  )?.testnet
  if (!without) return
  const { name } = without.metadata
  throw canHaveCoverage(without.spec) && runsClients(without.spec)
    ? new UsageError(
        `${name} was started without coverage`,
        'start it with `spec.chaos.coverage: true`, or name its file with --on',
      )
    : new UsageError(
        `--coverage needs clients of other projects that Trellis starts, and ${name} has none`,
        'leave it out',
      )
}

/** Returns that by which `--rerun` recognizes an earlier result of the same command. */
function identityOf(
  { isFolder, file, experiment, options, cluster }: RunCommand,
  planned: readonly PlannedRun[],
): SuiteIdentity {
  return {
    experiment: isFolder ? basename(resolve(file)) : experiment.metadata.name,
    testnet: [...new Set(planned.map(({ testnet }) => testnet.metadata.name))].join(', '),
    options: [
      ...(options.simulated ? ['--simulated'] : []),
      ...(options.seed ? ['--seed', options.seed] : []),
      ...(cluster ? ['--context'] : []),
    ],
  }
}

function sharedByAllRuns({ options, operatorCluster, force }: RunCommand): Partial<RunRequest> {
  const { replace = false, detach = false } = options
  return {
    ...(operatorCluster && { keep: { replace, detach } }),
    force,
    keepsLogs: options.logs,
    needsFolder: simulatesSeeds(options) ? firstFailures() : undefined,
  }
}

/** Chooses the runs of `--seeds` that leave a folder: the first of each result but a pass. A seed repeats any other. */
function firstFailures(): RunRequest['needsFolder'] {
  const counts = { failed: 0, inconclusive: 0 }
  return ({ result }) => result !== 'passed' && ++counts[result] <= MAX_SEED_FOLDERS
}

/** Returns the document of one run, without the fields of a series. */
const asSingleRun = ({ metadata, spec: { keep: _keep, suspend: _suspend, ...spec } }: PlannedRun['experiment']) => ({
  metadata,
  spec,
})

/** Makes a request for each combination of the variations and each seed. */
function requestsOf(
  planned: readonly SourcedRun[],
  { simulated, seed: given, seeds, record }: RunOptions,
  isCompared: boolean,
  shared: Partial<RunRequest>,
): NumberedRun[] {
  if (record !== undefined && simulated && isCompared)
    throw new UsageError(
      '--record is for a single run, and this command simulates several',
      'leave it out; `--seed SEED` runs one of them again',
    )
  const first = given ?? (simulated || seeds ? seedOf(planned[0]!.testnet) : undefined)
  const all = seeds === undefined ? [first] : Array.from({ length: seeds }, (_, index) => `${first}-${index + 1}`)
  return planned
    .flatMap(run => all.map(seed => ({ ...run, seed })))
    .map(({ testnet, experiment, plan, assignments, seed, written, name }, index) => {
      const values = { ...(name && { experiment: name }), ...valuesOf(assignments), ...(seeds && seed && { seed }) }
      // Real nodes have no seed, so it only chooses the targets.
      const { spec } = experiment
      const seeded = seed === undefined ? spec : { ...spec, seed: seedOfTargets(experiment, seed) }
      return {
        ...shared,
        written: shared.keep ? written : asSingleRun(experiment),
        testnet,
        ...(simulated ? { experiment, seed } : { experiment: { ...experiment, spec: seeded } }),
        index,
        values,
        label: runLabel(values),
        expectedMs: expectedMsOf(plan),
        recordFile: record && isCompared ? numbered(record, index + 1) : record,
      }
    })
}

function chooseJobs(command: RunCommand, runs: readonly NumberedRun[]): number | undefined {
  const { options, experiment, cluster, start, progress } = command
  const what = whatNeedsOperator(experiment, options)
  // `jobsFor` does not see repetitions, and would suggest a file with --on, which such an experiment refuses.
  if (cluster && what && (options.jobs ?? 1) > 1) {
    const { name } = experiment.metadata
    progress.line(`--jobs has no effect, because ${what} leaves ${name} to the operator, which makes one run at a time`)
    return 1
  }
  return jobsFor(runs, options, { isInCluster: cluster !== undefined, isStarted: start !== undefined }, progress)
}
