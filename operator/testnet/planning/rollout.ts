// Rolls out a new revision by deciding which pods of each group may have it. Here a *partition* is that of a
// StatefulSet's rolling update, not a network fault: the pods from that index on get the new revision.
// The whole testnet takes one step at a time, and only while the chain is healthy. A new template starts with its
// partition above the highest ready pod, and from then on the partition only falls. Pure: the rollout is computed from
// the stored objects each time.
import { TEMPLATE_ANNOTATION } from '../../build/revision.ts'
import type { Pod, StatefulSet } from '../../runtime/resource.ts'
import { isObserved, isReady, isTerminating, madeAt, ordinalOf, readinessSince, revisionOf } from '../observing/pods.ts'

/** One step may replace this share of all nodes, and at least one node. */
const STEP_SHARE = 0.05
/**
 * The operator removes at most this many outdated pods at a time. The StatefulSet controller would replace them only
 * one by one, or not at all.
 */
const MAX_REPLACED = 10
/** A node that was not ready for so long before the rollout began does not delay it. */
const DOWN_BEFORE_MS = 30_000
/** A step is overdue after this time or after PATIENCE_BLOCKS block intervals, whichever is longer. */
const PATIENCE_MS = 45_000
const PATIENCE_BLOCKS = 20

export interface RolloutGroup {
  readonly name: string
  readonly replicas: number
  /** The digest of the wanted pod template. */
  readonly template: string
  readonly stored: StatefulSet | undefined
  /** The pods of that StatefulSet. */
  readonly pods: readonly Pod[]
}

/** The state of the chain according to the nodes' answers. */
export interface ChainHealth {
  /** What to wait for; undefined when all expected nodes answer and follow one chain. */
  readonly split: string | undefined
  /** What to wait for; undefined when the highest head has risen since the round that began at `earlierAt`. */
  readonly still: string | undefined
  /** Milliseconds since the epoch; undefined without an earlier round. */
  readonly earlierAt: number | undefined
  /** Milliseconds since the newest head was made; infinite when that is not known. */
  readonly headAgeMs: number
  readonly blockIntervalMs: number
}

export interface Rollout {
  /** For each group, the pods from this index on get the wanted revision. */
  readonly partitions: ReadonlyMap<string, number>
  /** Pods to remove, so that they are created again with the wanted revision. */
  readonly replace: readonly Pod[]
  /** Undefined when there is no rollout, or it is complete. */
  readonly progress: RolloutProgress | undefined
}

export interface RolloutProgress {
  /** How many nodes of all groups have the newest revision. */
  readonly updated: number
  readonly total: number
  /** What the next step waits for; undefined when it does not wait. */
  readonly waitsFor: string | undefined
  /** Whether the rollout has waited for longer than a step should take. */
  readonly overdue: boolean
  /** Whether the last change is still being carried out, so that pods with a problem may be about to be replaced. */
  readonly isActing: boolean
}

interface GroupRollout extends RolloutGroup {
  /** Pods from this index on have, or are to get, the wanted revision. */
  readonly from: number
  /** Pods of the wanted revision that this rollout created. */
  readonly updated: ReadonlySet<Pod>
  readonly rolling: boolean
}

/**
 * Returns the next step of the rollout. `changedAt` is when the last change of the Testnet was seen. Both times are in
 * milliseconds since the epoch.
 */
export function rollOut(groups: readonly RolloutGroup[], chain: ChainHealth, now: number, changedAt: number): Rollout {
  const states = groups.map(groupRolloutOf)
  const partitions = new Map(states.map(({ name, from }) => [name, from]))
  const replace = states.flatMap(leftBehind).slice(0, MAX_REPLACED)
  const rolling = states.filter(state => state.rolling)
  const total = sum(states, ({ replicas }) => replicas)
  if (rolling.length === 0) return { partitions, replace, progress: undefined }

  const waitsFor = whatStepWaitsFor(states, chain, now)
  // Groups are updated from the last to the first, like their nodes, because bootstrap nodes usually come first.
  const next = rolling.findLast(({ from }) => from > 0)
  if (waitsFor === undefined && next) {
    const share = Math.floor(total * STEP_SHARE)
    const updated = sum(rolling, state => state.updated.size)
    partitions.set(next.name, Math.max(0, next.from - Math.max(1, Math.min(updated, share))))
  }
  const overdue = waitsFor !== undefined && now - Math.max(lastMove(states), changedAt) > patienceMs(chain)
  const isActing =
    replace.length > 0 || states.some(({ stored, template }) => stored && !hasObservedTemplate(stored, template))
  const updated = sum(states, state => state.updated.size)
  return { partitions, replace, progress: { updated, total, waitsFor, overdue, isActing } }
}

const none: ReadonlySet<Pod> = new Set()

const hasTemplate = (template: string, stored: StatefulSet | undefined): stored is StatefulSet =>
  stored?.metadata.annotations?.[TEMPLATE_ANNOTATION] === template

const hasObservedTemplate = (stored: StatefulSet, template: string): boolean =>
  hasTemplate(template, stored) && isObserved(stored)

