// Computes the conditions of a testnet from the statuses of its nodes: `Provisioned`, `Connected`, `Converged`,
// `Finalizing`, and `Ready`, which sums them up (docs/guides/kubernetes/not-ready.md). The rules are the same for
// processes of one machine and for pods. Pure.

import type { TestnetCondition } from '../../api/cluster/conditions.ts'
import { isHonest } from '../../api/control/attack.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import { blocksAbove, chainInStatus, MAX_LAG_BLOCKS, type NodeChain } from '../../chaos/model/chain/convergence.ts'
import { required } from '../../foundation/required.ts'
import { plural, pluralIs } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { followers, type HeadStatus, statusHeadGroups } from './head-groups.ts'

/** The part of a node's status that conditions depend on. */
export type StatusExcerpt = Pick<
  NodeStatus,
  'name' | 'genesis' | 'head' | 'recent' | 'finalized' | 'peers' | 'dialFailure' | 'storeFailure' | 'problem'
> &
  Partial<Pick<NodeStatus, 'role' | 'stack'>>

export interface Observation {
  /** Milliseconds since the epoch. */
  readonly at: number
  /** Every node that has joined; null for one that did not answer. */
  readonly nodes: ReadonlyMap<string, NodeStatus | null>
  /** Names of the attackers among them. */
  readonly attackers?: readonly string[]
}

export interface ChainTerms {
  readonly blockIntervalMs: number
  /** This is in blocks, and null if blocks never become final. */
  readonly checkpointInterval: number | null
  /** With `false` the chain rests while nobody sends transactions. */
  readonly emptyBlocks?: boolean | undefined
  /** With `true`, only runs know the interval, and `blockIntervalMs` is just the default. */
  readonly isIntervalMeasured?: boolean | undefined
}

/** What nodes answered in the last one or two rounds of requests. */
export interface NetworkAnswers {
  /** The statuses of the nodes that answered in the latest round. */
  readonly latest: readonly StatusExcerpt[]
  /** The statuses of the round before; empty when there was none. */
  readonly earlier: readonly StatusExcerpt[]
  /** The newest answer of each node that is not silent. */
  readonly present: readonly StatusExcerpt[]
  /** Names of the nodes that do not answer. */
  readonly silent: readonly string[]
  /** Names of the attackers: a silent node cannot tell its role. */
  readonly attackers?: readonly string[] | undefined
  /** The heads of one round may be this many blocks apart. */
  readonly maxLag: number
  /** Age of the newest head in milliseconds; infinite when it is not known. */
  readonly headAgeMs: number
}

/** Says whether a condition holds, with a code for programs and a reason for people. */
export interface ConditionState {
  readonly holds: boolean
  /** The code is in CamelCase. It stays the same when only the numbers in `reason` change. */
  readonly code: string
  /** What holds, or what is missing. */
  readonly reason: string
}

export interface NamedConditionState extends ConditionState {
  readonly name: TestnetCondition
}

/** A checkpoint is finalized by the one after it, and votes for that take a while: three intervals are healthy. */
const FINALITY_CHECKPOINTS = 3
/** Once `Finalizing` holds, it ends only at this multiple of the allowed lag, so that it does not flap. */
const LAG_SLACK = 4 / 3
/**
 * A chain stands still if it has no new block for `STILL_BLOCKS` intervals, and for at least `STILL_MS`. With random
 * block times, a sound chain waits 20 mean intervals for only one block in 500 million.
 */
const STILL_BLOCKS = 20
const STILL_MS = 30_000
/**
 * If the block interval is not known, a chain stands still after this time. A slower chain must declare its interval.
 */
const UNKNOWN_STILL_MS = 300_000
/** The clocks of healthy machines differ by less. A head whose time is further in the future has no known age. */
const CLOCK_TOLERANCE_MS = 5_000

/**
 * Returns by how many blocks heads may differ if they were seen at these times (in milliseconds), since the chain
 * grows meanwhile.
 */
export function maxLag(seenAt: readonly number[], blockIntervalMs: number): number {
  const spreadMs = seenAt.length === 0 ? 0 : seenAt.reduce(max) - seenAt.reduce(min)
  return MAX_LAG_BLOCKS + Math.ceil((2 * spreadMs) / blockIntervalMs)
}
const max = (a: number, b: number): number => Math.max(a, b)
const min = (a: number, b: number): number => Math.min(a, b)

/**
 * Returns all conditions of a testnet on this machine, from one round of requests. `remark` is added when all nodes
 * are ready.
 */
export function localConditions(now: Observation, chain: ChainTerms, remark = ''): NamedConditionState[] {
  const latest = [...now.nodes.values()].flatMap(status => status ?? [])
  const silent = [...now.nodes].filter(([, status]) => status === null).map(([name]) => name)
  const answers = {
    latest,
    earlier: [],
    present: latest,
    silent,
    attackers: now.attackers,
    maxLag: maxLag(
      latest.map(({ ageMs }) => -(ageMs ?? 0)),
      chain.blockIntervalMs,
    ),
    headAgeMs: headAge(
      latest.map(status => ({ status, at: now.at })),
      now.at,
    ),
  }
  const parts = [
    { name: 'Provisioned' as const, ...allReady(latest, silent, remark) },
    ...networkConditions(answers, chain, () => false),
  ]
  const ready = parts.find(({ holds }) => !holds) ?? healthy(chain)
  return [...parts, { ...ready, name: 'Ready' }]
}

