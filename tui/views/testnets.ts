// The list of all testnets.
import { createElement as h } from 'react'
import type { TestnetReport } from '../../sdk/model/testnet-summary.ts'
import { ListSection } from '../components/table.ts'
import { EmptyNote } from '../components/text.ts'
import { testnetListing } from '../model/lists.ts'
import { topOf } from '../model/state.ts'
import type { ViewProps } from './view-props.ts'

export function TestnetsView({ state }: ViewProps) {
  const listing = testnetListing(state)
  if (state.testnetsAt !== null && listing.total === 0)
    return h(EmptyNote, null, state.note || 'no testnet runs; start one with `trellis up FILE`')
  return h(ListSection<TestnetReport>, { name: 'testnets', listing, list: topOf(state).list })
}
