// Judges the time between two rounds of a soak test, for the finding `continuity`. A soak test is a series of runs on
// one testnet, which are called its rounds. No node is sampled between them, but each node keeps its events, and the
// next round records those.

import { span } from '../../../foundation/text/format.ts'
import { POLL_MS } from '../../history/constants.ts'
import { followsWithinMs } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { hasEventGap } from '../../history/nodes/timeline.ts'
import { oncePerHistory } from '../../history/once.ts'
import type { EventOf } from '../../history/rounds.ts'
import { isWithin, lastIndexUpTo } from '../../history/spans.ts'
import { MAX_LAG_BLOCKS } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { type Answer, missedLimit } from '../answer.ts'
import { blockOwedWithinMs, owesBlocks } from './halt.ts'

type HeadEvent = EventOf<'head'>

/** The time from one head to the next. */
interface Wait extends TimeSpan {
  readonly head: HeadEvent
}

/**
 * Returns the halts of the chain and the hangs of nodes that began before this round. Each counts until its end, which
 * may be in the round.
 */
export function judgeBetweenRounds(history: RunHistory): Answer[] {
  const { previous } = history.record
  if (!previous?.hadHealed) return []
  const healthy = new Set(previous.nodes.map(({ node }) => node))
  const followers = history.full.filter(node => healthy.has(node) && !history.newcomers.has(node))
  return [...haltsOf(history, healthy), ...followers.flatMap(node => hangsOf(history, node))]
}

/**
 * Returns the chain's longest wait for a block that began before this round; undefined if no node has kept the events.
 */
export function longestBlockWaitMs(history: RunHistory): number | undefined {
  const waits = waitsBetweenRounds(history, risesOf(history))
  return waits.length > 0 ? Math.round(waits.reduce((most, { from, to }) => Math.max(most, to - from), 0)) : undefined
}

/** Returns the first report of each height that the chain has reached, in order. */
const risesOf = oncePerHistory(({ events }) => {
  const rises: HeadEvent[] = []
  for (const { event } of events('head').toSorted((a, b) => a.event.at - b.event.at))
    if (event.height > (rises.at(-1)?.height ?? -1)) rises.push(event)
  return rises
})

const headsByNode = oncePerHistory(({ events }) => Map.groupBy(events('head'), ({ node }) => node))

/**
 * Returns the waits between these heads that reach into the time between the two rounds. A wait counts only from the
 * end of the previous round, which has judged the time before. Little is lost by that, because a round does not end
 * during an unusually long wait.
 */
function waitsBetweenRounds({ countsFrom, began }: RunHistory, heads: readonly HeadEvent[]): Wait[] {
  return heads.flatMap((head, index) => {
    const next = heads[index + 1]
    if (!next || next.at <= countsFrom || head.at >= began) return []
    return { head, from: Math.max(head.at, countsFrom), to: next.at }
  })
}

/**
 * Returns by how much a time is certainly longer than its limit. An event may come a poll after the head that
 * it reports.
 */
const missedMsOf = ({ from, to }: TimeSpan, limitMs: number): number => to - from - POLL_MS - limitMs

/** Returns an answer for each time in which the chain made no block for longer than `promises.blockWithin` allows. */
function haltsOf(history: RunHistory, healthy: ReadonlySet<string>): Answer[] {
  return waitsBetweenRounds(history, risesOf(history)).flatMap(({ head, ...time }) => {
    const limitMs = blockOwedWithinMs(history, healthy, time)
    const missedMs = missedMsOf(time, limitMs)
    if (missedMs <= 0 || !owesBlocks(history, healthy, time)) return []
    const text = `the chain halted at height ${head.height} for ${span(time.to - time.from)}, beginning between two rounds`
    const limit = `\`promises.blockWithin\` allows ${span(limitMs)}`
    return missedLimit(history, { ...time, missedMs }, { text, limit })
  })
}

/**
 * Returns the hangs of a node between two rounds: the times in which it took no block although the chain had moved on.
 * As in the finding `responsive`, a wait does not count if the node was on a side branch or has lost a peer, because it
 * may then need longer.
 */
function hangsOf(history: RunHistory, node: string): Answer[] {
  const rises = risesOf(history)
  const limitMs = followsWithinMs(history.record.testnet)
  const heads = (headsByNode(history).get(node) ?? []).map(({ event }) => event)
  const hasLostPeer = (time: TimeSpan): boolean =>
    history
      .events('peer')
      .some(each => each.node === node && each.event.change === 'disconnected' && isWithin([time], each.event.at))
  return waitsBetweenRounds(history, heads).flatMap(({ head, from: since, to }) => {
    // `above` are the chain's blocks above the node's head. The hang counts from the first of them, and only if the
    // node fell more than `MAX_LAG_BLOCKS` behind in it.
    const above = rises.slice(lastIndexUpTo(rises, ({ height }) => height, head.height) + 1)
    const from = Math.max(since, above[0]?.at ?? Infinity)
    const missedMs = missedMsOf({ from, to }, limitMs)
    const wasBehind = (above[MAX_LAG_BLOCKS]?.at ?? Infinity) < to - POLL_MS
    if (missedMs <= 0 || !wasBehind || history.finalChain.get(head.height) !== head.hash) return []
    if (hasLostPeer({ from: head.at, to: from + limitMs }) || hasEventGap(history, node, { from, to })) return []
    const text = `${node} hung: it was behind and took no block for ${span(to - from)}, beginning between two rounds`
    const limit = `\`promises.respondsWithin\` allows ${span(limitMs)}`
    return missedLimit(history, { from, to, node, missedMs }, { text, limit })
  })
}
