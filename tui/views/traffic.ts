// The figures of an experiment's workload over its run, with the faults marked below them.

import {
  presentWait,
  type TrafficSeries,
  trafficRates,
  trafficWaits,
  waitRanks,
  waitStages,
  waitText,
} from '../../api/results/traffic.ts'
import { largest } from '../../foundation/math/statistics.ts'
import { span } from '../../foundation/text/format.ts'
import { padEnd, padStart } from '../../foundation/text/width.ts'
import { sparkline } from '../model/sparkline.ts'
import { line, rule, type ScreenLine } from './line.ts'

/** The columns of a row beside its bars. */
const TEXT_COLUMNS = 40

/** Returns a row for each figure. Where those do not fit, it returns one line with the present values. */
export function trafficLines(traffic: TrafficSeries | undefined, columns: number, height: number): ScreenLine[] {
  if (!traffic || height < 1) return []
  const perSecond = (rate: number): string => `${Number(rate.toFixed(1))}/s`
  const rates = (['included', 'errors'] as const).map(name => {
    const values = trafficRates(traffic, name)
    return { name, values, now: perSecond(values.at(-1) ?? 0), format: perSecond }
  })
  const waits = waitStages.flatMap(stage =>
    waitRanks.flatMap(rank => {
      const now = presentWait(traffic, stage, rank)
      const values = trafficWaits(traffic, stage, rank).map(wait => wait?.ms ?? null)
      return now ? { name: `${stage} ${rank}`, values, now: waitText(now), format: span } : []
    }),
  )
  const rows = [...rates, ...waits]
  if (height < rows.length + 2) {
    const brief = rows.filter(({ name }) => !name.endsWith('p50'))
    return [line(...brief.flatMap(({ name, now }) => [['dim', ` ${name} `] as const, `${now} `]))]
  }
  const width = Math.max(1, columns - TEXT_COLUMNS)
  const label = (name: string, now = ''): string => ` ${padEnd(name, 13)} ${padStart(now, 9)} `
  const faults = traffic.intervals.slice(-width).map(({ hasFault }) => (hasFault ? '━' : ' '))
  return [
    rule('transactions', columns, `${span(traffic.intervalMs)} a bar`),
    ...rows.map(({ name, values, now, format }) => {
      const most = largest(values.slice(-width).map(value => value ?? 0)) ?? 0
      return line(label(name, now), ['accent', sparkline(values, width)], ['dim', ` max ${format(most)}`])
    }),
    line(label('faults'), ['warn', faults.join('')]),
  ]
}
