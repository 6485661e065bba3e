// Shows the help page, the details of a node, or its log.
import { Fragment, createElement as h } from 'react'
import { SectionHeading } from '../components/heading.ts'
import { useArea } from '../components/layout.ts'
import { renderRows } from '../components/row.ts'
import { topOf } from '../model/state.ts'
import { scrollingTextOf } from '../model/texts.ts'
import type { ViewProps } from './view-props.ts'

export function ScrollingTextView({ state, now }: ViewProps) {
  const visibleRows = useArea().rows - 1
  const text = scrollingTextOf(state, now)
  if (!text) return null
  const { kind, list } = topOf(state)
  const hiddenRows = Math.max(0, text.rows.length - visibleRows)
  const scrolledRows = Math.min(list.index, hiddenRows)
  // The position in a log counts from its end.
  const top = kind === 'log' ? hiddenRows - scrolledRows : scrolledRows
  const rowsBelow = hiddenRows - top
  return h(
    Fragment,
    null,
    h(SectionHeading, { title: text.title, hint: rowsBelow > 0 ? `${rowsBelow} more below` : '' }),
    renderRows(text.rows.slice(top, top + visibleRows)),
  )
}
