// Builds the status of a Testnet, which contains only aggregates, and decides when a changed status is written.

import { MAX_LISTED_HEADS, type TestnetStatus } from '../../../api/cluster/status.ts'
import type { NodeStatus } from '../../../api/observing/observation.ts'
import { greatestOf } from '../../../testnet/state/convergence.ts'
import { followers, statusHeadGroups } from '../../../testnet/state/head-groups.ts'
import { digest } from '../../runtime/drift.ts'

/**
 * A status in which only the heights have changed is written at an interval: `perTestnet` times the number of testnets
 * that the operator serves, but at least `min` and at most `max`.
 */
const HEIGHTS_EVERY_MS = { min: 5_000, max: 30_000, perTestnet: 500 } as const
/**
 * A new number of ready nodes is written immediately if it differs by READY_SHARE of all nodes, and otherwise
 * within READY_EVERY_MS.
 */
const READY_SHARE = 0.1
const READY_EVERY_MS = 10_000

export interface StatusParts {
  readonly generation: number
  readonly stack?: TestnetStatus['stack']
  readonly specDigest?: string
  readonly conditions: NonNullable<TestnetStatus['conditions']>
  readonly groups: NonNullable<TestnetStatus['groups']>
  readonly nodes: { readonly desired: number; readonly ready: number }
  readonly members?: TestnetStatus['members']
  /** The statuses of the nodes that answered in the latest round; undefined before the first round of this process. */
  readonly answered: readonly NodeStatus[] | undefined
  /** The stored status, whose heights are kept until the first round is over. */
  readonly previous?: TestnetStatus | undefined
}

/** Returns the status of a Testnet. `worthWriting` decides whether it is written. */
export function testnetStatus(parts: StatusParts): TestnetStatus {
  const { generation, stack, specDigest, conditions, groups, members, answered, previous } = parts
  const { desired, ready } = parts.nodes
  return {
    observedGeneration: generation,
    ...(stack && { stack }),
    ...(specDigest && { specDigest }),
    conditions,
    nodes: { desired, ready, summary: `${ready}/${desired}` },
    groups,
    ...(members && { members }),
    ...(answered || !previous ? chainStatus(answered ?? []) : chainOf(previous)),
  }
}

type ChainStatus = Pick<TestnetStatus, 'height' | 'finalizedHeight' | 'heads' | 'headCount'>

const chainOf = ({ height, finalizedHeight, heads, headCount }: TestnetStatus): ChainStatus => ({
  height,
  finalizedHeight,
  heads,
  headCount,
})

/** Returns the heights and heads of the chain. Without answers there are no heights. */
function chainStatus(answered: readonly NodeStatus[]): ChainStatus {
  const heads = statusHeadGroups(answered)
  const heights = followers(answered).map(({ head }) => head.height)
  return {
    ...(heights.length > 0 && {
      height: { min: -(greatestOf(heights, height => -height) ?? 0), max: greatestOf(heights, height => height) ?? 0 },
      finalizedHeight: greatestOf(answered, ({ finalized }) => finalized.height) ?? 0,
    }),
    // The heads with the most members come first, because the list is cut.
    heads: heads
      .map(({ hash, height, members }) => ({ hash, height, members: members.length }))
      .sort((a, b) => b.members - a.members || b.height - a.height)
      .slice(0, MAX_LISTED_HEADS),
    headCount: heads.length,
  }
}

export type WriteTiming = 'now' | 'never' | { readonly afterMs: number }

/**
 * Returns when to write `after`. `sinceMs` is the time since this process last wrote the status, and is infinite if it
 * never did. `testnets` is how many this operator serves. The more there are, the less often each gets new heights, to
 * spare the API server.
 */
export function worthWriting(
  before: TestnetStatus | undefined,
  after: TestnetStatus,
  sinceMs: number,
  testnets = Number.POSITIVE_INFINITY,
): WriteTiming {
  if (before && digest(before) === digest(after)) return 'never'
  if (!before || digest(urgentFields(before)) !== digest(urgentFields(after))) return 'now'
  const was = before.nodes?.ready ?? 0
  const is = after.nodes?.ready ?? 0
  if (was !== is) {
    const desired = after.nodes?.desired ?? 0
    const isNoneOrAll = is === 0 || was === 0 || is === desired || was === desired
    if (isNoneOrAll || Math.abs(is - was) >= READY_SHARE * desired) return 'now'
  }
  const { min, max, perTestnet } = HEIGHTS_EVERY_MS
  const everyMs = Math.min(Math.max(min, testnets * perTestnet), was === is ? max : READY_EVERY_MS)
  // `sinceMs` is negative if the clock was set back.
  return sinceMs >= everyMs || sinceMs < 0 ? 'now' : { afterMs: everyMs - sinceMs }
}

/** Returns the fields that people and tools act on, whose changes are written immediately. */
function urgentFields({
  observedGeneration,
  specDigest,
  conditions = [],
  nodes,
  groups = [],
  members,
  headCount = 0,
  heads = [],
}: TestnetStatus) {
  return {
    observedGeneration,
    specDigest,
    conditions: conditions.map(({ type, status, reason, observedGeneration: of }) => [type, status, reason, of]),
    desired: nodes?.desired,
    groups: groups.map(({ ready: _, ...group }) => group),
    members,
    headCount,
    // The number of members matters only when the network is split: that of a single head changes with every
    // lost answer.
    split: headCount > 1 ? heads.map(({ members }) => members) : [],
  }
}
