// The time that one node spent on one branch, as a bar with the colour, pattern and letter of the branch.
import { offset, type TimeAxis } from './axes.ts'
import { branchName, type HeadRun } from './branches.ts'
import { element, textElement } from './markup.ts'

/** Height of a node's row, in pixels. */
export const ROW = 18
/** Narrower sections have no letter. */
const LETTER_WIDTH = 14

export function runMark(
  { from, to, branch }: HeadRun,
  name: string,
  y: number,
  { x, zero }: TimeAxis,
  nameOf = branchName,
): string {
  const box = { x: x(from), y: y + 1, width: Math.max(0.8, x(to) - x(from)), height: ROW - 2 }
  const what = branch === null ? 'no answer' : `branch ${nameOf(branch)}`
  const title = textElement('title', {}, `${name}: ${what}, ${offset(from, zero)} to ${offset(to, zero)}`)
  const pattern = branch === null ? 'silent' : branch === 0 ? undefined : `branch-${branch}`
  const letter =
    branch !== null && branch > 0 && box.width >= LETTER_WIDTH
      ? textElement(
          'text',
          { class: 'letter', x: box.x + box.width / 2, y: y + 13, 'text-anchor': 'middle' },
          nameOf(branch),
        )
      : ''
  return (
    element('rect', { class: branch === null ? 'silent' : `branch b${branch}`, ...box }, title) +
    (pattern ? element('rect', { class: 'pattern', fill: `url(#${pattern})`, ...box }) : '') +
    (letter &&
      element('rect', {
        class: `chip b${branch}`,
        x: box.x + box.width / 2 - 6,
        y: y + 2.5,
        width: 12,
        height: 13,
        rx: 2,
      })) +
    letter
  )
}
