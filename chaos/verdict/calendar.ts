// What a verdict says about the chain's calendar: the boundaries that the run crossed, and those that it did not reach.
// The calendar lists the chain's periods and forks, and a *boundary* is the end of a period or the height or time of a
// fork.

import type { CalendarReport, Finding } from '../../api/results/verdict.ts'
import { crossingsOf, type OwedBoundary, owedBoundaries, positionAt } from '../history/chain/boundaries.ts'
import type { RunHistory } from '../history/history.ts'
import { inFlightMs } from '../history/spans.ts'
import {
  BOUNDARY_BLOCKS,
  type Boundary,
  boundaryText,
  hasReached,
  movedBy,
  msUntil,
  nextBoundaries,
  untilText,
} from '../model/calendar/calendar.ts'
import { LONGEST_OBSERVE_MS } from '../model/run-length.ts'

/** Returns an item for each period and each fork that the run has crossed or still had ahead. */
export function calendarReports(history: RunHistory): CalendarReport[] {
  const crossings = Map.groupBy(crossingsOf(history), ({ boundary }) => boundary.name)
  const missed = owedBoundaries(history).filter(({ crossedAt }) => crossedAt === undefined)
  return (history.record.testnet.calendar ?? []).flatMap(({ name }) => {
    const ofEntry = crossings.get(name) ?? []
    const last = ofEntry.at(-1)
    const owed = missed.find(({ boundary }) => boundary.name === name)
    if (!last && !owed) return []
    return {
      name,
      crossings: ofEntry.length,
      ...(last && { last: boundaryText(last.boundary) }),
      ...(owed && { unreached: unreachedText(history, owed) }),
    }
  })
}

/** Says how far away a boundary still was at the end of the run, and what the user can change to reach it. */
function unreachedText(history: RunHistory, { boundary, isInReach }: OwedBoundary): string {
  const position = positionAt(history, history.lastRoundAt)
  const text = `${boundaryText(boundary)}, ${untilText(boundary, position)} after the end of the run`
  if (isInReach) return text
  const afterFaults = positionAt(history, history.faults?.to ?? history.lastRoundAt)
  const waitMs = msUntil(boundary, afterFaults, history.record.testnet.blockIntervalMs)
  const entry = history.record.testnet.calendar?.find(({ name }) => name === boundary.name)
  if (entry?.wait === false && waitMs <= LONGEST_OBSERVE_MS)
    return `${text}; a run waits for it if \`chain.calendar\` has it with \`wait: true\``
  if (waitMs <= LONGEST_OBSERVE_MS) return `${text}; write \`heal.observe: ${Math.ceil(waitMs / 60_000)}m\` to reach it`
  return boundary.unit === 'ms'
    ? `${text}; the fault \`timeJump: { to: ${boundary.name} }\` reaches it`
    : `${text}; give the testnet a nearer one, or run a soak test`
}

/**
 * Returns a clause to append to the reason of a failure, if the chain or the failing node was at a boundary at that
 * time. Otherwise it returns an empty text.
 */
export function boundaryClause(history: RunHistory, { at, nodes: [node] = [] }: Pick<Finding, 'at' | 'nodes'>): string {
  const { calendar, blockIntervalMs } = history.record.testnet
  if (at === undefined || !calendar) return ''
  const position = positionAt(history, at)
  const ownHead = history.rounds.findLast(round => round.at <= at)?.digests.get(node ?? '')?.head
  // A boundary counts if it is within `BOUNDARY_BLOCKS` of the chain's position, in either direction. The node's own
  // head is tried too, because the node may be stuck at a boundary that the chain has long passed.
  const [boundary] = [position, ...(ownHead ? [{ ...position, height: ownHead.height }] : [])].flatMap(place =>
    nextBoundaries(calendar, movedBy(place, -BOUNDARY_BLOCKS - 1, blockIntervalMs), blockIntervalMs).filter(
      next => msUntil(next, place, blockIntervalMs) <= BOUNDARY_BLOCKS * blockIntervalMs,
    ),
  )
  const named = jumpedBoundary(history, at) ?? boundary
  return named ? `; that was at the boundary ${boundaryText(named)}` : ''
}

/**
 * Returns a boundary that the clocks have jumped over just before this time. The chain does the work of that boundary
 * in its next blocks, although its clocks may be far past it by then.
 */
function jumpedBoundary(history: RunHistory, at: number): Boundary | undefined {
  const { testnet, timeJumps = [] } = history.record
  const since = at - inFlightMs(testnet.blockIntervalMs)
  if (!timeJumps.some(jump => since < jump.at && jump.at <= at)) return undefined
  return nextBoundaries(testnet.calendar ?? [], positionAt(history, since), testnet.blockIntervalMs).find(
    next => next.unit === 'ms' && hasReached(positionAt(history, at), next),
  )
}
