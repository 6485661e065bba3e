// The shapes of load, such as bursts or full blocks, that the fault `transactions` can give the workload, and how each
// changes the rate of sending (ADR 22). Pure.

import type { FillerRequest } from '../../api/workload/generator.ts'

export const loadShapes = ['steady', 'bursts', 'full-blocks', 'full-mempool', 'silence'] as const
export type LoadShape = (typeof loadShapes)[number]

/** A burst fills the first of this many equal parts of its period, and has this many times the usual rate. */
export const BURST_FACTOR = 5
const LEAST_BURST_MS = 1_000

/** Returns the time from one burst to the next. A burst lasts for a block, so that some blocks get none of it. */
export const burstPeriodMs = (blockIntervalMs: number): number =>
  BURST_FACTOR * Math.max(LEAST_BURST_MS, blockIntervalMs)

/** Returns what a shape fills with extra transactions, or undefined if it fills nothing. */
export function fillTargetOf(shape: LoadShape | undefined): FillerRequest['target'] | undefined {
  if (shape === 'full-blocks') return 'blocks'
  return shape === 'full-mempool' ? 'mempool' : undefined
}

export interface ShapeInForce {
  readonly shape: LoadShape
  readonly since: number
}

/**
 * Returns the factor by which the shapes multiply every rate at this time. If several are `bursts`, the first one sets
 * the timing.
 */
export function rateFactor(shapes: readonly ShapeInForce[], now: number, blockIntervalMs: number): number {
  if (shapes.some(({ shape }) => shape === 'silence')) return 0
  const bursts = shapes.find(({ shape }) => shape === 'bursts')
  if (!bursts) return 1
  const periodMs = burstPeriodMs(blockIntervalMs)
  return (now - bursts.since) % periodMs < periodMs / BURST_FACTOR ? BURST_FACTOR : 0
}
