// Plans the writes to the API server for the experiments of a testnet. The *world* is the observed state of the
// cluster. A *series* is an experiment that creates other experiments as its runs. Pure: the same world gives the same
// plan.
import { isSeries } from '../../chaos/experiment/schema.ts'
import type { OperatorConfig } from '../config.ts'
import { chartLimitsSchema } from '../limits.ts'
import { byAge, type Pod } from '../runtime/resource.ts'
import { whyNoCommands } from './command-policy.ts'
import { GONE_WITHIN_MS } from './deadlines.ts'
import { noticesOf, statusOf } from './experiment-status.ts'
import { EXPERIMENT_LABEL } from './names.ts'
import { afterwards, type Decision, decideRun, isOver, isRunning, jobOf, storedStatus } from './run.ts'
import { decideInvalid, decideSeries } from './series.ts'
import { checkStoredExperiment, type StoredExperiment, type ValidExperiment } from './stored-experiment.ts'
import { whyNoMatrix } from './validate.ts'
import type { ChaosPlan, ChaosWorld, ExperimentChanges } from './world.ts'

type Settings = Required<Pick<OperatorConfig, 'runner'>> & Partial<Pick<OperatorConfig, 'limits'>>

const usualLimits = chartLimitsSchema.parse({})

/** Returns the writes for all experiments of the testnet. `now` is in milliseconds since the epoch. */
export function planChaos(world: ChaosWorld, { runner, limits = usualLimits }: Settings, now: number): ChaosPlan {
  const inOrder = [...world.experiments].sort(byAge)
  const seriesByUid = new Map<string, { series: StoredExperiment; runs: StoredExperiment[] }>()
  for (const series of inOrder) seriesByUid.set(series.metadata.uid ?? '', { series, runs: [] })
  const seriesOf = (run: StoredExperiment) =>
    seriesByUid.get(run.metadata.ownerReferences?.find(({ controller }) => controller)?.uid ?? '')
  for (const run of inOrder) seriesOf(run)?.runs.push(run)

  // The holder is the experiment that occupies the testnet: the one that runs, or else the oldest that waits.
  const { linked = [] } = world
  let holder = [...inOrder, ...linked.flatMap(other => other.experiments)].find(isRunning)?.metadata.name
  const leaving = [world, ...linked].map(each => deletedButRunning(each, now)).find(Boolean)
  const plans: ExperimentChanges[] = []
  const times: number[] = []
  for (const experiment of inOrder) {
    const decision = decide(experiment)
    if (decision.requeueAfterMs !== undefined) times.push(decision.requeueAfterMs)
    const status = statusOf(experiment, decision.nextStatus, now)
    plans.push({
      experiment,
      status,
      create: decision.create,
      remove: decision.remove,
      notices: [...(decision.notices ?? []), ...noticesOf(experiment, status)],
    })
  }
  return { experiments: plans, requeueAfterMs: times.length > 0 ? Math.min(...times) : undefined }

  function decide(experiment: StoredExperiment): Decision {
    const { uid = '', name } = experiment.metadata
    // Most experiments are over, and their specs need no check.
    if (isOver(experiment)) return afterwards(experiment, world, now)
    const checked = checkStoredExperiment(experiment)
    if (!checked.valid) return decideUnreadable(experiment, checked.problems, now)
    const { valid } = checked
    const forbidden = whyNoCommands(valid, limits.experimentImages, world.policySince)
    // A runner that already exists may finish. But a status proves nothing about the author, so a forbidden experiment
    // gets no new runner, and a forbidden series no new run.
    if (forbidden && (isSeries(valid) || !jobOf(valid, world)) && !valid.metadata.deletionTimestamp)
      return decideInvalid(valid, 'CommandsForbidden', forbidden, now)
    if (isSeries(valid)) {
      const isNew = valid.spec.variations !== undefined && !valid.status?.runs?.made
      const never = isNew ? whyNoMatrix(valid, world, { hasAgents: runner.agentPort !== undefined }) : undefined
      if (never) return decideInvalid(valid, never.reason, never.message, now)
      return decideSeries(valid, seriesByUid.get(uid)?.runs ?? [], world.refusals.get(uid), now)
    }
    const waits = !valid.metadata.deletionTimestamp
    const aborted = isAborted(seriesOf(valid)?.series)
    const decision = decideRun(valid, { world, runner, limits, now, aborted, busy: waits ? whyBusy(valid) : undefined })
    if (waits && !isOver({ status: decision.nextStatus })) holder ??= name
    return decision
  }

  /** Returns why another experiment keeps this one from starting, and whether this one must end instead of waiting. */
  function whyBusy({ metadata, spec }: ValidExperiment): { message: string; refuse: boolean } | undefined {
    if (holder !== undefined && holder !== metadata.name) {
      const refuse = spec.whenBusy === 'refuse'
      const fix = refuse ? ': create it again when that is over, or write `whenBusy: queue`' : ''
      return {
        refuse,
        message: `${holder} uses testnet ${world.testnet}, and only one experiment can run at a time${fix}`,
      }
    }
    // The runner of a deleted experiment ends soon, so this is a reason to wait and never to refuse.
    return leaving === undefined
      ? undefined
      : { refuse: false, message: `the runner of ${leaving}, which was deleted, is still lifting its faults` }
  }
}

/** Returns the name of a deleted experiment whose runner is still alive, and may still be lifting faults. */
function deletedButRunning({ experiments, jobs, pods }: ChaosWorld, now: number): string | undefined {
  const uids = new Set(experiments.map(({ metadata }) => metadata.uid))
  const known = new Set(
    jobs
      .filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => uids.has(uid)))
      .map(({ metadata }) => metadata.uid),
  )
  const orphan = pods.find(pod => isAlive(pod, now) && !pod.metadata.ownerReferences?.some(({ uid }) => known.has(uid)))
  return orphan && (orphan.metadata.labels?.[EXPERIMENT_LABEL] ?? orphan.metadata.name)
}

/**
 * Returns whether the pod may still run. One that has been terminating for too long is taken to be on a lost machine.
 */
function isAlive({ metadata, status }: Pod, now: number): boolean {
  if (status?.phase === 'Succeeded' || status?.phase === 'Failed') return false
  return metadata.deletionTimestamp === undefined || now - Date.parse(metadata.deletionTimestamp) < GONE_WITHIN_MS
}

/** Decides about an experiment whose spec does not pass this operator's checks. */
function decideUnreadable(experiment: StoredExperiment, problems: readonly string[], now: number): Decision {
  const nextStatus = storedStatus(experiment)
  // An experiment that is already running was valid for the operator that started it, so it may finish.
  if (isOver(experiment) || isRunning(experiment) || experiment.metadata.deletionTimestamp)
    return { nextStatus, create: [], remove: [] }
  const message = `this operator does not understand the spec: ${problems.join('; ')}`
  return decideInvalid(experiment, 'Invalid', message, now)
}

const isAborted = (series: StoredExperiment | undefined): boolean =>
  (series?.spec as { abort?: unknown } | undefined)?.abort === true
