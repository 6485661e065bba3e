// The row of one node in the chart of heads. Each time that the node spent on one branch is a bar with the colour and
// the name of that branch. The bar of an abandoned branch is hatched, and a bar is hollow while the node had no
// new block.

import { type ComponentChildren, h } from 'preact'
import { span } from '../../../foundation/text/format.ts'
import { type BranchFate, fateLabel, type HeadRun } from '../../model/chain/branch-history.ts'
import { TRUNK } from '../../model/chain/branches.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { RowLabel } from './axes.ts'
import { type TimeAxis, timeOffsetText } from './scale.ts'
import { roundPixels, svg } from './svg.ts'

export const HEAD_ROW_HEIGHT = 18
/** A bar needs this many free pixels for the name of its branch. */
const NAME_WIDTH = 44
/** No letter of a stall's label is wider than this many pixels. */
const LETTER_WIDTH = 8

/** A horizontal part of a row, in pixels. */
export type Stretch = readonly [left: number, right: number]

/** A time in which a node answered, but stayed at one height. */
export interface Stall extends TimeSpan {
  readonly height: number
}

interface HeadRowProps {
  readonly node: string
  readonly runs: readonly HeadRun[]
  /** This is the top of the row. */
  readonly y: number
  readonly axis: TimeAxis
  readonly stalls?: readonly Stall[]
  /** No text is written into these parts of the row, because the chart draws its own marks there. */
  readonly reserved?: readonly Stretch[]
}

/** Draws the name of the node, its bars, and then the texts on the bars. */
export function HeadRow({ node, runs, y, axis, stalls = [], reserved = [] }: HeadRowProps) {
  const { x } = axis
  const taken = [...reserved]
  const chips: ComponentChildren[] = []
  // Each bar gets a *chip*, a label with the name of its branch, if there is room. Two branches in a row may have the
  // same colour, and then only the name shows where the second begins.
  for (const { from, to, branch } of runs) {
    if (!branch || branch.name === TRUNK) continue
    const room = freeParts([x(from), x(to)], taken).find(part => widthOf(part) >= NAME_WIDTH)
    if (!room) continue
    const [left] = room
    taken.push([left, left + NAME_WIDTH])
    chips.push(h(BranchChip, { name: branch.name, left, y }))
  }
  return [
    h(RowLabel, { name: node, y: y + 13 }),
    runs.map(run => h(RunBar, { run, node, y, axis })),
    stalls.map(stall => h(StallBar, { stall, node, y, axis })),
    chips,
    stalls.map(stall => h(StallLabel, { stall, y, axis, taken })),
  ]
}

const widthOf = ([left, right]: Stretch): number => right - left

/** Returns the parts of the stretch that are not taken, from left to right. */
function freeParts([left, right]: Stretch, taken: readonly Stretch[]): Stretch[] {
  const parts: Stretch[] = []
  for (const [from, to] of [...taken.toSorted(([a], [b]) => a - b), [right, right] as const]) {
    if (Math.min(from, right) > left) parts.push([left, Math.min(from, right)])
    left = Math.max(left, to)
  }
  return parts
}

interface BranchBoxProps {
  /** It is null for a time in which the node did not answer. */
  readonly branch: BranchFate | null
  readonly box: Readonly<Record<'x' | 'y' | 'width' | 'height', number>>
  readonly children?: ComponentChildren
}

/** Draws a rectangle in the colour and the pattern of a branch. The page must also contain `BranchPatterns`. */
export function BranchBox({ branch, box, children }: BranchBoxProps) {
  const pattern = (id: string) => svg('rect', { class: 'pattern', fill: `url(#${id})`, ...box })
  if (branch === null) return [svg('rect', { class: 'silent', ...box }, children), pattern('silent')]
  return [
    svg('rect', { class: `branch b${branch.colour}`, ...box }, children),
    branch.fate === 'abandoned' && pattern('abandoned'),
  ]
}

/** Defines the hatchings to which `BranchBox` refers. It draws nothing itself. */
export function BranchPatterns() {
  const pattern = (id: string, drawing: ComponentChildren) =>
    svg('pattern', { id, width: 8, height: 8, patternUnits: 'userSpaceOnUse' }, drawing)
  return h(
    'svg',
    { class: 'defs', 'aria-hidden': 'true' },
    h(
      'defs',
      null,
      pattern('abandoned', svg('path', { class: 'ink', d: 'M-2 2L2 -2M0 8L8 0M6 10L10 6' })),
      pattern('silent', svg('path', { class: 'faint', d: 'M0 8L8 0' })),
    ),
  )
}

type BarProps = Pick<HeadRowProps, 'node' | 'y' | 'axis'>

function RunBar({ run: { from, to, branch }, node, y, axis: { x, zero } }: BarProps & { run: HeadRun }) {
  const box = { x: x(from), y: y + 1, width: Math.max(0.8, x(to) - x(from)), height: HEAD_ROW_HEIGHT - 2 }
  const state = branch ? fateLabel(branch) : 'no answer'
  const tooltip = `${node}: ${state}, ${timeOffsetText(from, zero)} to ${timeOffsetText(to, zero)}`
  return h(BranchBox, { branch, box }, h('title', null, tooltip))
}

const BranchChip = ({ name, left, y }: { name: string; left: number; y: number }) => [
  svg('rect', { class: 'chip', x: left + 2, y: y + 2.5, width: NAME_WIDTH - 4, height: 13, rx: 2 }),
  svg('text', { class: 'name', x: left + NAME_WIDTH / 2, y: y + 13, 'text-anchor': 'middle' }, name),
]

const stallText = ({ from, to, height }: Stall): string => `stayed at height ${height} for ${span(to - from)}`

function StallBar({ stall, node, y, axis: { x } }: BarProps & { stall: Stall }) {
  const box = { x: x(stall.from), y: y + 2.5, width: x(stall.to) - x(stall.from), height: HEAD_ROW_HEIGHT - 5 }
  return svg('rect', { class: 'stall', ...box }, h('title', null, `${node} ${stallText(stall)}`))
}

type StallLabelProps = Omit<BarProps, 'node'> & { stall: Stall; taken: readonly Stretch[] }

/** Explains a stall in its widest free part, if a text fits there. */
function StallLabel({ stall, y, axis: { x }, taken }: StallLabelProps) {
  const [widest] = freeParts([x(stall.from), x(stall.to)], taken).sort((a, b) => widthOf(b) - widthOf(a))
  if (!widest) return null
  const label = [stallText(stall), 'no new block'].find(({ length }) => length * LETTER_WIDTH <= widthOf(widest))
  if (!label) return null
  const [left, right] = widest
  return svg('text', { class: 'name', x: (left + right) / 2, y: y + 13, 'text-anchor': 'middle' }, label)
}

/** Draws a cross in a circle around the point. */
export const CrashMark = ({ x, y, children }: { x: number; y: number; children?: ComponentChildren }) =>
  svg(
    'g',
    { class: 'crash', transform: `translate(${roundPixels(x)} ${roundPixels(y)})` },
    children,
    svg('circle', { r: 7 }),
    svg('path', { d: 'M-3 -3L3 3M3 -3L-3 3' }),
  )
