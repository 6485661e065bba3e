// trellis chaos run FILE or FOLDER, in all three worlds: plans the runs, gives them to the loop of sdk/suite/run-all.ts, and reports the results.

import { basename, join, resolve } from 'node:path'
import type { Coverage } from '../../api/coverage.ts'
import { testnetsIn } from '../../api/several-testnets.ts'
import { canHaveCoverage, runsClients, seedOf, type Testnet } from '../../api/testnet.ts'
import { valuesOf } from '../../api/vary.ts'
import type { ComparedRun, Comparison } from '../../api/verdict.ts'
import { seedOfTargets } from '../../chaos/experiment/resolve.ts'
import { isSeries } from '../../chaos/experiment/schema.ts'
import { withCoverage } from '../../chaos/faults/testnet-for.ts'
import { coverageOfAll } from '../../chaos/model/run-coverage.ts'
import type { RunProgress } from '../../chaos/progress/progress.ts'
import { compare, runLabel, valuesText } from '../../chaos/report/comparison.ts'
import { figureOf, resultWords } from '../../chaos/report/outcome.ts'
import {
  type ExperimentFile,
  experimentPath,
  filesInFolder,
  readDocuments,
  readExperimentFile,
  readTestnetOrName,
  withSoakLength,
} from '../../sdk/documents.ts'
import type { RunDriver, RunRequest, StepListener } from '../../sdk/driver.ts'
import { UnfitError, UsageError } from '../../sdk/errors.ts'
import type { PlannedRun } from '../../sdk/experiment-plan.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { openSavedIfNamed } from '../../sdk/local/saved.ts'
import { readResolved } from '../../sdk/local/selections.ts'
import { runWarnings } from '../../sdk/model/run-warnings.ts'
import { numbered } from '../../sdk/recorded-run.ts'
import { assertAble, assertFreeNames, assertRunnable, mapOrRefuseAll } from '../../sdk/refusals.ts'
import type { RunResult } from '../../sdk/run.ts'
import { runFiles } from '../../sdk/run-folder/files.ts'
import { shellLine } from '../../sdk/shell-line.ts'
import { shownPath } from '../../sdk/shown-path.ts'
import { goSideBySide, runAll } from '../../sdk/suite/run-all.ts'
import { expectedMsOf, type SuiteRun } from '../../sdk/suite/selection.ts'
import { chosenWorld } from '../../testnet/abilities.ts'
import { exitCode, type SetExit } from '../exit-codes.ts'
import { stderrProgress } from '../progress.ts'
import { RunDisplay } from '../run-display.ts'
import { type ShownRun, SuiteDisplay } from '../suite-display.ts'
import type { Terminal } from '../terminal.ts'
import { runWarningText } from '../views/experiment-plan.ts'
import { checkReports, type ReportOptions, report, reportComparison, reportCoverage } from './chaos-reports.ts'
import { jobsFor, keepResult, type SuiteOptions, selectRuns } from './chaos-suite.ts'
import { clusterOf, driverOf, type PlaceOptions } from './place.ts'

export interface RunOptions extends PlaceOptions, ReportOptions, SuiteOptions {
  /** A file, or the name of a testnet; the one that the experiment names when absent. */
  readonly on?: string
  readonly from?: string
  readonly for?: string
  readonly seed?: string
  readonly seeds?: number
  readonly logs?: boolean
  readonly detach?: boolean
  readonly replace?: boolean
}

type Source = ExperimentFile & { readonly file: string }
/** `name` is that of the experiment, where a folder has several. */
type SourcedRun = PlannedRun & Pick<RunRequest, 'written'> & { readonly name?: string }
type NumberedRun = RunRequest & SuiteRun & ShownRun & { readonly index: number }
type RunInFolder = Pick<ComparedRun, 'values' | 'verdict'> & { readonly folder: string }

/** Each costs a second simulation, for its logs. */
const MAX_SEED_FOLDERS = 10

