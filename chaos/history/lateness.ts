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
  lossIn(history.record, lostTimes(history), time, node)

/**
 * Returns the lateness that the judge subtracts from a span without making the run inconclusive. A young testnet keeps
 * any machine busy, so this is 0 once the faults have begun, and for nodes that Trellis has not started. The runner's
 * own wait for a CPU does not count here, because the nodes may be on another machine.
 */
export function forgivenMs(history: RunHistory, time: TimeSpan, node?: string): number {
  const { record, injecting } = history
  return time.to <= injecting && can(record.testnet, 'starts') ? lossIn(record, measuredTimes(history), time, node) : 0
}

function lossIn(record: RunRecord, { machine, byNode }: LostTimes, time: TimeSpan, node?: string): number {
  const shared = unionOf([...partsInside(machine, time), ...stallsAtEnds(record, time)])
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

/** Returns the share of a time that a node is assumed to have lost while it reported nothing. */
type AssumedShare = (time: TimeSpan) => number

/** Returns the lost times, with the runner's own wait for a CPU in place of what the nodes did not report. */
const lostTimes = oncePerHistory(history => findLostTimes(history, time => runnerShare(history.record, time)))

/** Returns the lost times without any such assumption. */
const measuredTimes = oncePerHistory(history => findLostTimes(history, () => 0))

function findLostTimes(history: RunHistory, assumedShare: AssumedShare): LostTimes {
  const usage = Map.groupBy(history.record.usage, ({ node }) => node)
  const timelines = [...timelinesOf(history).values()]
  return {
    machine: unionOf(lateTimers(history, assumedShare)),
    byNode: new Map(
      timelines.map(timeline => [
        timeline.name,
        cpuWaits(history, timeline, usage.get(timeline.name) ?? [], assumedShare),
      ]),
    ),
  }
}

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
function lateTimers(history: RunHistory, assumedShare: AssumedShare): TimeSpan[] {
  const { rounds } = history
  const unwatchedMs = usualRoundMs(rounds) + RESPONDS_WITHIN_MS
  const reportedMs = lateness.shownMs + POLL_MS
  return rounds.flatMap(({ at: to, digests }, index) => {
    // In a soak, the first samples follow the last ones of the run before.
    const from = rounds[index - 1]?.at ?? history.record.previous?.endedAt ?? to
    // The runner took no samples for so long that the machine itself may have stood still.
    if (to - from > unwatchedMs) return { from, to }
    // No node has answered, perhaps because the machine is too busy.
    if (digests.size === 0) return lostPart({ from, to }, (to - from) * assumedShare({ from, to }))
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
function cpuWaits(
  { lastRoundAt }: RunHistory,
  timeline: NodeTimeline,
  usage: RunRecord['usage'],
  assumedShare: AssumedShare,
): TimeSpan[] {
  const { slowed, stops, answers } = timeline
  const waits = usage.slice(1).flatMap((now, index) => {
    const before = required(usage[index], 'usage sample', index)
    const time = { from: before.at, to: now.at }
    // The counters of a new process begin at zero.
    const since = now.cpuMs < before.cpuMs || (now.waitMs ?? 0) < (before.waitMs ?? 0) ? { waitMs: 0 } : before
    const waitMs = (now.waitMs ?? 0) - (since.waitMs ?? 0)
    // A wait that a fault may have caused is not lateness.
    if (partsInside(slowed, time).length > 0) return []
    return lostPart(time, waitMs)
  })
  // A node reports no waits while it starts. It needs a CPU all that time, so the assumed share applies to all of it.
  const starts = stops.flatMap(({ how, from: endedAt, to: from }) => {
    const first = answers.find(({ at, status }) => at > from && status.startedAt > endedAt - POLL_MS)
    if (how === 'pause' || !Number.isFinite(from)) return []
    const to = first?.at ?? lastRoundAt
    return to > from ? lostPart({ from, to }, (to - from) * assumedShare({ from, to })) : []
  })
  return [...waits, ...starts]
}
