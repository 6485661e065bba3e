// Delays of blocks from their producer to a node, before and during the faults and after the heal. Blocks that a cut held back
// are left out: their delay only shows the length of the cut.

import { UNSEEN } from '../../../api/observing/observation.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'

export interface DelaySpread {
  readonly name: 'before' | 'during' | 'after'
  readonly count: number
  /** Milliseconds; null when there were too few deliveries. */
  readonly quantiles: {
    readonly p5: number
    readonly p25: number
    readonly p50: number
    readonly p75: number
    readonly p95: number
  } | null
}

const MIN_DELIVERIES = 3

export function delaySpreads(history: RunHistory): DelaySpread[] {
  const { faults, windows, began, injecting, ended } = history
  const healed = healOf(history)?.last?.at
  return [
    spread(history, 'before', began, Math.min(injecting, ended)),
    ...(faults && windows.length > 0
      ? [spread(history, 'during', faults.from, Math.max(faults.to, ...windows.map(({ to }) => to)))]
      : []),
    ...(faults && healed !== undefined ? [spread(history, 'after', healed, ended)] : []),
  ]
}

function spread(history: RunHistory, name: DelaySpread['name'], from: number, to: number): DelaySpread {
  const delays = blockDelays(history, { from, to }).sort((a, b) => a - b)
  const at = (share: number): number => delays[Math.round(share * (delays.length - 1))]!
  return {
    name,
    count: delays.length,
    quantiles:
      delays.length < MIN_DELIVERIES
        ? null
        : { p5: at(0.05), p25: at(0.25), p50: at(0.5), p75: at(0.75), p95: at(0.95) },
  }
}

/** Returns how long the blocks that were made and received in a time were on their way. Blocks with which a node caught up are left out. */
export function blockDelays({ events, blocks, newcomers, began, injecting }: RunHistory, time: TimeSpan): number[] {
  return events('block').flatMap(({ node, event }) => {
    const { madeAt } = blocks.known.get(event.hash)!
    const followsAt = newcomers.has(node) ? (newcomers.get(node)!.followsAt ?? Number.POSITIVE_INFINITY) : began
    const isCatchingUp = madeAt < followsAt || (event.from.startsWith('sync:') && event.at < injecting)
    const isTimed =
      event.from !== 'self' && event.from !== UNSEEN && !isCatchingUp && madeAt >= time.from && event.at < time.to
    return isTimed ? Math.max(0, (event.receivedAt ?? event.at) - madeAt) : []
  })
}