/** Returns false when it was interrupted before there was a result. */
export async function chaosRun(
  given: string,
  options: RunOptions,
  terminal: Terminal,
  setExit: SetExit,
): Promise<boolean> {
  const { simulated = false, replace = false, detach = false } = options
  const chosen = await clusterOf(options, terminal)
  checkWorld(options, chosen !== undefined)
  const file = experimentPath(given)
  const inFolder = filesInFolder(file)
  const found = inFolder ? await readFolder(file, inFolder) : [{ file, ...readExperimentFile(file) }]
  const sources = found.map(source => ({
    ...source,
    ...(options.for !== undefined && withSoakLength(source, options.for)),
  }))
  const document = sources[0]!
  const { value: experiment } = document.parsed
  const cluster = chosen?.withNamespaceOf(document.written)
  const read = chosen || simulated ? readTestnetOrName : readResolved
  const named = options.on === undefined ? undefined : await read(options.on, terminal.env)
  const on = typeof named === 'object' && options.coverage !== undefined ? withCoverage(named, true) : named
  // The operator runs one experiment on a Testnet that exists. For anything more, this command starts each run.
  const isForOperator = cluster !== undefined && !inFolder && typeof on !== 'object'
  if (isForOperator) assertFollowable(document, options)
  else if (cluster) await mapOrRefuseAll(sources, source => assertSingle(source, options))
  if (options.from && typeof on === 'object') assertAble('save', on, chosenWorld({ cluster, simulated }))
  const start = await startOf(options, typeof on === 'object')
  const real = simulated ? undefined : await driverOf(cluster, terminal)
  const driver: RunDriver = real ?? (await import('../../sdk/simulated/driver.ts')).simulatedDriver(terminal.env)
  const command = (words: string): string => cluster?.command(words) ?? `\`trellis ${words}\``
  const progress = stderrProgress(terminal.live)
  const { stop, force, release } = listenForInterrupts(() => {
    const next = cluster ? 'stop waiting' : 'stop immediately'
    if (!simulated)
      progress.line(`aborting: lifting the faults, then judging what was recorded; press Ctrl-C again to ${next}`)
  })
  const display = new RunDisplay(progress, terminal, { hasVirtualTime: simulated })
  let suiteDisplay: SuiteDisplay | undefined
  try {
    if (real && options.keepRunning && typeof on === 'object')
      await assertFreeNames(real, on, name => `delete it with ${command(`down ${name}`)}, or leave out --keep-running`)
    const { planned, unfit } = await planAll(driver, sources, on, inFolder && progress, stop)
    if (options.coverage !== undefined) assertCoverage(planned)
    const isCompared = Boolean(
      inFolder ?? experiment.spec.variations ?? options.seeds ?? options.shard ?? options.rerun,
    )
    const about = {
      experiment: inFolder ? basename(resolve(file)) : experiment.metadata.name,
      testnet: [...new Set(planned.map(({ testnet }) => testnet.metadata.name))].join(', '),
      options: [
        ...(simulated ? ['--simulated'] : []),
        ...(options.seed ? ['--seed', options.seed] : []),
        ...(cluster ? ['--context'] : []),
      ],
      ...(inFolder && { unfit }),
    }
    const all = requestsOf(planned, options, isCompared, {
      ...(isForOperator ? { keep: { replace, detach } } : {}),
      force,
      keepsLogs: options.logs,
      needsFolder: simulated && options.seeds !== undefined ? firstFailures() : undefined,
    })
    const { runs: selected, ...selection } = selectRuns(all, options, about, driver.runsFolder)
    const jobs = jobsFor(
      selected,
      options,
      { isInCluster: cluster !== undefined, isStarted: start !== undefined },
      progress,
    )
    const isSideBySide = goSideBySide(selected, jobs)
    const requests = selected.map(run => {
      const onProgress = (now: RunProgress) => (suiteDisplay ? suiteDisplay.update(request, now) : display.update(now))
      const request: NumberedRun = { ...run, onProgress: simulated && isCompared ? undefined : onProgress }
      return request
    })
    checkReports({ ...options, record: requests[0]?.recordFile })
    if (isForOperator && (options.shard || options.rerun))
      throw new UsageError(
        '--shard and --rerun are for runs that this command starts',
        'name a folder, or the file of the testnet with --on',
      )
    const inCluster = isForOperator ? await import('./chaos-in-cluster.ts') : undefined
    // An experiment that runs already is only followed.
    if (!inFolder && (replace || !(await inCluster?.exists(cluster!, experiment, stop)))) warn(planned, progress)
    if (inCluster && (detach || isSeries(experiment))) {
      const request = { ...requests[0]!, experiment, recordFile: options.record }
      const series = { runs: requests, runsFolder: driver.runsFolder }
      await inCluster.leaveToOperator(cluster!, request, {
        options,
        terminal,
        setExit,
        progress,
        display,
        stop,
        ...series,
      })
      return true
    }
    const runs: ComparedRun[] = []
    const folders: RunInFolder[] = []
    let only: RunResult | undefined
    let coverage: Coverage | undefined
    const onResult = ({ index, values }: NumberedRun, result: RunResult & Pick<ComparedRun, 'repeatedAfter'>): void => {
      display.reset()
      const { seconds, verdict, folder, record, repeatedAfter } = result
      const report = folder && (record ?? verdict.soak) && join(folder, runFiles.report)
      runs[index] = {
        number: index + 1,
        values,
        seconds,
        verdict,
        ...(report && { report }),
        ...(repeatedAfter && { repeatedAfter }),
      }
      coverage = coverageOfAll([{ coverage }, result.record])
      if (folder) folders[index] = { values, verdict, folder }
      const count = `${runs.filter(Boolean).length} of ${requests.length}`
      if (!isCompared) only = result
      else if (simulated) progress.update(`${count} runs simulated`)
      else progress.line(`run ${count}, ${valuesText(values)}: ${resultWords[verdict.result]}: ${verdict.reason}`)
    }
    let kept: string | undefined
    const keep = ({ metadata }: Testnet): void => {
      kept = metadata.name
    }
    const onKept = options.keepRunning ? keep : undefined
    if (isSideBySide && !simulated) suiteDisplay = new SuiteDisplay(progress, terminal.live, requests)
    const progressOf = (request: NumberedRun) => suiteDisplay?.begin(request) ?? progress
    const terms = { start: start && { ...start, force }, onKept, jobs, failsFast: options.failFast }
    const whole = { ...about, ...selection, combinations: requests.length }
    let pageLine: string | undefined
    try {
      await runAll(driver, requests, { ...terms, progressOf, onResult }, stop)
    } finally {
      // Also a suite of which no run could begin takes the place of the last one. But a seed repeats a simulated run.
      if (isCompared && !all[0]?.needsFolder) pageLine = keepResult(driver.runsFolder, whole, runs.filter(Boolean))
    }
    suiteDisplay?.close()
    progress.clear()
    const done = runs.filter(Boolean)
    if (only) report(only, options, terminal, setExit)
    else if (done.length === 0 && requests.length > 0) setExit(exitCode.interrupted)
    else reportComparison(compare(whole, done), options, terminal, setExit)
    if (pageLine) terminal.err(pageLine)
    if (isCompared) reportCoverage(coverage, options, terminal)
    if (isCompared) for (const line of folderLines(folders.filter(Boolean), terminal)) terminal.err(line)
    if (options.seeds !== undefined) for (const line of replays(done, given, options, terminal)) terminal.err(line)
    if (kept)
      terminal.err(
        `${kept} keeps running; ${command(`status ${kept}`)} shows its status, ${command(`down ${kept}`)} deletes it`,
      )
    return done.length > 0
  } finally {
    display.close()
    suiteDisplay?.close()
    release()
    driver.close()
  }
}

