// metav1 conditions. Pure: the time is an argument.

type ConditionStatus = 'True' | 'False' | 'Unknown'

export interface ObjectCondition {
  readonly type: string
  readonly status: ConditionStatus
  /** CamelCase, for machines. */
  readonly reason: string
  /** A text for people. */
  readonly message: string
  readonly observedGeneration: number
  /** RFC 3339; when `status` last changed. */
  readonly lastTransitionTime: string
}

/** Limits of metav1.Condition. */
const MAX_REASON = 1_024
export const MAX_MESSAGE = 32_768
const REASON = /^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/

export type NewCondition = Omit<ObjectCondition, 'lastTransitionTime'>

/** Returns the time as a condition stores it: RFC 3339, in whole seconds. */
export const transitionTime = (time: Date): string => `${time.toISOString().slice(0, 19)}Z`

/** The conditions with `next` set. Its transition time changes only with its status, and the order stays. */
export function setCondition(conditions: readonly ObjectCondition[], next: NewCondition, now: Date): ObjectCondition[] {
  if (!REASON.test(next.reason) || next.reason.length > MAX_REASON)
    throw new Error(`condition ${next.type}: ${JSON.stringify(next.reason)} is not a valid reason`)
  const before = conditions.find(({ type }) => type === next.type)
  const condition: ObjectCondition = {
    type: next.type,
    status: next.status,
    reason: next.reason,
    message: next.message.slice(0, MAX_MESSAGE).toWellFormed(),
    observedGeneration: next.observedGeneration,
    lastTransitionTime: before?.status === next.status ? before.lastTransitionTime : transitionTime(now),
  }
  return before ? conditions.map(other => (other.type === next.type ? condition : other)) : [...conditions, condition]
}
