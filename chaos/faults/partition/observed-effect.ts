// Judges a partition that the user's own commands make, for which there are no link counters. It took effect if no new
// block reached two of its sides, although there was enough time for that.
import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { SPELL_MS } from '../../history/constants.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { FaultEffect } from '../effect.ts'

/** On an open network, a block reaches every node and its observer within this time. */
const SPREAD_MS = 3_000
/** A chain that needs votes counts as standing still when it makes no block for this many intervals. */
const STILL_INTERVALS = 4

export function observedPartitionEffect(history: RunHistory, window: Window): FaultEffect {
  const { finality, emptyBlocks, blockIntervalMs } = history.record.testnet
  const { sides = [] } = window.compiled
  // A block that was under way at the cut may still be completed.
  const from = window.from + SPELL_MS
  const to = window.to
  const result = (holds: boolean | null, text: string): FaultEffect => ({ holds, text, lines: [], figures: {} })
  // These are the blocks that first appeared during the cut. `at` has one node of each side that got the block.
  const fresh = [...history.blocks.known.values()]
    .filter(({ seenAt, notBefore }) => Number.isFinite(notBefore) && seenAt > from && seenAt < to)
    .map(block => ({ ...block, at: sides.flatMap(side => side.find(it => (block.arrivals.get(it) ?? to) < to) ?? []) }))
  const shared = fresh.find(({ at }) => at.length > 1)
  if (shared) return result(false, `block ${shared.height} reached ${listed(shared.at)} across the cut`)
  // A side whose nodes another fault has stopped would get no blocks even without the cut, and so proves nothing.
  const wasStopped = (node: string): boolean =>
    history.stops.some(it => it.node === node && it.from < to && it.to > from)
  // This block stayed on one side, although it had the time to reach all nodes.
  const kept = fresh.find(({ seenAt }) => seenAt < to - SPREAD_MS)
  if (kept && !sides.some(side => side.every(wasStopped)))
    return result(true, `no block crossed the cut, from height ${kept.height} on`)
  if (sides.flat().some(wasStopped)) return result(null, 'another fault had stopped nodes meanwhile')
  // A chain that needs votes and makes empty blocks also shows the cut by making no block at all.
  const isStill = fresh.length === 0 && to - from >= Math.max(SPREAD_MS, STILL_INTERVALS * blockIntervalMs)
  return isStill && finality === 'instant' && emptyBlocks
    ? result(true, `the chain stood still on every side for ${span(to - from)}`)
    : result(null, 'too few blocks came to show that none crosses the cut; let it last longer')
}
