// Heights of the branches, and connections across the cuts, over time.

import { largest } from '../../../foundation/math/statistics.ts'
import type { RunHistory } from '../../history/history.ts'
import {
  type BranchHistory,
  type BranchSample,
  fateLabel,
  heightOn,
  longestBranches,
} from '../../model/chain/branch-history.ts'
import { bands, chart, scale, type TimeAxis, ticks, timeTicks, valueTicks } from './axes.ts'
import { element, rounded, textElement } from './markup.ts'
import type { Point } from './peers.ts'

const TOP = 12
const HEIGHT = 200
const BOTTOM = TOP + HEIGHT
/** Markers along a line, so that lines differ by more than colour. */
const MARKERS = 9
/** Maximum points of one line: more would not be visible at this width. */
const MAX_POINTS = 800

interface Line {
  readonly name: string
  /** Classes of the line: its colour and dashes. */
  readonly style: string
  readonly points: readonly Point[]
  /** Drawn as steps: the value holds until the next point. */
  readonly steps: boolean
}

/** Branches with a line of their own. */
const MAX_BRANCH_LINES = 6

/** Returns one line for the blocks that all nodes end up with, and one for each of the longest other branches. */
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

export function heightsChart(history: RunHistory, branches: BranchHistory, axis: TimeAxis): string {
  const finalized = history.rounds.flatMap(({ at, digests }) =>
    digests.size === 0
      ? []
      : [{ at, value: Math.min(...[...digests.values()].map(digest => digest.finalized.height)) }],
  )
  const all: Line[] = branchLines(branches).map(({ name, style, read }) => ({
    name,
    style,
    points: branches.samples.flatMap(sample => {
      const value = read(sample)
      return value === null ? [] : { at: sample.at, value }
    }),
    steps: false,
  }))
  all.push({ name: 'finalized', style: 'finalized', points: finalized, steps: true })
  return lineChart(
    'Height of the highest head of each branch, and the height all nodes have finalized',
    history,
    all,
    axis,
  )
}

export function peersChart(
  history: RunHistory,
  across: readonly Point[] | null,
  perNode: readonly Point[],
  axis: TimeAxis,
): string {
  const lines: Line[] = [{ name: 'peers per node', style: 'l0', points: perNode, steps: true }]
  if (across) {
    const before = across.filter(({ at }) => at < axis.from).at(-1)
    const inside = across.filter(({ at }) => at >= axis.from && at <= axis.to)
    const points = [...(before ? [{ at: axis.from, value: before.value }] : []), ...inside]
    const last = points.at(-1)
    if (last) points.push({ at: axis.to, value: last.value })
    lines.push({ name: 'across the cut', style: 'l1', points, steps: true })
  }
  return lineChart('Peers per node, and connections across the cut', history, lines, axis, 0)
}

export function lineChart(
  label: string,
  history: RunHistory,
  lines: readonly Line[],
  axis: TimeAxis,
  floor?: number,
): string {
  const values = lines.flatMap(({ points }) => points.map(({ value }) => value))
  const low = floor ?? Math.min(...values, Number.POSITIVE_INFINITY)
  const bounds = Number.isFinite(low) ? ([low, Math.max(largest(values) ?? low, low + 1)] as const) : ([0, 1] as const)
  const y = scale(bounds[0], bounds[1], BOTTOM, TOP)
  return chart(
    label,
    BOTTOM + 24,
    bands(history, axis, TOP, BOTTOM),
    valueTicks(y, ticks(bounds[0], bounds[1], 5).filter(Number.isInteger)),
    ...lines.map((line, index) => lineMarks(line, index, axis, y)),
    element('line', { class: 'frame', x1: axis.x(axis.from), x2: axis.x(axis.to), y1: BOTTOM, y2: BOTTOM }),
    timeTicks(axis, BOTTOM),
  )
}

/** The path of a line with its markers. */
export function lineMarks(
  { name, style, points, steps }: Line,
  shape: number,
  { x }: TimeAxis,
  y: (value: number) => number,
  markerCount = MARKERS,
): string {
  if (points.length === 0) return ''
  const every = Math.max(1, Math.ceil(points.length / MAX_POINTS))
  const kept = steps ? points : points.filter((_, index) => index % every === 0 || index === points.length - 1)
  const path = kept
    .map(({ at, value }, index) => {
      const px = rounded(x(at))
      const py = rounded(y(value))
      if (index === 0) return `M${px} ${py}`
      return steps ? `H${px}V${py}` : `L${px} ${py}`
    })
    .join('')
  const markers = Array.from({ length: markerCount }, (_, index) => {
    const point = kept[Math.floor(((index + 0.5) / markerCount) * kept.length)]!
    return marker(shape, x(point.at), y(point.value), style)
  })
  return (
    element('path', { class: `line ${style}`, d: path }, textElement('title', {}, name)) +
    [...new Set(markers)].join('')
  )
}

/** Disc, square, triangle, diamond in turn. */
export function marker(shape: number, x: number, y: number, style: string): string {
  const at = (dx: number, dy: number): string => `${rounded(x + dx)} ${rounded(y + dy)}`
  const attributes = { class: `marker ${style}` }
  switch (shape % 4) {
    case 0:
      return element('circle', { ...attributes, cx: x, cy: y, r: 3.2 })
    case 1:
      return element('rect', { ...attributes, x: x - 3, y: y - 3, width: 6, height: 6 })
    case 2:
      return element('path', { ...attributes, d: `M${at(0, -4)}L${at(4, 3)}L${at(-4, 3)}Z` })
    default:
      return element('path', { ...attributes, d: `M${at(0, -4.5)}L${at(4.5, 0)}L${at(0, 4.5)}L${at(-4.5, 0)}Z` })
  }
}
