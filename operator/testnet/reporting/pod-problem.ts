// The types that describe why a pod is not ready, and what the checks in causes.ts know about it.
import type { PodTrouble } from '../../../api/cluster/pod-supervisor.ts'
import type { PersistentVolumeClaim, Pod } from '../../runtime/resource.ts'

/** The reasons are ordered with the most fundamental first. Of several causes, only the first is reported in full. */
export const causeReasons = [
  'AdmissionRefused',
  'QuotaExceeded',
  'GatewayApiMissing',
  'NodeLost',
  'VolumeNotBound',
  'Unschedulable',
  'ImagePull',
  'CannotStart',
  'OOMKilled',
  'CrashLoop',
  'WrongAdapter',
  'PodEvicted',
  'NotWorking',
  'ProbeFailing',
] as const
export type CauseReason = (typeof causeReasons)[number]

export interface PodProblem {
  readonly reason: CauseReason
  readonly what: string
  readonly fix: string
}

export interface PodView {
  readonly pod: Pod
  /** The claim of its volume, and the newest warning about it. */
  readonly claim: PersistentVolumeClaim | undefined
  readonly claimWarning: string | undefined
  /**
   * Returns the newest warning about the pod, or about one container, with one of these reasons and a matching text.
   */
  readonly warning: (reasons: readonly string[], like?: RegExp, container?: string) => string | undefined
  /** Why the pod's client does not work, according to its last answer. */
  readonly problem: string | undefined
  /** Why the pod is not ready, according to its node supervisor. */
  readonly trouble: PodTrouble | undefined
  /** Whether the last answer says that the Testnet describes the client's API wrongly. */
  readonly hasMistake: boolean
  /** Whether another pod does not run yet. A client may give no answer without its peers. */
  readonly lacksPeers: boolean
  readonly lostMachines: ReadonlyMap<string, string>
  /** Milliseconds since the epoch. */
  readonly now: number
}

/** At most this many characters are quoted from a message of the cluster. */
const MAX_QUOTE = 320

/**
 * Returns the text in one line, without a full stop. A long one loses its middle, because a wrapped error ends with
 * its cause.
 */
export function quote(text: string): string {
  const line = text
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replace(/[.?!]$/, '')
  return line.length <= MAX_QUOTE ? line : `${line.slice(0, MAX_QUOTE / 2 - 1)}…${line.slice(-MAX_QUOTE / 2)}`
}
