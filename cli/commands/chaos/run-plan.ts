// The second step of `trellis chaos run`: it decides which runs take place, and how many of them at a time.

import { readFileSync, statSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { valuesOf } from '../../../api/experiment/vary.ts'
import type { SuiteResult, UnfitExperiment } from '../../../api/results/verdict.ts'
import { testnetsIn } from '../../../api/testnet/several-testnets.ts'
import { canHaveCoverage, runsClients, seedOf } from '../../../api/testnet/testnet.ts'
import { seedOfTargets } from '../../../chaos/experiment/resolve.ts'
import { runLabel } from '../../../chaos/report/comparison.ts'
import { required } from '../../../foundation/required.ts'
import type { RunRequest, StepListener } from '../../../sdk/driver.ts'
import { UnfitError, UsageError } from '../../../sdk/errors.ts'
import type { PlannedRun } from '../../../sdk/experiment-plan.ts'
import { runWarnings } from '../../../sdk/model/run-warnings.ts'
import { numberedFile } from '../../../sdk/output-file.ts'
import { assertRunnable, mapOrRefuseAll } from '../../../sdk/refusals.ts'
import type { SuiteIdentity } from '../../../sdk/suite/results.ts'
import { expectedMsOf, type SuiteRun } from '../../../sdk/suite/selection.ts'
import type { ShownRun } from '../../suite-display.ts'
import { runWarningText } from '../../views/experiment-plan.ts'
import { checkReports } from './reports.ts'
import { type RunCommand, type RunOptions, whatNeedsOperator } from './run-setup.ts'
import { jobsFor, type SuiteSource, selectRuns } from './suite.ts'

/** `name` is the name of the experiment. It is set only for the experiments of a folder. */
type SourcedRun = PlannedRun & Pick<RunRequest, 'written'> & { readonly name?: string }
/** `index` is the run's position among all runs, including those that `--shard` and `--rerun` leave out. */
export type NumberedRun = RunRequest & SuiteRun & ShownRun & { readonly index: number }

export interface CommandPlan extends Pick<SuiteSource, 'origin'> {
  /** There is one entry for each experiment and each combination of its variations. */
  readonly planned: readonly PlannedRun[]
  /** This command carries out these runs. */
  readonly runs: readonly NumberedRun[]
  /** This many runs execute at a time. If it is undefined, the free capacity of the machine or cluster decides. */
  readonly jobs: number | undefined
  /** Whether the result is a table of runs, and not the verdict of one. */
  readonly isCompared: boolean
  /** These are the fields of that table other than its runs and its result. */
  readonly suite: Omit<SuiteResult, 'result' | 'runs'>
}

/** Limits the folders that `--seeds` writes for each result, because each needs a second simulation for its logs. */
const MAX_SEED_FOLDERS = 10

/** Plans the runs, and checks that their reports can be written. @throws UsageError */
export async function planCommand(command: RunCommand): Promise<CommandPlan> {
  const { options, isFolder, experiment, driver } = command
  const { planned, unfit } = await planAll(command)
  if (options.coverage !== undefined) assertCoverage(planned)
  const isCompared = isFolder || Boolean(experiment.spec.variations ?? options.seeds ?? options.shard ?? options.rerun)
  const about = { ...identityOf(command, planned), ...(isFolder && { unfit }) }
  const all = requestsOf(planned, options, isCompared, commonRequestFields(command))
  const source = suiteSourceOf(command)
  const { runs, ...selection } = selectRuns(all, options, about, driver.runsFolder, source)
  const jobs = chooseJobs(command, runs)
  checkReports(
    options,
    inputsOf(command),
    runs.map(({ recordFile }) => recordFile),
  )
  const suite = { ...about, ...selection, combinations: runs.length }
  return { planned, runs, jobs, isCompared, suite, origin: source.origin }
}

/**
 * Tells whether the command simulates many seeds. Any such run can be repeated from its seed, so only a few of them
 * write a folder.
 */
const simulatesSeeds = ({ simulated = false, seeds }: RunOptions): boolean => simulated && seeds !== undefined

/**
 * Prints warnings about anything that may make a run inconclusive.
 * @throws UsageError if a run could not prove anything
 */
export function warnBeforeRuns(runs: readonly PlannedRun[], progress: Pick<StepListener, 'line'>, prefix = ''): void {
  assertRunnable(runs, prefix)
  for (const warning of runWarnings(runs)) progress.line(`${prefix}${runWarningText(warning)}`)
}

/**
 * Plans the runs of all experiments, and throws their refusals together. For a folder it also prints the warnings. A
 * portable experiment of a folder that does not fit the testnet is no error: it is reported in one line and left out.
 */
async function planAll({ driver, sources, on, isFolder, progress, stop }: RunCommand) {
  const planned: SourcedRun[] = []
  const unfit: UnfitExperiment[] = []
  await mapOrRefuseAll(sources, async ({ file, parsed, written }) => {
    const { name } = parsed.value.metadata
    try {
      // `runAll` starts one testnet for each distinct object. The copy gives every experiment a fresh testnet.
      const runs = await driver.plan(
        { document: parsed, file, on: structuredClone(on) ?? parsed.value.spec.testnet },
        stop,
      )
      if (isFolder) warnBeforeRuns(runs, progress, `${name}: `)
      const spec = { ...(written.spec as object), testnet: required(runs[0], 'the first run').testnet.metadata.name }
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

/** Refuses `--coverage` if the records of these runs would contain no coverage. */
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

/** Returns the values by which `--rerun` recognizes an earlier result of the same command. */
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
      ...(options.for ? ['--for', options.for] : []),
      ...(options.from ? ['--from', options.from] : []),
      ...(cluster ? ['--context'] : []),
    ],
  }
}

function suiteSourceOf({ file, sources, on, options }: RunCommand): SuiteSource {
  // `--on` may also name a testnet that runs, or a pipe that cannot be read again.
  const path = typeof on === 'object' ? options.on : undefined
  const testnetFile = path && statSync(path, { throwIfNoEntry: false })?.isFile() ? resolve(path) : undefined
  return {
    origin: JSON.stringify([resolve(file), testnetFile]),
    content: JSON.stringify([sources.map(({ written }) => written), testnetFile && readFileSync(testnetFile, 'utf8')]),
  }
}

/**
 * Returns the files that the command reads. That of `--rerun` is not among them, because the new result continues it,
 * and may take its place.
 */
const inputsOf = ({ sources, on, options: { on: testnet, from } }: RunCommand): (string | undefined)[] => [
  ...sources.map(({ file }) => file),
  typeof on === 'object' ? testnet : undefined,
  from,
]

function commonRequestFields({ options, operatorCluster, force }: RunCommand): Partial<RunRequest> {
  const { replace = false, detach = false } = options
  return {
    ...(operatorCluster && { keep: { replace, detach } }),
    force,
    keepsLogs: options.logs,
    needsFolder: simulatesSeeds(options) ? firstFailures() : undefined,
  }
}

/**
 * Chooses which simulated runs of `--seeds` write a folder: the first few that failed, and the first few that were
 * inconclusive. Any other run can be repeated from its seed.
 */
function firstFailures(): RunRequest['needsFolder'] {
  const counts = { failed: 0, inconclusive: 0 }
  return ({ result }) => result !== 'passed' && ++counts[result] <= MAX_SEED_FOLDERS
}

/** Returns the document of one run, without the fields that apply only to a series of runs. */
const asSingleRun = ({ metadata, spec: { keep: _keep, suspend: _suspend, ...spec } }: PlannedRun['experiment']) => ({
  metadata,
  spec,
})

/** Makes a request for each combination of the variations and each seed. */
function requestsOf(
  planned: readonly SourcedRun[],
  { simulated, seed: seedOption, seeds, record }: RunOptions,
  isCompared: boolean,
  shared: Partial<RunRequest>,
): NumberedRun[] {
  if (record !== undefined && simulated && isCompared)
    throw new UsageError(
      '--record is for a single run, and this command simulates several',
      'leave it out; `--seed SEED` runs one of them again',
    )
  const baseSeed =
    seedOption ?? (simulated || seeds ? seedOf(required(planned[0], 'the first run').testnet) : undefined)
  const allSeeds =
    seeds === undefined ? [baseSeed] : Array.from({ length: seeds }, (_, index) => `${baseSeed}-${index + 1}`)
  return planned
    .flatMap(run => allSeeds.map(seed => ({ ...run, seed })))
    .map(({ testnet, experiment, plan, assignments, seed, written, name }, index) => {
      const values = { ...(name && { experiment: name }), ...valuesOf(assignments), ...(seeds && seed && { seed }) }
      // Real nodes cannot be seeded, so for them the seed only chooses the targets.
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
        recordFile: record && isCompared ? numberedFile(record, index + 1) : record,
      }
    })
}

/** Returns how many runs execute at a time, or undefined to let the free capacity decide. */
function chooseJobs(command: RunCommand, runs: readonly NumberedRun[]): number | undefined {
  const { options, experiment, cluster, start, progress } = command
  const what = whatNeedsOperator(experiment, options)
  // `jobsFor` does not know about repetitions. It would advise --on with a file, which such an experiment refuses.
  if (cluster && what && (options.jobs ?? 1) > 1) {
    const { name } = experiment.metadata
    progress.line(`--jobs has no effect, because ${what} leaves ${name} to the operator, which makes one run at a time`)
    return 1
  }
  return jobsFor(runs, options, { isInCluster: cluster !== undefined, isStarted: start !== undefined }, progress)
}
