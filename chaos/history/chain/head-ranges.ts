// Computes which heads a node can have had in a span of time. Only samples and events show its head, and both come
// late, so the checks of reads and lookups must accept a whole range of heads. An *answer* is a sample in which the
// node gave its status, and a *round* is one sample of every node.

import { can } from '../../../api/abilities.ts'
import { UNKNOWN_SENDER, UNSEEN } from '../../../api/observing/observation.ts'
import { milliseconds } from '../../../api/values/units.ts'
import { required } from '../../../foundation/required.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { CLOCK_MS, POLL_MS, SPELL_MS } from '../constants.ts'
import { respondsWithinMs } from '../heal.ts'
import type { RunHistory } from '../history.ts'
import { hasEventGap, timelineOf } from '../nodes/timeline.ts'
import { oncePerHistory } from '../once.ts'
import type { RunRound } from '../rounds.ts'
import { lastIndexUpTo } from '../spans.ts'
import { blockTreeOf, indexAtHeight, sharedBlock, type TreeBlock } from './block-tree.ts'
import { madeAfter } from './blocks.ts'

export interface HeadRange {
  /** The newest block that was on the node's chain during the whole span. */
  readonly floor: TreeBlock | undefined
  /** The heads that the node showed, each once. The last one is the head of its last answer. */
  readonly heads: readonly TreeBlock[]
  /** The rounds from the node's first answer in the range to its last. */
  readonly rounds: readonly RunRound[]
  /**
   * `low` is the height of the oldest state that `readLag` allows the node to serve. `high` is that of the newest state
   * that it can have had.
   */
  readonly low: number
  readonly high: number
  /** True if the same process was seen working before and after the span. Otherwise the node may have had any head. */
  readonly isCertain: boolean
  /** The node may have had a block above `floor` that was reverted before a sample or an event showed it. */
  readonly mayHaveUnseen: boolean
  /** A fault paused the node, or slowed its CPU or its disk. */
  readonly wasSlowed: boolean
}

/** The range of a node whose head is not known at all. */
const anywhere: HeadRange = {
  floor: undefined,
  heads: [],
  rounds: [],
  low: 0,
  high: 0,
  isCertain: false,
  mayHaveUnseen: true,
  wasSlowed: false,
}

/** Returns `promises.indexWithin` in milliseconds. The default is `promises.respondsWithin`. */
export const indexWithinMs = (testnet: TestnetFacts): number =>
  testnet.indexWithin === undefined ? respondsWithinMs(testnet) : milliseconds(testnet.indexWithin)

/**
 * Returns a function that gives the range of a node between two times. For light nodes, attackers and twins it gives
 * `anywhere`.
 */
export const headRangesOf = oncePerHistory(history => {
  const finders = new Map(history.full.map(node => [node, rangeFinder(history, node)]))
  return (node: string, from: number, to: number): HeadRange => finders.get(node)?.(from, to) ?? anywhere
})

/**
 * Returns the facts that the ranges of all nodes need. `isPolled` means that the nodes' blocks were found by polling,
 * which can miss a short-lived block.
 */
const sharedFactsOf = oncePerHistory(({ rounds, events, blocks, record }) => {
  let highest = 0
  const highestByRound = rounds.map(round => {
    highest = Math.max(highest, highestHead(round))
    return highest
  })
  const senders = events('block').map(({ event }) => event.from)
  const isPolled = senders.length === 0 || senders.some(from => from === UNSEEN || from.endsWith(UNKNOWN_SENDER))
  const earliestByHeight = new Map<number, number>()
  for (const block of record.testnet.blockTimes === 'other' ? [] : blocks.known.values())
    earliestByHeight.set(block.height, Math.min(madeAfter(block), earliestByHeight.get(block.height) ?? Infinity))
  return { highestByRound, earliestByHeight, isPolled, heads: Map.groupBy(events('head'), ({ node }) => node) }
})

