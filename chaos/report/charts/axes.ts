// The frame of a chart: its axes, its labels, and the bands that show when faults were in force.

import { type ComponentChildren, h } from 'preact'
import { LEFT, RIGHT, type Scale, type TimeAxis, tickNumberText, ticks, WIDTH } from './scale.ts'
import { svg } from './svg.ts'

/** A longer name does not fit into the left margin. */
const MAX_LABEL_CHARS = 14
/** The ticks of a time axis are about this many pixels apart. */
const TICK_DISTANCE = 100

interface ChartProps {
  /** Screen readers announce this text in place of the picture. */
  readonly label: string
  readonly height: number
  readonly left?: number
  readonly width?: number
  readonly children?: ComponentChildren
}

/** Draws its children as one picture. The live page sets `left` and `width` to fit the picture to its card. */
export const Chart = ({ label, height, left = 0, width = WIDTH, children }: ChartProps) =>
  h('svg', { viewBox: `${left} 0 ${width} ${Math.ceil(height)}`, role: 'img', 'aria-label': label }, children)

/** Draws the ticks and the labels of the time axis below `y`. */
export function TimeTicks({ axis: { x, from, to, zero }, y }: { axis: TimeAxis; y: number }) {
  const [unitMs, unit] = to - from >= 1_200_000 ? [60_000, 'min'] : [1_000, 's']
  const count = Math.round((x(to) - x(from)) / TICK_DISTANCE)
  return ticks((from - zero) / unitMs, (to - zero) / unitMs, count).map(value => {
    const at = x(zero + value * unitMs)
    const label = `${value < 0 ? '−' : ''}${tickNumberText(Math.abs(value))} ${unit}`
    return [
      svg('line', { class: 'tick', x1: at, x2: at, y1: y, y2: y + 4 }),
      svg('text', { class: 'axis', x: at, y: y + 17, 'text-anchor': 'middle' }, label),
    ]
  })
}

/** Draws the line of the time axis at `y`, with its ticks. */
export const TimeAxisLine = ({ axis, y }: { axis: TimeAxis; y: number }) => [
  svg('line', { class: 'frame', x1: axis.x(axis.from), x2: axis.x(axis.to), y1: y, y2: y }),
  h(TimeTicks, { axis, y }),
]

interface ValueTicksProps {
  readonly y: Scale
  readonly values: readonly number[]
  readonly right?: number
}

/** Draws a horizontal grid line with a label for each value. */
export const ValueTicks = ({ y, values, right = WIDTH - RIGHT }: ValueTicksProps) =>
  values.map(value => [
    svg('line', { class: 'grid', x1: LEFT, x2: right, y1: y(value), y2: y(value) }),
    svg('text', { class: 'axis', x: LEFT - 8, y: y(value) + 4, 'text-anchor': 'end' }, tickNumberText(value)),
  ])

interface FaultBandsProps {
  readonly windows: readonly Pick<TimeAxis, 'from' | 'to'>[]
  readonly axis: TimeAxis
  readonly top: number
  readonly bottom: number
}

/** Shades the times in which faults were in force. */
export const FaultBands = ({ windows, axis: { x }, top, bottom }: FaultBandsProps) =>
  windows.map(({ from, to }) =>
    svg('rect', { class: 'band', x: x(from), y: top, width: Math.max(1, x(to) - x(from)), height: bottom - top }),
  )

/** Shortens a long name in the middle, because the names of nodes differ at their ends. */
export function shortLabel(name: string): string {
  const half = MAX_LABEL_CHARS / 2
  return name.length > MAX_LABEL_CHARS ? `${name.slice(0, half)}…${name.slice(1 - half)}` : name
}

/** Writes a name into the left margin. If the name is shortened, a tooltip has all of it. */
export function RowLabel({ name, y }: { name: string; y: number }) {
  const short = shortLabel(name)
  return svg(
    'text',
    { class: 'label', x: LEFT - 8, y, 'text-anchor': 'end' },
    short !== name && h('title', null, name),
    h('tspan', null, short),
  )
}
