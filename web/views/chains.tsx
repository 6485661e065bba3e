// Heights and heads over time, drawn by the code of the report at the width of the card.
import { useEffect, useRef } from 'preact/hooks'
import { branchHistory } from '../../chaos/model/chain/branch-history.ts'
import {
  bands,
  LEFT,
  rowLabel,
  scale,
  type TimeAxis,
  ticks,
  timeTicks,
  valueTicks,
} from '../../chaos/report/html/axes.ts'
import { branchChip, ROW, runMark } from '../../chaos/report/html/head-run.ts'
import { branchKey, lineKey, patterns } from '../../chaos/report/html/key.ts'
import { branchLines, lineMarks } from '../../chaos/report/html/line-charts.ts'
import { element } from '../../chaos/report/html/markup.ts'
import { type ChainSample, periodsOf } from '../model/chains.ts'
import { Card, grouped, useSize } from './elements.tsx'

/** Pixels. */
const TOP = 10
const HEIGHTS_BOTTOM = 160
const ROWS_TOP = 178
const CHARACTER_WIDTH = 7.5
const MIN_SPAN_MS = 30_000

export function ChainsCard({ history, nodes }: { history: readonly ChainSample[]; nodes: number }) {
  const frame = useRef<HTMLDivElement>(null)
  const { width } = useSize(frame)
  useEffect(() => {
    // markup.ts escapes all text.
    if (width > 0) frame.current!.innerHTML = chainsMarkup(history, width)
  }, [history, width])
  const rows = history.at(-1)!.nodes.size
  const note = rows < nodes && `${rows} of ${grouped(nodes)} nodes`
  return (
    <Card id="chains" title="Chains over time" beside={<span class="note">{note}</span>}>
      <div ref={frame} />
    </Card>
  )
}

function chainsMarkup(history: readonly ChainSample[], width: number): string {
  const { at: now, nodes } = history.at(-1)!
  const names = [...nodes.keys()]
  // The report has room for long names on its left; what these names do not need is cut off.
  const left = Math.max(0, LEFT - 12 - CHARACTER_WIDTH * Math.max(6, ...names.map(({ length }) => length)))
  const from = Math.min(history[0]!.at, now - MIN_SPAN_MS)
  const axis = { from, to: now, zero: now, x: scale(from, now, LEFT, left + width - 12) }
  const bottom = ROWS_TOP + names.length * ROW
  const branches = branchHistory(history)
  const still = new Set(history.flatMap(({ finalized, stillMs }) => (stillMs === undefined ? [] : [finalized])))
  const lines: HeightLine[] = [
    ...branchLines(branches),
    { name: 'finalized', style: 'finalized', read: ({ finalized }) => finalized },
  ]
  if (still.size > 0)
    lines.push({
      name: 'finality stands still',
      style: 'still',
      read: ({ finalized }) => (still.has(finalized) ? finalized : null),
    })
  const chart = element(
    'svg',
    {
      viewBox: `${left} 0 ${width} ${bottom + 24}`,
      role: 'img',
      'aria-label': 'The height of each chain, and the chain of each node, over time',
    },
    bands({ windows: periodsOf(history, ({ hasFault }) => hasFault).filter(({ value }) => value) }, axis, TOP, bottom),
    heightMarks(history, lines, axis),
    ...names.flatMap((name, index) => {
      const y = ROWS_TOP + index * ROW
      const runs = branches.runs.get(name) ?? []
      return [rowLabel(name, y + 13), ...runs.map(run => runMark(run, name, y, axis) + branchChip(run, y, axis, []))]
    }),
    timeTicks(axis, bottom),
  )
  return patterns() + lineKey(lines) + chart + branchKey(branches)
}

interface HeightLine {
  readonly name: string
  readonly style: string
  /** Null where the line has a gap. */
  readonly read: (sample: ChainSample) => number | null
}

function heightMarks(history: readonly ChainSample[], lines: readonly HeightLine[], axis: TimeAxis): string {
  const values = lines.flatMap(({ read }) => history.flatMap(sample => read(sample) ?? []))
  if (values.length === 0) return ''
  const low = Math.min(...values)
  const high = Math.max(...values) + 1
  const y = scale(low, high, HEIGHTS_BOTTOM, TOP)
  const marks = lines.flatMap(({ name, style, read }, shape) =>
    periodsOf(history, sample => read(sample) !== null)
      .filter(({ value }) => value)
      .map(({ samples }) => samples.map(sample => ({ at: sample.at, value: read(sample)! })))
      .map(points => lineMarks({ name, style, points, steps: !style.startsWith('l') }, shape, axis, y, 1)),
  )
  return valueTicks(y, ticks(low, high, 6).filter(Number.isInteger), axis.x(axis.to)) + marks.join('')
}
