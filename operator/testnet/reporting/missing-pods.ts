// Finds the pods that the StatefulSet controller could not create, for example because of a quota, and makes it try
// again. That controller backs off for up to 17 minutes, and does not notice that the quota was raised. Any change of
// the StatefulSet makes it retry immediately.
import type { WantedObject } from '../../build/testnet-objects.ts'
import type { Event, StatefulSet } from '../../runtime/resource.ts'
import { eventTime } from '../observing/event-time.ts'
import { isTerminating, madeAt, podsOf } from '../observing/pods.ts'
import type { TestnetWorld } from '../world.ts'

/** This annotation says when the operator last made the controller try again. */
const RETRY_ANNOTATION = 'trellis.dev/retried-at'
const RETRY_EVERY_MS = 15_000
/** The controller has tried and written its warning within this time. */
const ANSWERED_WITHIN_MS = 5_000

export interface MissingPods {
  readonly count: number
  /** The newest warning about their creation. */
  readonly failure: Event
}

/** Returns how many pods could not be created, and why. Returns undefined if no pod is missing for that reason. */
export function missingPods(
  set: StatefulSet,
  { pods, warnings }: Pick<TestnetWorld, 'pods' | 'warnings'>,
): MissingPods | undefined {
  const made = podsOf(set, pods)
  const count = (set.spec?.replicas ?? 0) - made.filter(pod => !isTerminating(pod)).length
  const newest = made.reduce((last, pod) => Math.max(last, madeAt(pod)), 0)
  // Warnings from before the last pod was created are outdated.
  const failure = warnings.findLast(
    event =>
      event.reason === 'FailedCreate' &&
      event.regarding?.kind === 'StatefulSet' &&
      event.regarding.name === set.metadata.name &&
      eventTime(event) >= newest,
  )
  return count > 0 && failure ? { count, failure } : undefined
}

const retriedAt = ({ metadata }: StatefulSet): number => Date.parse(metadata.annotations?.[RETRY_ANNOTATION] ?? '') || 0

/**
 * Returns whether to make the controller try again. A new StatefulSet needs no help, because the backoff is still
 * short. `now` is in milliseconds since the epoch.
 */
export const isRetryDue = (set: StatefulSet, world: Pick<TestnetWorld, 'pods' | 'warnings'>, now: number): boolean =>
  Math.abs(now - Math.max(retriedAt(set), madeAt(set))) >= RETRY_EVERY_MS && missingPods(set, world) !== undefined

/**
 * Returns the object with a new annotation, which makes the controller try again. The annotation does not count as a
 * difference from the wanted object.
 */
export const withRetryAnnotation = ({ resource, object }: WantedObject, now: number): WantedObject => {
  const annotations = { ...object.metadata.annotations, [RETRY_ANNOTATION]: new Date(now).toISOString() }
  return { resource, object: { ...object, metadata: { ...object.metadata, annotations } } }
}

/**
 * Returns the text of the warning. Kubernetes limits the number of warnings, so the amounts of a quota are left out if
 * the last retry has caused no new one.
 */
export function failureText(set: StatefulSet, { failure }: MissingPods, now: number): string {
  const isOutdated =
    retriedAt(set) - eventTime(failure) > ANSWERED_WITHIN_MS && now - retriedAt(set) > ANSWERED_WITHIN_MS
  return isOutdated ? (failure.note ?? '').replace(/, used: .*/s, '') : (failure.note ?? '')
}
