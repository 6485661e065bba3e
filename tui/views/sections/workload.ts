// Shows the figures of an experiment's workload over its run, with the time of the faults marked below them.
import { Fragment, createElement as h } from 'react'
import type { TrafficSeries } from '../../../api/results/traffic.ts'
import { span } from '../../../foundation/text/format.ts'
import { SectionHeading } from '../../components/heading.ts'
import { useArea } from '../../components/layout.ts'
import { renderRows } from '../../components/row.ts'
import { TextLine, Toned } from '../../components/text.ts'
import type { CellRow } from '../../model/cells.ts'
import { sparkline } from '../../model/sparkline.ts'
import { type WorkloadFigure, workloadFiguresOf } from '../../model/traffic-figures.ts'

const NAME_WIDTH = 14
const VALUE_WIDTH = 9
/** The bars of a figure leave this many columns for its name, its current value and its maximum. */
const TEXT_WIDTH = 40

interface WorkloadProps {
  readonly traffic: TrafficSeries
  /** The section leaves this many rows of the enclosing area free. */
  readonly reservedRows: number
}

/** Shows a row of bars for each figure. If those rows do not fit, it shows one line with the current values. */
export function WorkloadSection({ traffic, reservedRows }: WorkloadProps) {
  const area = useArea()
  const maxRows = area.rows - reservedRows
  if (maxRows < 1) return null
  const figures = workloadFiguresOf(traffic)
  if (maxRows < figures.length + 2) return h(CurrentValues, { figures })
  const barCount = Math.max(1, area.columns - TEXT_WIDTH)
  const faultMarks = traffic.intervals.slice(-barCount).map(({ hasFault }) => (hasFault ? '━' : ' '))
  const faultRow: CellRow = [
    { text: 'faults', width: NAME_WIDTH + VALUE_WIDTH },
    { text: ` ${faultMarks.join('')}`, tone: 'warn' },
  ]
  return h(
    Fragment,
    null,
    h(SectionHeading, { title: 'transactions', hint: `${span(traffic.intervalMs)} a bar` }),
    renderRows([...figures.map(figure => figureRow(figure, barCount)), faultRow]),
  )
}

function figureRow({ name, values, currentText, format }: WorkloadFigure, barCount: number): CellRow {
  const max = Math.max(0, ...values.slice(-barCount).map(value => value ?? 0))
  return [
    { text: name, width: NAME_WIDTH },
    { text: currentText, width: VALUE_WIDTH, isRightAligned: true },
    { text: ` ${sparkline(values, barCount)}`, tone: 'accent' },
    { text: ` max ${format(max)}`, tone: 'dim' },
  ]
}

function CurrentValues({ figures }: { readonly figures: readonly WorkloadFigure[] }) {
  // The medians are left out, so that the line stays short.
  const shown = figures.filter(({ name }) => !name.endsWith('p50'))
  return h(
    TextLine,
    null,
    ...shown.flatMap(({ name, currentText }) => [h(Toned, { tone: 'dim' }, `${name} `), `${currentText}  `]),
  )
}
