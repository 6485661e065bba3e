// Heads by node over time, coloured and named by branch, with the faults above, and with stalls, crashes and the first bad moment.

import { isCrash } from '../../../api/observing/node-exit.ts'
import { plural, utcTimeText } from '../../../foundation/text/format.ts'
import { crossingsOf } from '../../history/chain/boundaries.ts'
import type { RunHistory } from '../../history/history.ts'
import type { FaultWindow, NodeExit } from '../../journal/record.ts'
import { boundaryText } from '../../model/calendar/calendar.ts'
import type { BranchHistory } from '../../model/chain/branch-history.ts'
import { staggerOf } from '../../model/network/link-rules.ts'
import { bands, chart, LEFT, offset, rowLabel, type TimeAxis, timeTicks, WIDTH } from './axes.ts'
import { branchChip, crashMark, ROW, runMark, type Stretch } from './head-run.ts'
import { element, textElement } from './markup.ts'
import { type Stall, stallLabel, stallMark } from './stalls.ts'

/** Nodes with a row; of more nodes, an even selection. */
export const MAX_CHART_ROWS = 60
/** Faults with a lane. */
const MAX_LANES = 16
const MAX_BOUNDARY_LINES = 100
const LANE = 22
/** Largest width of a letter of a fault's name. */
const FAULT_LETTER = 8
/** Labels keep this far from the middle of a crash's mark, and from the line of the first bad moment. */
const CLEARANCE = { crash: 8, line: 2 }
/** The room for the label of the first bad moment. */
const BAD_LABEL = { width: 310, height: 18 }

export const crashedProcesses = ({ record, began }: RunHistory): NodeExit[] =>
  (record.exits ?? []).filter(exit => exit.at >= began && isCrash(exit))

export function headsChart(
  history: RunHistory,
  branches: BranchHistory,
  axis: TimeAxis,
  { stalls, badAt }: { readonly stalls: ReadonlyMap<string, readonly Stall[]>; readonly badAt: number | undefined },
): string {
  const { record, compiled } = history
  const laneOf = ({ fault }: FaultWindow): string => compiled.get(fault)?.fault.repetition?.of ?? fault
  const lanes = [...Map.groupBy(record.windows, laneOf)].slice(0, MAX_LANES)
  const names = rowNames(history)
  const top = 6 + lanes.length * LANE + (lanes.length > 0 ? 8 : 0)
  const bottom = top + names.length * ROW
  const crashes = Map.groupBy(crashedProcesses(history), ({ node }) => node)
  const around = (at: number, room: number): Stretch => [axis.x(at) - room, axis.x(at) + room]
  const rows = names.map((name, index) => {
    const y = top + index * ROW
    const runs = branches.runs.get(name) ?? []
    const ownStalls = stalls.get(name) ?? []
    const taken = (crashes.get(name) ?? []).map(({ at }) => around(at, CLEARANCE.crash))
    if (badAt !== undefined) taken.push(around(badAt, CLEARANCE.line))
    return [
      rowLabel(name, y + 13),
      ...runs.map(run => runMark(run, name, y, axis)),
      ...ownStalls.map(stall => stallMark(stall, name, y, axis)),
      ...runs.map(run => branchChip(run, y, axis, taken)),
      ...ownStalls.map(stall => stallLabel(stall, y, axis, taken)),
    ].join('')
  })
  const crosses = names.flatMap((name, index) =>
    (crashes.get(name) ?? []).map(({ at, reason }) =>
      crashMark(axis.x(at), top + (index + 0.5) * ROW, textElement('title', {}, `${name} ${reason}`)),
    ),
  )
  const picture = chart(
    'Heads by node over time: one row for each node, with the name of the branch that it followed',
    bottom + 24 + (badAt === undefined ? 0 : BAD_LABEL.height),
    bands(history, axis, 4, bottom),
    ...lanes.map(([name, windows], index) => faultLane(history, name, windows, index, axis)),
    ...rows,
    ...boundaryLines(history, top, bottom, axis),
    element('line', { class: 'frame', x1: axis.x(axis.from), x2: axis.x(axis.to), y1: bottom, y2: bottom }),
    timeTicks(axis, bottom),
    // The script of the timeline moves it into the picture.
    element('line', { id: 'cursor', x1: 0, x2: 0, y1: 0, y2: bottom + 4, transform: 'translate(-9)' }),
    badAt === undefined ? '' : badMoment(badAt, top, bottom, axis),
    ...crosses,
  )
  return element('div', { id: 'heads' }, picture)
}

