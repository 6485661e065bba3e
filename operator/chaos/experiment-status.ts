// The operator's part of an experiment's status: its decision and the conditions that follow from it. Pure.

import { type Condition, conditionMessage } from '../../api/cluster/conditions.ts'
import { type ExperimentStatus, experimentConditions } from '../../api/cluster/status.ts'
import { formatTargetCount, readTimetable } from '../../api/cluster/status-texts.ts'
import { type ConditionContent, withConditions } from '../runtime/conditions.ts'
import { digest } from '../runtime/drift.ts'
import { type ObjectProgress, progressCondition, progressConditions } from '../runtime/progress.ts'
import type { Notice } from '../testnet/world.ts'
import { experimentProgress } from './progress.ts'
import { isOver, type OperatorStatus, storedStatus } from './run.ts'
import type { StoredExperiment } from './stored-experiment.ts'

/**
 * Returns the operator's fields of the status, or undefined if they equal the stored ones. `now` is in milliseconds
 * since the epoch.
 */
export function statusOf(
  experiment: StoredExperiment,
  nextStatus: OperatorStatus,
  now: number,
): ExperimentStatus | undefined {
  const { metadata, status = {} } = experiment
  const generation = metadata.generation ?? 0
  const message = nextStatus.message && conditionMessage(nextStatus.message)
  const toStore: OperatorStatus = {
    ...nextStatus,
    plan: keptPlan(nextStatus),
    ...(message !== undefined && { message }),
  }
  const conditions = conditionsOf(status, toStore, experimentProgress(experiment, toStore), generation, now)
  const after: ExperimentStatus = { observedGeneration: generation, conditions, ...withoutUndefined(toStore) }
  const { observedGeneration, conditions: before } = status
  const stored = withoutUndefined(storedStatus(experiment))
  return digest(after) === digest({ observedGeneration, conditions: before, ...stored }) ? undefined : after
}

/**
 * Returns the plan to store. Once the run is over, it drops the copies of the testnets, which would fill screens of
 * `kubectl describe`.
 */
function keptPlan(nextStatus: OperatorStatus): OperatorStatus['plan'] {
  if (!nextStatus.plan || !isOver({ status: nextStatus })) return nextStatus.plan
  const { testnet: _, others, ...rest } = nextStatus.plan
  return { ...rest, ...(others && { others: others.map(({ name, uid }) => ({ name, uid })) }) }
}

const withoutUndefined = (nextStatus: OperatorStatus): OperatorStatus =>
  Object.fromEntries(Object.entries(nextStatus).filter(([, value]) => value !== undefined)) as OperatorStatus

/** Returns the experiment's conditions for `nextStatus`. The stored `status` supplies their transition times. */
function conditionsOf(
  status: ExperimentStatus,
  nextStatus: OperatorStatus,
  progress: ObjectProgress,
  observedGeneration: number,
  now: number,
): Condition[] {
  const over = isOver({ status: nextStatus })
  const reason = nextStatus.reason || nextStatus.phase || 'Pending'
  const message = nextStatus.message ?? ''
  const verdicts: Record<(typeof experimentConditions)[number], ConditionContent> = {
    Accepted:
      nextStatus.plan || (nextStatus.runs && nextStatus.reason !== 'Invalid')
        ? { status: 'True', reason: 'Planned', message: '' }
        : { status: over || nextStatus.reason === 'Invalid' ? 'False' : 'Unknown', reason, message },
    // During a run the message changes with every step, so the condition has only the phase.
    Complete: over
      ? { status: 'True', reason, message }
      : { status: 'False', reason: nextStatus.phase ?? 'Pending', message: '' },
    Passed: over
      ? { status: nextStatus.phase === 'Passed' ? 'True' : 'False', reason, message }
      : { status: 'Unknown', reason: nextStatus.phase ?? 'Pending', message: '' },
    Ready: {
      status: progress.state === 'Done' ? 'True' : 'False',
      reason: progress.reason,
      message: progress.message,
    },
  }
  const contents = experimentConditions.map(type => ({ type, ...verdicts[type] }))
  const conditions = withConditions(status.conditions ?? [], contents, observedGeneration, now)
  const earlier = progressCondition(status.conditions, observedGeneration)
  const since = earlier?.type === progress.state ? Date.parse(earlier.lastTransitionTime) : now
  return [...conditions, ...progressConditions(progress, observedGeneration, since)]
}

/** Returns the Kubernetes events for this change of the status. */
export function noticesOf({ status: before = {} }: StoredExperiment, after: ExperimentStatus | undefined): Notice[] {
  if (!after) return []
  const note = after.message ?? ''
  const conditionIn = (status: ExperimentStatus, type: string) =>
    status.conditions?.find(condition => condition.type === type)
  const complete = conditionIn(after, 'Complete')
  if (complete?.status === 'True' && conditionIn(before, 'Complete')?.status !== 'True') {
    const type = after.phase === 'Passed' || after.phase === 'Aborted' ? 'Normal' : 'Warning'
    return [{ type, reason: after.reason || after.phase || 'Complete', note }]
  }
  if (after.plan && !before.plan) {
    const { endsBy, seed } = after.plan
    const targets = readTimetable(after.plan)
      .map(({ name, targets }) => `fault ${name}${formatTargetCount(targets)}`)
      .join(', ')
    return [
      { type: 'Normal', reason: 'Planned', note: `${targets || 'no faults'}; seed ${seed}; the run ends by ${endsBy}` },
    ]
  }
  if (after.phase === 'Pending' && after.reason !== before.reason && after.reason !== 'RunnerStarting')
    return [{ type: 'Normal', reason: after.reason ?? 'Pending', note }]
  return []
}
