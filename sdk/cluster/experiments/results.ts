// Finds the result of an experiment in a cluster by its name. It needs only what the role `view` allows in
// the namespace.

import { valuesOf } from '../../../api/experiment/vary.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import { type ComparedRun, type SuiteResult, worst } from '../../../api/results/verdict.ts'
import { runsOf } from '../../../chaos/experiment/document.ts'
import { type ChaosExperiment, isSeries } from '../../../chaos/experiment/schema.ts'
import { compare } from '../../../chaos/report/comparison.ts'
import { required } from '../../../foundation/required.ts'
import { SERIES_LABEL } from '../../../operator/chaos/names.ts'
import { isOver } from '../../../operator/chaos/run.ts'
import { checkStoredExperiment, documentOf, type StoredExperiment } from '../../../operator/chaos/stored-experiment.ts'
import type { Recording, StepListener } from '../../driver.ts'
import { InterruptedError, UsageError } from '../../errors.ts'
import { type RunResult, verdictWithoutRecord } from '../../run.ts'
import type { Cluster } from '../connect.ts'
import { podLogsOfRun } from '../pod-logs.ts'
import { chooseExperiment, findExperiment, listRuns } from './objects.ts'
import { experimentOfResult, type FetchedRun, fetchRecord, listKept, resultsNamed } from './record.ts'

/**
 * These reasons for Inconclusive mean that the run never began. As on this machine, they count as errors of usage or
 * environment.
 */
const refusals = new Set([
  'Invalid',
  'TooLarge',
  'Busy',
  'TestnetNotFound',
  'PreflightFailed',
  'Unusable',
  'Unsupported',
])

const specOf = ({ spec }: StoredExperiment) => (spec ?? {}) as ChaosExperiment['spec']

/** Tells whether the experiment is a series, which only starts other runs. */
export const isStoredSeries = (experiment: StoredExperiment): boolean => isSeries({ spec: specOf(experiment) })

/**
 * Returns the named experiment if it has ended. For a schedule it returns the last finished run, and for a deleted
 * experiment its last run in the store of results.
 * @throws UsageError, ApiError, ConnectionError
 */
export async function finishedExperiment(
  cluster: Cluster,
  name: string,
  progress: StepListener,
  signal: AbortSignal,
): Promise<StoredExperiment> {
  const [found, { kept, notes }] = await Promise.all([findExperiment(cluster, name, signal), listKept(cluster, signal)])
  const attempts = resultsNamed(kept, name)
  const deleted = found ? undefined : attempts.at(-1)
  const shownUid = found?.metadata.uid ?? deleted?.summary.uid
  const failed = attempts.findLast(
    ({ summary }) => summary.name === name && summary.uid !== shownUid && summary.status.phase !== 'Passed',
  )
  // Argo CD reuses the name when it retries, and a later pass must not hide an earlier failure.
  if (failed)
    progress.line(
      `an earlier run of ${name} ended as ${failed.summary.status.phase}: ${cluster.suggest`chaos report ${failed.id}`} shows it, and ${cluster.suggest`chaos list ${name}`} lists all`,
    )
  if (deleted) {
    if (deleted.id !== name) progress.line(`${name} was deleted; its last run is ${deleted.id}`)
    return experimentOfResult(deleted, cluster.namespace)
  }
  if (!found) for (const note of notes) progress.line(note)
  const named = found ?? (await chooseExperiment(cluster, name, signal))
  const { phase = 'Pending', message = 'no status from the operator' } = named.status ?? {}
  const follow = `${cluster.suggest`chaos list ${name} --watch`} follows it`
  if (!specOf(named).schedule) {
    if (isOver(named)) return named
    throw new UsageError(`${name} has not ended, so it has no result yet (${phase}: ${message})`, follow)
  }
  const last = (await listRuns(cluster, named, signal)).findLast(({ run }) => isOver(run))
  if (!last) throw new UsageError(`schedule ${name} has no finished run (${phase}: ${message})`, follow)
  progress.line(
    `the last finished run of ${name} is ${last.run.metadata.name}, which ended at ${last.run.status?.endedAt}`,
  )
  return last.run
}

/**
 * Returns the record of an experiment that has ended, and stores its folder in `runsFolder`.
 * @throws UsageError if there is no record; ApiError, ConnectionError
 */
export async function requireRecord(
  cluster: Cluster,
  finished: StoredExperiment,
  progress: StepListener,
  signal: AbortSignal,
  runsFolder?: string,
): Promise<ReturnType<typeof withStatus>> {
  const { metadata, status = {} } = finished
  const { name } = metadata
  if (isStoredSeries(finished))
    throw new UsageError(
      `${name} has no record of its own, because each of its runs has one`,
      `name one of the runs; ${cluster.suggest`chaos list ${name}`} lists them`,
    )
  const found = await fetchRecord(cluster, finished, signal, runsFolder)
  if ('deleted' in found && found.deleted) progress.line(found.deleted)
  if (!('none' in found)) return withStatus(found, finished, progress)
  const series = metadata.labels?.[SERIES_LABEL]
  const others = series === undefined ? '' : `, ${cluster.suggest`chaos list ${series}`} lists the other runs`
  throw new UsageError(
    `${name} ended as ${status.phase} (${status.reason}: ${status.message}), and its record is not available: ${found.none}`,
    `${cluster.suggest`chaos list ${name} -o yaml`} shows what is known of it${others}`,
  )
}

