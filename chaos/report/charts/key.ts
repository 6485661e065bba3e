// The keys (legends) of the charts.

import { type ComponentChildren, h } from 'preact'
import { type BranchHistory, fateLabel, longestBranches } from '../../model/chain/branch-history.ts'
import { BranchBox, CrashMark } from './head-row.ts'
import { type ChartLine, LineMarker } from './lines.ts'
import { svg } from './svg.ts'

/** A key lists this many of the longest branches, and only counts the others. */
const MAX_LISTED_BRANCHES = 8

const KeyEntry = ({ name, children }: { name: string; children?: ComponentChildren }) =>
  h('li', null, h('svg', { viewBox: '0 0 26 14', 'aria-hidden': 'true' }, children), name)

interface BranchKeyProps {
  readonly branches: BranchHistory
  readonly hasStall?: boolean
  readonly hasCrash?: boolean
  readonly hasBoundary?: boolean
}

/** Explains the bars and the marks of the chart of heads. */
export function BranchKey({ branches, hasStall, hasCrash, hasBoundary }: BranchKeyProps) {
  const box = { x: 0, y: 0, width: 26, height: 14 }
  const listed = longestBranches(branches, MAX_LISTED_BRANCHES)
  const unlisted = branches.fates.size - listed.length
  const hasSilence = [...branches.runs.values()].some(runs => runs.some(({ branch }) => branch === null))
  return h(
    'ul',
    { class: 'key' },
    listed.map(branch => h(KeyEntry, { name: fateLabel(branch) }, h(BranchBox, { branch, box }))),
    unlisted > 0 && h('li', null, `and ${unlisted} more`),
    hasSilence && h(KeyEntry, { name: 'no answer' }, h(BranchBox, { branch: null, box })),
    hasStall && h(KeyEntry, { name: 'no new block' }, svg('rect', { class: 'stall', ...box })),
    hasCrash && h(KeyEntry, { name: 'a crash' }, h(CrashMark, { x: 13, y: 7 })),
    hasBoundary &&
      h(KeyEntry, { name: 'a boundary of the calendar' }, svg('path', { class: 'boundary', d: 'M13 0V14' })),
    h(KeyEntry, { name: 'a fault in force' }, svg('rect', { class: 'band', ...box })),
  )
}

/**
 * Names the lines of a chart. They must be in the order in which the chart draws them, because that selects
 * their markers.
 */
export const LineKey = ({ lines }: { lines: readonly Pick<ChartLine, 'name' | 'style'>[] }) =>
  h(
    'ul',
    { class: 'key' },
    lines.map(({ name, style }, shape) =>
      h(
        KeyEntry,
        { name },
        svg('path', { class: `line ${style}`, d: 'M0 7H26' }),
        h(LineMarker, { shape, x: 13, y: 7, style }),
      ),
    ),
  )
