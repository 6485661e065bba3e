// The geometry that all charts share: their width and margins, their scales and their ticks. All lengths are pixels.

import type { RunHistory } from '../../history/history.ts'
import { roundStep } from '../round-step.ts'

export const WIDTH = 960
/** The left margin holds the labels of the rows and of the values. */
export const LEFT = 132
export const RIGHT = 24

export type Scale = (value: number) => number

/** Returns the linear function that maps `from` to `low`, and `to` to `high`. */
export const scale =
  (from: number, to: number, low: number, high: number): Scale =>
  value =>
    low + ((value - from) / (to - from || 1)) * (high - low)

/** The horizontal axis of a chart over time. Its times are in milliseconds. */
export interface TimeAxis {
  readonly x: Scale
  readonly from: number
  readonly to: number
  /**
   * The labels count from this time. In a report it is the start of the first fault, from which the verdict counts too.
   */
  readonly zero: number
}

/** Returns the axis that covers the whole run. All charts of a report use it, so that they line up. */
export function timeAxis({ began, ended, injecting, faults, rounds }: RunHistory): TimeAxis {
  const from = Math.min(began, rounds[0]?.at ?? began)
  const to = Math.max(ended, rounds.at(-1)?.at ?? ended, from + 1)
  const zero = faults?.from ?? (Number.isFinite(injecting) ? injecting : from)
  return { x: scale(from, to, LEFT, WIDTH - RIGHT), from, to, zero }
}

/** Returns about `count` round values within the range. */
export function ticks(from: number, to: number, count: number): number[] {
  const rough = (to - from) / Math.max(1, count)
  if (!(rough > 0)) return [from]
  const step = roundStep(rough)
  const list: number[] = []
  // The small margin keeps the last tick when floating-point sums overshoot.
  for (let value = Math.ceil(from / step) * step; value <= to + step / 1e6; value += step)
    list.push(Math.round(value / step) * step)
  return list
}

/** Formats a number with at most one decimal. */
export const tickNumberText = (value: number): string => String(Math.round(value * 10) / 10)

/** Formats how long after `zero` a time is, such as `+12 s`. From ten minutes on, the unit is minutes. */
export function timeOffsetText(at: number, zero: number): string {
  const seconds = (at - zero) / 1_000
  const sign = seconds < 0 ? '−' : '+'
  const size = Math.abs(seconds)
  if (size >= 600) return `${sign}${tickNumberText(size / 60)} min`
  return `${sign}${tickNumberText(size)} s`
}
