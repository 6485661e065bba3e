// Measures lateness: the time that nodes lost because the machine was too busy, and the time in which the runner took
// no samples. The judge uses it to tell a slow chain from a slow machine when a time limit is missed. A *round* is one
// sample of every node.

import { can } from '../../api/abilities.ts'
import { lateness } from '../../api/observing/observation.ts'
import { median } from '../../foundation/math/statistics.ts'
import { required } from '../../foundation/required.ts'
import { span } from '../../foundation/text/format.ts'
import type { RunRecord } from '../journal/record.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { CLOCK_MS, POLL_MS, RESPONDS_WITHIN_MS, SPELL_MS, USUAL_LATENESS } from './constants.ts'
import type { RunHistory } from './history.ts'
import { type NodeTimeline, timelineOf, timelinesOf } from './nodes/timeline.ts'
import { oncePerHistory } from './once.ts'
import { usualRoundMs } from './rounds.ts'
import { partsInside, totalMs, unionOf } from './spans.ts'

/**
 * Returns how many milliseconds of a span this node lost. Without `node`, it returns the loss of the node that lost the
 * most.
 */
export const lateMs = (history: RunHistory, time: TimeSpan, node?: string): number =>
  lossIn(lostTimes(history), time, node, stallsAtEnds(history.record, time))

/**
 * Returns the lateness that the judge subtracts from a span without making the run inconclusive. It does so because a
 * testnet that has just started keeps any machine busy. So this is 0 after the faults have begun, and for nodes that
 * Trellis has not started. Only what the nodes have reported counts, because the runner may be on another machine.
 */
export function forgivenMs(history: RunHistory, time: TimeSpan, node?: string): number {
  const isYoung = time.to <= history.injecting && can(history.record.testnet, 'starts')
  return isYoung ? lossIn(reportedTimes(history), time, node) : 0
}

function lossIn({ machine, byNode }: LostTimes, time: TimeSpan, node?: string, stalls: TimeSpan[] = []): number {
  const shared = unionOf([...partsInside(machine, time), ...stalls])
  const lost = (node ? [byNode.get(node) ?? []] : [...byNode.values()]).map(lostTimesOfNode =>
    totalMs(unionOf([...shared, ...partsInside(lostTimesOfNode, time)])),
  )
  return Math.max(totalMs(shared), ...lost)
}

/**
 * Returns how many milliseconds of a span the timers of most nodes lost, including the time in which the runner took no
 * samples.
 */
export const lateTimersMs = (history: RunHistory, time: TimeSpan): number =>
  totalMs(unionOf([...partsInside(lostTimes(history).machine, time), ...runnerStallsIn(history.record, time)]))

/** Returns the parts of a time in which the runner stood still. */
export const runnerStallsIn = ({ runnerStalls = [] }: RunRecord, time: TimeSpan): TimeSpan[] =>
  partsInside(runnerStalls, time)

/**
 * Returns the stalls of the runner that delayed the beginning or the end of a span. Only those lengthen it, because the
 * nodes keep working while the runner stands still.
 */
const stallsAtEnds = (record: RunRecord, time: TimeSpan): TimeSpan[] =>
  runnerStallsIn(record, time).filter(({ from, to }) => from <= time.from + CLOCK_MS || to >= time.to - POLL_MS)

/** Returns the words that continue a sentence about a span in which `lostMs` were lost. */
export const latenessText = (lostMs: number): string => `the machine was late by ${span(lostMs)} in that time`

/** The times that were lost: by most nodes together (`machine`), and by each node that waited for a CPU. */
interface LostTimes {
  readonly machine: readonly TimeSpan[]
  readonly byNode: ReadonlyMap<string, readonly TimeSpan[]>
}

/** Returns the lost times that the nodes have reported themselves. */
const reportedTimes = oncePerHistory((history): LostTimes => {
  const usage = Map.groupBy(history.record.usage, ({ node }) => node)
  const timelines = [...timelinesOf(history).values()]
  return {
    machine: unionOf(lateTimers(history)),
    byNode: new Map(timelines.map(timeline => [timeline.name, cpuWaits(timeline, usage.get(timeline.name) ?? [])])),
  }
})

/** Returns all lost times. Where the nodes have reported nothing, they are assumed to be as late as the runner. */
const lostTimes = oncePerHistory((history): LostTimes => {
  const { machine, byNode } = reportedTimes(history)
  return {
    machine: unionOf([...machine, ...lostWithoutAnswers(history)]),
    byNode: new Map([...byNode].map(([node, waits]) => [node, [...waits, ...lostInStarts(history, node)]])),
  }
})

/**
 * Returns `lostMs` of a span as a span of its own. The record does not show when the time was lost, so it is placed at
 * the end. Returns nothing if the loss is as small as on a quiet machine.
 */
const lostPart = ({ from, to }: TimeSpan, lostMs: number): TimeSpan[] =>
  lostMs > USUAL_LATENESS * Math.min(to - from, SPELL_MS) ? [{ from: Math.max(from, to - lostMs), to }] : []

