// Decides whether a Testnet is done, in progress or stalled, for deployment tools such as Helm and Flux. They fail a
// release as soon as it is reported as stalled, whereas a stall that goes unreported only costs them their timeout. So
// a problem counts as a stall only if it needs a person and has outlasted Kubernetes' own retries. Pure.

import type { Condition } from '../../../api/cluster/conditions.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { type ObjectProgress, progressCondition, progressConditions } from '../../runtime/progress.ts'
import { EXPERIMENT_RUNNING } from '../planning/locked-specs.ts'
import type { StoredTestnet } from '../world.ts'
import type { Cause } from './causes.ts'

/**
 * How long a problem may last until the testnet is stalled. Those that are not listed never stall it: quotas are freed,
 * machines and volumes are added, and clients take their time to start, to catch up (`NotWorking`) and to finalize.
 */
const patienceMs: Readonly<Record<string, number>> = {
  Invalid: 0,
  TooLarge: 0,
  // The objects of a deleted Testnet of the same name are gone after this time.
  NameTaken: 30_000,
  // Refused objects are retried within 20 s, and a webhook or a service account may be just about to appear.
  AdmissionRefused: 30_000,
  GatewayApiMissing: 30_000,
  NotOptedIn: 30_000,
  TestnetMissing: 30_000,
  WrongSelection: 30_000,
  // The kubelet has tried three times by then. A pull that is merely slow does not have this reason.
  ImagePull: 60_000,
  // The kubelet has tried four times by then.
  CannotStart: 120_000,
  OOMKilled: 120_000,
  CrashLoop: 120_000,
  WrongAdapter: 120_000,
  HeadsDiffer: 120_000,
  // The same release may still be starting the selected pods.
  PodsMissing: 300_000,
  Unreadable: 300_000,
}
/** A fork ends only with further blocks, so a slow chain gets at least so many block intervals. */
const FORK_BLOCKS = 20

export interface ProgressInput {
  /** The testnet, with the status that was last written. */
  readonly testnet: StoredTestnet
  /** The conditions that `testnetConditions` names, as they are now. */
  readonly conditions: readonly Condition[]
  readonly causes?: readonly Cause[]
  /** The name of the experiment that runs on the testnet. */
  readonly experiment?: string | undefined
  /** The number of its pods, including those that are terminating. */
  readonly pods?: number
  readonly readyNodes?: number
  readonly blockIntervalMs?: number
}

/** Returns the conditions with `Reconciling` or `Stalled` while one applies. `now`: milliseconds since the epoch. */
export function withProgress(facts: ProgressInput, now: number): Condition[] {
  const { since, ...progress } = testnetProgress(facts, now)
  const isDone = progress.state === 'Done'
  return [
    // kstatus waits for as long as `Ready` is false, and a suspended testnet cannot be called ready. So it has
    // no `Ready`.
    ...facts.conditions.filter(({ type, status }) => !isDone || type !== 'Ready' || status === 'True'),
    ...progressConditions(progress, facts.testnet.metadata.generation ?? 0, since),
  ]
}

/**
 * Returns the testnet's progress. `since` is when the state began with this reason. It is stored in the condition, and
 * is the only record of how long a problem has lasted.
 */
function testnetProgress(facts: ProgressInput, now: number): ObjectProgress & { readonly since: number } {
  const { testnet, conditions, causes = [], experiment, pods = 0, readyNodes = 0, blockIntervalMs = 0 } = facts
  const ready = required(
    conditions.find(({ type }) => type === 'Ready'),
    'the condition Ready',
  )
  // A new spec, or one more ready node, restarts the clock.
  const hasAdvanced = readyNodes > (testnet.status?.nodes?.ready ?? 0)
  const before = hasAdvanced ? undefined : progressCondition(testnet.status?.conditions, testnet.metadata.generation)
  const inState = (state: ObjectProgress['state'], { reason, message }: Pick<Condition, 'reason' | 'message'>) => {
    const lasts = before?.type === state && before.reason === reason
    return { state, reason, message, since: lasts ? Date.parse(before.lastTransitionTime) : now }
  }

  if (ready.status === 'True') return inState('Done', ready)
  // A testnet never stalls during an experiment, because crashes and forks are what an experiment is for.
  if (experiment !== undefined)
    return inState('Reconciling', {
      reason: EXPERIMENT_RUNNING,
      message: ready.reason === EXPERIMENT_RUNNING ? ready.message : `experiment ${experiment} runs: ${ready.message}`,
    })
  if (ready.reason === 'Suspended')
    return pods === 0
      ? inState('Done', ready)
      : inState('Reconciling', { reason: 'Suspending', message: `waiting for ${plural(pods, 'pod')} to end` })

  // A rollout that moves on may be about to replace the pods that have a problem.
  const problem = [ready, ...(ready.reason === 'RollingOut' ? [] : causes)].find(({ reason }) => reason in patienceMs)
  if (!problem) return inState('Reconciling', ready)
  const waiting = inState('Reconciling', problem)
  const limitMs = Math.max(
    required(patienceMs[problem.reason], 'the patience for', problem.reason),
    problem.reason === 'HeadsDiffer' ? FORK_BLOCKS * blockIntervalMs : 0,
  )
  const wasStalled = before?.type === 'Stalled' && before.reason === problem.reason
  return wasStalled || now - waiting.since >= limitMs ? inState('Stalled', problem) : waiting
}
