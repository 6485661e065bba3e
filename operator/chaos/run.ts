// Decides about a single run, from waiting for its turn to its end. Pure. The runner reports its own progress; the
// operator reports what a runner cannot: that it has not started, or has died.
import { type EndPhase, type ExperimentStatus, endPhases } from '../../api/cluster/status.ts'
import { milliseconds } from '../../api/values/units.ts'
import { runnerPodOptions } from '../build/pod-options.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import { type ChartLimits, checkChartLimits } from '../limits.ts'
import { withRunnerPlace } from '../refused-place.ts'
import { type ApiResource, type Job, type KubeObject, resources } from '../runtime/resource.ts'
import { checkStored } from '../testnet/stored-testnet.ts'
import type { Notice } from '../testnet/world.ts'
import { GONE_WITHIN_MS, LAST_WORD_MS } from './deadlines.ts'
import { type RunnerConfig, runnerObjects } from './runner-objects.ts'
import { diedAtWork, whyEnded, whyNotStarted } from './runner-pods.ts'
import type { StoredExperiment, ValidExperiment } from './stored-experiment.ts'
import { planOf, standingOfAll, type TestnetStanding, unlinkedName, whyNot } from './validate.ts'
import type { ChaosWorld, Removal } from './world.ts'

/** A run is reconciled at this interval while the decision depends on the clock. */
const REQUEUE_MS = 2_000
/**
 * How long the Job of a finished run is kept. Without a record, the log of its pod may be all that explains the run.
 */
const JOB_KEPT_MS = { withRecord: 60_000, without: 3_600_000 }
/** A run waits at most this long for a testnet that is neither provisioned nor stalled, for example at a quota. */
const PROVISIONED_WITHIN = '1h'

/** The operator's part of the status, without the conditions, which follow from it. */
export type OperatorStatus = Pick<
  ExperimentStatus,
  'phase' | 'reason' | 'message' | 'endedAt' | 'waitingSince' | 'plan' | 'runs' | 'cause' | 'verdict'
>

export interface Decision {
  readonly nextStatus: OperatorStatus
  readonly create: readonly WantedObject[]
  readonly remove: readonly Removal[]
  /** Events to record in addition to those for the change of the status. */
  readonly notices?: readonly Notice[] | undefined
  readonly requeueAfterMs?: number | undefined
}

export interface RunContext {
  readonly world: ChaosWorld
  readonly runner: RunnerConfig
  readonly limits: ChartLimits
  /** Why the run cannot start now, or undefined if it can. With `refuse`, it ends instead of waiting. */
  readonly busy: { readonly message: string; readonly refuse: boolean } | undefined
  /** Whether the series of this run was aborted. */
  readonly aborted: boolean
  /** Milliseconds since the epoch. */
  readonly now: number
}

/** Returns whether the experiment has reached a final phase. */
export const isOver = ({ status }: { readonly status?: ExperimentStatus | undefined }): boolean =>
  endPhases.some(phase => phase === status?.phase)

/** Returns whether the experiment has been started and is not over. */
export const isRunning = (experiment: { readonly status?: ExperimentStatus | undefined }): boolean =>
  experiment.status?.plan !== undefined && !isOver(experiment)

/** Returns the operator's part of the stored status. */
export const storedStatus = ({ status = {} }: { readonly status?: ExperimentStatus | undefined }): OperatorStatus => {
  const { phase, reason, message, endedAt, waitingSince, plan, runs, cause, verdict } = status
  return { phase, reason, message, endedAt, waitingSince, plan, runs, cause, verdict }
}

/** Returns the status of an experiment that ends at `now`, in milliseconds since the epoch. */
export const ended = (
  before: OperatorStatus,
  phase: EndPhase,
  reason: string,
  message: string,
  now: number,
): OperatorStatus => ({
  ...before,
  phase,
  reason,
  message,
  endedAt: new Date(now).toISOString(),
})

