// Decides about a single run, from waiting for its turn to its end. Pure. The runner reports its own progress; the operator
// reports what a runner cannot: that it has not started, or has died.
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

/** Reconciliation interval while the decision depends on the clock. */
const REQUEUE_MS = 2_000
/** How long the Job of a finished run is kept. Without a record, the log of its pod may be all that explains the run. */
const JOB_KEPT_MS = { withRecord: 60_000, without: 3_600_000 }
/** Longest wait for a testnet that is neither provisioned nor stalled, for example because of a quota. */
const PROVISIONED_WITHIN = '1h'

/** The operator's part of the status, without the conditions, which follow from it. */
export type OperatorStatus = Pick<
  ExperimentStatus,
  'phase' | 'reason' | 'message' | 'endedAt' | 'waitingSince' | 'plan' | 'runs' | 'cause' | 'verdict'
>

export interface Decision {
  readonly said: OperatorStatus
  readonly create: readonly WantedObject[]
  readonly remove: readonly Removal[]
  /** Events beside those for changes of the status. */
  readonly notices?: readonly Notice[] | undefined
  readonly requeueAfterMs?: number | undefined
}

export interface RunContext {
  readonly world: ChaosWorld
  readonly runner: RunnerConfig
  readonly limits: ChartLimits
  /** Why it cannot start; undefined when it can. `refuse`: it ends instead of waiting. */
  readonly busy: { readonly message: string; readonly refuse: boolean } | undefined
  /** Its series was aborted. */
  readonly aborted: boolean
  /** Milliseconds since the epoch. */
  readonly now: number
}

export const isOver = ({ status }: { readonly status?: ExperimentStatus | undefined }): boolean =>
  endPhases.some(phase => phase === status?.phase)

/** It was started, and is not over. */
export const isRunning = (experiment: { readonly status?: ExperimentStatus | undefined }): boolean =>
  experiment.status?.plan !== undefined && !isOver(experiment)

/** The operator's part of the stored status. */
export const storedStatus = ({ status = {} }: { readonly status?: ExperimentStatus | undefined }): OperatorStatus => {
  const { phase, reason, message, endedAt, waitingSince, plan, runs, cause, verdict } = status
  return { phase, reason, message, endedAt, waitingSince, plan, runs, cause, verdict }
}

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

export const pending = (before: OperatorStatus, reason: string, message: string): OperatorStatus => ({
  ...before,
  phase: 'Pending',
  reason,
  message,
})

export function decideRun(experiment: ValidExperiment, context: RunContext): Decision {
  const { now, aborted } = context
  const said = storedStatus(experiment)
  const job = jobOf(experiment, context.world)
  if (experiment.metadata.deletionTimestamp) return nothing(said)
  if (experiment.spec.abort || aborted) return decideAbort(said, job, now)
  if (said.plan) return decideRunning(experiment, said.plan, job, context)
  const decision = decideWaiting(experiment, context)
  // A change of another testnet, or of its experiments, does not reconcile this one.
  return context.world.linked || unlinkedName(experiment, context.world)
    ? { ...decision, requeueAfterMs: REQUEUE_MS }
    : decision
}

/** Returns the end of a run that no runner has finished. Only a runner can write to the store of results. */
const endedWithoutRunner: typeof ended = (before, phase, reason, message, now) =>
  ended(before, phase, reason, `${message}; no report or logs were kept`, now)

/** Deletes the runner of an experiment that is over: a while after its end, or when it does not end by itself. */
export function afterwards(experiment: StoredExperiment, world: ChaosWorld, now: number): Decision {
  const said = storedStatus(experiment)
  const job = jobOf(experiment, world)
  if (!job || job.metadata.deletionTimestamp) return nothing(said)
  const keptMs = endOfJob(job) ? JOB_KEPT_MS[experiment.status?.record ? 'withRecord' : 'without'] : GONE_WITHIN_MS
  const since = now - (Date.parse(said.endedAt ?? '') || 0)
  return since > keptMs
    ? { ...nothing(said), remove: [removal(resources.jobs, job)] }
    : { ...nothing(said), requeueAfterMs: keptMs - since + 1 }
}

