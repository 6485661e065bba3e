// Builds the conditions in the status of a Kubernetes object (metav1.Condition). Pure: the time is an argument.
import { type Condition, conditionMessage } from '../../api/cluster/conditions.ts'

export type ConditionContent = Pick<Condition, 'status' | 'reason' | 'message'>

/** metav1.Condition limits the length and the form of a reason. */
const MAX_REASON = 1_024
const REASON = /^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/

/** Returns the time as a condition stores it: RFC 3339, in whole seconds. */
export const transitionTime = (time: number): string => `${new Date(time).toISOString().slice(0, 19)}Z`

/**
 * Returns the conditions with this content. A transition time changes only with the status. `now` is in milliseconds
 * since the epoch.
 */
export function withConditions(
  previous: readonly Condition[],
  contents: readonly (ConditionContent & { readonly type: string })[],
  observedGeneration: number,
  now: number,
): Condition[] {
  return contents.map(({ type, status, reason, message }) => {
    if (!REASON.test(reason) || reason.length > MAX_REASON)
      throw new Error(`condition ${type}: ${JSON.stringify(reason)} is not a valid reason`)
    const before = previous.find(condition => condition.type === type)
    const lastTransitionTime = before?.status === status ? before.lastTransitionTime : transitionTime(now)
    return { type, status, reason, message: conditionMessage(message), observedGeneration, lastTransitionTime }
  })
}
