// Finds possible leaks: figures of nodes and services, such as memory or open files, that grow with each repetition of
// a fault.

import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunRecord } from '../../journal/record.ts'
import { figures } from '../../model/limits.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { writtenName } from '../../model/values.ts'
import type { RunHistory, Window } from '../history.ts'
import { isWithin } from '../spans.ts'
import { countedFigures, type UsageSample } from './usage-figures.ts'

/** A leak is reported only after this many repetitions, because pools and caches fill up in the first ones. */
export const MIN_LEAK_REPETITIONS = 4
/**
 * This share of the repetitions must show growth. It is less than all, because a sample may come just before or after a
 * step.
 */
const RISING_SHARE = 0.75
const MAX_LEAKS = 5
const MIB = 2 ** 20
/**
 * The heap of a young process grows too, but ever more slowly. So memory must gain this much in the later half of
 * the repetitions.
 */
const MIN_LATE_GROWTH_MIB = 16
/**
 * A metric with one of these words in its name grows without a leak: it follows the chain, the clock or the memory of a
 * young process.
 */
const GROWS_BY_NATURE = [
  'height',
  'head',
  'slot',
  'epoch',
  'index',
  'revision',
  'term',
  'finalized',
  'total',
  'time',
  'timestamp',
  'uptime',
  'seconds',
  'memory',
  'memstats',
  'heap',
]

type UsagePoint = Pick<UsageSample, 'at' | 'node'> & { readonly value: number }

const metricPoints = (usage: readonly UsageSample[], name: string): UsagePoint[] =>
  usage.flatMap(({ at, node, metrics }) =>
    typeof metrics?.[name] === 'number' ? { at, node, value: metrics[name] } : [],
  )

interface UsageSeries {
  readonly title: string
  /** Memory is in MiB. */
  readonly kind: 'count' | 'memory' | 'metric'
  readonly points: UsagePoint[]
}

/** Returns the memory, the counted figures and all recorded metrics, with their values at nodes and services. */
export function usageSeries(record: RunRecord): UsageSeries[] {
  const usage = [...record.usage, ...(record.services?.usage ?? [])]
  const reached = usage.filter(it => !it.isOutOfReach)
  const scraped = usage.filter(it => it.metrics)
  const names = new Set(scraped.flatMap(({ metrics = {} }) => Object.keys(metrics)))
  return [
    {
      title: figures.memory.title,
      kind: 'memory',
      points: reached.map(({ at, node, memoryBytes }) => ({ at, node, value: Math.round(memoryBytes / MIB) })),
    },
    ...countedFigures.map(
      (field): UsageSeries => ({
        title: figures[field].title,
        kind: 'count',
        points: reached.flatMap(({ at, node, [field]: value }) => (value === undefined ? [] : { at, node, value })),
      }),
    ),
    ...[...names].map((title): UsageSeries => ({ title, kind: 'metric', points: metricPoints(scraped, title) })),
  ]
}

/**
 * Returns one sentence for each figure that leaks, for at most `MAX_LEAKS` figures. The clients' own metrics come last.
 * Otherwise those that grew by the largest factor come first.
 */
export function findLeaks(history: RunHistory): { title: string; text: string }[] {
  const repeated = [...Map.groupBy(history.windows, ({ compiled }) => writtenName(compiled.fault))]
    .filter(([, windows]) => windows.length >= MIN_LEAK_REPETITIONS)
    .map(([fault, windows]) => ({ fault, periods: periodsOf(windows) }))
  if (repeated.length === 0) return []
  const leaks = usageSeries(history.record).flatMap(({ title, kind, points }) => {
    const isMetric = kind === 'metric'
    if (isMetric && title.split('_').some(word => GROWS_BY_NATURE.includes(word))) return []
    const found = [...Map.groupBy(points, ({ node }) => node)].flatMap(([node, ofNode]) =>
      repeated.flatMap(({ fault, periods }) => {
        const growth = steadyGrowth(ofNode, periods)
        if (!growth || (kind === 'memory' && growth.inLaterHalf < MIN_LATE_GROWTH_MIB)) return []
        return isMetric && growsWithoutFaults(history, ofNode, periods) ? [] : { node, fault, ...growth }
      }),
    )
    const [worst] = found.sort((a, b) => b.factor - a.factor)
    if (!worst) return []
    const { node, fault, first, last, factor } = worst
    const others = [...new Set(found.map(each => each.node))].slice(1)
    const range = [first, last].map(figures.metric.unit.format).join(' to ')
    const also = others.length > 0 ? `; also on ${listed(others)}` : ''
    const text = `possible leak: ${title} of ${node} grew with the repetitions of ${fault}, from ${range}${kind === 'memory' ? ' MiB' : ''}${also}`
    return { title, text, isMetric, factor }
  })
  return leaks.sort((a, b) => Number(a.isMetric) - Number(b.isMetric) || b.factor - a.factor).slice(0, MAX_LEAKS)
}

/**
 * Returns the time before the first repetition, and the time from each repetition to the next. The last period is as
 * long as the one before it.
 */
function periodsOf(windows: readonly Window[]): TimeSpan[] {
  const starts = windows.map(({ from }) => from)
  const last = required(starts.at(-1), 'the last repetition')
  const previous = required(starts.at(-2), 'the repetition before the last')
  const ends = [...starts, 2 * last - previous]
  return ends.map((to, index) => ({ from: ends[index - 1] ?? Number.NEGATIVE_INFINITY, to }))
}

/**
 * Returns the growth of a figure, if most periods ended with a new peak, including one of the last two. Otherwise it
 * returns undefined.
 */
function steadyGrowth(points: readonly UsagePoint[], periods: readonly TimeSpan[]) {
  const values = periods.flatMap(period => points.findLast(({ at }) => isWithin([period], at))?.value ?? [])
  const rises = values.slice(1).map((value, before) => value > Math.max(...values.slice(0, before + 1)))
  const needed = RISING_SHARE * Math.max(rises.length, MIN_LEAK_REPETITIONS)
  const first = values[0] ?? 0
  const last = values.at(-1) ?? 0
  if (rises.filter(Boolean).length < needed || last <= required(values.at(-3), 'the third value from the end'))
    return undefined
  const middle = values[Math.floor(values.length / 2)] ?? last
  return { first, last, inLaterHalf: last - middle, factor: last / Math.max(1, first) }
}

/**
 * Returns whether the figure also grew after the last repetition. If that time has too few samples, the time before the
 * faults decides.
 */
function growsWithoutFaults(history: RunHistory, points: readonly UsagePoint[], periods: readonly TimeSpan[]): boolean {
  const { to: repeatedUntil } = required(periods.at(-1), 'the last period')
  const calm = [points.filter(({ at }) => at >= repeatedUntil), points.filter(({ at }) => at < history.injecting)]
  const compared = calm.find(({ length }) => length > 1) ?? []
  const [first] = compared
  const last = compared.at(-1)
  return first !== undefined && last !== undefined && last.value > first.value
}
