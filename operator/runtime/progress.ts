// Builds the conditions `Reconciling` and `Stalled`, from which Helm, Flux and other users of the kstatus library learn
// whether an object is done (docs/guides/kubernetes/gitops.md). Pure.

import { type Condition, conditionMessage, isProgressCondition } from '../../api/cluster/conditions.ts'
import { transitionTime } from './conditions.ts'

export interface ObjectProgress {
  /** `Stalled` means that the object will not be done unless somebody acts. */
  readonly state: 'Done' | 'Reconciling' | 'Stalled'
  readonly reason: string
  readonly message: string
}

/**
 * Returns the condition `Reconciling` or `Stalled`, or none for an object that is done. `since` is when the object
 * entered that state, in milliseconds since the epoch.
 */
export function progressConditions(
  { state, reason, message }: ObjectProgress,
  observedGeneration: number,
  since: number,
): Condition[] {
  if (state === 'Done') return []
  return [
    {
      type: state,
      status: 'True',
      reason,
      message: conditionMessage(message),
      observedGeneration,
      lastTransitionTime: transitionTime(since),
    },
  ]
}

/** Returns the condition `Reconciling` or `Stalled` if it describes this generation. */
export const progressCondition = (conditions: readonly Condition[] = [], generation = 0): Condition | undefined =>
  conditions.find(each => isProgressCondition(each) && each.status === 'True' && each.observedGeneration === generation)
