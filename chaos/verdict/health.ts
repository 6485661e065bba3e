// Decides when each node is healthy, and so "owes" its work: the checks may then demand that it answers and takes part
// in the chain. A node is healthy once the testnet has started up, except while a fault touches it and until it has
// recovered.

import { can } from '../../api/abilities.ts'
import { composeLinks, type Link, linkValue, openLink } from '../../api/control/link.ts'
import { LONGEST_LATENCY_MS } from '../../api/testnet/geography.ts'
import { mayHaveLeader } from '../../api/testnet/promises.ts'
import { required } from '../../foundation/required.ts'
import { onlySends } from '../faults/transactions/action.ts'
import { holdsQuorum } from '../history/chain/validator-sets.ts'
import { DEEP_BLOCKS, RESPONDS_WITHIN_MS } from '../history/constants.ts'
import type { RunHistory, Window } from '../history/history.ts'
import { lateMs } from '../history/lateness.ts'
import { type NodeAnswer, timelineOf, timelinesOf } from '../history/nodes/timeline.ts'
import { oncePerHistory } from '../history/once.ts'
import { inFlightMs, isWithin, lastIndexUpTo, partsInside, partsOutside, unionOf } from '../history/spans.ts'
import type { FaultWindow } from '../journal/record.ts'
import { blocksAbove, highestOf, MAX_LAG_BLOCKS, type NodeChain, sameChain } from '../model/chain/convergence.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { drops } from '../model/network/grudge.ts'
import { isLasting, staggerOf } from '../model/network/link-rules.ts'
import { LEASE_MS } from '../model/run-length.ts'
import { effectsOf, partitionsOf } from './effects.ts'

interface Disturbance extends TimeSpan {
  /** Nothing shows that the fault did anything from which the node would have to recover. */
  readonly isUnproven?: boolean
}

/**
 * Returns when the start of the testnet was over: all nodes had followed the chain with a new block, or the
 * faults began.
 */
export const startedUpAt = oncePerHistory(history => {
  if (history.record.previous) return history.began
  // A chain that depends on another may have to wait for the start of that one too.
  if (history.record.upstream) return history.injecting
  const first = history.names.filter(name => !history.newcomers.has(name))
  const allFollowAt = first.reduce(
    (at, name) => Math.max(at, followsAgainAt(history, name, history.began)),
    history.began,
  )
  return Math.min(allFollowAt, history.injecting)
})

/** Returns for each node the times in which it was healthy. */
export const healthOf = oncePerHistory(history => undisturbedTimes(history, withUpstreamWaits(history)))

/** Returns when each node owes its part in the next block. An ordinary delay may slow a chain, but must not stop it. */
export const blocksOwed = oncePerHistory(history => {
  const ordinary = ordinaryDelays(history)
  return ordinary.length > 0 ? undisturbedTimes(history, withUpstreamWaits(history), ordinary) : healthOf(history)
})

/** Returns a function that adds to a node's cuts the times in which its chain waited for another chain. */
const withUpstreamWaits =
  ({ record }: RunHistory) =>
  (cuts: TimeSpan[]): TimeSpan[] =>
    unionOf([...cuts, ...(record.upstream?.waits ?? [])])

/**
 * Returns the faults that delay traffic no more than the Internet does, and whose round trip fits between two blocks. A
 * longer delay can exceed the fixed timeouts of a sound client. If short delays add up to a long one, the later fault
 * counts as disturbing its targets. If two start together, the one with fewer targets counts as the later.
 */
function ordinaryDelays({ windows, record: { testnet } }: RunHistory): FaultWindow[] {
  const limitMs = Math.min(LONGEST_LATENCY_MS, testnet.blockIntervalMs / 2) - (testnet.latencyMs ?? 0)
  const isShort = (link: Link): boolean =>
    !link.reordering && linkValue(link, 'delayMs') + 2 * linkValue(link, 'jitterMs') <= limitMs
  const delays = windows
    .filter(({ compiled }) => compiled.link.delayMs)
    .toSorted(
      ({ record: a }, { record: b }) =>
        a.plannedStart - b.plannedStart || b.targets.length - a.targets.length || a.fault.localeCompare(b.fault),
    )
  const ordinary: Window[] = []
  for (const delay of delays) {
    const inForce = [...ordinary.filter(({ gone }) => delay.from <= gone), delay]
    if (isShort(inForce.reduce((sum, { compiled }) => composeLinks(sum, compiled.link), openLink))) ordinary.push(delay)
  }
  return ordinary.map(({ record }) => record)
}

