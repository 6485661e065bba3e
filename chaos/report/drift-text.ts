// Words the result of a soak test for all formats of reports. A "drift" is how one figure, such as a node's memory,
// changed over the rounds.

import type { Drift, DriftFigure, SoakSummary } from '../../api/experiment/soak.ts'
import { age, byteText, span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'

/** Formats a duration more precisely than `span`, so that a small change shows. */
function fineSpan(ms: number): string {
  if (ms < 10) return `${ms.toFixed(1)} ms`
  return ms < 10_000 ? `${Math.round(ms)} ms` : span(ms)
}

/**
 * This says how each figure is shown. `format` takes a value that is not negative. A chart divides the values by
 * `unitSize` to get `unit`.
 */
export const driftFigures: Readonly<
  Record<DriftFigure, { title: string; format: (value: number) => string; unit: string; unitSize: number }>
> = {
  memory: { title: 'memory', format: byteText, unit: 'MB', unitSize: 1e6 },
  openFiles: { title: 'open files', format: count => `${Math.round(count)}`, unit: 'files', unitSize: 1 },
  diskPerBlock: { title: 'disk for each block', format: byteText, unit: 'kB', unitSize: 1e3 },
  blockTime: { title: 'block time', format: fineSpan, unit: 'ms', unitSize: 1 },
  restartTime: { title: 'time to restart', format: fineSpan, unit: 'ms', unitSize: 1 },
  syncPerBlock: { title: 'time to sync a block', format: fineSpan, unit: 'ms', unitSize: 1 },
}

/** The courses are in the order of how much attention they need. */
const courseWords: Readonly<Record<Drift['course'], string>> = {
  grows: '▲ keeps growing',
  rose: 'rose',
  steady: 'little change',
  fell: 'fell',
  'too-few-rounds': 'too few rounds',
}

export const DRIFT_NOTE =
  'The change in an hour leaves out the first third of the soak. Its range is the 95 % confidence interval.'

const valueText = (figure: DriftFigure, value: number, plus = ''): string =>
  `${value < 0 ? '-' : plus}${driftFigures[figure].format(Math.abs(value))}`

const nameOf = ({ figure, node }: Drift): string => `${driftFigures[figure].title}${node ? ` of ${node}` : ''}`

/** Returns the drifts of each figure, the one that needs most attention first. */
function byFigure(drift: readonly Drift[]): Drift[][] {
  const rank = ({ course }: Drift): number => Object.keys(courseWords).indexOf(course)
  const growth = ({ perHour, first, last }: Drift): number => perHour?.slope ?? last - first
  return [...Map.groupBy(drift, ({ figure }) => figure).values()].map(own =>
    own.toSorted((a, b) => rank(a) - rank(b) || growth(b) - growth(a)),
  )
}

/** Returns a sentence for each figure that keeps growing. */
export const growthTexts = (drift: readonly Drift[]): string[] =>
  byFigure(drift.filter(({ course }) => course === 'grows')).flatMap(([worst, ...others]) => {
    if (!worst?.perHour) return []
    const { figure, first, last, perHour } = worst
    const otherNodes = others.flatMap(({ node }) => node ?? [])
    const also = others.length > 0 ? ` (also on ${listed(otherNodes, 3)})` : ''
    const range = `from ${valueText(figure, first)} to ${valueText(figure, last)}`
    return `the ${nameOf(worst)} ${figure === 'openFiles' ? 'keep' : 'keeps'} growing: ${range}, by ${valueText(figure, perHour.slope)} an hour${also}`
  })

/**
 * Returns the head and the rows of the table, or nothing if there is no figure. Unless `isWhole`, each figure has only
 * its worst node.
 */
export function driftTable(drift: readonly Drift[], isWhole: boolean): string[][] {
  const rows = byFigure(drift)
    .flatMap(own => (isWhole ? own : own.slice(0, 1)))
    .map(each => {
      const { figure, first, last, perHour, course } = each
      const signed = (value: number): string => valueText(figure, value, '+')
      const change = perHour ? `${signed(perHour.slope)} (${signed(perHour.low)} to ${signed(perHour.high)})` : ''
      return [nameOf(each), valueText(figure, first), valueText(figure, last), change, courseWords[course]]
    })
  return rows.length > 0 ? [['Drift', 'at first', 'at last', 'in an hour', ''], ...rows] : []
}

/** Returns `2030-01-01 12:00:41`, in UTC. */
export const dateText = (at: number): string => new Date(at).toISOString().replace('T', ' ').slice(0, 19)

/** Returns a label and a text for the rounds and the faults. The text is empty where there is nothing to say. */
export function soakFacts(soak: SoakSummary): (readonly [label: string, text: string])[] {
  const { rounds, faults, spareNode, elapsedMs, plannedMs } = soak
  const results = Object.entries(rounds).flatMap(([result, count]) => (count > 0 ? `${count} ${result}` : []))
  const made = Object.entries(faults).map(([fault, count]) => `${count} x ${fault}`)
  // If the soak's process is killed, its last verdict keeps saying that it runs. The time shows the reader how old
  // that is.
  const asOf = soak.isRunning ? `, as of ${dateText(soak.startedAt + elapsedMs)} UTC` : ''
  return [
    ['Rounds', `${results.join(', ') || 'none yet'}, in ${age(elapsedMs)} of ${age(plannedMs)}${asOf}`],
    ['Faults', made.length > 0 ? `${made.join(', ')}${spareNode ? `; the spare node is ${spareNode}` : ''}` : ''],
  ]
}
