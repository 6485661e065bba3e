// The report of a soak test as one HTML file. Its size does not depend on how long the test ran.

import { h } from 'preact'
import type { Drift, DriftFigure, SoakSummary } from '../../../api/experiment/soak.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import { Chart, TimeTicks, ValueTicks } from '../charts/axes.ts'
import { LineKey } from '../charts/key.ts'
import { LinePath } from '../charts/lines.ts'
import { LEFT, RIGHT, scale, type TimeAxis, ticks, WIDTH } from '../charts/scale.ts'
import { DRIFT_NOTE, dateText, driftFigures, driftTable, soakFacts } from '../drift-text.ts'
import { imageLines } from '../image-lines.ts'
import { resultText } from '../outcome.ts'
import { htmlDocument } from './document.ts'
import { ChartFigure, Note, ReportTable, Section } from './sections/elements.ts'
import { FindingsSection } from './sections/findings.ts'

/** The lines of a chart lie between these heights, in pixels. */
const TOP = 10
const BOTTOM = 110
/** A chart shows this many nodes, each with its own style of line. */
const MAX_LINES = 6

export function soakHtml(verdict: Verdict, soak: SoakSummary): string {
  const { drift, elapsedMs } = soak
  const axis = { x: scale(0, elapsedMs, LEFT, WIDTH - RIGHT), from: 0, to: Math.max(1, elapsedMs), zero: 0 }
  const driftByFigure = Map.groupBy(drift, ({ figure }) => figure)
  return htmlDocument(
    verdict,
    h(SoakHeader, { verdict, soak }),
    drift.length > 0 &&
      h(
        Section,
        { title: 'What drifts' },
        h(ReportTable, { rows: driftTable(drift, true) }),
        h(Note, null, DRIFT_NOTE),
      ),
    [...driftByFigure].map(([figure, drifts]) => h(DriftChart, { figure, drifts, axis })),
    h(FindingsSection, { verdict }),
  )
}

function SoakHeader({ verdict, soak }: { verdict: Verdict; soak: SoakSummary }) {
  const { result, reason, experiment, testnet } = verdict
  const { elapsedMs, startedAt, decidingRound } = soak
  return h(
    'header',
    null,
    h('h1', null, h('span', { class: `result ${result}` }, resultText(verdict)), ` ${reason}`),
    h(
      'ul',
      { class: 'evidence' },
      decidingRound && h('li', null, h('a', { href: `${decidingRound}/report.html` }, 'the report of that round')),
      soakFacts(soak).map(([label, text]) => text && h('li', null, `${label}: ${text}`)),
    ),
    h(
      Note,
      null,
      `${experiment} on ${testnet}, from ${dateText(startedAt)} to ${dateText(startedAt + elapsedMs)} UTC.`,
    ),
    imageLines(verdict).map(line => h(Note, null, `${line}.`)),
  )
}

/** Draws one figure over the rounds. The axis of the values includes 0, so that a small change looks small. */
function DriftChart({ figure, drifts, axis }: { figure: DriftFigure; drifts: readonly Drift[]; axis: TimeAxis }) {
  const { title, unit, unitSize } = driftFigures[figure]
  const growthOf = ({ first, last }: Drift): number => last - first
  const shown = drifts.toSorted((a, b) => growthOf(b) - growthOf(a)).slice(0, MAX_LINES)
  const lines = shown.map(({ node = title, points }, index) => ({
    name: node,
    style: `l${index}`,
    points: points.map(({ at, value }) => ({ at, value: value / unitSize })),
    isStepped: false,
  }))
  const values = lines.flatMap(({ points }) => points.map(({ value }) => value))
  const low = Math.min(0, ...values)
  const high = 1.1 * Math.max(1, ...values)
  const y = scale(low, high, BOTTOM, TOP)
  const heading = `${title.replace(/^./, letter => letter.toUpperCase())}${title.endsWith(unit) ? '' : ` in ${unit}`}`
  return h(
    ChartFigure,
    { title: heading },
    h(
      Chart,
      { label: heading, height: BOTTOM + 24 },
      h(ValueTicks, { y, values: ticks(low, high, 4) }),
      lines.map((line, shape) => h(LinePath, { line, shape, axis, y })),
      h(TimeTicks, { axis, y: BOTTOM }),
    ),
    shown.some(({ node }) => node) && h(LineKey, { lines }),
    drifts.length > shown.length && h(Note, null, `Of ${drifts.length} nodes, those with the most growth are shown.`),
  )
}
