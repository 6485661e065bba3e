// Tracks which boundaries of the chain's calendar a soak test has crossed, and finds the entries that it can reach only
// with a jump of the clocks. An *entry* is a period, a fork or a wait of the calendar. The *way* is the range of
// heights and times that the chain has covered during the soak.

import type { CalendarReport } from '../../api/results/verdict.ts'
import type { CalendarEntry } from '../../api/testnet/calendar.ts'
import { crossingsOf, positionAt } from '../history/chain/boundaries.ts'
import type { RunHistory } from '../history/history.ts'
import {
  boundaryText,
  type ChainPosition,
  calendarLengthText,
  hasReached,
  lastBoundary,
  nextBoundary,
  untilText,
} from '../model/calendar/calendar.ts'

/** How far the chain has come in the rounds so far. */
export interface SoakedWay {
  readonly from: ChainPosition
  readonly to: ChainPosition
  /** This has the number of boundaries that the chain has crossed, by the name of the entry. */
  readonly crossings: Readonly<Record<string, number>>
}

/** Adds a round to the way. A boundary that the chain crossed between two rounds counts too. */
export function extendWay(way: SoakedWay | undefined, history: RunHistory): SoakedWay | undefined {
  const first = history.rounds.find(({ views }) => views.length > 0)
  if (!first) return way
  const start = positionAt(history, first.at)
  const { from, to: reached, crossings } = way ?? { from: start, to: start, crossings: {} }
  const counts = (history.record.testnet.calendar ?? []).map(entry => {
    const before = lastBoundary(entry, start)
    // The last boundary before this round fell between two rounds if the previous round had not reached it.
    const between = before && !hasReached(reached, before) ? 1 : 0
    const inside = crossingsOf(history).filter(({ boundary }) => boundary.name === entry.name).length
    return [entry.name, (crossings[entry.name] ?? 0) + between + inside]
  })
  return { from, to: positionAt(history, history.lastRoundAt), crossings: Object.fromEntries(counts) }
}

/**
 * Returns the blocks or milliseconds until the soak first reaches the entry. It returns 0 if the soak has reached it,
 * or never can.
 */
function distanceTo(entry: CalendarEntry, { from, to, crossings }: SoakedWay): number {
  const field = entry.unit === 'blocks' ? 'height' : 'time'
  if (entry.lasts !== undefined) return Math.max(0, from[field] + entry.lasts - to[field])
  const next = crossings[entry.name] ? undefined : nextBoundary(entry, to)
  return next ? next.at - to[field] : 0
}

/**
 * Returns the name of the nearest entry that the soak would not reach within `leftMs`. Entries that count blocks are
 * left out, because a jump of the clocks does not bring them nearer.
 */
export function entryBeyond(calendar: readonly CalendarEntry[], way: SoakedWay, leftMs: number): string | undefined {
  const beyond = calendar.filter(entry => entry.unit === 'ms' && distanceTo(entry, way) > leftMs)
  return beyond.sort((a, b) => distanceTo(a, way) - distanceTo(b, way))[0]?.name
}

/**
 * Reports for each entry whether it was crossed. A wait counts as crossed once the soak has lasted as long, by the
 * blocks or the clocks of the chain.
 */
export const reportWay = (calendar: readonly CalendarEntry[], way: SoakedWay): CalendarReport[] =>
  calendar.flatMap((entry): CalendarReport[] => {
    const { name, unit, lasts } = entry
    if (lasts !== undefined) {
      const text = `the end of ${name}, which lasts ${calendarLengthText(unit, lasts)}`
      return [distanceTo(entry, way) > 0 ? { name, crossings: 0, unreached: text } : { name, crossings: 1, last: text }]
    }
    const crossings = way.crossings[name] ?? 0
    const last = lastBoundary(entry, way.to)
    if (crossings > 0 && last) return [{ name, crossings, last: boundaryText(last) }]
    const next = nextBoundary(entry, way.to)
    return next ? [{ name, crossings, unreached: `${boundaryText(next)}, ${untilText(next, way.to)} later` }] : []
  })