/** Returns the status of an experiment that waits for this reason. */
export const pending = (before: OperatorStatus, reason: string, message: string): OperatorStatus => ({
  ...before,
  phase: 'Pending',
  reason,
  message,
})

/** Returns the next status of a single run, and the objects to create and remove for it. */
export function decideRun(experiment: ValidExperiment, context: RunContext): Decision {
  const { now, aborted } = context
  const nextStatus = storedStatus(experiment)
  const job = jobOf(experiment, context.world)
  if (experiment.metadata.deletionTimestamp) return statusOnly(nextStatus)
  if (experiment.spec.abort || aborted) return decideAbort(nextStatus, job, now)
  if (nextStatus.plan) return decideRunning(experiment, nextStatus.plan, job, context)
  const decision = decideWaiting(experiment, context)
  // The run must poll, because a change of another testnet or of its experiments does not reconcile this one.
  return context.world.linked || unlinkedName(experiment, context.world)
    ? { ...decision, requeueAfterMs: REQUEUE_MS }
    : decision
}

/** Returns the end of a run that no runner has finished. Only a runner can write to the store of results. */
const endedWithoutRunner: typeof ended = (before, phase, reason, message, now) =>
  ended(before, phase, reason, `${message}; no report or logs were kept`, now)

/**
 * Decides about an experiment that is over. Its Job is deleted a while after it has ended, or if it does not end by
 * itself.
 */
export function afterwards(experiment: StoredExperiment, world: ChaosWorld, now: number): Decision {
  const nextStatus = storedStatus(experiment)
  const job = jobOf(experiment, world)
  if (!job || job.metadata.deletionTimestamp) return statusOnly(nextStatus)
  const keptMs = endOfJob(job) ? JOB_KEPT_MS[experiment.status?.record ? 'withRecord' : 'without'] : GONE_WITHIN_MS
  const since = now - (Date.parse(nextStatus.endedAt ?? '') || 0)
  return since > keptMs
    ? { ...statusOnly(nextStatus), remove: [removal(resources.jobs, job)] }
    : { ...statusOnly(nextStatus), requeueAfterMs: keptMs - since + 1 }
}

/**
 * Deletes the Job, so that the runner lifts its faults and reports the end. It waits GONE_WITHIN_MS for that report.
 */
function decideAbort(nextStatus: OperatorStatus, job: Job | undefined, now: number): Decision {
  if (!nextStatus.plan) return statusOnly(ended(nextStatus, 'Aborted', 'Aborted', 'aborted before it began', now))
  const end = job && endOfJob(job)
  if (end && now - end.at < LAST_WORD_MS) return { ...statusOnly(nextStatus), requeueAfterMs: LAST_WORD_MS }
  if (!job || end) return statusOnly(endedWithoutRunner(nextStatus, 'Aborted', 'Aborted', 'aborted', now))
  const since = job.metadata.deletionTimestamp
  if (since === undefined)
    return { ...statusOnly(nextStatus), remove: [removal(resources.jobs, job)], requeueAfterMs: REQUEUE_MS }
  if (now - Date.parse(since) < GONE_WITHIN_MS) return { ...statusOnly(nextStatus), requeueAfterMs: REQUEUE_MS }
  const message = 'aborted; the runner did not end in time, so its faults ended when their leases expired'
  return statusOnly(endedWithoutRunner(nextStatus, 'Aborted', 'RunnerLost', message, now))
}

