// Dates the blocks of clients by the true clock. A sidecar knows when a block was made only from its timestamp, and under a clock fault
// that may be from a skewed clock: its producer's, or a median of several, or that of its parent where times must not go back.
import { UNKNOWN_SENDER, UNSEEN } from '../../api/observation.ts'
import type { CompiledFault } from '../link-rules.ts'
import type { FaultWindow, RunNode } from '../record.ts'
import type { EventOf, RunRound } from './rounds.ts'

interface Window {
  readonly compiled: CompiledFault
  readonly record: FaultWindow
  readonly from: number
  readonly gone: number
}

interface Report {
  readonly node: string
  readonly event: EventOf<'block'>
}

/** A block reaches a node within this time, unless a fault delays it. */
const ON_ITS_WAY_MS = 250
const sendersOfSidecars = new Set([UNSEEN, UNKNOWN_SENDER, `sync:${UNKNOWN_SENDER}`])
const seenAt = ({ event }: Report): number => event.receivedAt ?? event.at

/**
 * Returns the reports with the delays that blocks had by the true clock. A block was made after the last sample in which the node that
 * reported it first was below its height, and before that report. Its timestamp counts as one of the clock that fits this time best.
 * Where a node reports the block as its own, that report has the time.
 */
export function withTrueTimes(
  reports: readonly Report[],
  windows: readonly Window[],
  rounds: readonly RunRound[],
  nodes: readonly RunNode[],
): Report[] {
  const skews = windows.flatMap(
    ({
      compiled: {
        traits: { clockOffsetMs },
        targets,
      },
      record,
      from,
      gone,
    }) =>
      clockOffsetMs ? [{ offsetMs: clockOffsetMs, targets, from: Math.min(from, record.plannedStart), to: gone }] : [],
  )
  if (skews.length === 0) return [...reports]
  const heights = heightsOf(rounds)
  // Blocks up to this one are older than the run, whenever a node reports them.
  const oldHeight = Math.max(...(rounds.find(({ views }) => views.length > 0)?.views ?? []).map(({ height }) => height))
  const shifts = new Map<string, number>()
  for (const [hash, all] of Map.groupBy(reports, ({ event }) => event.hash)) {
    const first = all.reduce((a, b) => (seenAt(b) < seenAt(a) ? b : a))
    const { height, producer, delayMs, from: sender } = first.event
    const [latest, timestamp] = [seenAt(first), seenAt(first) - delayMs]
    const begun = skews.filter(({ from }) => from <= latest)
    const mostAheadMs = sum(begun.filter(({ offsetMs }) => offsetMs > 0))
    const suspects = begun.filter(({ to }) => timestamp <= to + mostAheadMs)
    if (suspects.length === 0 || height <= oldHeight) continue
    const own = all.find(({ event }) => event.from === 'self')
    if (own) {
      const shiftMs = seenAt(own) - timestamp
      if (Math.abs(shiftMs) > ON_ITS_WAY_MS) shifts.set(hash, shiftMs)
    }
    if (own || !sendersOfSidecars.has(sender)) continue

    const below = heights.get(first.node)?.findLast(seen => seen.height < height && seen.from < latest)
    const mostBehindMs = -sum(suspects.filter(({ offsetMs }) => offsetMs < 0))
    const earliest = Math.min(below?.to ?? Number.NEGATIVE_INFINITY, timestamp + mostBehindMs, latest)
    const clamp = (time: number): number => Math.min(latest, Math.max(earliest, time))
    const offsetOf = (node: string): number =>
      sum(suspects.filter(({ targets, to }) => targets.includes(node) && earliest <= to))
    const maker = nodes.find(({ validator }) => validator === producer)?.name ?? ''
    const offsets = new Set([
      offsetOf(maker),
      0,
      ...suspects.flatMap(({ offsetMs, targets }) => [offsetMs, ...targets.map(offsetOf)]),
    ])
    const miss = (time: number): number => Math.abs(clamp(time) - time)
    const best = [...offsets].map(offset => timestamp - offset).reduce((a, b) => (miss(b) < miss(a) ? b : a))
    // A timestamp that fits the true clock stays as it is, also when the block took a moment to reach that node.
    const isTrue = best === timestamp && timestamp <= latest && miss(timestamp) <= ON_ITS_WAY_MS
    if (!isTrue) shifts.set(hash, clamp(best) - timestamp)
  }
  return reports.map(({ node, event }) => {
    const shiftMs = shifts.get(event.hash)
    const isKept = shiftMs === undefined || !sendersOfSidecars.has(event.from)
    return { node, event: isKept ? event : shifted(event, shiftMs) }
  })
}

const sum = (skews: readonly { readonly offsetMs: number }[]): number =>
  skews.reduce((total, { offsetMs }) => total + offsetMs, 0)

/** The time is an estimate, so no delay is measured by it. */
function shifted(event: EventOf<'block'>, ms: number): EventOf<'block'> {
  const { delayMs, missed, participation } = event
  return {
    ...event,
    from: UNSEEN,
    delayMs: delayMs - ms,
    ...(missed && { missed: missed.map(slot => ({ ...slot, at: slot.at + ms })) }),
    ...(participation && { participation: { ...participation, beganAt: participation.beganAt + ms } }),
  }
}

/** Returns for each node the heights of its head, each with its first and its last sample. */
function heightsOf(rounds: readonly RunRound[]) {
  const heights = new Map<string, { readonly height: number; readonly from: number; to: number }[]>()
  for (const { digests, answeredAt } of rounds)
    for (const [node, { head }] of digests) {
      const [own, at] = [heights.get(node) ?? [], answeredAt.get(node)!]
      const last = own.at(-1)
      if (last?.height === head.height) last.to = at
      else heights.set(node, own).get(node)!.push({ height: head.height, from: at, to: at })
    }
  return heights
}
