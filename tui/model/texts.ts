// The content of the views that scroll and have no cursor: the help page, the details of a node, and its log.
import { plural } from '../../foundation/text/format.ts'
import type { Style } from '../../foundation/text/theme.ts'
import { bindingsOf } from '../keys.ts'
import type { CellRow } from './cells.ts'
import { logCells } from './log-cells.ts'
import { allFactsOf, openNodeOf } from './node-facts.ts'
import { peerRows } from './peer-rows.ts'
import { type DashboardState, topOf, withListState } from './state.ts'

export interface ScrollingText {
  readonly title: string
  readonly rows: readonly CellRow[]
}

/** Returns the text of the open view, or undefined if that view is not a scrolling text. */
export function scrollingTextOf(state: DashboardState, now: number): ScrollingText | undefined {
  switch (topOf(state).kind) {
    case 'help':
      return helpText(state)
    case 'describe':
      return detailsText(state, now)
    case 'log':
      return logText(state)
    default:
      return undefined
  }
}

/** Limits the scroll position to the end of the text, so that the next key in the other direction has an effect. */
export function limitScroll(state: DashboardState, visibleRows: number): DashboardState {
  // The number of rows does not depend on the time.
  const text = scrollingTextOf(state, 0)
  if (!text) return state
  const { list } = topOf(state)
  const maxIndex = Math.max(0, text.rows.length - visibleRows)
  return list.index > maxIndex ? withListState(state, { ...list, index: maxIndex }) : state
}

/** Lists the keys of the view in which the user pressed `?`. */
function helpText({ views, readonly }: DashboardState): ScrollingText {
  const bindings = bindingsOf(views.at(-2)?.kind ?? 'testnets', readonly).filter(({ help }) => help !== '')
  const rows = labelledRows(
    bindings.map(({ label, help }) => [label, help]),
    'accent',
  )
  if (readonly) rows.push([{ text: '--readonly disables changes', tone: 'dim' }])
  return { title: 'keys', rows }
}

function detailsText(state: DashboardState, now: number): ScrollingText {
  const node = openNodeOf(state)
  const facts = node ? Object.entries(allFactsOf(node)).filter(([, value]) => value !== '' && value !== null) : []
  return {
    title: node ? 'details' : `${topOf(state).node} is gone`,
    rows: [...labelledRows(facts, 'dim'), [], ...peerRows(state, now)],
  }
}

function labelledRows(entries: readonly (readonly [label: string, value: unknown])[], labelTone: Style): CellRow[] {
  const width = Math.max(...entries.map(([label]) => label.length)) + 2
  return entries.map(([label, value]) => [{ text: label, tone: labelTone, width }, { text: String(value) }])
}

/** Frames are drawn more often than a log is read, so its parsed rows are cached. */
const rowsByLog = new WeakMap<readonly string[], readonly CellRow[]>()

function logText({ detail }: DashboardState): ScrollingText {
  if (!detail) return { title: 'waiting for the first answer', rows: [] }
  const { log } = detail
  const rows = rowsByLog.get(log) ?? log.map(logCells)
  rowsByLog.set(log, rows)
  return { title: log.length === 0 ? 'nothing logged yet' : `last ${plural(log.length, 'line')}`, rows }
}
