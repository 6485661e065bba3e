// The figures of a report that draw values over time: heights, peers, the usage of resources, and the workload.

import { h } from 'preact'
import { trafficCounts, trafficRates, trafficWaits, waitRanks, waitStages } from '../../../../api/results/traffic.ts'
import { largest } from '../../../../foundation/math/statistics.ts'
import { required } from '../../../../foundation/required.ts'
import { span } from '../../../../foundation/text/format.ts'
import type { RunHistory } from '../../../history/history.ts'
import { findLeaks, usageSeries } from '../../../history/nodes/leaks.ts'
import { trafficSeriesOf } from '../../../history/workload/traffic.ts'
import type { BranchHistory } from '../../../model/chain/branch-history.ts'
import { namedMetrics } from '../../../model/limits.ts'
import { Chart, FaultBands, TimeAxisLine, ValueTicks } from '../../charts/axes.ts'
import { LineKey } from '../../charts/key.ts'
import { branchLines, type ChartLine, type ChartPoint, LinePath } from '../../charts/lines.ts'
import { scale, type TimeAxis, ticks } from '../../charts/scale.ts'
import { ChartFigure, Note, Section } from '../sections/elements.ts'
import { connectionsAcross, peersPerNode } from './peers.ts'

/** The lines of a chart lie between these heights, in pixels. */
const TOP = 12
const BOTTOM = 212
/** A chart of usage shows only this many nodes: those on which the figure grew most. */
const MAX_USAGE_LINES = 6
/** More points of the workload would overlap at the width of a chart. */
const MAX_TRAFFIC_INTERVALS = 200

interface OverTimeProps {
  readonly history: RunHistory
  readonly axis: TimeAxis
}

interface LineChartProps extends OverTimeProps {
  readonly label: string
  readonly lines: readonly ChartLine[]
  /** The axis of the values begins here. By default it begins at the lowest value. */
  readonly floor?: number
}

function LineChart({ label, history, lines, axis, floor }: LineChartProps) {
  const values = lines.flatMap(({ points }) => points.map(({ value }) => value))
  const lowest = floor ?? values.reduce((a, b) => Math.min(a, b), Infinity)
  const [low, high] = Number.isFinite(lowest) ? [lowest, Math.max(largest(values) ?? lowest, lowest + 1)] : [0, 1]
  const y = scale(low, high, BOTTOM, TOP)
  return h(
    Chart,
    { label, height: BOTTOM + 24 },
    h(FaultBands, { windows: history.windows, axis, top: TOP, bottom: BOTTOM }),
    h(ValueTicks, { y, values: ticks(low, high, 5).filter(Number.isInteger) }),
    lines.map((line, shape) => h(LinePath, { line, shape, axis, y })),
    h(TimeAxisLine, { axis, y: BOTTOM }),
  )
}

/** Shows the height of each branch, and the height that all nodes have finalized. */
export function HeightsFigure({ history, branches, axis }: OverTimeProps & { branches: BranchHistory }) {
  const ofBranches = branchLines(branches).map(({ name, style, read }): ChartLine => {
    const points = branches.samples.flatMap(sample => {
      const value = read(sample)
      return value === null ? [] : { at: sample.at, value }
    })
    return { name, style, points, isStepped: false }
  })
  const finalized = history.rounds
    .filter(({ digests }) => digests.size > 0)
    .map(({ at, digests }) => ({ at, value: Math.min(...digests.values().map(digest => digest.finalized.height)) }))
  const lines = [...ofBranches, { name: 'finalized', style: 'finalized', points: finalized, isStepped: true }]
  const label = 'Height of the highest head of each branch, and the height all nodes have finalized'
  return h(
    ChartFigure,
    { title: 'Heights' },
    h(LineChart, { label, history, lines, axis }),
    h(LineKey, { lines: [...ofBranches, { name: 'finalized by all that answer', style: 'finalized' }] }),
  )
}

/** Shows the median number of peers, and the number of connections across the partitions. */
export function PeersFigure({ history, axis }: OverTimeProps) {
  const across = connectionsAcross(history)
  const lines: ChartLine[] = [{ name: 'peers per node', style: 'l0', points: peersPerNode(history), isStepped: true }]
  const key = [{ name: 'peers per node (median)', style: 'l0' }]
  if (across) {
    lines.push({ name: 'across the cut', style: 'l1', points: fitStepsTo(axis, across), isStepped: true })
    key.push({ name: 'pairs of nodes connected across the cut', style: 'l1' })
  }
  const note = across
    ? 'Connections across the cut carry nothing during it, but count until a node closes them.'
    : 'Without a partition, or without connection events across it, only peers per node are shown.'
  return h(
    ChartFigure,
    { title: 'Peers across the cut' },
    h(LineChart, { label: 'Peers per node, and connections across the cut', history, lines, axis, floor: 0 }),
    h(LineKey, { lines: key }),
    h(Note, null, note),
  )
}

