// Why a pod is not ready, and what the checks that find out know of it.
import type { PodTrouble } from '../../../api/cluster/pod-supervisor.ts'
import type { PersistentVolumeClaim, Pod } from '../../runtime/resource.ts'

/** The most fundamental first. Of several causes the first one is reported in full. */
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
  /** The newest warning about the pod, or about one container, with one of these reasons and a matching text. */
  readonly warning: (reasons: readonly string[], like?: RegExp, container?: string) => string | undefined
  /** Why its client does not work, by its last answer. */
  readonly problem: string | undefined
  /** Why it is not ready, by its supervisor. */
  readonly trouble: PodTrouble | undefined
  /** Whether the way to read its client has a mistake, by its last answer. */
  readonly hasMistake: boolean
  /** Whether another pod does not run yet. A client may give no answer without its peers. */
  readonly lacksPeers: boolean
  readonly lostMachines: ReadonlyMap<string, string>
  /** Milliseconds since the epoch. */
  readonly now: number
}

/** Characters that are quoted of a text by the cluster. */
const MAX_QUOTE = 320

/** Returns the text in one line, without a full stop. A long one loses its middle, because a wrapped error ends with its cause. */
export function quote(text: string): string {
  const line = text
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replace(/[.?!]$/, '')
  return line.length <= MAX_QUOTE ? line : `${line.slice(0, MAX_QUOTE / 2 - 1)}…${line.slice(-MAX_QUOTE / 2)}`
}
