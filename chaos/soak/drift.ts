// The series of a soak, which keep their size however long it runs, and what they say about the course of each figure.

import type { Drift, DriftFigure, DriftPoint } from '../../api/soak.ts'
import { median } from '../../foundation/statistics.ts'
import { trendOf } from '../../foundation/trend.ts'
import type { RoundMeasure } from './measure.ts'

/** A chart shows no more. */
export const MAX_DRIFT_POINTS = 120
/** A trend leaves out the first third, in which caches fill, and needs four points. */
export const MIN_DRIFT_POINTS = 6
/** A marked change is at least this share of the first value. */
const MARKED_SHARE = 0.25
/** It also exceeds what the measurement cannot resolve, and what a runtime takes in one step. The order is that of the reports. */
const MARKED_CHANGE: Readonly<Record<DriftFigure, number>> = {
  memory: 32 * 2 ** 20,
  openFiles: 16,
  diskPerBlock: 1_000,
  blockTime: 10,
  restartTime: 1_000,
  syncPerBlock: 1,
}
const HOUR_MS = 3_600_000

export interface SoakSeries extends Omit<RoundMeasure, 'value'> {
  readonly points: readonly DriftPoint[]
}

/** Returns the series with the measures of a round at this time. A new process begins its series anew. */
export function withMeasures(all: readonly SoakSeries[], measures: readonly RoundMeasure[], at: number): SoakSeries[] {
  const keyOf = ({ figure, node }: Pick<RoundMeasure, 'figure' | 'node'>): string => `${figure} ${node}`
  const byKey = new Map(all.map(series => [keyOf(series), series]))
  for (const { value, ...about } of measures) {
    const known = byKey.get(keyOf(about))
    const earlier = known && known.startedAt === about.startedAt ? known.points : []
    byKey.set(keyOf(about), { ...about, points: bounded([...earlier, { at, value, rounds: 1 }]) })
  }
  return [...byKey.values()]
}

/** Merges the two neighbours that stand for the fewest rounds, so that the points stay about evenly spread. */
function bounded(points: readonly DriftPoint[]): readonly DriftPoint[] {
  if (points.length <= MAX_DRIFT_POINTS) return points
  const pairs = points.flatMap((a, index) => {
    const b = points[index + 1]
    return b ? { index, a, b, rounds: a.rounds + b.rounds } : []
  })
  const { index, a, b, rounds } = pairs.reduce((least, pair) => (pair.rounds < least.rounds ? pair : least))
  const mean = (field: 'at' | 'value'): number => (a[field] * a.rounds + b[field] * b.rounds) / rounds
  return points.toSpliced(index, 2, { at: mean('at'), value: mean('value'), rounds })
}

/** Returns the first, the middle and the last third of the points. */
export function thirdsOf(points: readonly DriftPoint[]) {
  const size = Math.max(1, Math.floor(points.length / 3))
  return { early: points.slice(0, size), middle: points.slice(size, -size), late: points.slice(-size) }
}

/** Returns the course of each figure. */
export const driftOf = (all: readonly SoakSeries[]): Drift[] =>
  (Object.keys(MARKED_CHANGE) as DriftFigure[]).flatMap(figure =>
    all.filter(series => series.figure === figure).map(({ node, points }) => driftIn(figure, node, points)),
  )

function driftIn(figure: DriftFigure, node: string | undefined, points: readonly DriftPoint[]): Drift {
  const { early, middle, late } = thirdsOf(points)
  // One odd round does not change the median of three.
  const first = median(early.slice(0, 3).map(({ value }) => value)) ?? 0
  const last = median(late.slice(-3).map(({ value }) => value)) ?? 0
  const about = { figure, node, first, last, points }
  const warm = [...middle, ...late]
  const trend = points.length >= MIN_DRIFT_POINTS ? trendOf(warm) : undefined
  if (!trend) return { ...about, course: 'too-few-rounds' }
  const perHour = { slope: trend.slope * HOUR_MS, low: trend.low * HOUR_MS, high: trend.high * HOUR_MS }
  const marked = Math.max(MARKED_SHARE * Math.abs(first), MARKED_CHANGE[figure])
  const warmMs = (warm.at(-1)?.at ?? 0) - (warm[0]?.at ?? 0)
  const hasGrown = trend.low > 0 && trend.slope * warmMs >= marked
  const levelsOff = (trendOf(late)?.high ?? 0) < trend.slope / 2
  if (hasGrown && !levelsOff) return { ...about, perHour, course: 'grows' }
  // The values of a noisy figure differ by chance, so all of the last rounds must lie beyond the mark.
  const ending = late.slice(-3).map(({ value }) => value - first)
  if (ending.every(change => change >= marked)) return { ...about, perHour, course: 'rose' }
  return { ...about, perHour, course: ending.every(change => change <= -marked) ? 'fell' : 'steady' }
}