/** A thin line through all rows for each boundary of the calendar, unless they are too many to tell apart. */
function boundaryLines(history: RunHistory, top: number, bottom: number, axis: TimeAxis): string[] {
  return chartedCrossings(history)
    .filter(({ at }) => at >= axis.from && at <= axis.to)
    .map(({ at, boundary }) => {
      const place = { x1: axis.x(at), x2: axis.x(at), y1: top - 4, y2: bottom }
      return element('line', { class: 'boundary', ...place }, textElement('title', {}, boundaryText(boundary)))
    })
}

export const chartedCrossings = (history: RunHistory) =>
  crossingsOf(history).length <= MAX_BOUNDARY_LINES ? crossingsOf(history) : []

/** A line through all rows, with its time below the axis. */
function badMoment(at: number, top: number, bottom: number, axis: TimeAxis): string {
  const x = axis.x(Math.min(axis.to, Math.max(axis.from, at)))
  const text = `first bad moment, ${utcTimeText(at)}`
  const isRight = x + BAD_LABEL.width <= WIDTH
  const place = {
    x: x + (isRight ? -6 : 6),
    y: bottom + 18 + BAD_LABEL.height,
    'text-anchor': isRight ? 'start' : 'end',
  }
  return (
    element('line', { class: 'limit', x1: x, x2: x, y1: top - 4, y2: bottom + 4 }) +
    textElement('text', { class: 'bad-moment', ...place }, isRight ? `▲ ${text}` : `${text} ▲`)
  )
}

/** Nodes grouped by side, in the testnet's order otherwise. */
export function rowNames({ names, record }: RunHistory): string[] {
  const sides = record.windows.find(window => window.sides.length > 1)?.sides ?? []
  const rank = (name: string): number => {
    const side = sides.findIndex(list => list.includes(name))
    return side < 0 ? sides.length : side
  }
  const sorted = names
    .map((name, index) => ({ name, index }))
    .sort((a, b) => rank(a.name) - rank(b.name) || a.index - b.index)
  const step = Math.max(1, sorted.length / MAX_CHART_ROWS)
  return Array.from(
    { length: Math.min(sorted.length, MAX_CHART_ROWS) },
    (_, index) => sorted[Math.floor(index * step)]!.name,
  )
}

/** One fault as a bar from its injection to its end, or a bar for each repetition and each turn. */
function faultLane(
  history: RunHistory,
  name: string,
  windows: readonly FaultWindow[],
  index: number,
  axis: TimeAxis,
): string {
  const { x } = axis
  const y = 6 + index * LANE
  const fault = history.compiled.get(windows[0]!.fault)?.fault
  const kind = fault?.elsewhere ? `on ${fault.elsewhere}` : fault?.action.kind
  const bars = windows.flatMap(window => barsOf(history, window, kind, axis))
  return (
    rowLabel(name, y + 13) +
    bars
      .map(({ from, to, title }) =>
        element(
          'rect',
          { class: 'fault', x: x(from), y: y + 2, width: Math.max(2, x(to) - x(from)), height: LANE - 6, rx: 2 },
          textElement('title', {}, title),
        ),
      )
      .join('') +
    faultName(kind ?? '', x(bars[0]!.from), x(bars.at(-1)!.to), x(bars[0]!.to), y + 14)
  )
}

function barsOf({ windows }: RunHistory, window: FaultWindow, kind: string | undefined, { to, zero }: TimeAxis) {
  const compiled = windows.find(other => other.record === window)?.compiled
  const from = window.injectedAt ?? window.plannedStart
  const until = window.liftedAt ?? window.endedAt ?? to
  const turns = compiled && staggerOf(compiled) > 0 ? (window.hits ?? []) : []
  const text = `${window.fault}${kind && kind !== window.fault ? ` (${kind})` : ''}${window.injectedAt === null ? ': not injected' : ''}`
  const title = `${text}, ${offset(from, zero)} to ${offset(until, zero)}, ${plural(window.targets.length, 'node')}`
  return turns.length > 0
    ? turns.map(hit => ({ from: hit.at, to: hit.until ?? until, title }))
    : [{ from, to: until, title }]
}

/** Inside the bar if it fits, otherwise on its right, or on its left near the edge. Without any room, only the tooltip has it. */
function faultName(name: string, from: number, to: number, firstTo: number, y: number): string {
  const width = name.length * FAULT_LETTER + 10
  if (firstTo - from >= width) return textElement('text', { class: 'fault-name', x: from + 6, y }, name)
  const right = to + 5 + width <= WIDTH
  if (!right && from - width < LEFT) return ''
  const place = right ? { x: to + 5, y } : { x: from - 5, y, 'text-anchor': 'end' }
  return textElement('text', { class: 'fault-kind', ...place }, name)
}
