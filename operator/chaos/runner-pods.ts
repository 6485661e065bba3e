// Finds out from a runner's pods why it does not run yet, or why it died. Pure.
import { lastWords } from '../../api/observing/json-log.ts'
import type { Event, Job, Pod } from '../runtime/resource.ts'

const MAX_WORDS_CHARS = 512

const podsOf = ({ metadata }: Job, pods: readonly Pod[]): Pod[] =>
  pods
    .filter(pod => pod.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))
    .sort((a, b) => (bornAt(a) < bornAt(b) ? -1 : 1))

const bornAt = ({ metadata }: Pod): string => metadata.creationTimestamp ?? ''

/** Returns the last log line of the newest pod that has ended, or else its exit code or status message. */
export function whyEnded(job: Job, pods: readonly Pod[]): string | undefined {
  const dead = podsOf(job, pods).findLast(({ status }) => status?.phase === 'Failed' || status?.phase === 'Succeeded')
  const terminated = dead?.status?.containerStatuses?.[0]?.state?.terminated
  const words =
    lastWords(terminated?.message?.trim().split('\n') ?? []) ||
    (terminated && `exit code ${terminated.exitCode}, ${terminated.reason ?? 'no reason given'}`)
  return (words || dead?.status?.message)?.slice(0, MAX_WORDS_CHARS)
}

/** A runner that dies within this time would probably die again, so it is replaced only after its Job's backoff. */
export const PROMPTLY_AFTER_MS = 10_000

/**
 * Returns whether a working runner has died or is being deleted. It must then be replaced immediately, so that its
 * faults do not last for the ten seconds of a Job's backoff. Only the first death in each Job counts, so that a runner
 * that always dies is not replaced forever.
 */
export function diedAtWork(job: Job, pods: readonly Pod[], now: number): boolean {
  const failed = job.status?.failed ?? 0
  const own = podsOf(job, pods)
  const diedAt = Date.parse(own[0]?.status?.containerStatuses?.[0]?.state?.terminated?.finishedAt ?? '') || now
  if (!(diedAt - Date.parse(job.metadata.creationTimestamp ?? '') >= PROMPTLY_AFTER_MS)) return false
  if (failed > 1 || own.length > 1 || failed + own.length === 0) return false
  return own.every(isLeaving)
}

const isLeaving = ({ metadata, status }: Pod): boolean =>
  status?.phase === 'Failed' || (metadata.deletionTimestamp !== undefined && status?.phase !== 'Succeeded')

/** Returns why the runner has not reported yet. `warnings` are the events about Jobs. */
export function whyNotStarted(
  job: Job,
  pods: readonly Pod[],
  warnings: readonly Event[],
): { reason: string; message: string } {
  const pod = podsOf(job, pods).at(-1)
  if (!pod) {
    const warning = warnings.findLast(({ regarding }) => regarding?.name === job.metadata.name)
    return warning?.note
      ? { reason: 'RunnerRefused', message: `the runner's pod cannot be created: ${warning.note}` }
      : { reason: 'RunnerStarting', message: 'the runner is starting' }
  }
  const { status } = pod
  const waiting = status?.containerStatuses?.[0]?.state?.waiting
  if (waiting?.reason && waiting.reason !== 'ContainerCreating' && waiting.reason !== 'PodInitializing')
    return { reason: waiting.reason, message: waiting.message ?? `pod ${pod.metadata.name} waits` }
  const unscheduled = status?.conditions?.find(({ type, status }) => type === 'PodScheduled' && status === 'False')
  if (unscheduled)
    return { reason: 'RunnerUnschedulable', message: unscheduled.message ?? 'no machine can run its pod' }
  if (status?.phase === 'Failed') {
    const words = whyEnded(job, pods)
    return {
      reason: 'RunnerReplaced',
      message: `the runner died and is being replaced${words ? `: ${words}` : ''}`,
    }
  }
  return { reason: 'RunnerStarting', message: 'the runner has started and will report soon' }
}