/** Returns the share of a time for which the runner waited for a CPU when it had work. */
export const runnerShare = ({ contention = [] }: RunRecord, { from, to }: TimeSpan): number =>
  median(contention.flatMap(({ at, share }) => (at > from && at < to + SPELL_MS ? share : []))) ?? 0

/**
 * Returns how many times longer than usual the work of a node took, by its own waits for a CPU or by those of
 * the runner.
 */
export function slowdownOf({ record }: RunHistory, time: TimeSpan, node: string): number {
  const usage = record.usage.filter(sample => sample.node === node)
  const first = usage.findLast(({ at }) => at <= time.from + SPELL_MS)
  const last = usage.findLast(({ at }) => at <= time.to)
  const waitMs = (last?.waitMs ?? 0) - (first?.waitMs ?? 0)
  const cpuMs = (last?.cpuMs ?? 0) - (first?.cpuMs ?? 0)
  const ownShare = first && waitMs > 0 && cpuMs > 0 ? waitMs / (waitMs + cpuMs) : 0
  // A share of 0.75 makes work take 4 times as long. The record rounds the runner's share to hundredths, so it may be
  // 1, and the cap prevents a division by zero.
  return 1 / (1 - Math.min(Math.max(ownShare, runnerShare(record, time)), 0.99))
}

/**
 * Returns the times that most nodes lost, according to their timers. A node reports the largest delay of a timer in the
 * last seconds, and all its timers may have been that late. The median counts, because a single late node has a problem
 * of its own.
 */
function lateTimers(history: RunHistory): TimeSpan[] {
  const reportedMs = lateness.shownMs + POLL_MS
  return history.rounds.flatMap(({ at: to, digests }, index) => {
    const from = previousRoundAt(history, index) ?? to
    // The delay of a node that a fault has slowed says nothing about the machine. It shows for `reportedMs` afterwards.
    const isSlowed = (node: string): boolean =>
      timelineOf(history, node).slowed.some(slowed => slowed.from <= to && to <= slowed.to + reportedMs)
    const lagMs =
      median([...digests].flatMap(([node, { lagMs }]) => (lagMs === undefined || isSlowed(node) ? [] : lagMs))) ?? 0
    // A timer of 500 ms that fires 1500 ms late has lost three quarters of the time.
    return to > from ? lostPart({ from, to }, ((to - from) * lagMs) / (lagMs + lateness.tickMs)) : []
  })
}

/** Returns the times that one node lost by waiting for a CPU. The kernel counts how long its threads waited. */
function cpuWaits({ slowed }: NodeTimeline, usage: RunRecord['usage']): TimeSpan[] {
  return usage.slice(1).flatMap((now, index) => {
    const before = required(usage[index], 'usage sample', index)
    const time = { from: before.at, to: now.at }
    // The counters of a new process begin at zero.
    const since = now.cpuMs < before.cpuMs || (now.waitMs ?? 0) < (before.waitMs ?? 0) ? { waitMs: 0 } : before
    const waitMs = (now.waitMs ?? 0) - (since.waitMs ?? 0)
    // A wait that a fault may have caused is not lateness.
    if (partsInside(slowed, time).length > 0) return []
    return lostPart(time, waitMs)
  })
}

/** Returns the times that the machine is assumed to have lost while the runner got no answers. */
function lostWithoutAnswers(history: RunHistory): TimeSpan[] {
  const { rounds, record } = history
  const unwatchedMs = usualRoundMs(rounds) + RESPONDS_WITHIN_MS
  return rounds.flatMap(({ at: to, digests }, index) => {
    const from = previousRoundAt(history, index) ?? to
    // The runner took no samples for so long that the machine itself may have stood still.
    if (to - from > unwatchedMs) return { from, to }
    // If no node has answered, the machine may be too busy. The runner's own wait for a CPU shows that.
    return digests.size === 0 ? lostPart({ from, to }, (to - from) * runnerShare(record, { from, to })) : []
  })
}

/**
 * Returns the times that a node is assumed to have lost while it started. It reports no waits then, but needs a CPU all
 * that time, so it loses the same share of its time as the runner.
 */
function lostInStarts(history: RunHistory, node: string): TimeSpan[] {
  const { stops, answers } = timelineOf(history, node)
  return stops.flatMap(({ how, from: endedAt, to: from }) => {
    const first = answers.find(({ at, status }) => at > from && status.startedAt > endedAt - POLL_MS)
    if (how === 'pause' || !Number.isFinite(from)) return []
    const to = first?.at ?? history.lastRoundAt
    const share = runnerShare(history.record, { from, to })
    return to > from ? lostPart({ from, to }, (to - from) * share) : []
  })
}

/** Returns the time of the round before this one. In a soak, the first round follows the end of the run before. */
const previousRoundAt = ({ rounds, record }: RunHistory, index: number): number | undefined =>
  rounds[index - 1]?.at ?? record.previous?.endedAt
