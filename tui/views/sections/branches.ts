// Shows which nodes follow which branch of the chain, and how far their heights are apart.
import { Box } from 'ink'
import { Fragment, createElement as h } from 'react'
import { shortHash } from '../../../api/values/hash.ts'
import { plural } from '../../../foundation/text/format.ts'
import { glyphs } from '../../../foundation/text/theme.ts'
import type { HeadSummary } from '../../../sdk/watch/picture.ts'
import { Inline, useArea } from '../../components/layout.ts'
import { TextLine, Toned, Unshrinkable } from '../../components/text.ts'
import { sparkline } from '../../model/sparkline.ts'
import { barFill, branchTone } from '../../theme.ts'
import { NodeNameList } from './node-names.ts'

const MIN_BAR_WIDTH = 6
const MAX_BAR_WIDTH = 24
/** A bar grows beyond its minimum only if it leaves this many columns for the text beside it. */
const BAR_TEXT_WIDTH = 70

interface BranchBarsProps {
  readonly branches: readonly HeadSummary[]
  readonly maxRows: number
}

/**
 * Shows a bar for each branch, whose length is its share of the nodes. If rows are short, the largest branches stay.
 */
export function BranchBars({ branches, maxRows }: BranchBarsProps) {
  const area = useArea()
  // If some branches are left out, the last row says so.
  const barCount = branches.length > maxRows ? maxRows - 1 : maxRows
  const largest = branches.toSorted((a, b) => b.count - a.count).slice(0, barCount)
  const shown = branches.filter(branch => largest.includes(branch))
  const hiddenCount = branches.length - shown.length

  const nodeCount = branches.reduce((sum, { count }) => sum + count, 0)
  const barWidth = Math.max(MIN_BAR_WIDTH, Math.min(MAX_BAR_WIDTH, area.columns - BAR_TEXT_WIDTH))
  const nameWidth = Math.max(0, ...shown.map(({ name }) => name.length))
  const heightDigits = Math.max(0, ...shown.map(({ height }) => String(height).length))
  const bars = shown.map((branch, index) => {
    const bar = barFill(index).repeat(Math.max(1, Math.round((branch.count / nodeCount) * barWidth)))
    const count = String(branch.count).padStart(String(nodeCount).length)
    const height = String(branch.height).padStart(heightDigits)
    return h(
      Inline,
      null,
      h(Box, { width: nameWidth + 1, flexShrink: 0 }, h(Toned, { tone: 'strong' }, branch.name)),
      h(Box, { width: barWidth + 1, flexShrink: 0 }, h(Toned, { tone: branchTone(branch) }, bar)),
      h(
        Unshrinkable,
        null,
        `${count} on ${shortHash(branch.hash, 8)} at ${height}`,
        branch.isBehind && h(Toned, { tone: 'warn' }, ', before the fork'),
        '  ',
      ),
      h(NodeNameList, { names: branch.members }),
    )
  })
  return h(
    Fragment,
    null,
    ...bars,
    hiddenCount > 0 && h(TextLine, { tone: 'warn' }, `${glyphs.warn} and ${hiddenCount} more branches`),
  )
}

const MAX_SPREAD_BARS = 60
/** The bars of the spread leave this many columns for the text beside them. */
const SPREAD_TEXT_WIDTH = 30
/** A smaller spread, in blocks, never draws a full bar. */
const MIN_SPREAD_SCALE = 4

/** Shows the distance between the highest and the lowest head over time. A null means that no node answered. */
export function HeightSpread({ spreads }: { readonly spreads: readonly (number | null)[] }) {
  const barCount = Math.min(MAX_SPREAD_BARS, useArea().columns - SPREAD_TEXT_WIDTH)
  return h(
    TextLine,
    null,
    h(Toned, { tone: 'dim' }, 'height spread '),
    h(Toned, { tone: 'accent' }, sparkline(spreads, barCount, MIN_SPREAD_SCALE)),
    ` ${spreadText(spreads.findLast(spread => spread !== null))}`,
  )
}

function spreadText(blocks: number | undefined): string {
  if (blocks === undefined) return 'unknown'
  return blocks === 0 ? 'none' : plural(blocks, 'block')
}