/** Deletes the Job, so that the runner lifts its faults and reports the end. Waits for that until GONE_WITHIN_MS. */
function decideAbort(said: OperatorStatus, job: Job | undefined, now: number): Decision {
  if (!said.plan) return nothing(ended(said, 'Aborted', 'Aborted', 'aborted before it began', now))
  const end = job && endOfJob(job)
  if (end && now - end.at < LAST_WORD_MS) return { ...nothing(said), requeueAfterMs: LAST_WORD_MS }
  if (!job || end) return nothing(endedWithoutRunner(said, 'Aborted', 'Aborted', 'aborted', now))
  const since = job.metadata.deletionTimestamp
  if (since === undefined)
    return { ...nothing(said), remove: [removal(resources.jobs, job)], requeueAfterMs: REQUEUE_MS }
  if (now - Date.parse(since) < GONE_WITHIN_MS) return { ...nothing(said), requeueAfterMs: REQUEUE_MS }
  const message = 'aborted; the runner did not end in time, so its faults ended when their leases expired'
  return nothing(endedWithoutRunner(said, 'Aborted', 'RunnerLost', message, now))
}

function decideWaiting(experiment: ValidExperiment, { world, runner, limits, busy, now }: RunContext): Decision {
  const before = storedStatus(experiment)
  const standing = standingOfAll(experiment, world)
  if (standing.is === 'stalled') return nothing(ended(before, 'Inconclusive', 'TestnetStalled', standing.message, now))
  // The pods of the awaited release may allow what the present ones do not.
  const awaitsRollout = world.rollout && experiment.spec.testnetVersion !== undefined
  const never =
    standing.is === 'absent' || awaitsRollout
      ? undefined
      : whyNot(experiment, standing.testnet, standing.others, { hasAgents: runner.agentPort !== undefined })
  if (never) return nothing(ended(before, 'Inconclusive', never.reason, never.message, now))
  if (busy) {
    if (busy.refuse) return nothing(ended(before, 'Inconclusive', 'Busy', busy.message, now))
    return nothing({ ...pending(before, 'Queued', busy.message), waitingSince: undefined })
  }
  if (standing.is === 'ready' && awaitsRollout) {
    const starting = { ...standing, is: 'starting', message: world.rollout } as const
    return { ...waitForTestnet(experiment, before, starting, now), requeueAfterMs: REQUEUE_MS }
  }
  if (standing.is === 'ready') {
    const plan = planOf(experiment, standing.testnet, now, standing.others)
    const message = 'the runner is starting'
    return {
      ...nothing({ ...pending(before, 'RunnerStarting', message), plan }),
      create: runnerObjects({
        experiment,
        plan,
        runner,
        ...allowedOf(standing.testnet.spec, runner, limits),
        policySince: world.policySince,
        now,
      }),
      requeueAfterMs: REQUEUE_MS,
    }
  }
  return waitForTestnet(experiment, before, standing, now)
}

const specOf = ({ storedTestnet }: ChaosWorld) => storedTestnet && checkStored(storedTestnet).valid?.spec

/** A Testnet may have left its limits since the run began. The runner then gets none of its options. */
const allowedOf = (spec: ReturnType<typeof specOf>, runner: RunnerConfig, limits: ChartLimits) => ({
  pod: runnerPodOptions(spec && checkChartLimits(spec, limits).length === 0 ? spec : undefined, runner.pod),
  images: limits.experimentImages,
  groups: spec?.groups,
})

function waitForTestnet(
  { spec }: ValidExperiment,
  before: OperatorStatus,
  standing: Exclude<TestnetStanding, { is: 'ready' | 'stalled' }>,
  now: number,
): Decision {
  const waitingSince = before.waitingSince ?? new Date(now).toISOString()
  const began = Date.parse(waitingSince)
  const { within } = spec.steadyState
  // Pulling images and rolling them out says nothing about the chain, so `within` counts from the end of that.
  const [from, limit, source] =
    standing.is === 'starting'
      ? [began, PROVISIONED_WITHIN, 'the limit for starting its nodes']
      : [Math.max(began, standing.is === 'waiting' ? standing.since : 0), within, 'steadyState.within']
  const leftMs = from + milliseconds(limit) - now
  const message = standing.message
  if (leftMs <= 0)
    return nothing(
      ended(before, 'Inconclusive', 'NoSteadyState', `${message}; gave up after ${limit} (${source})`, now),
    )
  const reason = standing.is === 'absent' ? 'TestnetNotFound' : 'TestnetNotReady'
  return { ...nothing({ ...pending(before, reason, message), waitingSince }), requeueAfterMs: leftMs + 1 }
}

