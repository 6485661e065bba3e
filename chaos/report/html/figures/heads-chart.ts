// The first chart of a report. It has a lane for each fault, and below those a row for each node with the branches that
// the node followed. It also marks stalls, crashes, the boundaries of the calendar, and the time of the deciding
// finding ("first bad moment").

import { h } from 'preact'
import { isCrash } from '../../../../api/observing/node-exit.ts'
import { required } from '../../../../foundation/required.ts'
import { plural, utcTimeText } from '../../../../foundation/text/format.ts'
import { crossingsOf } from '../../../history/chain/boundaries.ts'
import type { RunHistory } from '../../../history/history.ts'
import { timePhrasesOf } from '../../../history/wording.ts'
import type { FaultWindow, NodeExit } from '../../../journal/record.ts'
import { boundaryText } from '../../../model/calendar/calendar.ts'
import type { BranchHistory } from '../../../model/chain/branch-history.ts'
import { staggerOf } from '../../../model/network/link-rules.ts'
import { Chart, FaultBands, RowLabel, TimeAxisLine } from '../../charts/axes.ts'
import { CrashMark, HEAD_ROW_HEIGHT, HeadRow, type Stall, type Stretch } from '../../charts/head-row.ts'
import { BranchKey } from '../../charts/key.ts'
import { LEFT, type TimeAxis, timeOffsetText, WIDTH } from '../../charts/scale.ts'
import { svg } from '../../charts/svg.ts'
import { ChartFigure, Note } from '../sections/elements.ts'
import { stallsByNode } from './stalls.ts'

/** A testnet with more nodes gets rows for an even selection of them. */
export const MAX_CHART_ROWS = 60
/** Further faults get no lane. */
const MAX_LANES = 16
/** More boundaries could not be told apart, so none of them is drawn. */
const MAX_BOUNDARY_LINES = 100
const LANE_HEIGHT = 22
/** No letter of a fault's name is wider than this many pixels. */
const LETTER_WIDTH = 8
/** Labels keep this many pixels from the middle of a crash's mark, and from the line of the first bad moment. */
const CLEARANCE = { crash: 8, line: 2 }
/** The label of the first bad moment needs this many pixels. */
const BAD_LABEL = { width: 310, height: 18 }

interface HeadsChartProps {
  readonly history: RunHistory
  readonly branches: BranchHistory
  readonly axis: TimeAxis
  /** This is the first bad moment, if the deciding finding has a time. */
  readonly badAt: number | undefined
}

/** Shows the chart with its key. If the run has several testnets, the title names this one. */
export function HeadsFigure({ isOneOfSeveral, ...props }: HeadsChartProps & { isOneOfSeveral: boolean }) {
  const { history, branches } = props
  const stalls = stallsByNode(history)
  const nodeCount = history.names.length
  const selection = nodeCount > MAX_CHART_ROWS ? ` ${MAX_CHART_ROWS} of ${nodeCount} nodes are shown.` : ''
  const note = `A branch is named by its first block after the fork. Blue is the chain that all nodes share. Times on the charts count from ${timePhrasesOf(history).start}.${selection}`
  return h(
    ChartFigure,
    { title: isOneOfSeveral ? `Heads by node of ${history.record.testnet.name}` : 'Heads by node' },
    h('div', { id: 'heads' }, h(HeadsChart, { ...props, stalls })),
    h(BranchKey, {
      branches,
      hasStall: stalls.values().some(({ length }) => length > 0),
      hasBoundary: chartedCrossings(history).length > 0,
      hasCrash: crashesOf(history).length > 0,
    }),
    h(Note, null, note),
  )
}

const crashesOf = ({ record, began }: RunHistory): NodeExit[] =>
  (record.exits ?? []).filter(exit => exit.at >= began && isCrash(exit))

const chartedCrossings = (history: RunHistory) =>
  crossingsOf(history).length <= MAX_BOUNDARY_LINES ? crossingsOf(history) : []

