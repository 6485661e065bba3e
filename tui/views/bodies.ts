// The content of each view, between the header and the last line.

import { glyphs } from '../../foundation/text/theme.ts'
import { wrapped } from '../../foundation/text/width.ts'
import { condensed } from '../../sdk/watch/event-text.ts'
import { faultsOn, type TestnetPicture, type WatchedBlock } from '../../sdk/watch/picture.ts'
import { blockColumns } from '../model/block-columns.ts'
import { blockListing, nodeListing, testnetListing } from '../model/lists.ts'
import { type DashboardState, topOf } from '../model/state.ts'
import { eventLines } from './events.ts'
import { line, rule, type ScreenLine } from './line.ts'
import { linkedLines } from './linked.ts'
import { branchBars, chainsTitle, faultLines, spreadLine, verdictLines } from './partition.ts'
import { progressLines } from './progress.ts'
import { countOf, tableLines } from './table.ts'
import { trafficLines } from './traffic.ts'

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
/** Rows of the shortest list of blocks, with its title and header. */
const MIN_BLOCKS = 4
/** Rows that the experiment and the open testnet keep below the list of several. */
const MIN_BELOW_LINKED = 10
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
  const { picture, branches, spreads } = state
  const linked = linkedLines(state, columns, height - MIN_BELOW_LINKED)
  if (!picture) return linked
  const why = troubleLines(picture, columns)
  const faults = [
    ...faultLines(picture.experiments, now, columns, MAX_FAULT_LINES),
    ...verdictLines(picture.experiments, now, columns),
  ]
  const room = height - MIN_TABLE - linked.length - why.length - faults.length - 2
  const band = branchBars(branches, columns, Math.max(1, Math.min(MAX_BRANCH_LINES, room)))
  const progress = progressLines(picture.progress, columns, room - band.length)
  const running = picture.experiments.find(({ over, traffic }) => traffic && !over)
  const { name } = picture.report
  const title = chainsTitle(branches, faultsOn(name, picture.experiments))
  const map = [...band, spreadLine(spreads, columns)]
  const above = [
    ...(linked.length > 0
      ? [...linked, ...faults, rule(`${name}: ${title}`, columns), ...why, ...map]
      : [...why, rule(title, columns), ...map, ...faults]),
    ...progress,
    ...trafficLines(running?.traffic, columns, room - band.length - progress.length),
  ]
  const listing = nodeListing(state)
  const rows = listing.rows.length + 2
  const left = height - above.length
  const below = recentLines(state, columns, Math.max(left - rows, Math.min(MIN_EVENTS, left - MIN_TABLE - 8)))
  return [
    ...above,
    rule(`nodes ${countOf(listing)}`, columns, filterText(state)),
    ...tableLines(listing, topOf(state).list, columns, left - 1 - below.length),
    ...below,
  ]
}

/** Returns what is wrong with the testnet or with the source of the picture. */
function troubleLines({ report, progress, note }: TestnetPicture, columns: number): ScreenLine[] {
  const halt = progress?.halt
  // That condition only repeats the halt.
  const wrong = report.conditions.find(({ holds, code }) => !holds && !(halt && code === 'HeightStill'))
  return [
    ...(halt ? wrapped(` ${glyphs.bad} ${halt}`, columns, '   ').map(text => line(['bad', text])) : []),
    ...(wrong ? [line(['warn', ` ▲ not ${wrong.name.toLowerCase()}: `], wrong.reason)] : []),
    ...(note ? [line(['warn', ` ▲ ${note}`])] : []),
  ]
}

/** Returns `height` lines with the events and, where there is room for both, the latest blocks. */
function recentLines(state: DashboardState, columns: number, height: number): ScreenLine[] {
  if (height < 2) return []
  const { blocks } = state
  const hasBlocks = blocks.length > 0 && height >= 2 * MIN_BLOCKS
  const eventRoom = hasBlocks ? Math.max(Math.floor(height / 2), height - blocks.length - 2) : height
  const lines = [rule('events', columns, 'UTC'), ...eventLines(condensed(state.events), eventRoom - 1)]
  if (hasBlocks) {
    const listing = {
      rows: blocks,
      all: blocks.length,
      columns: blockColumns(state),
      id: ({ hash }: WatchedBlock) => hash,
    }
    lines.push(rule('latest blocks', columns), ...tableLines(listing, undefined, columns, height - lines.length - 1))
  }
  while (lines.length < height) lines.push(line(''))
  return lines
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
