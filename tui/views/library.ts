// The ready-made experiments that fit the open testnet. The user can start one from here.
import { Fragment, createElement as h } from 'react'
import type { LibraryEntry } from '../../sdk/watch/picture.ts'
import { SectionHeading } from '../components/heading.ts'
import { ListSection } from '../components/table.ts'
import { EmptyNote, Paragraph, TextLine } from '../components/text.ts'
import { libraryListing, rowAtCursor } from '../model/lists.ts'
import { topOf } from '../model/state.ts'
import type { ViewProps } from './view-props.ts'

export function LibraryView({ state }: ViewProps) {
  if (state.library === undefined) return h(TextLine, { tone: 'dim', indent: 2 }, 'reading the library')
  const listing = libraryListing(state)
  if (listing.total === 0)
    return h(EmptyNote, null, 'no experiment of the library fits this testnet; `:run FILE` runs your own')
  const { list } = topOf(state)
  const selected = rowAtCursor(listing, list)
  return h(
    Fragment,
    null,
    h(ListSection<LibraryEntry>, { name: 'library', listing, list }),
    // The table may truncate a summary, so the selected one is repeated in full.
    selected && h(SectionHeading, { title: selected.name }),
    selected && h(Paragraph, null, selected.summary),
  )
}
