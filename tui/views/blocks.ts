// The latest blocks of every chain. If the chain has forked, the branches stand above them.
import { Fragment, createElement as h } from 'react'
import type { WatchedBlock } from '../../sdk/watch/picture.ts'
import { ListSection } from '../components/table.ts'
import { blockListing } from '../model/lists.ts'
import { topOf } from '../model/state.ts'
import { BranchBars } from './sections/branches.ts'
import type { ViewProps } from './view-props.ts'

const MAX_BRANCH_ROWS = 3

export const BlocksView = ({ state }: ViewProps) =>
  h(
    Fragment,
    null,
    state.branches.length > 1 && h(BranchBars, { branches: state.branches, maxRows: MAX_BRANCH_ROWS }),
    h(ListSection<WatchedBlock>, { name: 'blocks', listing: blockListing(state), list: topOf(state).list }),
  )
