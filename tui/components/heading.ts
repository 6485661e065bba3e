// The horizontal rule that begins a section of the screen: `── title ──────── hint ──`.
import { Box, type BoxProps } from 'ink'
import { createElement as h, memo, type ReactNode } from 'react'
import { AsManyAsFit, Stacked, useMeasuredBox } from './layout.ts'
import { Toned, Unshrinkable } from './text.ts'

const rule: BoxProps = {
  borderStyle: 'single',
  borderDimColor: true,
  borderLeft: false,
  borderRight: false,
  borderBottom: false,
  minWidth: 2,
  flexShrink: 0,
}

interface HeadingProps {
  readonly title: string
  /** The hint stands at the right end, if there is room for it. */
  readonly hint?: string
}

export const SectionHeading = memo(({ title, hint = '' }: HeadingProps) =>
  h(
    AsManyAsFit,
    { flexShrink: 0 },
    h(
      Box,
      { flexGrow: 1, columnGap: 1 },
      h(Box, rule),
      h(Toned, { tone: 'strong' }, title),
      h(Box, { ...rule, flexGrow: 1 }),
    ),
    hint !== '' && h(Box, { paddingLeft: 1, columnGap: 1 }, h(Unshrinkable, { tone: 'dim' }, hint), h(Box, rule)),
  ),
)

interface ClippedSectionProps {
  readonly title: string
  /** The section takes at most this many rows, including its heading. */
  readonly maxRows: number
  readonly children?: ReactNode
}

/** Shows a heading and as many lines of its children as fit. The heading says how many lines are hidden. */
export function ClippedSection({ title, maxRows, children }: ClippedSectionProps) {
  const content = useMeasuredBox()
  if (maxRows < 2) return null
  const hiddenRows = content.size.rows - (maxRows - 1)
  return h(
    Stacked,
    { maxHeight: maxRows, overflowY: 'hidden' },
    h(SectionHeading, { title, hint: hiddenRows > 0 ? `${hiddenRows} more` : '' }),
    h(Stacked, { ref: content.ref }, children),
  )
}
