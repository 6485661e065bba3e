// The content of each view, between the header and the last line.

import { condensed } from '../../sdk/watch/event-text.ts'
import { blockListing, nodeListing, testnetListing } from '../model/lists.ts'
import { type DashboardState, topOf } from '../model/state.ts'
import { eventLines } from './events.ts'
import { line, rule, type ScreenLine } from './line.ts'
import { branchBars, chainsTitle, faultLines, spreadLine, verdictLines } from './partition.ts'
import { countOf, tableLines } from './table.ts'

export interface BodyArea {
  readonly columns: number
  readonly height: number
  /** Milliseconds since the epoch. */
  readonly now: number
}

/** Rows that the node table always keeps. */
const MIN_TABLE = 7
/** Rows that events keep beside a long table. */
const MIN_EVENTS = 6
const MAX_BRANCH_LINES = 6
const MAX_FAULT_LINES = 4

export function testnetsBody(state: DashboardState, { columns, height }: BodyArea): ScreenLine[] {
  const listing = testnetListing(state)
  if (state.testnetsAt !== null && listing.all === 0)
    return [line(''), line(`  ${state.note || 'no testnet runs; start one with `trellis up FILE`'}`)]
  return [
    rule(`testnets ${countOf(listing)}`, columns, filterText(state)),
    ...tableLines(listing, topOf(state).list, columns, height - 1),
  ]
}

export function testnetBody(state: DashboardState, { columns, height, now }: BodyArea): ScreenLine[] {
  const { picture, branches, spreads, events } = state
  if (!picture) return []
  const wrong = picture.report.conditions.find(({ holds }) => !holds)
  const why = wrong ? [line(['warn', ` ▲ not ${wrong.name.toLowerCase()}: `], wrong.reason)] : []
  if (picture.note) why.push(line(['warn', ` ▲ ${picture.note}`]))
  const faults = [
    ...faultLines(picture.experiments, now, columns, MAX_FAULT_LINES),
    ...verdictLines(picture.experiments, now, columns),
  ]
  const room = height - MIN_TABLE - why.length - faults.length - 2
  const band = branchBars(branches, columns, Math.max(1, Math.min(MAX_BRANCH_LINES, room)))
  const above = [
    ...why,
    rule(chainsTitle(branches, picture.experiments), columns),
    ...band,
    spreadLine(spreads, columns),
    ...faults,
  ]
  const listing = nodeListing(state)
  const rows = listing.rows.length + 2
  const left = height - above.length
  const eventRoom = Math.max(left - rows, Math.min(MIN_EVENTS, left - MIN_TABLE - 8))
  const below = eventRoom >= 2 ? [rule('events', columns), ...eventLines(condensed(events), eventRoom - 1)] : []
  while (below.length > 0 && below.length < eventRoom) below.push(line(''))
  return [
    ...above,
    rule(`nodes ${countOf(listing)}`, columns, filterText(state)),
    ...tableLines(listing, topOf(state).list, columns, left - 1 - below.length),
    ...below,
  ]
}

export function blocksBody(state: DashboardState, { columns, height }: BodyArea): ScreenLine[] {
  const listing = blockListing(state)
  const band = state.branches.length > 1 ? branchBars(state.branches, columns, 3) : []
  return [
    ...band,
    rule(`blocks ${countOf(listing)}`, columns, filterText(state)),
    ...tableLines(listing, topOf(state).list, columns, height - 1 - band.length),
  ]
}

/** Shown at the right end of a rule. */
export function filterText(state: DashboardState): string {
  const { filter } = topOf(state).list
  return filter === '' ? '' : `/${filter}`
}
