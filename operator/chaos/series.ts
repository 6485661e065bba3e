// Decides about a *series*, which is an experiment with a schedule, repeats or a matrix. A series creates one
// experiment for each run, counts their results, and deletes the oldest. Pure.

import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { lastTime, nextTime } from '../../api/experiment/cron.ts'
import { assignmentsText, countCombinations } from '../../api/experiment/vary.ts'
import { runsOf } from '../../chaos/experiment/document.ts'
import { runName, runNumber } from '../../chaos/experiment/schema.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import { digest } from '../runtime/drift.ts'
import { controlledBy } from '../runtime/owner.ts'
import { SERIES_LABEL, VALUES_ANNOTATION } from './names.ts'
import { type Decision, ended, isOver, type OperatorStatus, pending, removal, storedStatus } from './run.ts'
import { documentOf, experiments, type StoredExperiment, type ValidExperiment } from './stored-experiment.ts'

type Runs = NonNullable<ExperimentStatus['runs']>

const noRuns: Runs = { made: 0, passed: 0, failed: 0, inconclusive: 0, aborted: 0, counted: [] }
const countOf = { Passed: 'passed', Failed: 'failed', Inconclusive: 'inconclusive', Aborted: 'aborted' } as const
const MAX_SEED_CHARS = 128
const SUSPENDED = 'no run starts while `spec.suspend` is true'

/**
 * Returns the next status of the series, and the runs to create and remove. `runs` are the experiments that it owns,
 * and `refused` says why the last one could not be created.
 */
export function decideSeries(
  series: ValidExperiment,
  runs: readonly StoredExperiment[],
  refused: string | undefined,
  now: number,
): Decision {
  const nextStatus = storedStatus(series)
  const quiet = { create: [], remove: [] }
  if (isOver(series) || series.metadata.deletionTimestamp) return { nextStatus, ...quiet }
  const { spec } = series
  const combinations = countCombinations(spec.variations)
  const keep = Math.max(spec.keep, combinations)
  const newestFirst = [...runs].sort((a, b) => numberOf(series, b) - numberOf(series, a))
  const active = newestFirst.find(run => !isOver(run))
  const counts = { ...counted(nextStatus.runs ?? noRuns, series, newestFirst), schedule: scheduleOf(series, now) }
  const settled: OperatorStatus = { ...nextStatus, runs: counts }
  // A run may be deleted only when the stored status has counted it.
  const old = newestFirst.filter(run => isOver(run) && nextStatus.runs?.counted.includes(run.metadata.name)).slice(keep)
  const remove = old.filter(({ metadata }) => !metadata.deletionTimestamp).map(run => removal(experiments, run))
  if (spec.abort) {
    return active
      ? { nextStatus: { ...settled, message: `waiting for ${active.metadata.name} to be aborted` }, create: [], remove }
      : { nextStatus: ended(settled, 'Aborted', 'Aborted', summary(counts), now), create: [], remove }
  }
  const rounds = spec.repeat ?? (spec.schedule ? Number.POSITIVE_INFINITY : 1)
  const total = rounds * combinations
  const isLast = counts.made >= total
  // The series ends only after its oldest runs are deleted, because afterwards it is no longer reconciled.
  const isPruned = newestFirst.filter(isOver).length <= keep
  if (isLast && !active && isPruned) return { nextStatus: finalStatus(settled, counts, now), create: [], remove }
  const due = dueOf(series, counts, newestFirst[0], now)
  const next = counts.schedule && !isLast ? nextTime(counts.schedule.cron, counts.schedule.timeZone, now) : undefined
  const requeueAfterMs = next === undefined ? undefined : next - now + 1
  // A scheduled time during a run is skipped or queued, as `whenBusy` says.
  const skip = due !== undefined && active !== undefined && spec.whenBusy === 'refuse'
  const make = due !== undefined && !active && !isLast
  const progressed: Runs = {
    ...counts,
    ...(skip && { lastTime: isoTime(due) }),
    nextTime: next === undefined ? undefined : isoTime(next),
  }
  const progress = { ...settled, runs: progressed }
  if (active) {
    const { phase: own = 'Pending' } = active.status ?? {}
    const phase = own === 'Pending' ? 'Running' : own
    const which = `run ${counts.made}${Number.isFinite(total) ? ` of ${total}` : ''} (${active.metadata.name})`
    const before = counts.made > 1 ? `; before it, ${summary({ ...counts, made: counts.made - 1 })}` : ''
    const message = `${which} is under way${spec.suspend ? `; ${SUSPENDED}` : ''}${before}`
    return { nextStatus: { ...progress, phase, reason: 'RunUnderWay', message }, create: [], remove, requeueAfterMs }
  }
  if (make) {
    const run = runOf(series, counts.made + 1)
    const starting = {
      phase: 'Running',
      reason: 'RunUnderWay',
      message: `${run.object.metadata.name} is starting`,
    } as const
    return {
      // The run is counted only when it exists, so that it is created even if the operator dies now.
      nextStatus: refused === undefined ? { ...settled, ...starting } : pending(settled, 'RunRefused', refused),
      create: [run],
      remove,
      requeueAfterMs,
    }
  }
  if (spec.suspend)
    return { nextStatus: pending(progress, 'Suspended', `${SUSPENDED}; ${summary(counts)}`), create: [], remove }
  const when = next === undefined ? '' : `next run at ${isoTime(next)}; `
  return { nextStatus: pending(progress, 'Scheduled', `${when}${summary(counts)}`), create: [], remove, requeueAfterMs }
}

