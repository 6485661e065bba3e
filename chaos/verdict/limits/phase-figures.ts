// Measures the pauses, the finality lag, the empty slots and the transaction rate of a phase. A *phase* is a part of a
// run, given as spans of time. The *final chain* is the chain at the end of the run.

import { largest } from '../../../foundation/math/statistics.ts'
import { required } from '../../../foundation/required.ts'
import { keptBlocks } from '../../history/chain/blocks.ts'
import { distance, type EmptySlot, emptySlots } from '../../history/chain/slots.ts'
import type { RunHistory } from '../../history/history.ts'
import { isWithin, partsInside, totalMs } from '../../history/spans.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'

/** Returns the times inside the spans in which no node produced a block; none when no block is recorded. */
export function pausesIn({ blocks }: RunHistory, spans: readonly TimeSpan[]): TimeSpan[] {
  if (blocks.known.size === 0) return []
  const made = [...blocks.known.values()].map(({ madeAt }) => madeAt).sort((a, b) => a - b)
  return spans.flatMap(span => {
    const times = [span.from, ...made.filter(at => isWithin([span], at)), span.to]
    return times.slice(1).map((to, before) => ({ from: required(times[before], 'time', before), to }))
  })
}

export const longestPauseIn = (history: RunHistory, spans: readonly TimeSpan[]): number | null =>
  largest(pausesIn(history, spans).map(({ from, to }) => Math.round(to - from)))

/**
 * Returns the largest distance between the head of `node`, or of any node, and its newest final block. A node whose
 * head is below another node's final block is still syncing, and is left out.
 */
export function finalityLagIn(history: RunHistory, spans: readonly TimeSpan[], node?: string): number | null {
  const lags = history.rounds
    .filter(({ at, digests }) => isWithin(spans, at) && digests.size > 0)
    .flatMap(({ digests }) => {
      const highestFinal = Math.max(...digests.values().map(({ finalized }) => finalized.height))
      return [...digests]
        .filter(([name, { head }]) => name === (node ?? name) && head.height >= highestFinal)
        .map(([, { head, finalized }]) => Math.max(0, distance(history, head, finalized)))
    })
  return largest(lags)
}

/** Returns the slots that have no block on the final chain; null for a chain without slots. */
export const emptySlotsIn = (history: RunHistory, spans: readonly TimeSpan[]): EmptySlot[] | null =>
  emptySlots(history)?.filter(({ at }) => isWithin(spans, at)) ?? null

/**
 * Returns the transactions per second in blocks of the final chain. Returns null if no block of the run had any, or if
 * nothing was sent during the phase.
 */
export function transactionRateIn(history: RunHistory, phase: readonly TimeSpan[]): number | null {
  const { blocks, record } = history
  // Only the time in which a workload was sending counts. Before and after it, the blocks are empty anyway.
  const { from = -Infinity, to = record.ownWorkload?.endedAt ?? Infinity } = record.workload?.sending ?? {}
  const spans = partsInside(phase, { from, to })
  const ms = totalMs(spans)
  if (ms <= 0 || blocks.known.values().every(({ transactions }) => transactions === 0)) return null
  const kept = keptBlocks(history)
  return (1_000 * kept.reduce((sum, block) => sum + (isWithin(spans, block.madeAt) ? block.transactions : 0), 0)) / ms
}
