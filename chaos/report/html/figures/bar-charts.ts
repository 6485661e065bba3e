// The figures of a report that have horizontal bars: the deepest reorg of each node, and the delays of blocks.

import { h } from 'preact'
import { plural, span } from '../../../../foundation/text/format.ts'
import { deepestReorgs } from '../../../history/chain/reorgs.ts'
import type { RunHistory } from '../../../history/history.ts'
import { findLimit } from '../../../model/limits.ts'
import { Chart, RowLabel } from '../../charts/axes.ts'
import { LEFT, RIGHT, type Scale, scale, ticks, WIDTH } from '../../charts/scale.ts'
import { svg } from '../../charts/svg.ts'
import { ChartFigure, Note } from '../sections/elements.ts'
import { type DelaySpread, delaySpreads } from './delays.ts'

/** Only this many nodes get a bar: those with the deepest reorgs. */
const MAX_BARS = 40
const REORG_ROW_HEIGHT = 20
const DELAY_ROW_HEIGHT = 34
/** The bars end here, which leaves 150 pixels for the text behind them. */
const BARS_RIGHT = WIDTH - RIGHT - 150
/** A label such as `100 ms` needs this many pixels. */
const TICK_WIDTH = 56

/** Draws a vertical grid line, with its label below the rows. */
const GridLine = ({ x, bottom, label }: { x: number; bottom: number; label: string }) => [
  svg('line', { class: 'grid', x1: x, x2: x, y1: 4, y2: bottom }),
  svg('text', { class: 'axis', x, y: bottom + 16, 'text-anchor': 'middle' }, label),
]

interface NodeReorgs {
  readonly node: string
  /** The depth is in blocks. */
  readonly deepest: number
  readonly count: number
}

/** Sums up the reorgs of each node since the first fault. The node with the deepest reorg comes first. */
function reorgsByNode(history: RunHistory): NodeReorgs[] {
  const { events, faults } = history
  if (!faults) return []
  const reported = Map.groupBy(
    events('reorg').filter(({ event }) => event.at >= faults.from),
    ({ node }) => node,
  )
  // A reorg that only the samples show has no event.
  return [...deepestReorgs(history, { from: faults.from, to: Infinity })]
    .map(([node, deepest]) => ({ node, deepest, count: reported.get(node)?.length ?? 1 }))
    .sort((a, b) => b.deepest - a.deepest || a.node.localeCompare(b.node, 'en', { numeric: true }))
}

/** Shows the deepest reorg of each node since the first fault, beside the experiment's limit. */
export function ReorgFigure({ history }: { history: RunHistory }) {
  const { experiment } = history.record
  const limit = findLimit(experiment, 'reorgDepth', 'recovery')?.atMost
  const rows = reorgsByNode(history).slice(0, MAX_BARS)
  const since = experiment.faults.length > 0 ? 'the faults began' : 'the baseline'
  return h(
    ChartFigure,
    { title: 'Reorg depth' },
    rows.length > 0 ? h(ReorgChart, { rows, limit }) : h('p', null, `No node had a reorg since ${since}.`),
    h(Note, null, limit === undefined ? 'No limit was set.' : `The limit is ${plural(limit, 'block')}.`),
  )
}

function ReorgChart({ rows, limit }: { rows: readonly NodeReorgs[]; limit: number | undefined }) {
  const deepestOfAll = Math.max(...rows.map(({ deepest }) => deepest))
  // A limit far above the values gets no line, because that would leave no room for the bars.
  const isLimitDrawn = limit !== undefined && limit <= deepestOfAll * 3
  const end = isLimitDrawn ? Math.max(deepestOfAll, limit) : deepestOfAll
  const x = scale(0, end, LEFT, BARS_RIGHT)
  const bottom = 8 + rows.length * REORG_ROW_HEIGHT
  const bars = rows.map(({ node, deepest, count }, index) => {
    const y = 8 + index * REORG_ROW_HEIGHT
    const isOverLimit = limit !== undefined && deepest > limit
    const box = { x: LEFT, y: y + 2, width: x(deepest) - LEFT, height: REORG_ROW_HEIGHT - 7 }
    const text = `${plural(deepest, 'block')}, ${plural(count, 'reorg')}${isOverLimit ? ' ✘' : ''}`
    return [
      h(RowLabel, { name: node, y: y + 12 }),
      svg('rect', { class: isOverLimit ? 'bar over' : 'bar', ...box }),
      svg('text', { class: 'value', x: x(deepest) + 6, y: y + 12 }, text),
    ]
  })
  return h(
    Chart,
    { label: 'Deepest reorg of each node, in blocks', height: bottom + 24 },
    ticks(0, end, 6)
      .filter(Number.isInteger)
      .map(depth => h(GridLine, { x: x(depth), bottom, label: String(depth) })),
    bars,
    isLimitDrawn && svg('line', { class: 'limit', x1: x(limit), x2: x(limit), y1: 4, y2: bottom }),
  )
}