/**
 * Returns the record of an experiment that has ended. If there is no record, it returns the result from the
 * experiment's status.
 */
export async function readRecording(
  cluster: Cluster,
  finished: StoredExperiment,
  progress: StepListener,
  signal: AbortSignal,
): Promise<Recording> {
  const found = await fetchRecord(cluster, finished, signal)
  if (!('none' in found)) {
    const recording = withStatus(found, finished, progress)
    if (found.soak)
      progress.line(
        `${cluster.suggest`chaos report ${finished.status?.record ?? finished.metadata.name}`} fetches the folders of its rounds`,
      )
    return finished.status?.record
      ? recording
      : { ...recording, logs: () => podLogsOfRun(cluster, finished, found.record) }
  }
  const { verdict, seconds } = resultInStatus(finished)
  return { reported: verdict, seconds, whyNoRecord: found.none, logs: () => podLogsOfRun(cluster, finished) }
}

/** Turns a fetched run into a recording, and adds the operator's verdict from the status as `reported`. */
function withStatus(
  { record, soak, journal, logs, threads = [], folder }: FetchedRun,
  finished: StoredExperiment,
  progress: StepListener,
) {
  if (finished.status?.evidence) progress.line(finished.status.evidence)
  const evidence = { journal, folder, logs: async () => logs, threads: async () => threads }
  if (!record) return { ...evidence, record, reported: soak }
  // An aborted run cannot pass, but it may have failed: conflicting finality always counts.
  const isAborted = finished.status?.phase === 'Aborted' && record.aborted !== null
  return { ...evidence, record, reported: isAborted ? undefined : resultInStatus(finished).verdict }
}

/** Builds a result from the experiment's status alone, without its record. */
export function resultInStatus(finished: StoredExperiment): RunResult {
  const { phase = '', reason = phase, message = '', cause, fidelity, startedAt, endedAt } = finished.status ?? {}
  let result: Verdict['result'] = 'inconclusive'
  if (phase === 'Passed') result = 'passed'
  if (phase === 'Failed') result = 'failed'
  return {
    verdict: verdictWithoutRecord(
      { ...finished, spec: specOf(finished) },
      { result, reason: `${reason}: ${message}`, cause: cause as Verdict['cause'], fidelity },
    ),
    seconds: startedAt && endedAt ? (Date.parse(endedAt) - Date.parse(startedAt)) / 1_000 : 0,
  }
}

/**
 * Checks that an experiment without a record has begun, and prints the findings from its status.
 * @throws UsageError or InterruptedError if it never began
 */
export function assertBegun({ metadata: { name }, status = {} }: StoredExperiment, progress: StepListener): void {
  if (status.phase === 'Aborted' && status.startedAt === undefined)
    throw new InterruptedError(`${name} was aborted before it began`, 'run it again with --replace')
  if (status.phase === 'Inconclusive' && refusals.has(status.reason ?? ''))
    throw new UsageError(`${status.reason}: ${status.message}`, 'fix that, and run it again with --replace')
  for (const line of status.verdict ?? []) progress.line(line)
}

/** Lets `judgeRun` judge each run of a series, which are numbered from 1. Returns undefined when there are no runs. */
export async function compareRuns(
  cluster: Cluster,
  series: StoredExperiment,
  judgeRun: (recording: Recording, number: number) => RunResult | Promise<RunResult>,
  progress: StepListener,
  signal: AbortSignal,
): Promise<SuiteResult | undefined> {
  const { valid } = checkStoredExperiment(series)
  if (!valid || !isSeries(valid)) return undefined
  const variants = runsOf(documentOf(valid))
  const runs: ComparedRun[] = []
  for (const { number, run } of await listRuns(cluster, series, signal)) {
    const recording = await readRecording(cluster, run, progress, signal)
    const { verdict, seconds, whyNoRecord } = await judgeRun(recording, number)
    if (whyNoRecord) progress.line(`${run.metadata.name} is shown by its status; no recorded run: ${whyNoRecord}`)
    const variant = required(variants[(number - 1) % variants.length], 'the variant of run', number)
    runs.push({ values: valuesOf(variant.assignments), seconds, verdict })
  }
  if (runs.length === 0) return undefined
  // The oldest runs of a long series are deleted; its status still counts their results.
  const notMade = variants.length * (valid.spec.repeat ?? 1) - (series.status?.runs?.made ?? runs.length)
  const about = { experiment: series.metadata.name, testnet: valid.spec.testnet }
  const suiteResult = compare({ ...about, combinations: runs.length + notMade }, runs)
  return { ...suiteResult, result: worst(suiteResult.result, resultInStatus(series).verdict.result) }
}
