// The boundaries of the chain's calendar that a run has crossed, and those that it must still cross after its last
// fault (ADR 21). A *boundary* is the end of a period, such as an epoch, or the height or time of a fork. Each period
// or fork is one *entry* of the calendar.

import {
  BOUNDARY_BLOCKS,
  type Boundary,
  type ChainPosition,
  hasReached,
  isAwaited,
  lastBoundary,
  msUntil,
  nextBoundaries,
} from '../../model/calendar/calendar.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import { boundaryReachMs, LATE_HEIGHT_FACTOR, usualObserveMs } from '../../model/run-length.ts'
import { healOf } from '../heal.ts'
import type { RunHistory } from '../history.ts'
import { oncePerHistory } from '../once.ts'
import { heightAt } from '../rounds.ts'
import { chainTimeAt } from './chain-time.ts'

export interface Crossing {
  readonly boundary: Boundary
  /** When a node first showed a block at the boundary or beyond it, on the clock of the record. */
  readonly at: number
}

/** The first boundary of an entry after the last fault. The run waits for it if it is near enough. */
export interface OwedBoundary {
  readonly boundary: Boundary
  /** Whether it is near enough for the run to wait for it. */
  readonly isInReach: boolean
  /** When the chain crossed the boundary, or undefined if it has not yet. */
  readonly crossedAt: number | undefined
}

/** Returns where the chain was at a moment of the record. */
export const positionAt = ({ record, rounds }: Pick<RunHistory, 'record' | 'rounds'>, at: number): ChainPosition => ({
  height: heightAt(rounds, at),
  time: chainTimeAt(record, at),
})

/**
 * Returns the crossings in the order of time. A boundary in time is crossed by the first block after it. Of several
 * boundaries of one period between two rounds of samples, as in a jump of the clocks, only the last counts.
 */
export const crossingsOf = oncePerHistory(({ record, rounds }): Crossing[] => {
  const { calendar } = record.testnet
  const [first, ...later] = calendar ? rounds.filter(({ views }) => views.length > 0) : []
  if (!calendar || !first) return []
  const crossings: Crossing[] = []
  let reached: ChainPosition = { height: highestHead(first), time: chainTimeAt(record, first.at) }
  let previous = first
  for (const round of later) {
    // A new block was made at some time since the previous round. It has certainly crossed a boundary in time only if
    // that round was already beyond the boundary.
    const position = { height: highestHead(round), time: chainTimeAt(record, previous.at) }
    previous = round
    if (position.height <= reached.height) continue
    for (const entry of calendar) {
      const boundary = lastBoundary(entry, position)
      if (boundary && !hasReached(reached, boundary)) crossings.push({ boundary, at: round.at })
    }
    reached = position
  }
  return crossings
})

/** Returns the next boundary of each entry after the last fault, the nearest first. */
export const owedBoundaries = oncePerHistory((history): OwedBoundary[] => {
  const { faults, record } = history
  const { calendar, blockIntervalMs } = record.testnet
  if (!faults || !calendar) return []
  const position = positionAt(history, faults.to)
  const reachMs = boundaryReachMs(record.experiment, record.testnet)
  const awaited = calendar.filter(isAwaited).map(({ name }) => name)
  return nextBoundaries(calendar, position, blockIntervalMs).map(boundary => ({
    boundary,
    isInReach: awaited.includes(boundary.name) && msUntil(boundary, position, blockIntervalMs) <= reachMs,
    crossedAt: crossingsOf(history).find(
      each => each.boundary.name === boundary.name && each.boundary.at >= boundary.at,
    )?.at,
  }))
})

/** The wait of a healed network for the boundaries within its reach. Times are on the clock of the record. */
export interface BoundaryWait {
  /** The first boundary that the network has not crossed yet, or else the last one that it has. */
  readonly boundary: Boundary
  /** When the network crossed the last boundary. Until it has, this is the time at which the run gives up. */
  readonly crossedBy: number
  /** Until when the network is observed, so that a node which fails at the boundary is noticed. */
  readonly observedUntil: number
}

/** Returns the run's wait for boundaries, or undefined if it waits for none. */
export function boundaryWaitOf(history: RunHistory): BoundaryWait | undefined {
  const { experiment, testnet } = history.record
  const owed = owedBoundaries(history).filter(({ isInReach }) => isInReach)
  const awaited = owed.find(({ crossedAt }) => crossedAt === undefined) ?? owed.at(-1)
  if (!awaited || experiment.expect === 'apart' || !healOf(history)) return undefined
  const limit = history.deadline + LATE_HEIGHT_FACTOR * boundaryReachMs(experiment, testnet)
  const crossedBy = Math.min(limit, Math.max(...owed.map(({ crossedAt = Infinity }) => crossedAt)))
  const observeMs =
    BOUNDARY_BLOCKS * testnet.blockIntervalMs + usualObserveMs(experiment.steadyState.finalizing, testnet)
  return { boundary: awaited.boundary, crossedBy, observedUntil: crossedBy + observeMs }
}

/**
 * Returns when the healed chain crossed the last boundary that the run has waited for; -Infinity without any. What
 * nodes did before that does not show that they work beyond it.
 */
export function lastCrossedAt(history: RunHistory): number {
  const { crossedBy = -Infinity } = boundaryWaitOf(history) ?? {}
  const owed = owedBoundaries(history).filter(({ isInReach }) => isInReach)
  return Math.max(...owed.map(({ crossedAt = Infinity }) => crossedAt).filter(at => at <= crossedBy))
}

/** Returns whether the healed chain has yet to cross a boundary within its reach, or to be observed beyond it. */
export const isBeforeBoundary = (history: RunHistory): boolean =>
  history.lastRoundAt < (boundaryWaitOf(history)?.observedUntil ?? 0)
