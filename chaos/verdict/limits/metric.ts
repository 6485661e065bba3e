// Measures a Prometheus metric of the nodes in the way that a limit asks for.

import type { RunHistory } from '../../history/history.ts'
import { isWithin } from '../../history/spans.ts'
import { wasDown } from '../../history/timeline.ts'
import type { UsageSample } from '../../history/usage-figures.ts'
import type { TimeSpan } from '../../model/connectivity.ts'
import { isLowerBound, type Limit } from '../../model/limits.ts'
import type { JudgedPhase, Measure } from './judged-phase.ts'

/** The samples of one node, with a list for each stretch of the phase. */
type Stretches = readonly (readonly UsageSample[])[]

/** Returns the value of the node, or without `node` the worst of all nodes. The limit must have only one bound. */
export function measureMetric({ history, spans }: JudgedPhase, node: string | undefined, limit: Limit): Measure {
  const { metric = '', dividedBy } = limit
  const usage = history.record.usage.filter(sample => sample.node === (node ?? sample.node))
  const unserved = [metric, dividedBy ?? metric].find(name => usage.every(sample => read(sample, name) === undefined))
  if (unserved) return { value: null, detail: `the endpoint \`metrics\` served no series ${unserved}` }

  const hasMetric = (sample: UsageSample): boolean => read(sample, metric) !== undefined
  const groupOf = (name: string): string | undefined => history.nodeOf(name)?.group
  // Other groups may run another client, which does not have the series.
  const groups = new Set(usage.filter(hasMetric).map(sample => groupOf(sample.node)))
  const owing = [...Map.groupBy(usage, sample => sample.node)].filter(
    ([name]) => groups.has(groupOf(name)) && !wasDown(history, name, spans),
  )
  const measured = owing.map(([name, own]) => {
    const stretches = spans.map(span => own.filter(({ at }) => isWithin([span], at)))
    const value = valueIn(stretches, limit)
    // A ratio may also have no value because its divisor is zero.
    const isMissing = limit.measure === 'end' ? value === undefined : !stretches.flat().some(hasMetric)
    return { node: name, value, isMissing }
  })
  const values = measured.flatMap(({ node, value }) => (value === undefined ? [] : { node, value }))
  const [worst] = values.sort((a, b) => (isLowerBound(limit) ? a.value - b.value : b.value - a.value))
  if (!worst) return { value: null }
  return { ...worst, ...certaintyOf(limit, history, spans, measured.find(({ isMissing }) => isMissing)?.node) }
}

/** Says whether a longer phase can change the value. The node that served none may have the worst one. */
function certaintyOf(
  limit: Limit,
  history: RunHistory,
  spans: readonly TimeSpan[],
  missing: string | undefined,
): Omit<Measure, 'value'> {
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

function valueIn(stretches: Stretches, limit: Limit): number | undefined {
  const { metric = '', dividedBy, measure } = limit
  if (measure === 'rate') {
    const own = increaseIn(stretches, metric)
    return quotient(own.increase, dividedBy ? increaseIn(stretches, dividedBy).increase : own.seconds)
  }
  const values = stretches.flat().map(sample => quotient(read(sample, metric), dividedBy ? read(sample, dividedBy) : 1))
  if (measure === 'end') return values.at(-1)
  const known = values.filter(value => value !== undefined).sort((a, b) => a - b)
  return isLowerBound(limit) ? known[0] : known.at(-1)
}

const quotient = (dividend: number | undefined, divisor: number | undefined): number | undefined =>
  dividend === undefined || !divisor ? undefined : dividend / divisor

/** Adds up the steps of a counter. As in Prometheus, a counter that has fallen began again at zero. */
function increaseIn(stretches: Stretches, name: string): { increase: number; seconds: number } {
  const sum = { increase: 0, seconds: 0 }
  for (const samples of stretches) {
    let before: { at: number; value: number } | undefined
    for (const sample of samples) {
      const value = read(sample, name)
      if (value === undefined) continue
      if (before) {
        sum.increase += value >= before.value ? value - before.value : value
        sum.seconds += (sample.at - before.at) / 1_000
      }
      before = { at: sample.at, value }
    }
  }
  return sum
}