/** Returns the experiments among the files of a folder. Testnets may lie beside them. */
async function readFolder(folder: string, files: readonly string[]): Promise<Source[]> {
  const found = await mapOrRefuseAll(files, file => {
    const documents = readDocuments(file)
    return documents.some(({ kind }) => kind === 'ChaosExperiment')
      ? { file, ...readExperimentFile(file, documents) }
      : undefined
  })
  const sources = found.filter(source => source !== undefined)
  if (sources.length === 0) throw new UsageError(`${folder} has no file with a ChaosExperiment`, 'name another folder')
  return sources
}

/**
 * Plans the runs of all experiments. `folder` is given for those of a folder: it receives their warnings, and a line for each
 * portable one that does not fit, which is then left out. It throws the refusals of all others together.
 */
async function planAll(
  driver: RunDriver,
  sources: readonly Source[],
  on: Testnet | string | undefined,
  folder: Pick<StepListener, 'line'> | undefined,
  stop: AbortSignal,
): Promise<{ planned: SourcedRun[]; unfit: NonNullable<Comparison['unfit']> }> {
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
      if (folder) warn(runs, folder, `${name}: `)
      const spec = { ...(written.spec as object), testnet: runs[0]!.testnet.metadata.name }
      planned.push(...runs.map(run => ({ ...run, written: { ...written, spec }, ...(folder && { name }) })))
    } catch (error) {
      if (!folder || !(error instanceof UnfitError)) throw error
      folder.line(error.message)
      unfit.push({ experiment: name, reason: error.reason })
    }
  })
  if (planned.length === 0) throw new UsageError('no experiment of the folder fits', 'choose another testnet with --on')
  return { planned, unfit }
}

