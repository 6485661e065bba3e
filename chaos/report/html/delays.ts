// Delays of blocks from their producer to a node, before and during the faults and after the heal. Blocks that a cut held back
// are left out: their delay only shows the length of the cut.

import { healedRound } from '../../verdict/healing.ts'
import type { Observations } from '../../verdict/observations.ts'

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

export function delaySpreads(observations: Observations): DelaySpread[] {
  const { faults, windows, began, injecting, ended } = observations
  const healed = healedRound(observations)?.at
  return [
    spread(observations, 'before', began, Math.min(injecting, ended)),
    ...(faults && windows.length > 0
      ? [spread(observations, 'during', faults.from, Math.max(faults.to, ...windows.map(({ to }) => to)))]
      : []),
    ...(faults && healed !== undefined ? [spread(observations, 'after', healed, ended)] : []),
  ]
}

function spread({ deliveries }: Observations, name: DelaySpread['name'], from: number, to: number): DelaySpread {
  const delays = deliveries(from, to)
    .flatMap(({ event }) => (event.at - event.delayMs >= from ? [event.delayMs] : []))
    .sort((a, b) => a - b)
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