/**
 * Returns the conditions Connected, Converged and, if blocks become final, Finalizing. Attackers do not count.
 * `held` tells whether a condition held in the previous round. So that it does not flap, Converged then ends only when
 * two rounds agree, and Finalizing only when finality falls further behind.
 */
export function networkConditions(
  all: NetworkAnswers,
  chain: ChainTerms,
  held: (name: TestnetCondition) => boolean,
): NamedConditionState[] {
  const answers = {
    ...all,
    latest: all.latest.filter(isHonest),
    earlier: all.earlier.filter(isHonest),
    present: all.present.filter(isHonest),
    silent: all.silent.filter(name => !all.attackers?.includes(name)),
  }
  const connected = connection(answers)
  const { checkpointInterval } = chain
  return [
    { name: 'Connected', ...connected },
    { name: 'Converged', ...(connected.holds ? convergence(answers, chain, held('Converged')) : connected) },
    ...(checkpointInterval === null
      ? []
      : [
          {
            name: 'Finalizing' as const,
            ...finality(answers, checkpointInterval, held('Finalizing'), chain.emptyBlocks),
          },
        ]),
  ]
}

/**
 * Returns the state of `Ready` when all other conditions hold. If one does not, `Ready` takes the state of the first
 * such condition.
 */
export const healthy = ({ checkpointInterval }: ChainTerms): ConditionState => ({
  holds: true,
  code: 'Healthy',
  reason: `all nodes are ready, on one chain that grows${checkpointInterval === null ? '' : ' and is finalized'}`,
})

/**
 * Returns the milliseconds since the newest head was made, by the clocks of the nodes. `at` is the time at which each
 * answer came.
 */
export function headAge(answers: readonly { readonly status: NodeStatus; readonly at: number }[], now: number): number {
  const ages = answers.map(({ status, at }) => {
    const age = status.now - status.head.timestamp + (now - at)
    return Number.isFinite(age) && age > -CLOCK_TOLERANCE_MS ? age : Number.POSITIVE_INFINITY
  })
  return ages.reduce((least, age) => Math.min(least, age), Number.POSITIVE_INFINITY)
}

/** Returns the state of `Provisioned`, which holds if every node answers, can store its data and works. */
function allReady(answered: readonly StatusExcerpt[], silent: readonly string[], remark: string): ConditionState {
  if (silent.length > 0) return noAnswer(silent)
  const unable = answered.filter(({ storeFailure }) => storeFailure !== undefined)
  if (unable.length > 0) return withoutStore(unable)
  const broken = answered.filter(({ problem }) => problem !== undefined)
  const names = listed(broken.map(({ name }) => name))
  if (broken[0]) return { holds: false, code: 'NotWorking', reason: `not working: ${names}; ${broken[0].problem}` }
  const reason = `${pluralIs(answered.length, 'node')} ready${remark && `; ${remark}`}`
  return { holds: answered.length > 0, code: 'AllReady', reason }
}

const withoutStore = (unable: readonly Pick<StatusExcerpt, 'name'>[]): ConditionState => ({
  holds: false,
  code: 'NodesWithoutStore',
  reason: `cannot store data: ${listed(unable.map(({ name }) => name))}`,
})

const noAnswer = (silent: readonly string[]): ConditionState => ({
  holds: false,
  code: 'NodesSilent',
  reason: silent.length === 0 ? 'no node answers' : `no answer from ${listed(silent)}`,
})

/** Returns the state of `Connected`, which holds if every node answers, and none is known to be without peers. */
function connection({ present, silent }: NetworkAnswers): ConditionState {
  if (silent.length > 0 || present.length === 0) return noAnswer(silent)
  const alone = present.filter(({ peers }) => peers && peers.inbound + peers.outbound === 0)
  const unknown = present.flatMap(({ name, peers }) => (peers ? [] : [name]))
  if (alone.length === 0 && unknown.length > 0)
    return {
      holds: true,
      code: 'PeersUnknown',
      reason: `every node answers; the peers of ${listed(unknown)} are unknown`,
    }
  if (alone.length === 0 || present.length === 1)
    return { holds: true, code: 'AllConnected', reason: 'every node has peers' }
  const why = whyAlone(alone, present)
  return { holds: false, code: 'NodesAlone', reason: `without peers: ${listed(alone.map(({ name }) => name))}${why}` }
}