function decideRunning(
  experiment: ValidExperiment,
  plan: NonNullable<OperatorStatus['plan']>,
  job: Job | undefined,
  { world, runner, limits, now }: RunContext,
): Decision {
  const said = storedStatus(experiment)
  const endsBy = Date.parse(plan.endsBy)
  const inconclusive = (reason: string, message: string) =>
    endedWithoutRunner(said, 'Inconclusive', reason, message, now)
  const late = `the run did not end by its deadline, ${plan.endsBy}`
  if (!job) {
    if (now >= endsBy) return nothing(inconclusive('DeadlineExceeded', late))
    if (!world.storedTestnet)
      return nothing(inconclusive('TestnetGone', `Testnet ${world.testnet} was deleted while the experiment ran`))
    const spec = specOf(world)
    const refused = world.refusals.get(experiment.metadata.uid ?? '')
    return {
      ...nothing(
        refused === undefined ? said : pending(said, 'RunnerRefused', withRunnerPlace(refused, spec, runner.pod)),
      ),
      create: runnerObjects({
        experiment,
        plan,
        runner,
        ...allowedOf(spec, runner, limits),
        policySince: world.policySince,
        now,
      }),
      requeueAfterMs: REQUEUE_MS,
    }
  }
  // The Job was deleted. Once it is gone, another one is created if there is time, and judges the journal.
  if (job.metadata.deletionTimestamp) return { ...nothing(said), requeueAfterMs: REQUEUE_MS }
  const end = endOfJob(job)
  if (end) {
    if (now - end.at < LAST_WORD_MS) return { ...nothing(said), requeueAfterMs: LAST_WORD_MS }
    const words = whyEnded(job, world.pods)
    const last = words === undefined ? '' : `; its last log line: ${words}`
    if (end.reason === 'DeadlineExceeded') return nothing(inconclusive('DeadlineExceeded', `${late}${last}`))
    return nothing(
      end.failed
        ? inconclusive('RunnerFailed', `the runner and its replacements died${last}`)
        : inconclusive('RunnerSilent', `the runner ended without a verdict${last}`),
    )
  }
  // Until a runner has reported there are no faults to lift. It may be unable to start, which only its Job's retries find out.
  if (said.phase !== 'Pending' && now < endsBy && diedAtWork(job, world.pods, now)) {
    const words = whyEnded(job, world.pods)
    const note = `its runner died and is replaced immediately${words === undefined ? '' : `; its last log line: ${words}`}`
    return {
      ...nothing(said),
      remove: [{ ...removal(resources.jobs, job), atOnce: true }],
      notices: [{ type: 'Warning', reason: 'RunnerReplaced', note }],
      requeueAfterMs: REQUEUE_MS,
    }
  }
  if (now > endsBy + GONE_WITHIN_MS)
    return { ...nothing(inconclusive('DeadlineExceeded', late)), remove: [removal(resources.jobs, job)] }
  const leftMs = endsBy + GONE_WITHIN_MS - now + 1
  if (said.phase !== 'Pending') return { ...nothing(said), requeueAfterMs: leftMs }
  const why = whyNotStarted(job, world.pods, world.warnings)
  const message = why.reason === 'RunnerRefused' ? withRunnerPlace(why.message, specOf(world), runner.pod) : why.message
  return { ...nothing(pending(said, why.reason, message)), requeueAfterMs: REQUEUE_MS }
}

const nothing = (said: OperatorStatus): Decision => ({ said, create: [], remove: [] })

export const removal = (resource: ApiResource, { metadata }: KubeObject): Removal => ({
  resource,
  name: metadata.name,
  uid: metadata.uid ?? '',
})

export const jobOf = ({ metadata }: StoredExperiment, { jobs }: ChaosWorld): Job | undefined =>
  jobs.find(job => job.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))

/** When and how it ended; undefined while it runs. */
function endOfJob({ status }: Job): { at: number; failed: boolean; reason: string } | undefined {
  const end = status?.conditions?.find(
    ({ type, status }) => (type === 'Complete' || type === 'Failed') && status === 'True',
  )
  if (!end) return undefined
  return { at: Date.parse(end.lastTransitionTime ?? '') || 0, failed: end.type === 'Failed', reason: end.reason ?? '' }
}
