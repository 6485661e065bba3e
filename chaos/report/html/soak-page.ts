// The report of a soak as one HTML file. Its size does not depend on how long the soak ran.

import type { Drift, DriftFigure, SoakSummary } from '../../../api/experiment/soak.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import { DRIFT_NOTE, dateText, driftFigures, driftTable, soakFacts } from '../drift-text.ts'
import { imageLines } from '../image-lines.ts'
import { resultText } from '../outcome.ts'
import { chart, LEFT, RIGHT, scale, type TimeAxis, ticks, timeTicks, valueTicks, WIDTH } from './axes.ts'
import { htmlDocument } from './document.ts'
import { findingsSection } from './findings.ts'
import { lineKey } from './key.ts'
import { lineMarks } from './line-charts.ts'
import { element, escaped, tableOf, textElement } from './markup.ts'
import { figure, note, section } from './sections.ts'

const TOP = 10
const BOTTOM = 110
/** The style has so many kinds of lines. */
const MAX_LINES = 6

export function soakHtml(verdict: Verdict, soak: SoakSummary): string {
  const { result, reason, experiment, testnet } = verdict
  const { drift, elapsedMs, startedAt, decidingRound } = soak
  const axis = { x: scale(0, elapsedMs, LEFT, WIDTH - RIGHT), from: 0, to: Math.max(1, elapsedMs), zero: 0 }
  const facts = soakFacts(soak).flatMap(([label, text]) => (text ? textElement('li', {}, `${label}: ${text}`) : []))
  if (decidingRound) {
    const link = textElement('a', { href: `${decidingRound}/report.html` }, 'the report of that round')
    facts.unshift(element('li', {}, link))
  }
  return htmlDocument(
    verdict,
    element(
      'header',
      {},
      element('h1', {}, textElement('span', { class: `result ${result}` }, resultText(verdict)), ` ${escaped(reason)}`),
      element('ul', { class: 'evidence' }, ...facts),
      note(`${experiment} on ${testnet}, from ${dateText(startedAt)} to ${dateText(startedAt + elapsedMs)} UTC.`),
      ...imageLines(verdict).map(line => note(`${line}.`)),
    ),
    drift.length > 0 ? section('What drifts', tableOf(driftTable(drift, true)), note(DRIFT_NOTE)) : '',
    ...[...Map.groupBy(drift, ({ figure }) => figure)].map(([name, own]) => driftChart(name, own, axis)),
    findingsSection(verdict),
  )
}

/** The axis begins at 0, so that a small change looks small. */
function driftChart(name: DriftFigure, all: readonly Drift[], axis: TimeAxis): string {
  const { title, unit, unitSize } = driftFigures[name]
  const shown = all.toSorted((a, b) => b.last - b.first - (a.last - a.first)).slice(0, MAX_LINES)
  const lines = shown.map(({ node = title, points }, index) => ({
    name: node,
    style: `l${index}`,
    points: points.map(({ at, value }) => ({ at, value: value / unitSize })),
    steps: false,
  }))
  const values = lines.flatMap(({ points }) => points.map(({ value }) => value))
  const low = Math.min(0, ...values)
  const high = 1.1 * Math.max(1, ...values)
  const y = scale(low, high, BOTTOM, TOP)
  const heading = `${title.replace(/^./, letter => letter.toUpperCase())}${title.endsWith(unit) ? '' : ` in ${unit}`}`
  const marks = lines.map((line, index) => lineMarks(line, index, axis, y))
  return figure(
    heading,
    chart(heading, BOTTOM + 24, valueTicks(y, ticks(low, high, 4)), ...marks, timeTicks(axis, BOTTOM)),
    shown.some(({ node }) => node) ? lineKey(lines) : '',
    all.length > shown.length ? note(`Of ${all.length} nodes, those with the most growth are shown.`) : '',
  )
}
