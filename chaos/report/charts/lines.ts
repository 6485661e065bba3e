// The lines of a chart over time. Each line has its own dashes and markers, so that lines differ by more than
// their colour.

import { h } from 'preact'
import { required } from '../../../foundation/required.ts'
import {
  type BranchHistory,
  type BranchSample,
  fateLabel,
  heightOn,
  longestBranches,
} from '../../model/chain/branch-history.ts'
import type { Scale, TimeAxis } from './scale.ts'
import { roundPixels, svg } from './svg.ts'

const MARKERS_PER_LINE = 9
/** More points of one line would not be visible at the width of a chart. */
const MAX_POINTS = 800
/** Only this many of the longest branches get a line of their own. */
const MAX_BRANCH_LINES = 6

export interface ChartPoint {
  readonly at: number
  readonly value: number
}

export interface ChartLine {
  readonly name: string
  /** This CSS class gives the line its colour and its dashes, such as `l0`. */
  readonly style: string
  readonly points: readonly ChartPoint[]
  /** If this is true, each value holds until the next point. */
  readonly isStepped: boolean
}

/**
 * Returns one line for the blocks that all nodes end up with, and one for each of the longest other branches.
 * `read` returns the height of a line in a sample, or null if no node was on its branches then.
 */
export function branchLines(branches: BranchHistory) {
  const line = (name: string, colour: number, names: readonly string[]) => {
    const set = new Set(names)
    return { name, style: `l${colour}`, read: (sample: BranchSample) => heightOn(set, sample) }
  }
  const kept = [...branches.fates.values()].flatMap(({ name, colour }) => (colour === 0 ? name : []))
  const others = longestBranches(branches, MAX_BRANCH_LINES).filter(({ colour }) => colour > 0)
  return [
    ...(kept.length > 0 ? [line('common chain', 0, kept)] : []),
    ...others.map(branch => line(fateLabel(branch), branch.colour, [branch.name])),
  ]
}

interface LinePathProps {
  readonly line: ChartLine
  /** This is the index of the line in its chart, which selects the shape of its markers. */
  readonly shape: number
  readonly axis: TimeAxis
  readonly y: Scale
  readonly markerCount?: number
}

/** Draws a line with evenly spaced markers. */
export function LinePath({ line, shape, axis: { x }, y, markerCount = MARKERS_PER_LINE }: LinePathProps) {
  const { name, style, points, isStepped } = line
  if (points.length === 0) return null
  const every = Math.max(1, Math.ceil(points.length / MAX_POINTS))
  const kept = isStepped ? points : points.filter((_, index) => index % every === 0 || index === points.length - 1)
  const segments = kept.map(({ at, value }, index) => {
    const px = roundPixels(x(at))
    const py = roundPixels(y(value))
    if (index === 0) return `M${px} ${py}`
    return isStepped ? `H${px}V${py}` : `L${px} ${py}`
  })
  const marked = Array.from({ length: markerCount }, (_, index) =>
    required(kept[Math.floor(((index + 0.5) / markerCount) * kept.length)], 'the point of marker', index),
  )
  return [
    svg('path', { class: `line ${style}`, d: segments.join('') }, h('title', null, name)),
    [...new Set(marked)].map(({ at, value }) => h(LineMarker, { shape, x: x(at), y: y(value), style })),
  ]
}

/** Draws a disc, a square, a triangle or a diamond. Successive values of `shape` take these in turn. */
export function LineMarker({ shape, x, y, style }: { shape: number; x: number; y: number; style: string }) {
  const at = (dx: number, dy: number): string => `${roundPixels(x + dx)} ${roundPixels(y + dy)}`
  const attributes = { class: `marker ${style}` }
  switch (shape % 4) {
    case 0:
      return svg('circle', { ...attributes, cx: x, cy: y, r: 3.2 })
    case 1:
      return svg('rect', { ...attributes, x: x - 3, y: y - 3, width: 6, height: 6 })
    case 2:
      return svg('path', { ...attributes, d: `M${at(0, -4)}L${at(4, 3)}L${at(-4, 3)}Z` })
    default:
      return svg('path', { ...attributes, d: `M${at(0, -4.5)}L${at(4.5, 0)}L${at(0, 4.5)}L${at(-4.5, 0)}Z` })
  }
}