/** Drops the points of a stepped line that are outside of the axis, and extends the line to both ends of the axis. */
function fitStepsTo({ from, to }: TimeAxis, all: readonly ChartPoint[]): ChartPoint[] {
  const points = all.filter(({ at }) => at >= from && at <= to)
  const before = all.findLast(({ at }) => at < from)
  if (before) points.unshift({ at: from, value: before.value })
  const last = points.at(-1)
  if (last) points.push({ at: to, value: last.value })
  return points
}

const growthOf = (points: readonly ChartPoint[]): number =>
  required(points.at(-1), 'the last point').value - required(points[0], 'the first point').value

/** Shows a chart for the memory, for each counted figure, and for each metric that has a limit or seems to leak. */
export function UsageFigures({ history, axis }: OverTimeProps) {
  const leaks = findLeaks(history)
  const limitedMetrics = namedMetrics(history.record.experiment)
  return usageSeries(history.record).map(({ title, kind, points: all }) => {
    const leak = leaks.find(each => each.title === title)
    const shown = all.filter(({ at }) => at >= axis.from && at <= axis.to)
    if (shown.length === 0 || (kind === 'metric' && !leak && !limitedMetrics.includes(title))) return null
    const byNode = Map.groupBy(shown, ({ node }) => node)
    const lines = [...byNode]
      .sort(([, a], [, b]) => growthOf(b) - growthOf(a))
      .slice(0, MAX_USAGE_LINES)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, points], index) => ({ name, style: `l${index}`, points, isStepped: false }))
    const floor = shown.reduce((lowest, { value }) => Math.min(lowest, value), 0)
    const headings = { count: `Number of ${title}`, memory: 'Memory in MiB', metric: `Metric ${title}` }
    return h(
      ChartFigure,
      { title: headings[kind] },
      h(LineChart, { label: `The ${title} of each node`, history, lines, axis, floor }),
      h(LineKey, { lines }),
      leak && h(Note, null, `A ${leak.text}.`),
      byNode.size > lines.length && h(Note, null, `Of ${byNode.size} nodes, those with the most growth are shown.`),
    )
  })
}

/**
 * Shows the rates of the workload, and how long its transactions waited. The size does not depend on the number
 * of operations.
 */
export function TrafficFigures({ history, axis }: OverTimeProps) {
  const { workload } = history.record
  const series = trafficSeriesOf(history, MAX_TRAFFIC_INTERVALS)
  if (!series) return h(Section, { title: 'Transactions' }, h(Note, null, workload?.whyNoSending ?? 'None was sent.'))
  const { intervalMs } = series

  const { skipped = 0, unchecked = 0 } = workload ?? {}
  const notes = [`An error is a refusal or no answer. Each point stands for ${span(intervalMs)}.`]
  if (skipped > 0) notes.push(`${skipped} more were due and not sent, because no node, account or request was free.`)
  if (unchecked > 0) notes.push(`${unchecked} more are not shown, because the journal had no room for them.`)
  const rates = h(TrafficFigure, {
    history,
    axis,
    intervalMs,
    title: 'Transactions a second',
    rows: trafficCounts.map(name => ({ name, values: trafficRates(series, name) })),
    note: notes.join(' '),
  })

  const waitFigures = waitStages.map(stage => {
    const ranks = waitRanks.map(rank => ({ rank, waits: trafficWaits(series, stage, rank) }))
    const all = ranks.flatMap(({ waits }) => waits.flatMap(wait => wait ?? []))
    if (all.length === 0) return null
    const [unit, unitMs] = all.some(({ ms }) => ms > 5_000) ? ['seconds', 1_000] : ['milliseconds', 1]
    const caveat = ' Some never arrived and count until the end of the run, so those points are lower bounds.'
    return h(TrafficFigure, {
      history,
      axis,
      intervalMs,
      title: `Time to ${stage}, in ${unit}`,
      rows: ranks.map(({ rank, waits }) => ({ name: rank, values: waits.map(wait => wait && wait.ms / unitMs) })),
      note: `Transactions are shown at the time when they were sent.${all.some(({ isOpen }) => isOpen) ? caveat : ''}`,
    })
  })
  return [rates, waitFigures]
}

interface TrafficFigureProps extends OverTimeProps {
  readonly title: string
  readonly intervalMs: number
  /**
   * Each row becomes a line. It has a value for each interval since the run began, or undefined if the interval
   * has none.
   */
  readonly rows: readonly { readonly name: string; readonly values: readonly (number | undefined)[] }[]
  readonly note: string
}

function TrafficFigure({ title, intervalMs, rows, note, history, axis }: TrafficFigureProps) {
  const middleOf = (interval: number): number => history.began + (interval + 0.5) * intervalMs
  const lines = rows.map(({ name, values }, index) => ({
    name,
    style: `l${index}`,
    points: values.flatMap((value, interval) => (value === undefined ? [] : { at: middleOf(interval), value })),
    isStepped: false,
  }))
  return h(
    ChartFigure,
    { title },
    h(LineChart, { label: title, history, lines, axis, floor: 0 }),
    h(LineKey, { lines }),
    h(Note, null, note),
  )
}
