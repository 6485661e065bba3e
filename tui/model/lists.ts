// The content of the views that are lists: their rows, filtered and sorted as the user has chosen.
import type { TestnetReport } from '../../sdk/model/testnet-summary.ts'
import { type LibraryEntry, testnetKeyOf, type WatchedBlock, type WatchedExperiment } from '../../sdk/watch/picture.ts'
import { blockColumns } from './columns/blocks.ts'
import type { ListColumn } from './columns/column.ts'
import { experimentColumns, libraryColumns } from './columns/experiments.ts'
import { type NodeLine, nodeColumns, nodeLines } from './columns/nodes.ts'
import { testnetColumns } from './columns/testnets.ts'
import { cursorIndex, filterRows, type ListState, sortRows } from './rows.ts'
import { type DashboardState, topOf } from './state.ts'

export interface ViewListing<T> {
  /** These are the rows that pass the filter, in the order on screen. */
  readonly rows: readonly T[]
  /** Each of the rows has a unique id, by which the cursor follows it. */
  readonly ids: readonly string[]
  /** This is the number of rows without the filter. */
  readonly total: number
  readonly columns: readonly ListColumn<T>[]
}

export type AnyListing =
  | ViewListing<TestnetReport>
  | ViewListing<NodeLine>
  | ViewListing<WatchedExperiment>
  | ViewListing<LibraryEntry>
  | ViewListing<WatchedBlock>

/** Returns the list of the open view, or undefined if that view is not a list. */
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
  buildListing(state, state.testnets, testnetColumns(state.testnets), testnetKeyOf)

let cachedNodes: { readonly inputs: readonly unknown[]; readonly listing: ViewListing<NodeLine> } | undefined

/** Returns the same object until an input changes, because listing a thousand nodes for every frame takes too long. */
export function nodeListing(state: DashboardState): ViewListing<NodeLine> {
  const { filter, sort, descending } = topOf(state).list
  const inputs = [state.picture?.nodes, state.branches, filter, sort, descending]
  if (cachedNodes?.inputs.every((value, index) => value === inputs[index])) return cachedNodes.listing
  const lines = nodeLines(state.picture?.nodes ?? [], state.branches)
  cachedNodes = { inputs, listing: buildListing(state, lines, nodeColumns, ({ name }) => name) }
  return cachedNodes.listing
}

export const experimentListing = (state: DashboardState): ViewListing<WatchedExperiment> =>
  buildListing(state, state.picture?.experiments ?? [], experimentColumns, ({ name }) => name)

export const libraryListing = (state: DashboardState): ViewListing<LibraryEntry> =>
  buildListing(state, state.library ?? [], libraryColumns, ({ file }) => file)

export const blockListing = (state: DashboardState): ViewListing<WatchedBlock> =>
  buildListing(state, state.blocks, blockColumns(state), ({ hash }) => hash)

function buildListing<T>(
  state: DashboardState,
  allRows: readonly T[],
  columns: readonly ListColumn<T>[],
  idOf: (row: T) => string,
): ViewListing<T> {
  const { filter, sort, descending } = topOf(state).list
  const matching = filterRows(allRows, filter, row => columns.map(column => column.cell(row)).join(' '))
  const sortColumn = columns.find(({ title }) => title === sort)
  const rows = sortColumn ? sortRows(matching, sortColumn.sortBy ?? sortColumn.cell, descending) : matching
  return { rows, ids: rows.map(idOf), total: allRows.length, columns }
}

/** Returns the row under the cursor, or undefined if the list is empty. */
export const rowAtCursor = <T>({ rows, ids }: ViewListing<T>, list: ListState): T | undefined =>
  rows[cursorIndex(ids, list)]

/** Returns the ids of the rows of the open view. A view that is not a list has none. */
export const idsOf = (state: DashboardState): readonly string[] => listingOf(state)?.ids ?? []
