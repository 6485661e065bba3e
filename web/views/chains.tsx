// The card with the heights and the heads over time. It is made of the same components as the charts of the
// HTML report.
import { useMemo, useRef } from 'preact/hooks'
import { branchHistory } from '../../chaos/model/chain/branch-history.ts'
import { Chart, FaultBands, TimeTicks, ValueTicks } from '../../chaos/report/charts/axes.ts'
import { BranchPatterns, HEAD_ROW_HEIGHT, HeadRow } from '../../chaos/report/charts/head-row.ts'
import { BranchKey, LineKey } from '../../chaos/report/charts/key.ts'
import { branchLines, LinePath } from '../../chaos/report/charts/lines.ts'
import { LEFT, scale, type TimeAxis, ticks } from '../../chaos/report/charts/scale.ts'
import { required } from '../../foundation/required.ts'
import { type ChainSample, periodsOf } from '../model/chains.ts'
import { Card, groupedDigits, useSize } from './elements.tsx'

/** The heights are drawn between the first two of these pixel rows, and the rows of the nodes begin at the third. */
const TOP = 10
const HEIGHTS_BOTTOM = 160
const ROWS_TOP = 178
const CHARACTER_WIDTH = 7.5
/** The time axis covers at least this long, even just after the page has opened. */
const MIN_SPAN_MS = 30_000

/** A history in this file always has at least one sample. */
type History = readonly ChainSample[]

const latestOf = (history: History): ChainSample => required(history.at(-1), 'the latest sample')

export function ChainsCard({ history, nodeCount }: { history: History; nodeCount: number }) {
  const frame = useRef<HTMLDivElement>(null)
  const { width } = useSize(frame)
  // The page is redrawn much more often than a sample arrives.
  const chart = useMemo(() => width > 0 && <ChainsChart history={history} width={width} />, [history, width])
  const rowCount = latestOf(history).nodes.size
  const note = rowCount < nodeCount && `${rowCount} of ${groupedDigits(nodeCount)} nodes`
  return (
    <Card id="chains" title="Chains over time" beside={<span class="note">{note}</span>}>
      <div ref={frame}>{chart}</div>
    </Card>
  )
}

function ChainsChart({ history, width }: { history: History; width: number }) {
  const { at: now, nodes } = latestOf(history)
  const names = [...nodes.keys()]
  // The left margin has room for long names. The part of it that these names do not need is cut off.
  const left = Math.max(0, LEFT - 12 - CHARACTER_WIDTH * Math.max(6, ...names.map(({ length }) => length)))
  const from = Math.min(required(history[0], 'the first sample').at, now - MIN_SPAN_MS)
  const axis = { from, to: now, zero: now, x: scale(from, now, LEFT, left + width - 12) }
  const bottom = ROWS_TOP + names.length * HEAD_ROW_HEIGHT
  const branches = branchHistory(history)
  const lines = [...branchLines(branches), ...finalityLines(history)]
  const faultPeriods = periodsOf(history, ({ hasFault }) => hasFault).filter(({ value }) => value)
  const label = 'The height of each chain, and the chain of each node, over time'
  return (
    <>
      <BranchPatterns />
      <LineKey lines={lines} />
      <Chart label={label} left={left} width={width} height={bottom + 24}>
        <FaultBands windows={faultPeriods} axis={axis} top={TOP} bottom={bottom} />
        <Heights history={history} lines={lines} axis={axis} />
        {names.map((node, index) => (
          <HeadRow
            key={node}
            node={node}
            runs={branches.runs.get(node) ?? []}
            y={ROWS_TOP + index * HEAD_ROW_HEIGHT}
            axis={axis}
          />
        ))}
        <TimeTicks axis={axis} y={bottom} />
      </Chart>
      <BranchKey branches={branches} />
    </>
  )
}

interface HeightLine {
  readonly name: string
  readonly style: string
  readonly isStepped?: boolean
  /** Returns the height in a sample, or null where the line has a gap. */
  readonly read: (sample: ChainSample) => number | null
}

/** Returns the line of the finalized height, and a second line over the heights at which finality stood still. */
function finalityLines(history: History): HeightLine[] {
  const lines: HeightLine[] = [
    { name: 'finalized', style: 'finalized', isStepped: true, read: ({ finalized }) => finalized },
  ]
  const stillHeights = new Set(history.filter(({ stillMs }) => stillMs !== undefined).map(({ finalized }) => finalized))
  const read = ({ finalized }: ChainSample) => (stillHeights.has(finalized) ? finalized : null)
  if (stillHeights.size > 0) lines.push({ name: 'finality stands still', style: 'still', isStepped: true, read })
  return lines
}

function Heights({ history, lines, axis }: { history: History; lines: readonly HeightLine[]; axis: TimeAxis }) {
  const values = lines.flatMap(({ read }) => history.flatMap(sample => read(sample) ?? []))
  if (values.length === 0) return null
  const low = Math.min(...values)
  const high = Math.max(...values) + 1
  const y = scale(low, high, HEIGHTS_BOTTOM, TOP)
  return (
    <>
      <ValueTicks y={y} values={ticks(low, high, 6).filter(Number.isInteger)} right={axis.x(axis.to)} />
      {lines.map(({ name, style, isStepped = false, read }, shape) =>
        partsBetweenGaps(history, read).map(points => (
          <LinePath
            key={points[0]?.at}
            line={{ name, style, points, isStepped }}
            shape={shape}
            axis={axis}
            y={y}
            markerCount={1}
          />
        )),
      )}
    </>
  )
}

/** Returns the points of each unbroken part of a line. */
const partsBetweenGaps = (history: History, read: HeightLine['read']) =>
  periodsOf(history, sample => read(sample) !== null)
    .filter(({ value: hasHeight }) => hasHeight)
    .map(({ samples }) => samples.map(sample => ({ at: sample.at, value: required(read(sample), 'the height') })))