/** Decides about a run that has not started: it is refused, waits for its turn or its testnet, or gets a runner. */
function decideWaiting(experiment: ValidExperiment, { world, runner, limits, busy, now }: RunContext): Decision {
  const before = storedStatus(experiment)
  const standing = standingOfAll(experiment, world)
  if (standing.is === 'stalled')
    return statusOnly(ended(before, 'Inconclusive', 'TestnetStalled', standing.message, now))
  // The run is not refused during a rollout, because the new pods may allow what the present ones do not.
  const awaitsRollout = world.rollout && experiment.spec.testnetVersion !== undefined
  const refusal =
    standing.is === 'absent' || awaitsRollout
      ? undefined
      : whyNot(experiment, standing.testnet, standing.others, { hasAgents: runner.agentPort !== undefined })
  if (refusal) return statusOnly(ended(before, 'Inconclusive', refusal.reason, refusal.message, now))
  if (busy) {
    if (busy.refuse) return statusOnly(ended(before, 'Inconclusive', 'Busy', busy.message, now))
    return statusOnly({ ...pending(before, 'Queued', busy.message), waitingSince: undefined })
  }
  if (standing.is === 'ready' && awaitsRollout) {
    const starting = { ...standing, is: 'starting', message: world.rollout } as const
    return { ...waitForTestnet(experiment, before, starting, now), requeueAfterMs: REQUEUE_MS }
  }
  if (standing.is === 'ready') {
    const plan = planOf(experiment, standing.testnet, now, standing.others)
    const message = 'the runner is starting'
    return {
      ...statusOnly({ ...pending(before, 'RunnerStarting', message), plan }),
      create: runnerObjects({
        experiment,
        plan,
        runner,
        ...allowedRunnerOptions(standing.testnet.spec, runner, limits),
        policySince: world.policySince,
        now,
      }),
      requeueAfterMs: REQUEUE_MS,
    }
  }
  return waitForTestnet(experiment, before, standing, now)
}

const specOf = ({ storedTestnet }: ChaosWorld) => storedTestnet && checkStored(storedTestnet).valid?.spec

/**
 * Returns the runner's options from the Testnet. If the Testnet has been changed to exceed the chart's limits since the
 * run began, the runner gets none of its pod options.
 */
const allowedRunnerOptions = (spec: ReturnType<typeof specOf>, runner: RunnerConfig, limits: ChartLimits) => ({
  pod: runnerPodOptions(spec && checkChartLimits(spec, limits).length === 0 ? spec : undefined, runner.pod),
  images: limits.experimentImages,
  groups: spec?.groups,
})

/** Keeps the run pending while its testnet is not ready, and ends it as inconclusive when the wait is too long. */
function waitForTestnet(
  { spec }: ValidExperiment,
  before: OperatorStatus,
  standing: Exclude<TestnetStanding, { is: 'ready' | 'stalled' }>,
  now: number,
): Decision {
  const waitingSince = before.waitingSince ?? new Date(now).toISOString()
  const began = Date.parse(waitingSince)
  const { within } = spec.steadyState
  // Pulling images and rolling them out says nothing about the chain, so `within` counts only from then on.
  const [from, limit, source] =
    standing.is === 'starting'
      ? [began, PROVISIONED_WITHIN, 'the limit for starting its nodes']
      : [Math.max(began, standing.is === 'waiting' ? standing.since : 0), within, 'steadyState.within']
  const leftMs = from + milliseconds(limit) - now
  const message = standing.message
  if (leftMs <= 0)
    return statusOnly(
      ended(before, 'Inconclusive', 'NoSteadyState', `${message}; gave up after ${limit} (${source})`, now),
    )
  const reason = standing.is === 'absent' ? 'TestnetNotFound' : 'TestnetNotReady'
  return { ...statusOnly({ ...pending(before, reason, message), waitingSince }), requeueAfterMs: leftMs + 1 }
}

/**
 * Decides about a run that has started. It creates a missing Job, replaces a runner that has died, and ends the run as
 * inconclusive if the deadline passes or the Job ends without a verdict.
 */
