// Patterns that accompany the colours, and the keys below the charts.
import { type BranchHistory, fateLabel, longestBranches } from '../../model/chain/branch-history.ts'
import { branchBox, crashMark } from './head-run.ts'
import { marker } from './line-charts.ts'
import { element, escaped, textElement } from './markup.ts'

/** Branches that a key lists. */
const MAX_LISTED = 8

export function patterns(): string {
  const pattern = (id: string, drawing: string): string =>
    element('pattern', { id, width: 8, height: 8, patternUnits: 'userSpaceOnUse' }, drawing)
  return element(
    'svg',
    { class: 'defs', 'aria-hidden': 'true' },
    element(
      'defs',
      {},
      pattern('abandoned', element('path', { class: 'ink', d: 'M-2 2L2 -2M0 8L8 0M6 10L10 6' })),
      pattern('silent', element('path', { class: 'faint', d: 'M0 8L8 0' })),
    ),
  )
}

const entry = (picture: string, name: string): string =>
  element('li', {}, element('svg', { viewBox: '0 0 26 14', 'aria-hidden': 'true' }, picture), escaped(name))

export function branchKey(
  history: BranchHistory,
  { hasStall = false, hasCrash = false, hasBoundary = false } = {},
): string {
  const box = { x: 0, y: 0, width: 26, height: 14 }
  const listed = longestBranches(history, MAX_LISTED)
  const more = history.fates.size - listed.length
  const hasSilence = [...history.runs.values()].some(runs => runs.some(({ branch }) => branch === null))
  return element(
    'ul',
    { class: 'key' },
    ...listed.map(branch => entry(branchBox(branch, box), fateLabel(branch))),
    more > 0 ? textElement('li', {}, `and ${more} more`) : '',
    hasSilence ? entry(branchBox(null, box), 'no answer') : '',
    hasStall ? entry(element('rect', { class: 'stall', ...box }), 'no new block') : '',
    hasCrash ? entry(crashMark(13, 7), 'a crash') : '',
    hasBoundary ? entry(element('path', { class: 'boundary', d: 'M13 0V14' }), 'a boundary of the calendar') : '',
    entry(element('rect', { class: 'band', ...box }), 'a fault in force'),
  )
}

/** Returns the key of the lines, in the order in which the chart draws them, which determines their markers. */
export const lineKey = (lines: readonly { readonly name: string; readonly style: string }[]): string =>
  element(
    'ul',
    { class: 'key' },
    ...lines.map(({ name, style }, shape) =>
      entry(element('path', { class: `line ${style}`, d: 'M0 7H26' }) + marker(shape, 13, 7, style), name),
    ),
  )