/**
 * Decides about an experiment that cannot run as it is written. A schedule waits for a correction, so that a typing
 * error does not end it. Any other experiment ends.
 */
export function decideInvalid(experiment: StoredExperiment, reason: string, message: string, now: number): Decision {
  const before = storedStatus(experiment)
  const { schedule, abort } = (experiment.spec ?? {}) as { schedule?: unknown; abort?: unknown }
  const runs = before.runs && { ...before.runs, schedule: undefined, nextTime: undefined }
  const nextStatus =
    schedule && !abort
      ? pending({ ...before, runs }, 'Invalid', `${message}; no run starts until that is corrected`)
      : ended(before, 'Inconclusive', reason, message, now)
  return { nextStatus, create: [], remove: [] }
}

/**
 * Returns the schedule in force. A changed or resumed schedule counts from now, so that it starts no run for a time in
 * the past.
 */
function scheduleOf({ metadata, spec, status }: ValidExperiment, now: number): Runs['schedule'] {
  if (!spec.schedule || spec.suspend) return undefined
  const { cron, timeZone } = spec.schedule
  const before = status?.runs?.schedule
  if (before?.cron === cron && before.timeZone === timeZone) return before
  const created = metadata.generation === 1 ? Date.parse(metadata.creationTimestamp ?? '') : Number.NaN
  return { cron, timeZone, since: isoTime(created || now) }
}

/** Returns the counts, including the runs that have ended since `before` was stored. */
function counted(before: Runs, series: StoredExperiment, newestFirst: readonly StoredExperiment[]): Runs {
  const over = newestFirst.filter(isOver)
  const counts = { ...before }
  for (const { metadata, status } of over)
    if (!before.counted.includes(metadata.name))
      counts[countOf[required(status, 'the status of run', metadata.name).phase as keyof typeof countOf]]++
  const newest = newestFirst[0]
  const lastMade = Date.parse(newest?.metadata.creationTimestamp ?? '')
  const since = Math.max(Date.parse(before.lastTime ?? '') || 0, lastMade || 0)
  return {
    ...counts,
    made: Math.max(before.made, newest ? numberOf(series, newest) : 0),
    counted: over.map(({ metadata }) => metadata.name).slice(0, 101),
    ...(since > 0 && { lastTime: isoTime(since) }),
  }
}

/** Returns the scheduled time that is due, or undefined if none is. If several were missed, it returns the last one. */
function dueOf(
  { spec }: ValidExperiment,
  { schedule, lastTime: last }: Runs,
  newest: StoredExperiment | undefined,
  now: number,
): number | undefined {
  if (!spec.schedule) return newest === undefined || isOver(newest) ? now : undefined
  if (!schedule) return undefined
  const since = Math.max(Date.parse(last ?? '') || 0, Date.parse(schedule.since) || now)
  return lastTime(schedule.cron, schedule.timeZone, since, now)
}

/** Returns the experiment for the run with this number, counted from 1. The combinations of a matrix take turns. */
function runOf(series: ValidExperiment, number: number): WantedObject {
  const { apiVersion, kind } = experiments
  const { name, namespace = '' } = series.metadata
  const runs = runsOf(documentOf(series))
  const { assignments, experiment } = required(runs[(number - 1) % runs.length], 'the combination of run', number)
  const { schedule: _schedule, suspend: _suspend, repeat: _repeat, keep: _keep, ...spec } = experiment.spec
  const seed = spec.seed ?? name
  // Repeated runs get different seeds; the combinations of one round share a seed.
  const isOnce = series.spec.schedule === undefined && series.spec.repeat === undefined
  const object = {
    apiVersion,
    kind,
    metadata: {
      name: runName(name, number),
      namespace,
      labels: { [SERIES_LABEL]: name },
      ...(assignments.length > 0 && { annotations: { [VALUES_ANNOTATION]: assignmentsText(assignments) } }),
      ownerReferences: [controlledBy({ ...series, apiVersion, kind })],
    },
    spec: { ...spec, seed: isOnce ? seed : seedOf(seed, Math.ceil(number / runs.length)) },
  }
  return { resource: experiments, object }
}

/** Returns the seed of one round of the series. A seed that would become too long is replaced by its digest. */
function seedOf(seed: string, number: number): string {
  const text = `${seed}/${number}`
  return text.length <= MAX_SEED_CHARS ? text : `${digest(seed)}/${number}`
}

const numberOf = ({ metadata: series }: StoredExperiment, { metadata: run }: StoredExperiment): number =>
  runNumber(series.name, run.name)

/** Returns the status of a series that has ended. It fails if any run failed, and passes only if all runs passed. */
function finalStatus(nextStatus: OperatorStatus, counts: Runs, now: number): OperatorStatus {
  if (counts.failed > 0) return ended(nextStatus, 'Failed', 'RunsFailed', summary(counts), now)
  return counts.passed === counts.made
    ? ended(nextStatus, 'Passed', 'AllPassed', summary(counts), now)
    : ended(nextStatus, 'Inconclusive', 'NotAllPassed', summary(counts), now)
}

function summary({ made, passed, failed, inconclusive, aborted }: Runs): string {
  if (made === 0) return 'no runs'
  const others = Object.entries({ failed, inconclusive, aborted }).filter(([, count]) => count > 0)
  return [`${passed} of ${plural(made, 'run')} passed`, ...others.map(([how, count]) => `${count} ${how}`)].join(', ')
}

const isoTime = (at: number): string => new Date(at).toISOString()