/**
 * Returns when each node must answer requests. A node must also answer during a partition, and gets time to recover
 * only when that ends. But where an answer may need a leader, a node must answer only while it is healthy.
 */
export const answersOwed = oncePerHistory(history =>
  // Without link rules, the user's commands make the cuts, and they may cut a node from its observer too. With link
  // rules and no leader, each cut shrinks to its last millisecond, so that only the recovery from it is left out.
  mayHaveLeader(history.record.testnet) || !can(history.record.testnet, 'linkRules')
    ? healthOf(history)
    : undisturbedTimes(history, cuts => cuts.map(({ to }) => ({ from: to - 1, to }))),
)

/** A request that a node has answered. */
interface AnsweredRequest {
  readonly node: string
  readonly start: number
}

/**
 * Returns when a node must answer a kind of request, which is while it is healthy and keeps up with the chain. While
 * the chain makes no blocks, as in an election, a sound node may let a request wait too. So that time counts only if
 * there is no other full node, or if others have `answered` such requests throughout. Two times never count: while one
 * of its processes is cut off from the others, and after damage to its files, when an error is the right answer.
 */
export function servingTimes(history: RunHistory, node: string, answered: readonly AnsweredRequest[]): TimeSpan[] {
  const { incomplete, damagedAt } = timelineOf(history, node)
  const { following, waiting } = paceOf(history)(node)
  const others = new Set(history.full.filter(name => name !== node))
  const starts = answered.flatMap(it => (others.has(it.node) ? it.start : [])).sort((a, b) => a - b)
  // In these times, other nodes answered such a request at least every `RESPONDS_WITHIN_MS`.
  const served = unionOf(
    starts.flatMap((to, index) => {
      const from = starts[index - 1] ?? -Infinity
      return to - from <= RESPONDS_WITHIN_MS ? { from, to } : []
    }),
  )
  const owed = unionOf([...following, ...(others.size > 0 ? served.flatMap(it => partsInside(waiting, it)) : waiting)])
  return (healthOf(history).get(node) ?? [])
    .flatMap(healthy => partsInside(owed, healthy))
    .flatMap(time => partsOutside([...incomplete, { from: damagedAt, to: Infinity }], time))
}

/**
 * Returns a function that gives two lists of times for a node. It is `following` while it gets new heads at the usual
 * pace, and is at most `DEEP_BLOCKS` behind. It is `waiting` while it keeps answering and no node that it can hear has
 * a higher head, whether or not the chain grows.
 */
const paceOf = oncePerHistory(history => {
  const known = new Map<string, Record<'following' | 'waiting', TimeSpan[]>>()
  const usualMs = inFlightMs(history.record.testnet.blockIntervalMs)
  // This joins each answer with the one before, if they are close in time and the node is at most `mostBehind` behind.
  const stepsOf = (answers: readonly NodeAnswer[], mostBehind: number): TimeSpan[] =>
    unionOf(
      answers.flatMap((answer, index) => {
        const from = answers[index - 1]?.at ?? answer.at
        const keepsUp = blocksAbove(leadFinder(history)(answer), answer.chain.height) <= mostBehind
        return keepsUp && answer.at - from <= usualMs ? { from, to: answer.at } : []
      }),
    )
  return (node: string) =>
    known.getOrInsertComputed(node, () => {
      const { answers } = timelineOf(history, node)
      const changes = answers.filter(({ status }, index) => status.head.hash !== answers[index - 1]?.status.head.hash)
      return { following: stepsOf(changes, DEEP_BLOCKS), waiting: stepsOf(answers, 0) }
    })
})

/**
 * Returns the times in which each node was undisturbed.
 * @param disturbing Returns the disturbances of a node that is cut off in the given times.
 * @param harmless The faults that disturb no node.
 */
