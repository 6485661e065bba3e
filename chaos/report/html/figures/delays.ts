// Computes how long blocks took from their producer to a node: before the faults, during them, and after the network
// has healed. Blocks that a partition held back are left out, because their delay only shows the length of
// the partition.

import { UNSEEN } from '../../../../api/observing/observation.ts'
import { required } from '../../../../foundation/required.ts'
import { healOf } from '../../../history/heal.ts'
import type { RunHistory } from '../../../history/history.ts'
import type { TimeSpan } from '../../../model/network/connectivity.ts'

export interface DelaySpread {
  readonly name: 'before' | 'during' | 'after'
  readonly count: number
  /** The delays are in milliseconds. This is null when there were too few deliveries. */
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
  const spreads = [spread(history, 'before', began, Math.min(injecting, ended))]
  if (faults && windows.length > 0)
    spreads.push(spread(history, 'during', faults.from, Math.max(faults.to, ...windows.map(({ to }) => to))))
  if (faults && healed !== undefined) spreads.push(spread(history, 'after', healed, ended))
  return spreads
}

function spread(history: RunHistory, name: DelaySpread['name'], from: number, to: number): DelaySpread {
  const delays = blockDelays(history, { from, to }).sort((a, b) => a - b)
  const at = (share: number): number => required(delays[Math.round(share * (delays.length - 1))], 'quantile', share)
  return {
    name,
    count: delays.length,
    quantiles:
      delays.length < MIN_DELIVERIES
        ? null
        : { p5: at(0.05), p25: at(0.25), p50: at(0.5), p75: at(0.75), p95: at(0.95) },
  }
}

/**
 * Returns the delay in milliseconds of each block that was made and received within the time. Blocks with which a node
 * caught up are left out.
 */
export function blockDelays({ events, blocks, newcomers, began, injecting }: RunHistory, time: TimeSpan): number[] {
  return events('block').flatMap(({ node, event }) => {
    const { madeAt } = required(blocks.known.get(event.hash), 'block', event.hash)
    const newcomer = newcomers.get(node)
    const followsAt = newcomer ? (newcomer.followsAt ?? Number.POSITIVE_INFINITY) : began
    // A node was catching up if the block is older than the run or than the node's joining, or if the node synced it
    // before the faults.
    const isCatchingUp = madeAt < followsAt || (event.from.startsWith('sync:') && event.at < injecting)
    const isTimed =
      event.from !== 'self' && event.from !== UNSEEN && !isCatchingUp && madeAt >= time.from && event.at < time.to
    return isTimed ? Math.max(0, (event.receivedAt ?? event.at) - madeAt) : []
  })
}