function decideRunning(
  experiment: ValidExperiment,
  plan: NonNullable<OperatorStatus['plan']>,
  job: Job | undefined,
  { world, runner, limits, now }: RunContext,
): Decision {
  const nextStatus = storedStatus(experiment)
  const endsBy = Date.parse(plan.endsBy)
  const inconclusive = (reason: string, message: string) =>
    endedWithoutRunner(nextStatus, 'Inconclusive', reason, message, now)
  const late = `the run did not end by its deadline, ${plan.endsBy}`
  if (!job) {
    if (now >= endsBy) return statusOnly(inconclusive('DeadlineExceeded', late))
    if (!world.storedTestnet)
      return statusOnly(inconclusive('TestnetGone', `Testnet ${world.testnet} was deleted while the experiment ran`))
    const spec = specOf(world)
    const refused = world.refusals.get(experiment.metadata.uid ?? '')
    return {
      ...statusOnly(
        refused === undefined
          ? nextStatus
          : pending(nextStatus, 'RunnerRefused', withRunnerPlace(refused, spec, runner.pod)),
      ),
      create: runnerObjects({
        experiment,
        plan,
        runner,
        ...allowedRunnerOptions(spec, runner, limits),
        policySince: world.policySince,
        now,
      }),
      requeueAfterMs: REQUEUE_MS,
    }
  }
  // The Job was deleted. Once it is gone, another one is created if there is time, and judges the journal.
  if (job.metadata.deletionTimestamp) return { ...statusOnly(nextStatus), requeueAfterMs: REQUEUE_MS }
  const end = endOfJob(job)
  if (end) {
    if (now - end.at < LAST_WORD_MS) return { ...statusOnly(nextStatus), requeueAfterMs: LAST_WORD_MS }
    const words = whyEnded(job, world.pods)
    const last = words === undefined ? '' : `; its last log line: ${words}`
    if (end.reason === 'DeadlineExceeded') return statusOnly(inconclusive('DeadlineExceeded', `${late}${last}`))
    return statusOnly(
      end.failed
        ? inconclusive('RunnerFailed', `the runner and its replacements died${last}`)
        : inconclusive('RunnerSilent', `the runner ended without a verdict${last}`),
    )
  }
  // A runner that has not reported yet has no faults to lift, and may be unable to start at all. The retries of its Job
  // handle that case.
  if (nextStatus.phase !== 'Pending' && now < endsBy && diedAtWork(job, world.pods, now)) {
    const words = whyEnded(job, world.pods)
    const note = `its runner died and is replaced immediately${words === undefined ? '' : `; its last log line: ${words}`}`
    return {
      ...statusOnly(nextStatus),
      remove: [{ ...removal(resources.jobs, job), atOnce: true }],
      notices: [{ type: 'Warning', reason: 'RunnerReplaced', note }],
      requeueAfterMs: REQUEUE_MS,
    }
  }
  if (now > endsBy + GONE_WITHIN_MS)
    return { ...statusOnly(inconclusive('DeadlineExceeded', late)), remove: [removal(resources.jobs, job)] }
  const leftMs = endsBy + GONE_WITHIN_MS - now + 1
  if (nextStatus.phase !== 'Pending') return { ...statusOnly(nextStatus), requeueAfterMs: leftMs }
  const why = whyNotStarted(job, world.pods, world.warnings)
  const message = why.reason === 'RunnerRefused' ? withRunnerPlace(why.message, specOf(world), runner.pod) : why.message
  return { ...statusOnly(pending(nextStatus, why.reason, message)), requeueAfterMs: REQUEUE_MS }
}

/** Returns a decision that neither creates nor removes an object. */
const statusOnly = (nextStatus: OperatorStatus): Decision => ({ nextStatus, create: [], remove: [] })

export const removal = (resource: ApiResource, { metadata }: KubeObject): Removal => ({
  resource,
  name: metadata.name,
  uid: metadata.uid ?? '',
})

/** Returns the Job that the experiment owns, or undefined if it has none. */
export const jobOf = ({ metadata }: StoredExperiment, { jobs }: ChaosWorld): Job | undefined =>
  jobs.find(job => job.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))

/** Returns when and how the Job ended, or undefined while it runs. */
function endOfJob({ status }: Job): { at: number; failed: boolean; reason: string } | undefined {
  const end = status?.conditions?.find(
    ({ type, status }) => (type === 'Complete' || type === 'Failed') && status === 'True',
  )
  if (!end) return undefined
  return { at: Date.parse(end.lastTransitionTime ?? '') || 0, failed: end.type === 'Failed', reason: end.reason ?? '' }
}