function undisturbedTimes(
  history: RunHistory,
  disturbing: (cuts: TimeSpan[]) => TimeSpan[],
  harmless: readonly FaultWindow[] = [],
): Map<string, TimeSpan[]> {
  const run = { from: startedUpAt(history), to: history.lastRoundAt }
  const cutOff = cutOffSpans(history, run)
  const touched = Map.groupBy(timesUnderFaults(history, harmless), ({ node }) => node)
  return new Map(
    [...timelinesOf(history)].map(([name, timeline]) => {
      if (history.stopped.has(name) && timeline.answers.length === 0) return [name, []]
      const restarts = timeline.processes.flatMap(({ cause, startedAt }) => (cause === 'first' ? [] : startedAt))
      const disturbances: Disturbance[] = [
        ...(touched.get(name) ?? []),
        ...timeline.stops,
        ...timeline.mayEnd,
        // A failpoint at a function holds a thread in every node that reaches it, also in one that the fault then
        // spares. A hold that is too short to be noticed gives the node no time to recover.
        ...timeline.heldThreads.map(held => ({ ...held, isUnproven: held.to < held.noticedFrom })),
        ...[...timeline.crashes.map(({ at }) => at), ...restarts].map(at => ({ from: at, to: at })),
        ...disturbing(cutOff.get(name) ?? []),
        ...probingOf(history, name),
        ...(history.newcomers.has(name) ? [{ from: run.from, to: timeline.answers[0]?.at ?? Infinity }] : []),
      ]
      const spans = disturbances.map(it => ({
        from: it.from,
        to: it.isUnproven ? it.to : recoveredAt(history, name, it.to),
      }))
      return [name, partsOutside(spans, run)]
    }),
  )
}

/**
 * Returns the time in which the generator tried the features of the chain at this node. A client may load large tables
 * when one is first used, and answer nothing meanwhile. That belongs to its start, and so it ends with the first fault
 * at the latest.
 */
function probingOf({ record: { generator }, began, injecting }: RunHistory, name: string): Disturbance[] {
  if (generator?.node !== name || generator.readyAt === undefined) return []
  return [{ from: began, to: Math.min(generator.readyAt, injecting), isUnproven: true }]
}

/**
 * Returns when faults touched each node. Every fault touches its targets, unless it only sends transactions or found
 * nothing to act on. A plain cut is left to `cutOffSpans`, and an upgrade to the timelines.
 */
function timesUnderFaults(
  history: RunHistory,
  harmless: readonly FaultWindow[],
): (Disturbance & { readonly node: string })[] {
  return history.record.windows.flatMap(window => {
    const compiled = history.compiled.get(window.fault)
    const effect = effectsOf(history).find(effect => effect.window.record === window)
    if (!compiled || onlySends(compiled) || effect?.isIdle || compiled.fault.when?.halt || harmless.includes(window))
      return []
    const { traits } = compiled
    // A change of a node's weight does not disturb its process. Nor does the node get time to recover, because the
    // quorum may need its vote in the first block with the new weight.
    if (traits.changesValidators && !traits.process) return []
    // The user's commands cut and heal one link after the other, which may take long. `cutOffSpans` covers only the
    // time of the complete cut, so the times of cutting and of healing are added here.
    if (effect && traits.splitsNetwork && !can(history.record.testnet, 'linkRules'))
      return window.targets.flatMap(node => [
        { node, from: window.plannedStart, to: effect.window.from, isUnproven: true },
        { node, from: effect.window.to, to: effect.window.gone, isUnproven: false },
      ])
    if (effect && traits.splitsNetwork && traits.ends !== 'when-done') return []
    const end = (isLasting(compiled) ? window.injectedAt : window.endedAt) ?? window.plannedEnd + LEASE_MS
    const staggerMs = traits.process === 'replace' ? 0 : staggerOf(compiled)
    // A network fault that has left no counters may have done nothing, so its targets get no time to recover.
    const isUnproven = effect?.holds === null && window.counters.length === 0 && traits.link !== undefined
    return window.targets.map((node, turn) => {
      const hit = staggerMs > 0 ? window.hits?.find(hit => hit.node === node) : undefined
      const from = Math.min(window.plannedStart + turn * staggerMs, hit?.at ?? Infinity)
      return { node, from, to: hit?.until ?? end, isUnproven }
    })
  })
}

