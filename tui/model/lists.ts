// The rows of each view, filtered and sorted.
import type { TestnetReport } from '../../sdk/model/testnet-summary.ts'
import { type LibraryEntry, testnetKeyOf, type WatchedBlock, type WatchedExperiment } from '../../sdk/watch/picture.ts'
import { blockColumns } from './block-columns.ts'
import { type ListColumn, sortValue } from './columns.ts'
import { experimentColumns, libraryColumns } from './experiment-columns.ts'
import { type NodeLine, nodeColumns, nodeLines } from './node-columns.ts'
import { filtered, sorted } from './rows.ts'
import { type DashboardState, topOf } from './state.ts'
import { testnetColumns } from './testnet-columns.ts'

/** The list of a view. `id` is unique per row. */
export interface ViewListing<T> {
  readonly rows: readonly T[]
  readonly all: number
  readonly columns: readonly ListColumn<T>[]
  readonly id: (row: T) => string
}

export type AnyListing =
  | ViewListing<TestnetReport>
  | ViewListing<NodeLine>
  | ViewListing<WatchedExperiment>
  | ViewListing<LibraryEntry>
  | ViewListing<WatchedBlock>

/** Undefined for text views. */
export function listingOf(state: DashboardState): AnyListing | undefined {
  const { kind } = topOf(state)
  switch (kind) {
    case 'testnets':
      return testnetListing(state)
    case 'testnet':
      return nodeListing(state)
    case 'experiments':
      return experimentListing(state)
    case 'library':
      return libraryListing(state)
    case 'blocks':
      return blockListing(state)
    case 'node':
    case 'log':
    case 'describe':
    case 'help':
      return undefined
  }
  kind satisfies never
}

export const testnetListing = (state: DashboardState): ViewListing<TestnetReport> =>
  listing(state, state.testnets, testnetColumns(state.testnets), testnetKeyOf)

/** Cached until its input changes, as a thousand nodes take too long for a frame. */
export function nodeListing(state: DashboardState): ViewListing<NodeLine> {
  const { filter, sort, descending } = topOf(state).list
  const from = [state.picture?.nodes, state.branches, filter, sort, descending]
  if (lastNodes?.from.every((value, index) => value === from[index])) return lastNodes.listing
  const lines = nodeLines(state.picture?.nodes ?? [], state.branches)
  lastNodes = { from, listing: listing(state, lines, nodeColumns, ({ name }) => name) }
  return lastNodes.listing
}
let lastNodes: { readonly from: readonly unknown[]; readonly listing: ViewListing<NodeLine> } | undefined

export const experimentListing = (state: DashboardState): ViewListing<WatchedExperiment> =>
  listing(state, state.picture?.experiments ?? [], experimentColumns, ({ name }) => name)

export const libraryListing = (state: DashboardState): ViewListing<LibraryEntry> =>
  listing(state, state.library ?? [], libraryColumns, ({ file }) => file)

export const blockListing = (state: DashboardState): ViewListing<WatchedBlock> =>
  listing(state, state.blocks, blockColumns(state), ({ hash }) => hash)

function listing<T>(
  state: DashboardState,
  all: readonly T[],
  columns: readonly ListColumn<T>[],
  id: (row: T) => string,
): ViewListing<T> {
  const { filter, sort, descending } = topOf(state).list
  const found = filtered(all, filter, row => columns.map(column => column.cell(row)).join(' '))
  const by = columns.find(({ title }) => title === sort)
  return { rows: sorted(found, sortValue(by), descending), all: all.length, columns, id }
}

/** Ids of the rows in view, in order. */
export function idsOf(state: DashboardState): readonly string[] {
  const list = listingOf(state)
  return list ? (list.rows as readonly never[]).map(row => (list.id as (row: never) => string)(row)) : []
}