/** Returns a clause that explains why these nodes have no peers, or an empty string if the answers show no cause. */
function whyAlone(alone: readonly StatusExcerpt[], present: readonly StatusExcerpt[]): string {
  const usual =
    present.find(({ peers }) => peers && peers.inbound + peers.outbound > 0) ??
    required(present[0], 'a node that answers')
  const other = alone.find(({ genesis }) => genesis !== usual.genesis)
  if (other) return `; the genesis of ${other.name} differs from that of ${usual.name}`
  const failed = alone.find(({ dialFailure }) => dialFailure !== undefined)
  if (failed) return `; ${failed.name} cannot connect: ${failed.dialFailure}`
  // If a client does not list its peers, Trellis counts its open connections. A client that connects only for each
  // message then seems alone, although it gets blocks.
  const getsBlocks = (one: StatusExcerpt): boolean =>
    one.head.height > 0 && present.some(({ name, head }) => name !== one.name && head.hash === one.head.hash)
  return alone.some(one => one.stack === 'exec' && getsBlocks(one))
    ? '; blocks arrive, so if the client closes its connections after each use, let it print `peers` (docs/guides/own-client.md)'
    : ''
}

/** Returns the state of `Converged`, which holds if all nodes follow one chain, and that chain grows. */
function convergence(
  answers: NetworkAnswers,
  { blockIntervalMs, isIntervalMeasured, emptyBlocks = true }: ChainTerms,
  held: boolean,
): ConditionState {
  const { latest, earlier, maxLag, headAgeMs } = answers
  const height = greatestOf(latest, ({ head }) => head.height) ?? 0
  const growing = { holds: true, code: 'OneHead', reason: `one head, height ${height}` }
  const agreed = oneChain(latest, maxLag)
  if (!agreed.holds) {
    const agreedBefore = earlier.length === 0 || oneChain(earlier, maxLag).holds
    return held && agreedBefore ? growing : agreed
  }
  const stillMs = isIntervalMeasured ? UNKNOWN_STILL_MS : Math.max(STILL_MS, STILL_BLOCKS * blockIntervalMs)
  const isYoung = height > 0 && headAgeMs < stillMs
  return isYoung || hasGrown(latest, earlier) || !emptyBlocks
    ? growing
    : { holds: false, code: 'HeightStill', reason: `one head at height ${height}, waiting for it to advance` }
}

/** Checks that the nodes follow one chain, and that their heads are at most `maxLag` blocks apart. */
export function oneChain(answered: readonly HeadStatus[], maxLag: number): ConditionState {
  if (answered.length === 0) return noAnswer([])
  const following = followers(answered)
  if (following.length === 0) return withoutStore(answered)
  const groups = statusHeadGroups(following)
  const heights = following.map(({ head }) => head.height)
  const low = Math.min(...heights)
  const high = Math.max(...heights)
  if (groups.length > 1) {
    const shown = groups.slice(0, MAX_SHOWN).map(group => `${plural(group.members.length, 'node')} at ${group.height}`)
    const more = groups.length > MAX_SHOWN ? ', ...' : ''
    return { holds: false, code: 'HeadsDiffer', reason: `${groups.length} heads: ${shown.join(', ')}${more}` }
  }
  if (blocksAbove(highestChain(following), low) > maxLag)
    return { holds: false, code: 'HeadsApart', reason: `one chain, but heads are from ${low} to ${high}` }
  return { holds: true, code: 'OneHead', reason: 'one head' }
}

const highestChain = (answered: readonly HeadStatus[]): NodeChain =>
  chainInStatus(answered.reduce((a, b) => (b.head.height > a.head.height ? b : a)))

/** Whether the highest head is higher than it was. */
export function hasGrown(
  answered: readonly Pick<StatusExcerpt, 'head'>[],
  earlier: readonly Pick<StatusExcerpt, 'head'>[],
): boolean {
  const height = greatestOf(answered, ({ head }) => head.height)
  const before = greatestOf(earlier, ({ head }) => head.height)
  return before !== undefined && height !== undefined && height > before
}

/** Returns the state of `Finalizing`, which holds if the newest final block is near enough to the head. */
function finality(
  { latest }: NetworkAnswers,
  checkpointInterval: number,
  held: boolean,
  emptyBlocks = true,
): ConditionState {
  if (latest.length === 0) return noAnswer([])
  const height = greatestOf(latest, ({ finalized }) => finalized.height) ?? 0
  const lag = blocksAbove(highestChain(latest), height)
  // A chain that waits for transactions has nothing to finalize before a run sends some.
  if (height === 0 && emptyBlocks) return { holds: false, code: 'NothingFinalized', reason: 'nothing finalized yet' }
  const holds = lag <= FINALITY_CHECKPOINTS * checkpointInterval * (held ? LAG_SLACK : 1)
  return {
    holds,
    code: holds ? 'Finalizing' : 'FinalityLags',
    reason: `finalized height ${height}, ${lag} behind the head`,
  }
}

/** Returns the greatest value that `of` gives for an item, or undefined for an empty list. */
export function greatestOf<T>(list: readonly T[], of: (item: T) => number): number | undefined {
  return list.length === 0 ? undefined : list.reduce((most, item) => Math.max(most, of(item)), Number.NEGATIVE_INFINITY)
}

const MAX_SHOWN = 5