function HeadsChart(props: HeadsChartProps & { stalls: ReadonlyMap<string, readonly Stall[]> }) {
  const { history, branches, axis, badAt, stalls } = props
  const { record, compiled, windows } = history
  // The repetitions of a fault share one lane.
  const laneOf = ({ fault }: FaultWindow): string => compiled.get(fault)?.fault.repetition?.of ?? fault
  const lanes = [...Map.groupBy(record.windows, laneOf)].slice(0, MAX_LANES)
  const names = rowNames(history)
  const top = 6 + lanes.length * LANE_HEIGHT + (lanes.length > 0 ? 8 : 0)
  const bottom = top + names.length * HEAD_ROW_HEIGHT
  const crashes = Map.groupBy(crashesOf(history), ({ node }) => node)
  const around = (at: number, room: number): Stretch => [axis.x(at) - room, axis.x(at) + room]
  const rows = names.map((node, index) => {
    const reserved = (crashes.get(node) ?? []).map(({ at }) => around(at, CLEARANCE.crash))
    if (badAt !== undefined) reserved.push(around(badAt, CLEARANCE.line))
    const y = top + index * HEAD_ROW_HEIGHT
    return h(HeadRow, { node, runs: branches.runs.get(node) ?? [], y, axis, stalls: stalls.get(node), reserved })
  })
  const crashMarks = names.map((node, index) => {
    const y = top + (index + 0.5) * HEAD_ROW_HEIGHT
    return crashes
      .get(node)
      ?.map(({ at, reason }) => h(CrashMark, { x: axis.x(at), y }, h('title', null, `${node} ${reason}`)))
  })
  return h(
    Chart,
    {
      label: 'Heads by node over time: one row for each node, with the name of the branch that it followed',
      height: bottom + 24 + (badAt === undefined ? 0 : BAD_LABEL.height),
    },
    h(FaultBands, { windows, axis, top: 4, bottom }),
    lanes.map(([name, windows], index) => h(FaultLane, { history, name, windows, y: 6 + index * LANE_HEIGHT, axis })),
    rows,
    h(BoundaryLines, { history, top, bottom, axis }),
    h(TimeAxisLine, { axis, y: bottom }),
    // The cursor starts outside of the picture. The script of the timeline moves it to the chosen entry.
    svg('line', { id: 'cursor', x1: 0, x2: 0, y1: 0, y2: bottom + 4, transform: 'translate(-9)' }),
    badAt !== undefined && h(BadMoment, { at: badAt, top, bottom, axis }),
    crashMarks,
  )
}

/** The rows of the nodes lie between `top` and `bottom`. */
interface AcrossRowsProps {
  readonly top: number
  readonly bottom: number
  readonly axis: TimeAxis
}

/** Draws a thin line through all rows for each boundary of the calendar. */
const BoundaryLines = ({ history, top, bottom, axis }: AcrossRowsProps & { history: RunHistory }) =>
  chartedCrossings(history)
    .filter(({ at }) => at >= axis.from && at <= axis.to)
    .map(({ at, boundary }) => {
      const place = { x1: axis.x(at), x2: axis.x(at), y1: top - 4, y2: bottom }
      return svg('line', { class: 'boundary', ...place }, h('title', null, boundaryText(boundary)))
    })

/** Draws a line through all rows, and writes its time below the axis, on the side that has room. */
function BadMoment({ at, top, bottom, axis }: AcrossRowsProps & { at: number }) {
  const x = axis.x(Math.min(axis.to, Math.max(axis.from, at)))
  const y = bottom + 18 + BAD_LABEL.height
  const text = `first bad moment, ${utcTimeText(at)}`
  const fitsRight = x + BAD_LABEL.width <= WIDTH
  return [
    svg('line', { class: 'limit', x1: x, x2: x, y1: top - 4, y2: bottom + 4 }),
    fitsRight
      ? svg('text', { class: 'bad-moment', x: x - 6, y, 'text-anchor': 'start' }, `▲ ${text}`)
      : svg('text', { class: 'bad-moment', x: x + 6, y, 'text-anchor': 'end' }, `${text} ▲`),
  ]
}

