// What the users of a chain experienced during a run: throughput, errors, and the times to inclusion and to finality.
// The run is divided into intervals. A *wait* is the time from the sending of a transaction until it reaches a *stage*,
// which is inclusion or finality. A percentile of the waits is *open* if it is only a lower bound, because some
// transactions still wait.

import { z } from 'zod'
import { span } from '../../foundation/text/format.ts'

/** The series of a running experiment has at most this many intervals, which get longer as the run goes on. */
export const MAX_LIVE_INTERVALS = 40

const count = z.int().min(0)
const isOpen = z.boolean().optional().describe('That time is a lower bound, because transactions have not arrived.')

const waitsSchema = z.strictObject({
  medianMs: count.describe('The median, in milliseconds.'),
  isMedianOpen: isOpen,
  p99Ms: count.describe('The 99th percentile, in milliseconds.'),
  isP99Open: isOpen,
})

const intervalSchema = z.strictObject({
  hasFault: z.boolean().describe('Whether a fault was in force.'),
  sent: count.describe('Number of transactions that were sent.'),
  errors: count.describe('How many of them got a refusal or no answer.'),
  included: count.describe('Number of transactions that entered the chain, whenever they were sent.'),
  inclusion: waitsSchema.optional().describe('Time until those that were sent were in a block.'),
  finality: waitsSchema.optional().describe('Time until that block was final.'),
})

export const trafficSchema = z.strictObject({
  intervalMs: z.int().min(1).describe('Length of each interval, in milliseconds.'),
  intervals: z.array(intervalSchema).max(MAX_LIVE_INTERVALS).describe('The run so far, oldest first.'),
})

export type Waits = z.infer<typeof waitsSchema>
export type TrafficSeries = z.infer<typeof trafficSchema>

export const trafficCounts = ['sent', 'errors', 'included'] as const
export const waitStages = ['inclusion', 'finality'] as const
export const waitRanks = ['p50', 'p99'] as const
export type WaitStage = (typeof waitStages)[number]
export type WaitRank = (typeof waitRanks)[number]

export interface RankedWait {
  readonly ms: number
  readonly isOpen: boolean | undefined
}

/** Returns the median or the 99th percentile of the waits. */
export const waitAt = (waits: Waits, rank: WaitRank): RankedWait =>
  rank === 'p50' ? { ms: waits.medianMs, isOpen: waits.isMedianOpen } : { ms: waits.p99Ms, isOpen: waits.isP99Open }

export const waitText = ({ ms, isOpen }: RankedWait): string => `${isOpen ? '≥ ' : ''}${span(ms)}`

/** Returns a count of each interval as a rate per second. */
export const trafficRates = ({ intervals, intervalMs }: TrafficSeries, name: (typeof trafficCounts)[number]) =>
  intervals.map(interval => (1_000 * interval[name]) / intervalMs)

/**
 * Returns a percentile of each interval. The newest transactions have not had time to arrive, so a lower bound is left
 * out unless it exceeds the last exact value.
 */
export function trafficWaits({ intervals }: TrafficSeries, stage: WaitStage, rank: WaitRank) {
  const all = intervals.map(({ [stage]: waits }) => waits && waitAt(waits, rank))
  const exact = all.findLastIndex(wait => wait && !wait.isOpen)
  return all.map((wait, index) => (wait && index > exact && wait.ms <= (all[exact]?.ms ?? 0) ? undefined : wait))
}

/** Returns the present value of a percentile: the last exact one, or the longest lower bound since then. */
export const presentWait = (series: TrafficSeries, stage: WaitStage, rank: WaitRank): RankedWait | undefined =>
  trafficWaits(series, stage, rank).reduce(
    (present, wait) => (wait && (!wait.isOpen || wait.ms > (present?.ms ?? 0)) ? wait : present),
    undefined,
  )
