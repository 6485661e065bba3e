// Measures a Prometheus metric of the nodes in the way that a limit asks for. A *phase* is the part of the run in which
// the limit applies, and may consist of several stretches of time.

import { median } from '../../../foundation/math/statistics.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { POLL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { wasDown } from '../../history/nodes/timeline.ts'
import type { UsageSample } from '../../history/nodes/usage-figures.ts'
import { oncePerHistory } from '../../history/once.ts'
import { isWithin, partsInside } from '../../history/spans.ts'
import { isLowerBound, type Limit } from '../../model/limits.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { healthOf } from '../health.ts'
import type { JudgedPhase, Measure } from './judged-phase.ts'

/** The samples of one node, with a list for each stretch of the phase. */
type Stretches = readonly (readonly UsageSample[])[]

/** Returns the value of the node, or without `node` the worst of all nodes. The limit must have only one bound. */
export function measureMetric({ history, spans }: JudgedPhase, node: string | undefined, limit: Limit): Measure {
  const { metric = '', dividedBy } = limit
  const usage = history.record.usage.filter(sample => sample.node === (node ?? sample.node))
  const unserved = [metric, dividedBy ?? metric].find(name => usage.every(sample => read(sample, name) === undefined))
  if (unserved) return { value: null, detail: `the endpoint \`metrics\` served no series ${unserved}` }

  const groupOf = (name: string): string | undefined => history.nodeOf(name)?.group
  // Other groups may run another client, which does not have the series.
  const groups = new Set(usage.flatMap(sample => (read(sample, metric) === undefined ? [] : [groupOf(sample.node)])))
  const byNode = Map.groupBy(usage, sample => sample.node)
  const names = node ? [node] : [...new Set([...byNode.keys(), ...history.names])]
  const running = names.filter(name => groups.has(groupOf(name)) && !wasDown(history, name, spans))
  const measured = running.map(name => {
    const ofNode = byNode.get(name) ?? []
    const stretches = spans.map(each => ofNode.filter(({ at }) => isWithin([each], at)))
    const isMissing = !hasServed(stretches, limit) && owesValue(history, name, spans, limit)
    return { node: name, value: valueIn(stretches, limit), isMissing }
  })
  const values = measured.flatMap(({ node, value }) => (value === undefined ? [] : { node, value }))
  const [worst] = values.sort((a, b) => (isLowerBound(limit) ? a.value - b.value : b.value - a.value))
  if (!worst) return { value: null, ...whyTooShort(limit, history, spans) }
  return { ...worst, ...certaintyOf(limit, history, spans, measured.find(({ isMissing }) => isMissing)?.node) }
}

/** Explains a phase that is over, and was too short for the samples that the limit needs. A rate needs two of them. */
function whyTooShort({ measure }: Limit, history: RunHistory, spans: readonly TimeSpan[]): Pick<Measure, 'detail'> {
  const intervalMs = usageIntervalMs(history)
  const neededMs = measure === 'rate' ? 2 * intervalMs : intervalMs
  if (spans.length === 0 || spans.some(({ from, to }) => to >= history.ended || to - from > neededMs)) return {}
  return { detail: `metrics are read every ${span(intervalMs)}, so the phase must last more than ${span(neededMs)}` }
}

/** Tells whether the samples suffice. A ratio may still have no value, because its divisor is zero. */
function hasServed(stretches: Stretches, { metric = '', dividedBy, measure }: Limit): boolean {
  if (measure === 'rate') return increaseIn(stretches, metric).seconds > 0
  const samples = measure === 'end' ? stretches.flat().slice(-1) : stretches.flat()
  return samples.some(sample => (dividedBy ? sample.metrics : read(sample, metric)) !== undefined)
}

/**
 * Tells whether a value can be demanded of the node, because it was healthy for long enough to be sampled twice. With
 * `measure: end`, that healthy time must last until the end of the phase.
 */
function owesValue(history: RunHistory, node: string, spans: readonly TimeSpan[], { measure }: Limit): boolean {
  const health = healthOf(history).get(node) ?? []
  const end = Math.min(history.lastRoundAt, Math.max(...spans.map(({ to }) => to)))
  return spans
    .flatMap(each => partsInside(health, each))
    .some(({ from, to }) => to - from > 2 * usageIntervalMs(history) + POLL_MS && (measure !== 'end' || to >= end))
}

/** Returns the usual time between two samples of a node's usage. */
const usageIntervalMs = oncePerHistory(({ record }) => {
  const byNode = [...Map.groupBy(record.usage, ({ node }) => node).values()]
  return (
    median(
      byNode.flatMap(samples =>
        samples.slice(1).map(({ at }, before) => at - required(samples[before], 'usage sample', before).at),
      ),
    ) ?? 0
  )
})

/**
 * Says whether a longer phase can change the value. `missing` names a node that served no value, and so may have had
 * the worst one.
 */
function certaintyOf(
  limit: Limit,
  history: RunHistory,
  spans: readonly TimeSpan[],
  missing: string | undefined,
): Omit<Measure, 'value'> {
  // A rate or a last sample changes as the phase goes on. Without `measure` the worst sample counts, which stays.
  const isProvisional = limit.measure !== undefined
  if (!missing) return { isProvisional }
  const why = `${missing} served no value ${limit.measure === 'end' ? 'at the end' : 'in that time'}`
  return {
    isProvisional,
    isPending: spans.some(({ to }) => to >= history.ended),
    ...(isLowerBound(limit) ? { mayBeLower: why } : { mayBeHigher: why }),
  }
}

const read = ({ metrics }: UsageSample, name: string): number | undefined => metrics?.[name]

/**
 * Returns one node's value: the rate or the last sample if the limit's `measure` says so, and otherwise the worst
 * sample.
 */
function valueIn(stretches: Stretches, limit: Limit): number | undefined {
  const { metric = '', dividedBy, measure } = limit
  if (measure === 'rate') {
    const growth = increaseIn(stretches, metric)
    return quotient(growth.increase, dividedBy ? increaseIn(stretches, dividedBy).increase : growth.seconds)
  }
  const values = stretches
    .flat()
    .map(sample => (dividedBy ? quotient(read(sample, metric) ?? 0, read(sample, dividedBy)) : read(sample, metric)))
  if (measure === 'end') return values.at(-1)
  const known = values.filter(value => value !== undefined).sort((a, b) => a - b)
  return isLowerBound(limit) ? known[0] : known.at(-1)
}

const quotient = (dividend: number, divisor: number | undefined): number | undefined =>
  divisor ? dividend / divisor : undefined

/** Adds up the steps of a counter. As in Prometheus, a counter that has fallen began again at zero. */
function increaseIn(stretches: Stretches, name: string): { increase: number; seconds: number } {
  const sum = { increase: 0, seconds: 0 }
  for (const samples of stretches) {
    let before: { at: number; value: number } | undefined
    for (const sample of samples) {
      if (!sample.metrics) continue
      // A counter with labels is absent until its first event.
      const value: number = read(sample, name) ?? before?.value ?? 0
      if (before) {
        sum.increase += value >= before.value ? value - before.value : value
        sum.seconds += (sample.at - before.at) / 1_000
      }
      before = { at: sample.at, value }
    }
  }
  return sum
}
