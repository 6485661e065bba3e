// Computes what the dashboard shows of an experiment's test transactions: their rates, and their *waits*. A wait is a
// percentile (`rank`) of the time that transactions take to reach a `stage`, such as inclusion in a block.
import {
  presentWait,
  type TrafficSeries,
  trafficRates,
  trafficWaits,
  waitRanks,
  waitStages,
  waitText,
} from '../../api/results/traffic.ts'
import { span } from '../../foundation/text/format.ts'

export interface WorkloadFigure {
  readonly name: string
  /** There is one value for each interval of the run, the oldest first. It is null if nothing was measured. */
  readonly values: readonly (number | null)[]
  readonly currentText: string
  /** Formats one of the values with its unit. */
  readonly format: (value: number) => string
}

const perSecond = (rate: number): string => `${Number(rate.toFixed(1))}/s`

/** Returns the rates of included transactions and of errors, and then each wait that has a current value. */
export function workloadFiguresOf(traffic: TrafficSeries): WorkloadFigure[] {
  const rates = (['included', 'errors'] as const).map(name => {
    const values = trafficRates(traffic, name)
    return { name, values, currentText: perSecond(values.at(-1) ?? 0), format: perSecond }
  })
  const waits = waitStages.flatMap(stage =>
    waitRanks.flatMap(rank => {
      const current = presentWait(traffic, stage, rank)
      const values = trafficWaits(traffic, stage, rank).map(wait => wait?.ms ?? null)
      return current ? { name: `${stage} ${rank}`, values, currentText: waitText(current), format: span } : []
    }),
  )
  return [...rates, ...waits]
}