const partitionOf = ({ spec }: StatefulSet): number => spec?.updateStrategy?.rollingUpdate?.partition ?? 0

/** Reads from a group's StatefulSet and pods whether the group is in a rollout, and how far that has come. */
function groupRolloutOf(group: RolloutGroup): GroupRollout {
  const { stored, replicas, template } = group
  const pods = group.pods.filter(pod => ordinalOf(pod) < replicas)
  // No pod runs: the testnet or the group is new, suspended or being resumed.
  if (replicas === 0 || (stored?.spec?.replicas ?? 0) === 0)
    return { ...group, pods, from: 0, updated: none, rolling: false }
  if (!hasTemplate(template, stored)) {
    // Pods above the highest ready one may be replaced at once: they do not work, and the new template may fix them.
    const from = Math.max(-1, ...pods.filter(isReady).map(ordinalOf)) + 1
    return { ...group, pods, from, updated: none, rolling: true }
  }
  const from = Math.min(partitionOf(stored), replicas)
  const { currentRevision, updateRevision } = stored.status ?? {}
  const seen = isObserved(stored)
  const newest = (pod: Pod) => seen && !isTerminating(pod) && revisionOf(pod) === updateRevision
  const updated = new Set(pods.filter(newest))
  // There is nothing to roll out for the first revision of a StatefulSet, nor for a change that was reverted in time.
  const first = currentRevision === undefined
  // A pod that is replaced by one of the same revision is not part of a rollout.
  const alike = seen && currentRevision === updateRevision && pods.every(pod => revisionOf(pod) === updateRevision)
  if (first || alike) return { ...group, pods, from: 0, updated, rolling: false }
  const done = from === 0 && updated.size === replicas && pods.every(isReady)
  return { ...group, pods, from, updated, rolling: !done }
}

/** Returns what the next step has to wait for, or undefined if it can be made now. */
function whatStepWaitsFor(states: readonly GroupRollout[], chain: ChainHealth, now: number): string | undefined {
  const unseen = states.find(({ stored }) => stored && !isObserved(stored))
  if (unseen) return `the StatefulSet of group ${unseen.name} to be processed by its controller`
  const made = states.flatMap(({ rolling, updated }) => (rolling ? [...updated].map(madeAt) : []))
  const began = Math.min(now, ...made)
  for (const state of states) {
    const missing = missingNode(state, began)
    if (missing !== undefined) return missing
  }
  if (chain.split !== undefined) return chain.split
  // A chain that stood still before the rollout began does not delay it: the new revision may fix it.
  const stoodStill = Number.isFinite(chain.headAgeMs) && now - chain.headAgeMs < began - patienceMs(chain)
  if (chain.still !== undefined && !stoodStill) return chain.still
  // One second is added, because Kubernetes rounds its times down to whole seconds.
  const settled = Math.max(0, ...states.flatMap(({ pods }) => pods.filter(isReady).map(readinessSince))) + 1_000
  return (chain.earlierAt ?? 0) < settled ? 'the height to advance since the last step' : undefined
}

/** Returns which node of the group the next step waits for, and for what. `began` is when the rollout began. */
function missingNode(
  { name, replicas, from, rolling, pods, updated }: GroupRollout,
  began: number,
): string | undefined {
  const byOrdinal = new Map(pods.map(pod => [ordinalOf(pod), pod]))
  const fresh = rolling ? updated : none
  for (let ordinal = replicas - 1; ordinal >= 0; ordinal--) {
    const pod = byOrdinal.get(ordinal)
    const node = `node ${name}-${ordinal}`
    if (!pod) return `${node} to be created`
    if (rolling && ordinal >= from && !fresh.has(pod)) return `${node} to be replaced`
    // A node that was down before the rollout began does not delay it: the new revision may fix it.
    const wasDown = !fresh.has(pod) && !isTerminating(pod) && readinessSince(pod) < began - DOWN_BEFORE_MS
    if (!isReady(pod) && !wasDown) return `${node} to be ready`
  }
  return undefined
}

/**
 * Returns the unready pods that should have the wanted revision but have an older one. They can be removed immediately.
 */
function leftBehind({ stored, from, pods, template, updated }: GroupRollout): Pod[] {
  if (!hasTemplate(template, stored) || !isObserved(stored) || partitionOf(stored) !== from) return []
  return pods
    .filter(pod => ordinalOf(pod) >= from && !updated.has(pod) && !isTerminating(pod) && !isReady(pod))
    .sort((a, b) => ordinalOf(b) - ordinalOf(a))
}

/** Returns when a pod was last created or became ready. */
const lastMove = (states: readonly GroupRollout[]): number =>
  Math.max(
    0,
    ...states.flatMap(({ pods }) => pods.flatMap(pod => [madeAt(pod), isReady(pod) ? readinessSince(pod) : 0])),
  )

const patienceMs = ({ blockIntervalMs }: ChainHealth): number =>
  Math.max(PATIENCE_MS, PATIENCE_BLOCKS * blockIntervalMs)

const sum = <T>(items: readonly T[], of: (item: T) => number): number =>
  items.reduce((total, item) => total + of(item), 0)