function checkWorld(options: RunOptions, isInCluster: boolean): void {
  const refuse = (flags: readonly (keyof RunOptions)[], why: string, fix: string): void => {
    const flag = flags.find(name => options[name] !== undefined)
    if (flag) throw new UsageError(`--${flag} ${why}`, fix)
  }
  if (isInCluster) refuse(['simulated'], 'works only on this machine', 'leave out --context')
  if (isInCluster) refuse(['seed', 'seeds'], 'works only on this machine', 'leave it out')
  if (!isInCluster) refuse(['detach', 'replace'], 'works only in a cluster', 'add --context, or leave it out')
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

/** Refuses what only the operator can do, for runs that this command starts one by one. */
function assertSingle({ parsed: { value } }: ExperimentFile, { detach }: RunOptions): void {
  const what = detach ? '--detach' : value.spec.schedule ? '`schedule`' : value.spec.repeat && '`repeat`'
  if (!what) return
  throw new UsageError(
    `${what} leaves ${value.metadata.name} to the operator, which runs no folder and starts no testnet`,
    'start the testnet with `up`, and name one experiment',
  )
}

/** Returns the document of one run, without the fields of a series. */
const asSingleRun = ({ metadata, spec: { keep: _keep, suspend: _suspend, ...spec } }: PlannedRun['experiment']) => ({
  metadata,
  spec,
})

/** A schedule without a number of runs has no end to wait for. */
function assertFollowable({ parsed: { value } }: ExperimentFile, { detach, report, record }: RunOptions): void {
  const { name } = value.metadata
  if (!isSeries(value) || detach) return
  const { schedule, repeat, variations } = value.spec
  if (schedule && repeat === undefined)
    throw new UsageError(`${name} has a schedule without an end, so there is nothing to wait for`, 'add --detach')
  if (!variations && (report !== undefined || record !== undefined))
    throw new UsageError(
      `${name} makes ${repeat} runs, but --report and --record write only one`,
      `leave them out; afterwards \`chaos report ${name}\` compares the runs, and \`chaos report ${name}-1\` shows the first`,
    )
}

/** Returns how the testnet is started for the runs; undefined when it runs already, or is simulated. */
async function startOf({ on, from, keepRunning, simulated }: RunOptions, isFile: boolean) {
  if (isFile && !simulated) return { file: on!, from: await openSavedIfNamed(from) }
  const flag = from ? '--from' : keepRunning && '--keep-running'
  if (flag) throw new UsageError(`${flag} needs a testnet that is started for the run`, 'name its file with --on')
  return undefined
}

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

/** Prints before the first run what may make one inconclusive. Throws UsageError when a run could not prove anything. */
function warn(runs: readonly PlannedRun[], progress: Pick<StepListener, 'line'>, prefix = ''): void {
  assertRunnable(runs, prefix)
  for (const warning of runWarnings(runs)) progress.line(`${prefix}${runWarningText(warning)}`)
}

/** Chooses the runs of `--seeds` that leave a folder: the first of each result but a pass. A seed repeats any other. */
function firstFailures(): RunRequest['needsFolder'] {
  const counts = { failed: 0, inconclusive: 0 }
  return ({ result }) => result !== 'passed' && ++counts[result] <= MAX_SEED_FOLDERS
}

/** Names the folder of each run that did not pass, and says where the others are. */
function folderLines(runs: readonly RunInFolder[], { program }: Terminal): string[] {
  const lines = runs
    .filter(({ verdict }) => verdict.result !== 'passed')
    .map(({ values, folder }) => `results of ${valuesText(values)}: ${shownPath(folder)}`)
  return lines.length < runs.length ? [...lines, `\`${program} chaos list\` shows the folders of all runs`] : lines
}

/** Says how to repeat the slowest run, and each that did not pass. */
function replays(
  runs: readonly ComparedRun[],
  file: string,
  { on, simulated }: RunOptions,
  { program }: Terminal,
): string[] {
  const command = `${program} chaos run ${shellLine(file, ...(on ? ['--on', on] : []))}${simulated ? ' --simulated' : ''}`
  const tookMs = ({ verdict }: ComparedRun): number => figureOf(verdict, 'healed', 'tookMs') ?? 0
  const [slowest] = runs.toSorted((a, b) => tookMs(b) - tookMs(a))
  return runs
    .filter(run => run === slowest || run.verdict.result !== 'passed')
    .map(({ values: { seed, ...combination }, verdict: { result } }) => {
      const why = result === 'passed' ? 'the slowest to heal' : resultWords[result]
      // The command runs every combination of a matrix, so the line names this one.
      const which = Object.keys(combination).length > 0 ? ` with ${valuesText(combination)}` : ''
      return `${why}${which}: \`${command} --seed ${shellLine(String(seed))}\``
    })
}
