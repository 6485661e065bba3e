// Scales, ticks and the frame that all charts over time share: one width, one time axis, the faults as background bands.

import type { RunHistory } from '../../history/history.ts'
import { roundStep } from '../round-step.ts'
import { element, textElement } from './markup.ts'

export const WIDTH = 960
export const LEFT = 132
export const RIGHT = 24
/** Longer names are shortened in the middle, because they differ at the ends; the tooltip has the full name. */
const MAX_LABEL = 14

/** Pixels between the ticks of a time axis, roughly. */
const TICK_DISTANCE = 100

export type Scale = (value: number) => number

export const scale =
  (from: number, to: number, low: number, high: number): Scale =>
  value =>
    low + ((value - from) / (to - from || 1)) * (high - low)

export interface TimeAxis {
  readonly x: Scale
  readonly from: number
  readonly to: number
  /** Time 0 of the axis: the start of the first fault, from which the verdict counts too. */
  readonly zero: number
}

export function timeAxis({ began, ended, injecting, faults, rounds }: RunHistory): TimeAxis {
  const from = Math.min(began, rounds[0]?.at ?? began)
  const to = Math.max(ended, rounds.at(-1)?.at ?? ended, from + 1)
  const zero = faults?.from ?? (Number.isFinite(injecting) ? injecting : from)
  return { x: scale(from, to, LEFT, WIDTH - RIGHT), from, to, zero }
}

/** About `count` round values within the range. */
export function ticks(from: number, to: number, count: number): number[] {
  const rough = (to - from) / Math.max(1, count)
  if (!(rough > 0)) return [from]
  const step = roundStep(rough)
  const list: number[] = []
  for (let value = Math.ceil(from / step) * step; value <= to + step / 1e6; value += step)
    list.push(Math.round(value / step) * step)
  return list
}

/** Seconds since the faults began: `+12 s`; minutes of long runs. */
export function offset(at: number, zero: number): string {
  const seconds = (at - zero) / 1_000
  const sign = seconds < 0 ? '−' : '+'
  const size = Math.abs(seconds)
  if (size >= 600) return `${sign}${trimmed(size / 60)} min`
  return `${sign}${trimmed(size)} s`
}
const trimmed = (value: number): string => String(Math.round(value * 10) / 10)

export function timeTicks({ x, from, to, zero }: TimeAxis, y: number): string {
  const unit = to - from >= 1_200_000 ? 60_000 : 1_000
  return ticks((from - zero) / unit, (to - zero) / unit, Math.round((x(to) - x(from)) / TICK_DISTANCE))
    .map(value => {
      const at = x(zero + value * unit)
      const name = `${value < 0 ? '−' : ''}${trimmed(Math.abs(value))} ${unit === 1_000 ? 's' : 'min'}`
      return (
        element('line', { class: 'tick', x1: at, x2: at, y1: y, y2: y + 4 }) +
        textElement('text', { class: 'axis', x: at, y: y + 17, 'text-anchor': 'middle' }, name)
      )
    })
    .join('')
}

/** The times in which faults were in force, as background of a chart. */
export const bands = (
  { windows }: { readonly windows: readonly Pick<TimeAxis, 'from' | 'to'>[] },
  { x }: TimeAxis,
  top: number,
  bottom: number,
): string =>
  windows
    .map(({ from, to }) =>
      element('rect', { class: 'band', x: x(from), y: top, width: Math.max(1, x(to) - x(from)), height: bottom - top }),
    )
    .join('')

export function shortLabel(name: string): string {
  const half = MAX_LABEL / 2
  return name.length > MAX_LABEL ? `${name.slice(0, half)}…${name.slice(1 - half)}` : name
}

export function rowLabel(name: string, y: number): string {
  const short = shortLabel(name)
  return element(
    'text',
    { class: 'label', x: LEFT - 8, y, 'text-anchor': 'end' },
    ...(short === name ? [] : [textElement('title', {}, name)]),
    textElement('tspan', {}, short),
  )
}

export function valueTicks(y: Scale, values: readonly number[], right = WIDTH - RIGHT): string {
  return values
    .map(
      value =>
        element('line', { class: 'grid', x1: LEFT, x2: right, y1: y(value), y2: y(value) }) +
        textElement('text', { class: 'axis', x: LEFT - 8, y: y(value) + 4, 'text-anchor': 'end' }, trimmed(value)),
    )
    .join('')
}

export const chart = (label: string, height: number, ...children: readonly string[]): string =>
  element('svg', { viewBox: `0 0 ${WIDTH} ${Math.ceil(height)}`, role: 'img', 'aria-label': label }, ...children)