/**
 * Returns the nodes that get a row. They are grouped by their side of the first partition, and otherwise in the
 * testnet's order.
 */
export function rowNames({ names, record }: RunHistory): string[] {
  const sides = record.windows.find(window => window.sides.length > 1)?.sides ?? []
  const rank = (name: string): number => {
    const side = sides.findIndex(list => list.includes(name))
    return side < 0 ? sides.length : side
  }
  const sorted = names.toSorted((a, b) => rank(a) - rank(b))
  const step = Math.max(1, sorted.length / MAX_CHART_ROWS)
  return Array.from({ length: Math.min(sorted.length, MAX_CHART_ROWS) }, (_, row) =>
    required(sorted[Math.floor(row * step)], 'the node of row', row),
  )
}

interface FaultLaneProps {
  readonly history: RunHistory
  readonly name: string
  /** There is one for each repetition of the fault, and at least one. */
  readonly windows: readonly FaultWindow[]
  readonly y: number
  readonly axis: TimeAxis
}

/** Draws a bar for each time in which the fault was in force, and writes the kind of the fault beside them. */
function FaultLane({ history, name, windows, y, axis }: FaultLaneProps) {
  const { x } = axis
  const fault = history.compiled.get(required(windows[0], 'the first window of fault', name).fault)?.fault
  const kind = fault?.elsewhere ? `on ${fault.elsewhere}` : fault?.action.kind
  const bars = windows.flatMap(window => barsOf(history, window, kind, axis))
  const first = required(bars[0], 'the first bar of fault', name)
  const last = required(bars.at(-1), 'the last bar of fault', name)
  return [
    h(RowLabel, { name, y: y + 13 }),
    bars.map(({ from, to, tooltip }) =>
      svg(
        'rect',
        { class: 'fault', x: x(from), y: y + 2, width: Math.max(2, x(to) - x(from)), height: LANE_HEIGHT - 6, rx: 2 },
        h('title', null, tooltip),
      ),
    ),
    h(FaultKind, { kind: kind ?? '', left: x(first.from), firstRight: x(first.to), right: x(last.to), y: y + 14 }),
  ]
}

/** Returns one bar from the injection to the end. A fault that hits its nodes in turn has a bar for each turn. */
function barsOf({ windows }: RunHistory, window: FaultWindow, kind: string | undefined, { to, zero }: TimeAxis) {
  const compiled = windows.find(other => other.record === window)?.compiled
  const from = window.injectedAt ?? window.plannedStart
  const until = window.liftedAt ?? window.endedAt ?? to
  const turns = compiled && staggerOf(compiled) > 0 ? (window.hits ?? []) : []
  const name = kind && kind !== window.fault ? `${window.fault} (${kind})` : window.fault
  const state = window.injectedAt === null ? ': not injected' : ''
  const times = `${timeOffsetText(from, zero)} to ${timeOffsetText(until, zero)}`
  const tooltip = `${name}${state}, ${times}, ${plural(window.targets.length, 'node')}`
  if (turns.length === 0) return [{ from, to: until, tooltip }]
  return turns.map(hit => ({ from: hit.at, to: hit.until ?? until, tooltip }))
}

/** The bars of the fault reach from `left` to `right`, and the first of them ends at `firstRight`. */
type FaultKindProps = { kind: string } & Record<'left' | 'firstRight' | 'right' | 'y', number>

/**
 * Writes the kind into the first bar, or else to the right of the bars, or else to their left. Without room it
 * writes nothing.
 */
function FaultKind({ kind, left, firstRight, right, y }: FaultKindProps) {
  const width = kind.length * LETTER_WIDTH + 10
  if (firstRight - left >= width) return svg('text', { class: 'fault-name', x: left + 6, y }, kind)
  if (right + 5 + width <= WIDTH) return svg('text', { class: 'fault-kind', x: right + 5, y }, kind)
  if (left - width < LEFT) return null
  return svg('text', { class: 'fault-kind', x: left - 5, y, 'text-anchor': 'end' }, kind)
}