/**
 * Returns when each node was cut off. That is the case in two situations:
 * - Its side lacks the quorum, while the network is split or the chain needs a leader. No leader can be elected without
 *   the quorum, and an answer may need one.
 * - One of its links is cut in only one direction, or with a way around it. A protocol that does not relay its messages
 *   promises nothing then.
 */
function cutOffSpans(history: RunHistory, run: TimeSpan): Map<string, TimeSpan[]> {
  const { blocks, finality } = history.record.testnet
  const spans = new Map<string, TimeSpan[]>()
  const stretches = partsInside(history.terms, run).flatMap(term => history.connectivity.between(term))
  for (const { from, to, network } of stretches) {
    const cuts = partitionsOf(history).flatMap(window =>
      isWithin([window], from) ? (window.compiled.grudge ?? []) : [],
    )
    const sides = network.sides()
    // Miners that need no votes go on when no side has the quorum. They are disturbed only by the end of the cut.
    const goOn =
      blocks === 'lottery' && finality === 'none' && !sides.some(side => holdsQuorum(history, new Set(side), from))
    for (const side of sides) {
      const members = new Set(side)
      const isWeak = !holdsQuorum(history, members, from) && (sides.length > 1 || blocks === 'leader')
      // `node` hears none of the nodes in `deaf`. A cut link is clean if its other direction is cut too, and only one
      // of its ends is on this side. `partly` has the nodes of this side with a cut link that is not clean.
      const partly = cuts.flatMap(grudge =>
        [...grudge].flatMap(([node, deaf]) =>
          [...deaf].flatMap(other => {
            const isClean = drops(grudge, node, other) && members.has(node) !== members.has(other)
            return isClean ? [] : [node, other].filter(name => members.has(name))
          }),
        ),
      )
      const since = goOn && members.size > 1 && partly.length === 0 ? to - 1 : from
      for (const node of isWeak ? members : new Set(partly)) spans.getOrInsert(node, []).push({ from: since, to })
    }
  }
  return spans
}

/** Returns a function that gives the highest chain among the nodes that a node could hear at its answer. */
const leadFinder = oncePerHistory(({ rounds, connectivity }): ((answer: NodeAnswer) => NodeChain) => {
  const leads = new Map<number, Map<ReadonlySet<string>, NodeChain>>()
  return ({ round, at, chain }) =>
    leads
      .getOrInsertComputed(round, () => new Map())
      .getOrInsertComputed(connectivity.at(at).heardBy(chain.name), heard =>
        highestOf([chain, ...required(rounds[round], 'round', round).views.filter(({ name }) => heard.has(name))]),
      )
})

/** Returns when the node first followed the chain with a new block after that time; Infinity when it never did. */
export function followsAgainAt(history: RunHistory, name: string, to: number): number {
  const answers = timelinesOf(history).get(name)?.answers ?? []
  const leadOf = leadFinder(history)
  const later = answers.slice(lastIndexUpTo(answers, ({ at }) => at, to) + 1)
  const oldHeight = later[0] ? leadOf(later[0]).height : -1
  const follows = later.find(answer => {
    const { chain } = answer
    const lead = leadOf(answer)
    return chain.height > oldHeight && blocksAbove(lead, chain.height) <= MAX_LAG_BLOCKS && sameChain(chain, lead)
  })
  return follows?.at ?? Infinity
}

/**
 * Returns when a node has recovered from a disturbance that ended at `to`. An answer is not enough for that, because
 * the node's timeouts may have grown under any fault. It must follow the chain with a new block. If other faults go on
 * for longer than `heal.within`, the node counts as recovered once that time is over, plus what a late machine has
 * taken. Otherwise a node that is stuck would be excused until the last fault ends.
 */
function recoveredAt(history: RunHistory, name: string, to: number): number {
  const followsAt = followsAgainAt(history, name, to)
  const dueAt = to + history.record.experiment.heal.withinMs
  if (followsAt <= dueAt || dueAt >= (history.faults?.to ?? 0)) return followsAt
  return Math.min(followsAt, dueAt + lateMs(history, { from: to, to: followsAt }, name))
}