export function DelayFigure({ history }: { history: RunHistory }) {
  const spreads = delaySpreads(history)
  const hasDelays = spreads.some(({ quantiles }) => quantiles)
  const note =
    'Time from the producer’s timestamp to the receipt by each other node. The box contains half of the deliveries, the whiskers nine tenths.'
  return h(
    ChartFigure,
    { title: 'Block delay before, during and after' },
    hasDelays ? h(DelayChart, { spreads }) : h('p', null, 'No delivery of a block was recorded.'),
    h(Note, null, note),
  )
}

/** Delays count as at least 1 ms, because with a skewed clock a block can seem to arrive before it was made. */
const logOfDelay = (ms: number): number => Math.log10(Math.max(1, ms))
const tickLabel = (ms: number): string => (ms < 1_000 ? `${ms} ms` : `${ms / 1_000} s`)

/** Draws a box plot for each phase, on a logarithmic axis. */
function DelayChart({ spreads }: { spreads: readonly DelaySpread[] }) {
  const logs = spreads.flatMap(({ quantiles }) => (quantiles ? Object.values(quantiles) : [])).map(logOfDelay)
  const low = Math.min(...logs)
  const high = Math.max(...logs)
  // The axis spans at least a factor of ten, so that it contains a round value.
  const margin = Math.max(0.05, (1 - (high - low)) / 2)
  const from = Math.max(0, low - margin)
  const to = high + margin
  const xOfLog = scale(from, to, LEFT, BARS_RIGHT)
  const x = (ms: number): number => xOfLog(logOfDelay(ms))
  const bottom = 8 + spreads.length * DELAY_ROW_HEIGHT
  const factors = x(2) - x(1) >= TICK_WIDTH ? [1, 2, 5] : [1]
  const tickValues = factors
    .flatMap(factor => [1, 10, 100, 1_000, 10_000, 100_000].map(power => factor * power))
    .filter(ms => Math.log10(ms) >= from - 1e-9 && Math.log10(ms) <= to + 1e-9)
  return h(
    Chart,
    {
      label: 'Delay of blocks from their producer to a node: before, during and after the faults',
      height: bottom + 24,
    },
    tickValues.map(ms => h(GridLine, { x: x(ms), bottom, label: tickLabel(ms) })),
    spreads.map((spread, index) => h(DelayBox, { spread, x, middle: 8 + (index + 0.5) * DELAY_ROW_HEIGHT })),
  )
}

/** Draws a box from the first to the third quartile, with whiskers to the 5th and the 95th percentile. */
function DelayBox({
  spread: { name, count, quantiles },
  x,
  middle,
}: {
  spread: DelaySpread
  x: Scale
  middle: number
}) {
  const label = h(RowLabel, { name, y: middle + 4 })
  const valueText = (left: number, text: string) => svg('text', { class: 'value', x: left, y: middle + 4 }, text)
  if (!quantiles) return [label, valueText(LEFT + 6, `${plural(count, 'block')} delivered: too few`)]
  const { p5, p25, p50, p75, p95 } = quantiles
  return [
    label,
    svg('line', { class: 'whisker', x1: x(p5), x2: x(p95), y1: middle, y2: middle }),
    [p5, p95].map(ms => svg('line', { class: 'whisker', x1: x(ms), x2: x(ms), y1: middle - 5, y2: middle + 5 })),
    svg('rect', { class: 'bar', x: x(p25), y: middle - 8, width: Math.max(1, x(p75) - x(p25)), height: 16 }),
    svg('line', { class: 'median', x1: x(p50), x2: x(p50), y1: middle - 10, y2: middle + 10 }),
    valueText(Math.min(x(p95), BARS_RIGHT) + 10, `median of ${count}: ${span(p50)}`),
  ]
}
