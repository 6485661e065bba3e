// Keeps a series of values for each figure of a soak test, and decides from it whether the figure grows, rose, fell or
// is steady. A series has a bounded size however long the test runs.

import type { Drift, DriftFigure, DriftPoint } from '../../api/experiment/soak.ts'
import { median } from '../../foundation/math/statistics.ts'
import { trendOf } from '../../foundation/math/trend.ts'
import type { RoundMeasure } from './measure.ts'

/** A series has at most this many points, which is as many as a chart can show. */
export const MAX_DRIFT_POINTS = 120
/** A trend needs this many points. It leaves out the first third, in which caches fill, and needs four of the rest. */
export const MIN_DRIFT_POINTS = 6
/**
 * A change is *marked* if it is at least a `share` of the figure's first value, and at least `least` in the figure's
 * unit. Anything below `least` is within the error of the measurement, or is one ordinary step, as when a runtime
 * enlarges its heap. The reports list the figures in this order.
 */
const MARKED_CHANGE: Readonly<Record<DriftFigure, { readonly share: number; readonly least: number }>> = {
  memory: { share: 0.25, least: 32 * 2 ** 20 },
  openFiles: { share: 0.25, least: 16 },
  diskPerBlock: { share: 0.25, least: 1_000 },
  blockTime: { share: 0.1, least: 10 },
  restartTime: { share: 0.25, least: 1_000 },
  syncPerBlock: { share: 0.25, least: 1 },
}
/**
 * The first and the last value of a figure are medians of this many points, so that one odd round does not change them.
 */
const LEVEL_POINTS = 3
const HOUR_MS = 3_600_000

export interface SoakSeries extends Omit<RoundMeasure, 'value'> {
  readonly points: readonly DriftPoint[]
}

/**
 * Adds the measures of a round to the series. `at` counts from the start of the soak. A node's series starts over with
 * a new process.
 */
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

const levelOf = (points: readonly DriftPoint[]): number => median(points.map(({ value }) => value)) ?? 0

/**
 * Classifies one series. It `grows` if its trend after the first third is a marked change and does not level off.
 * Otherwise it `rose` or `fell` if its last points differ markedly from its first, or else it is `steady`.
 */
function driftIn(figure: DriftFigure, node: string | undefined, points: readonly DriftPoint[]): Drift {
  const { early, middle, late } = thirdsOf(points)
  const first = levelOf(early.slice(0, LEVEL_POINTS))
  const last = levelOf(late.slice(-LEVEL_POINTS))
  const about = { figure, node, first, last, points }
  const warm = [...middle, ...late]
  const trend = points.length >= MIN_DRIFT_POINTS ? trendOf(warm) : undefined
  if (!trend) return { ...about, course: 'too-few-rounds' }
  const perHour = { slope: trend.slope * HOUR_MS, low: trend.low * HOUR_MS, high: trend.high * HOUR_MS }
  const { share, least } = MARKED_CHANGE[figure]
  const marked = Math.max(share * Math.abs(first), least)
  const warmMs = (warm.at(-1)?.at ?? 0) - (warm[0]?.at ?? 0)
  // `trend.low` is the smallest slope that fits the points, so even that slope must add up to a marked change.
  const hasGrown = trend.low * warmMs >= marked
  // A figure that has jumped once, or a cache that has filled up, does not keep growing. It *levels off* if even the
  // steepest slope that fits the last third is less than half of the slope since the first third.
  const meanSlope = (last - levelOf(middle.slice(0, LEVEL_POINTS))) / warmMs
  const levelsOff = (trendOf(late)?.high ?? 0) < Math.max(trend.slope, meanSlope) / 2
  if (hasGrown && !levelsOff) return { ...about, perHour, course: 'grows' }
  // The values of a noisy figure differ by chance, so each of the last points must show a marked change.
  const ending = late.slice(-LEVEL_POINTS).map(({ value }) => value - first)
  if (ending.every(change => change >= marked)) return { ...about, perHour, course: 'rose' }
  return { ...about, perHour, course: ending.every(change => change <= -marked) ? 'fell' : 'steady' }
}
