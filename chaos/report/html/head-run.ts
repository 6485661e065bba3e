// The time that one node spent on one branch, as a bar with the colour and name of the branch. An abandoned one is hatched.
import { type BranchFate, fateLabel, type HeadRun } from '../../model/chain/branch-history.ts'
import { TRUNK } from '../../model/chain/branches.ts'
import { offset, type TimeAxis } from './axes.ts'
import { element, rounded, textElement } from './markup.ts'

/** Height of a node's row, in pixels. */
export const ROW = 18
/** Narrower bars have no name. */
const NAME_WIDTH = 44

type Box = Readonly<Record<'x' | 'y' | 'width' | 'height', number>>

/** A rectangle in the colour and pattern of a branch; with null, of a missing answer. */
export function branchBox(branch: BranchFate | null, box: Box, ...children: readonly string[]): string {
  const pattern = branch === null ? 'silent' : branch.fate === 'abandoned' ? 'abandoned' : undefined
  return (
    element('rect', { class: branch === null ? 'silent' : `branch b${branch.colour}`, ...box }, ...children) +
    (pattern ? element('rect', { class: 'pattern', fill: `url(#${pattern})`, ...box }) : '')
  )
}

export function runMark({ from, to, branch }: HeadRun, node: string, y: number, { x, zero }: TimeAxis): string {
  const box = { x: x(from), y: y + 1, width: Math.max(0.8, x(to) - x(from)), height: ROW - 2 }
  const what = branch ? fateLabel(branch) : 'no answer'
  const title = textElement('title', {}, `${node}: ${what}, ${offset(from, zero)} to ${offset(to, zero)}`)
  return branchBox(branch, box, title)
}

/** A part of a row, in pixels. */
export type Stretch = readonly [left: number, right: number]

/** Returns the parts of the stretch that nothing has taken, from left to right. */
export function freeParts([left, right]: Stretch, taken: readonly Stretch[]): Stretch[] {
  const parts: Stretch[] = []
  for (const [from, to] of [...taken.toSorted(([a], [b]) => a - b), [right, right] as const]) {
    if (Math.min(from, right) > left) parts.push([left, Math.min(from, right)])
    left = Math.max(left, to)
  }
  return parts
}

/** Names the branch in the first free part of its bar, which shows where a branch begins that has the colour of the one before. Adds its place to `taken`. */
export function branchChip({ from, to, branch }: HeadRun, y: number, { x }: TimeAxis, taken: Stretch[]): string {
  if (!branch || branch.name === TRUNK) return ''
  const [left] = freeParts([x(from), x(to)], taken).find(([left, right]) => right - left >= NAME_WIDTH) ?? []
  if (left === undefined) return ''
  taken.push([left, left + NAME_WIDTH])
  const chip = { x: left + 2, y: y + 2.5, width: NAME_WIDTH - 4, height: 13, rx: 2 }
  const middle = { x: left + NAME_WIDTH / 2, y: y + 13, 'text-anchor': 'middle' }
  return element('rect', { class: 'chip', ...chip }) + textElement('text', { class: 'name', ...middle }, branch.name)
}

/** A cross in a circle around that point. */
export const crashMark = (x: number, y: number, ...children: readonly string[]): string =>
  element(
    'g',
    { class: 'crash', transform: `translate(${rounded(x)} ${rounded(y)})` },
    ...children,
    element('circle', { r: 7 }),
    element('path', { d: 'M-3 -3L3 3M3 -3L-3 3' }),
  )
