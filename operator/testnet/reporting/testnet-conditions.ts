// Builds the conditions in the status of a Testnet. A true condition has a message without changing numbers, so that a
// healthy network causes no writes.

import type { Condition, TestnetCondition } from '../../../api/cluster/conditions.ts'
import { pluralIs } from '../../../foundation/text/format.ts'
import { type ChainTerms, healthy, networkConditions } from '../../../testnet/state/convergence.ts'
import { type ConditionContent, withConditions } from '../../runtime/conditions.ts'
import type { PollAnswers } from '../observing/answers.ts'
import { EXPERIMENT_RUNNING } from '../planning/locked-specs.ts'
import type { RolloutProgress } from '../planning/rollout.ts'
import type { TestnetWorld } from '../world.ts'
import type { Cause } from './causes.ts'
import { connectionFix } from './connection-fix.ts'

/** The facts from which the condition `Provisioned` is computed. */
export interface Provision {
  /** The experiment for which changes wait; undefined when none do. */
  readonly specLock?: TestnetWorld['specLock']
  readonly suspended: boolean
  /** Whether its pods only observe those of others. */
  readonly isAttached?: boolean
  /** Groups whose data is deleted with their pods. */
  readonly withoutStorage: readonly string[]
  /** Why no objects are applied; undefined when they are. */
  readonly blocked: Pick<ConditionContent, 'reason' | 'message'> | undefined
  readonly causes: readonly Cause[]
  readonly rollout: RolloutProgress | undefined
  /** The number of wanted pods, including those of services. */
  readonly pods: number
  readonly desired: number
  readonly ready: number
  /** The names of the nodes and services that are not ready. */
  readonly waiting: readonly string[]
  /** A note about nodes that joined after the genesis and groups that join later. It may be empty. */
  readonly remark: string
}

const MAX_LISTED = 3

const no = (reason: string, message: string): ConditionContent => ({ status: 'False', reason, message })
const yes = (reason: string, message: string): ConditionContent => ({ status: 'True', reason, message })

/** Returns the condition `Provisioned`: every object is applied, and every pod has the wanted revision and is ready. */
export function provisioned(provision: Provision): ConditionContent {
  const { specLock, suspended, blocked, causes, rollout, pods, desired, ready, waiting, remark } = provision
  if (blocked) return no(blocked.reason, blocked.message)
  const [cause, ...others] = causes
  const trouble = cause && causeText(cause, others, pods)
  if (specLock)
    return no(EXPERIMENT_RUNNING, `${specLockText(specLock)}${trouble ? `. ${cause.reason}: ${trouble}` : ''}`)
  if (suspended)
    return cause?.reason === 'AdmissionRefused' || cause?.reason === 'QuotaExceeded'
      ? no(cause.reason, trouble ?? '')
      : no('Suspended', suspensionText(provision))
  // A cause without pods is a refused object. If that is a StatefulSet, its rollout never begins.
  if (cause?.pods === 0) return no(cause.reason, trouble ?? '')
  if (rollout) {
    const progress = `${rollout.updated} of ${rollout.total} nodes have the new revision`
    if (!rollout.waitsFor) return no('RollingOut', progress)
    if (!rollout.isActing && (trouble || rollout.overdue))
      return no(
        'RolloutPaused',
        `${progress}; waits for ${rollout.waitsFor}${trouble ? `. ${cause.reason}: ${trouble}` : `. ${PAUSE_ADVICE}`}`,
      )
    return no('RollingOut', `${progress}; waits for ${rollout.waitsFor}`)
  }
  if (cause) return no(cause.reason, trouble ?? '')
  if (waiting.length > 0)
    return no('Starting', `${ready} of ${pluralIs(desired, 'node')} ready, waiting for ${listFirstFew(waiting)}`)
  return yes('AllReady', `${pluralIs(desired, 'node')} ready${remark && `; ${remark}`}`)
}

function specLockText({ experiment, until, changes }: NonNullable<Provision['specLock']>): string {
  const end = new Date(until).toISOString()
  return `${listFirstFew(changes)}: waits until experiment ${experiment} is over, at ${end} at the latest. To change the testnet now, abort the experiment: \`kubectl trellis chaos abort ${experiment}\``
}

const PAUSE_ADVICE = 'It continues by itself; to roll out without waiting, suspend the testnet and resume it'

function causeText({ message, pods }: Cause, others: readonly Cause[], desired: number): string {
  const also = others.map(({ reason, pods }) => (pods > 0 ? `${reason} (${pods})` : reason)).join(', ')
  return `${pods > 0 ? `${pods} of ${desired} pods, ` : ''}${message}${also && `. Also: ${also}`}`
}

function suspensionText({ withoutStorage, isAttached }: Provision): string {
  if (isAttached) return 'no observer runs, and the selected pods are left alone'
  const lost =
    withoutStorage.length === 0
      ? ''
      : `; ${listFirstFew(withoutStorage)} will start without data, because it has no storage`
  return `no node runs, and stored data is kept${lost}`
}

export interface ConditionInput {
  readonly provision: Provision
  readonly answers: PollAnswers
  readonly terms: ChainTerms
  readonly previous: readonly Condition[]
  readonly generation: number
  /** Milliseconds since the epoch. */
  readonly now: number
}

/** Returns all conditions, in the order in which a network comes up. `Ready` repeats the first one that is not true. */
export function assessConditions(input: ConditionInput): Condition[] {
  const { provision, answers, terms, previous, generation, now } = input
  const before = (type: TestnetCondition) => previous.find(condition => condition.type === type)
  const network = networkConditions(answers, terms, type => before(type)?.status === 'True')
  const contentOf = ({ name, holds, code, reason }: (typeof network)[number]): ConditionContent => {
    if (provision.suspended) return no('Suspended', provision.isAttached ? 'no observer runs' : 'no node runs')
    if (!answers.asked) return unchanged(before(name))
    if (holds) return yes(code, steadyMessages[name] ?? reason)
    return no(code, code === 'NodesAlone' ? `${reason}${connectionFix(answers.present)}` : reason)
  }
  const parts = [
    { type: 'Provisioned' as const, ...provisioned(provision) },
    ...network.map(condition => ({ type: condition.name, ...contentOf(condition) })),
  ]
  const missing = parts.find(({ status }) => status !== 'True')
  const { code, reason } = healthy(terms)
  const ready = missing ?? yes(code, reason)
  return withConditions(previous, [...parts, { ...ready, type: 'Ready' }], generation, now)
}

const steadyMessages: Partial<Record<TestnetCondition, string>> = {
  Converged: 'all nodes follow one chain, and it grows',
  Finalizing: 'finality keeps up with the chain',
}

/** Returns what a condition says until this process has finished its first poll round. */
function unchanged(before: Condition | undefined): ConditionContent {
  if (before && before.reason !== 'Suspended') return before
  return { status: 'Unknown', reason: 'NotAsked', message: 'no node has been polled yet' }
}

function listFirstFew(names: readonly string[]): string {
  const rest = names.length - MAX_LISTED
  return `${names.slice(0, MAX_LISTED).join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`
}
