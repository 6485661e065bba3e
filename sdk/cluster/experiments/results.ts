// Finds the result of an experiment in a cluster by its name. It needs only what the role `view` allows in the namespace.

import { valuesOf } from '../../../api/experiment/vary.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import { type ComparedRun, type Comparison, worst } from '../../../api/results/verdict.ts'
import { runsOf } from '../../../chaos/experiment/document.ts'
import { type ChaosExperiment, isSeries } from '../../../chaos/experiment/schema.ts'
import { compare } from '../../../chaos/report/comparison.ts'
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

/** Reasons of Inconclusive that mean that nothing began: usage or environment, as on this machine. */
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

/** True when the experiment only starts other runs. */
export const isStoredSeries = (experiment: StoredExperiment): boolean => isSeries({ spec: specOf(experiment) })

/**
 * Returns the experiment of that name if it has ended, and for a schedule its last finished run. The name of a deleted one means
 * its last run in the store of results.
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
  // A retry of Argo CD reuses the name, and its pass must not hide the attempt before it.
  if (failed)
    progress.line(
      `an earlier run of ${name} ended as ${failed.summary.status.phase}: ${cluster.command(`chaos report ${failed.id}`)} shows it, and ${cluster.command(`chaos list ${name}`)} lists all`,
    )
  if (deleted) {
    if (deleted.id !== name) progress.line(`${name} was deleted; its last run is ${deleted.id}`)
    return experimentOfResult(deleted, cluster.namespace)
  }
  if (!found) for (const note of notes) progress.line(note)
  const named = found ?? (await chooseExperiment(cluster, name, signal))
  const { phase = 'Pending', message = 'no status from the operator' } = named.status ?? {}
  const follow = `${cluster.command(`chaos list ${name} --watch`)} follows it`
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

/** Returns the record of an experiment that has ended, and leaves its folder in `runsFolder`. @throws UsageError when there is none; ApiError, ConnectionError */
export async function requireRecord(
  cluster: Cluster,
  over: StoredExperiment,
  progress: StepListener,
  signal: AbortSignal,
  runsFolder?: string,
): Promise<ReturnType<typeof withStatus>> {
  const { metadata, status = {} } = over
  const { name } = metadata
  if (isStoredSeries(over))
    throw new UsageError(
      `${name} has no record of its own, because each of its runs has one`,
      `name one of the runs; ${cluster.command(`chaos list ${name}`)} lists them`,
    )
  const found = await fetchRecord(cluster, over, signal, runsFolder)
  if (!('none' in found)) return withStatus(found, over, progress)
  const series = metadata.labels?.[SERIES_LABEL]
  const others = series === undefined ? '' : `, ${cluster.command(`chaos list ${series}`)} lists the other runs`
  throw new UsageError(
    `${name} ended as ${status.phase} (${status.reason}: ${status.message}), and its record is not available: ${found.none}`,
    `${cluster.command(`chaos list ${name} -o yaml`)} shows what is known of it${others}`,
  )
}

/** Returns the record of an experiment that has ended, or without one the result in its status. */
export async function readRecording(
  cluster: Cluster,
  over: StoredExperiment,
  progress: StepListener,
  signal: AbortSignal,
): Promise<Recording> {
  const found = await fetchRecord(cluster, over, signal)
  if (!('none' in found)) {
    const recording = withStatus(found, over, progress)
    if (found.soak)
      progress.line(`${cluster.command(`chaos report ${over.status?.record}`)} fetches the folders of its rounds`)
    return over.status?.record ? recording : { ...recording, logs: () => podLogsOfRun(cluster, over, found.record) }
  }
  const { verdict, seconds } = resultInStatus(over)
  return { reported: verdict, seconds, whyNoRecord: found.none, logs: () => podLogsOfRun(cluster, over) }
}

function withStatus(
  { record, soak, journal, logs, threads = [], folder }: FetchedRun,
  over: StoredExperiment,
  progress: StepListener,
) {
  if (over.status?.evidence) progress.line(over.status.evidence)
  const evidence = { journal, folder, logs: async () => logs, threads: async () => threads }
  if (!record) return { ...evidence, record, reported: soak }
  // An aborted run cannot pass, but it may have failed: conflicting finality always counts.
  const isAborted = over.status?.phase === 'Aborted' && record.aborted !== null
  return { ...evidence, record, reported: isAborted ? undefined : resultInStatus(over).verdict }
}

export function resultInStatus(over: StoredExperiment): RunResult {
  const { phase = '', reason = phase, message = '', cause, fidelity, startedAt, endedAt } = over.status ?? {}
  const result = phase === 'Passed' ? 'passed' : phase === 'Failed' ? 'failed' : 'inconclusive'
  return {
    verdict: verdictWithoutRecord(
      { ...over, spec: specOf(over) },
      { result, reason: `${reason}: ${message}`, cause: cause as Verdict['cause'], fidelity },
    ),
    seconds: startedAt && endedAt ? (Date.parse(endedAt) - Date.parse(startedAt)) / 1_000 : 0,
  }
}

/** Shows the findings in the status of an experiment without a record. @throws UsageError or InterruptedError when nothing began */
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
): Promise<Comparison | undefined> {
  const { valid } = checkStoredExperiment(series)
  if (!valid || !isSeries(valid)) return undefined
  const variants = runsOf(documentOf(valid))
  const runs: ComparedRun[] = []
  for (const { number, run } of await listRuns(cluster, series, signal)) {
    const recording = await readRecording(cluster, run, progress, signal)
    const { verdict, seconds, whyNoRecord } = await judgeRun(recording, number)
    if (whyNoRecord) progress.line(`${run.metadata.name} is shown by its status; no recorded run: ${whyNoRecord}`)
    runs.push({ values: valuesOf(variants[(number - 1) % variants.length]!.assignments), seconds, verdict })
  }
  if (runs.length === 0) return undefined
  // The oldest runs of a long series are deleted; its status still counts their results.
  const notMade = variants.length * (valid.spec.repeat ?? 1) - (series.status?.runs?.made ?? runs.length)
  const about = { experiment: series.metadata.name, testnet: valid.spec.testnet }
  const comparison = compare({ ...about, combinations: runs.length + notMade }, runs)
  return { ...comparison, result: worst(comparison.result, resultInStatus(series).verdict.result) }
}