/** Returns a function that computes, and caches, the range of one node between two times. */
function rangeFinder(history: RunHistory, node: string): (from: number, to: number) => HeadRange {
  const { readLag = 1, finality } = history.record.testnet
  const { answers, stops, partlyEnded, slowed } = timelineOf(history, node)
  const { highestByRound, earliestByHeight, isPolled, heads } = sharedFactsOf(history)
  const tree = blockTreeOf(history)
  const events = (heads.get(node) ?? []).map(({ event }) => event).sort((a, b) => a.at - b.at)
  const eventsUpTo = (time: number): number => lastIndexUpTo(events, ({ at }) => at, time) + 1
  const ends = [...stops.filter(({ how }) => how !== 'pause'), ...partlyEnded]

  const reports = Map.groupBy(events, ({ hash }) => hash)
  let latest = -Infinity
  // For each answer, the time by which the node certainly had that head. While a sidecar reads new blocks, it shows
  // them with the time of its previous poll. Their events have the true time.
  const hadBy = answers.map(({ at, status: { head, startedAt } }, index) => {
    const isNew = index > 0 && head.hash !== required(answers[index - 1], 'answer', index - 1).status.head.hash
    const reportedAt = reports.get(head.hash)?.find(event => event.at >= startedAt)?.at
    latest = Math.max(latest, at, reportedAt ?? (isNew ? at + POLL_MS : at))
    return latest
  })

  /**
   * Returns the height of the highest block that may have existed at the time `at`. `seen` is the highest head in the
   * samples. On a busy machine all sidecars can be blocks behind their clients, so the blocks above `seen` count too if
   * they may have been made by then.
   */
  function highestMade(seen: number, at: number): number {
    let highest = seen
    while ((earliestByHeight.get(highest + 1) ?? Infinity) <= at) highest++
    return highest
  }

  /**
   * Returns the range from the answer with the index `first` to the one with `last`. The answer `soon` lies between
   * them, and was certainly given after the span. So a stop or a restart after that answer cannot have affected the
   * span.
   */
  function rangeOf(first: number, soon: number, last: number): HeadRange {
    const seen = answers.slice(first, last + 1)
    const before = required(seen[0], 'answer', first)
    const after = required(seen.at(-1), 'answer', first)
    const time = { from: before.at - CLOCK_MS, to: after.at + CLOCK_MS }
    const overlaps = ({ from, to }: TimeSpan): boolean => from <= (answers[soon]?.at ?? Infinity) && to >= time.from
    const shown = [
      ...events.slice(eventsUpTo(required(hadBy[first], 'the time of answer', first)), eventsUpTo(time.to)),
      ...seen.map(it => it.status.head),
    ]
    // Duplicates are removed from the back, so that the head of the last answer stays last.
    const had = [...new Set(shown.map(({ hash }) => tree.find(hash)).reverse())].reverse()
    const floor = had.reduce(sharedBlock)
    // A node may answer from a state that is up to `readLag` blocks old.
    let oldest = floor
    for (let lag = 0; oldest && oldest.height > 0 && lag < readLag; lag++) oldest = oldest.parent
    const isAtWork = answers
      .slice(first, soon + 1)
      .every(({ status }) => status.startedAt === before.status.startedAt && !status.problem)
    // In two cases the node may have restarted unnoticed, or still be starting. If Trellis does not see its starts, as
    // with an attached node, a restart shows only as rounds without its answer. And a process that started during the
    // run and showed no block yet may be loading a snapshot.
    const mayBeStarting =
      (!can(history.record.testnet, 'starts') && after.round - before.round >= seen.length) ||
      (floor?.height === 0 && before.status.startedAt > history.began)
    // A node may execute a block before it shows it, and one that catches up is far ahead of its sidecar. So `high`
    // does not come from its own head. It is one block above the highest block that any node can have had.
    const highest = highestMade(
      required(highestByRound[after.round], 'the highest head of round', after.round),
      answers[soon - 1]?.at ?? after.at,
    )
    return {
      floor,
      heads: had.filter(head => head !== undefined),
      rounds: history.rounds.slice(before.round, after.round + 1),
      low: oldest?.height ?? Math.max(0, before.chain.height - readLag),
      high: tree.levels[indexAtHeight(tree.levels, highest) + 1]?.height ?? highest,
      isCertain: !!oldest && last < answers.length && isAtWork && !mayBeStarting && !ends.some(overlaps),
      mayHaveUnseen: finality !== 'instant' && (isPolled || hasEventGap(history, node, time)),
      wasSlowed: slowed.some(overlaps),
    }
  }

  const byAnswers = new Map<string, HeadRange>()
  /** Picks the answers that enclose a span, with margins for clocks and late polls, and returns their range. */
  function rangeIn(from: number, to: number): HeadRange {
    const first = lastIndexUpTo(hadBy, at => at, from - CLOCK_MS)
    if (first < 0) return anywhere
    // On a busy machine, the first answer after `to` may show a state from before it. So `soon` is at least the second
    // answer after `to`, and more than one poll after it. `last` is also more than `SPELL_MS` after `to`, because a
    // head may show that late.
    const upTo = (time: number): number => lastIndexUpTo(answers, ({ at }) => at, time)
    const soon = Math.max(first, upTo(to) + 1, upTo(to + POLL_MS)) + 1
    const last = Math.max(soon, upTo(to + SPELL_MS) + 1)
    return byAnswers.getOrInsertComputed(`${first} ${soon} ${last}`, () => rangeOf(first, soon, last))
  }

  // The queries of one request follow each other in the record, and have the same times. So this second cache keeps
  // only the ranges with the latest `to`.
  const byStart = new Map<number, HeadRange>()
  let end: number | undefined
  return (from, to) => {
    if (to !== end) byStart.clear()
    end = to
    return byStart.getOrInsertComputed(from, () => rangeIn(from, to))
  }
}
