// Compares a measured figure with the bounds of a limit, for the finding `limits`. A *figure* is a value that a run
// measures, such as the reorg depth. Each *answer* is a sentence that passes, fails or is in doubt (answer.ts).

import { poissonAtLeast, poissonAtMost } from '../../../foundation/math/significance.ts'
import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { FAILS_BELOW } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import type { RunHistory } from '../../history/history.ts'
import { wasDown } from '../../history/nodes/timeline.ts'
import { timePhrasesOf } from '../../history/wording.ts'
import { type Figure, figures, isLowerBound, type Limit, titleOf } from '../../model/limits.ts'
import { matchingNodes } from '../../model/select.ts'
import { type Answer, doubts, fails, missedLimit, passes } from '../answer.ts'
import { missedHarm } from '../missed-harm.ts'
import { type JudgedPhase, judgedPhase, type Measure } from './judged-phase.ts'
import { measures } from './measures.ts'
import { pausesIn } from './phase-figures.ts'

type Bounds = Pick<Limit, 'atLeast' | 'atMost'>

/** The figures that get worse when work is late, by their unit: milliseconds, blocks, or a rate. */
const timeFigures: Partial<Record<Figure, 'time' | 'blocks' | 'rate'>> = {
  longestPause: 'time',
  medianInclusion: 'time',
  p99Inclusion: 'time',
  medianFinality: 'time',
  p99Finality: 'time',
  lag: 'blocks',
  finalityLag: 'blocks',
  missedSlots: 'blocks',
  blockRate: 'rate',
  transactionRate: 'rate',
}

/**
 * Judges one limit. Returns an answer for each node that fails it or is in doubt, and otherwise a single answer. If a
 * metric has both a lower and an upper bound, each bound is judged separately.
 */
export function judgeBounds(limit: Limit, judged: JudgedPhase): Answer[] {
  const { atLeast, atLeastTimes, atMost, atMostTimes, ...rest } = limit
  // A metric is measured by its lowest sample for a lower bound, and by its highest for an upper bound.
  if (limit.figure === 'metric' && isLowerBound(limit) && (atMost ?? atMostTimes) !== undefined)
    return [
      ...judgeBounds({ ...rest, atLeast, atLeastTimes }, judged),
      ...judgeBounds({ ...rest, atMost, atMostTimes }, judged),
    ]
  const { history, spans, phase } = judged
  const isOfProducers = limit.figure === 'blockShare' || limit.figure === 'transactionsPerBlock'
  const producers = isOfProducers && phase.producers?.length ? phase.producers.map(({ node }) => node) : undefined
  const selected = limit.select ? matchingNodes(history.nodes, limit.select).map(({ name }) => name) : producers
  if (!selected) return [compare(limit, judged).answer]
  if (selected.length === 0)
    return [doubts('missing-data', `${figures[limit.figure].title}: the limit selects no node that is judged`)]
  // Nodes that were down for the whole phase are skipped, because the user cannot leave out the nodes that a kill picks
  // at random. The exception is `blockShare` without `select`, which every validator must reach.
  const running = selected.filter(
    node => (limit.figure === 'blockShare' && !limit.select) || !wasDown(history, node, spans),
  )
  const nodes = running.length > 0 ? running : selected
  const all = nodes.map(node => compare(limit, judged, node))
  const others = all.map(({ answer }) => answer).filter(({ holds }) => !holds)
  if (others.length > 0) return others
  const { answer, format, expected } = required(all[0], 'the first node of a limit')
  if (all.length === 1) return [answer]
  // Only a value that was measured can pass.
  const values = all.map(({ value }) => required(value, 'the value of figure', limit.figure))
  const range = [...new Set([Math.min(...values), Math.max(...values)].map(format))].join(' to ')
  return [passes(`${titleOf(limit)} of ${listed(nodes)}: ${range}, expected ${expected}`)]
}

/**
 * Measures the figure, at the node `selected` if there is one, and returns the answer with the value and its bounds.
 */
function compare(limit: Limit, judged: JudgedPhase, selected?: string) {
  const { unit } = figures[limit.figure]
  const measure = measures[limit.figure](judged, selected, limit)
  const { value, node = selected, format = unit.format, detail } = measure
  const subject = `${titleOf(limit)}${node ? ` of ${node}` : ''}`
  const { bounds, expected } = boundsOf(limit, judged.history, selected, format)
  const resultOf = (answer: Answer) => ({ answer: { ...answer, nodes: node ? [node] : [] }, value, format, expected })
  if (value === null)
    return resultOf(doubts('missing-data', `${subject}: not measured${detail ? ` (${detail})` : ''}`, !detail))
  if (!bounds)
    return resultOf(doubts('missing-data', `${subject}: not measured ${timePhrasesOf(judged.history).before}`))
  const text = `${subject}: ${format(value)}, expected ${expected}${detail ? ` (${detail})` : ''}`
  return resultOf(judgeValue({ ...measure, value }, bounds, limit, judged, selected, text))
}

/**
 * Returns the bounds of a limit as numbers and as text. A bound such as `1.5x` is a multiple of the same figure before
 * the faults, and `bounds` is undefined if that was not measured.
 */
function boundsOf(limit: Limit, history: RunHistory, node: string | undefined, format: (value: number) => string) {
  const { atLeastTimes, atMostTimes } = limit
  const spans = [{ from: history.began, to: history.injecting }]
  const isRelative = (atLeastTimes ?? atMostTimes) !== undefined
  const before = isRelative ? measures[limit.figure](judgedPhase(history, 'before', spans), node, limit) : undefined
  const bound = (fixed: number | undefined, times: number | undefined) =>
    times === undefined ? fixed : times * (required(before, 'the measure before the faults').value ?? 0)
  const bounds: Bounds = { atLeast: bound(limit.atLeast, atLeastTimes), atMost: bound(limit.atMost, atMostTimes) }
  const words = (what: string, value: number | undefined, times: number | undefined) =>
    value === undefined
      ? []
      : `${what} ${format(value)}${times === undefined ? '' : `, which is ${times} times as much as ${timePhrasesOf(history).before}`}`
  const expected = [words('at least', bounds.atLeast, atLeastTimes), words('at most', bounds.atMost, atMostTimes)]
  return {
    bounds: before?.value === null || before?.isPending ? undefined : bounds,
    expected: expected.flat().join(' and '),
  }
}

/**
 * Judges a measured value. A value outside its bounds fails, unless missing data, chance or an overloaded machine
 * explains it. A value within them passes, unless missing data may hide a worse one.
 */
function judgeValue(
  { value, total, hidden = 0, mayBeHigher, mayBeLower, isPending, isProvisional }: Measure & { readonly value: number },
  { atLeast = -Infinity, atMost = Infinity }: Bounds,
  { figure, during }: Limit,
  { history, spans, phase }: JudgedPhase,
  node: string | undefined,
  text: string,
): Answer {
  const isLow = value < atLeast
  const isHigh = value > atMost
  // Missing data matters only if it could change the result. A higher true value could make up for one that is too low,
  // or break an upper bound that seems kept. The same goes for a lower true value, the other way round.
  const unseen =
    (isLow || (!isHigh && atMost < Infinity) ? mayBeHigher : undefined) ??
    (isHigh || (!isLow && atLeast > 0) ? mayBeLower : undefined)
  if (unseen) return doubts('missing-data', `${text}, but ${unseen}`, isPending)
  if (!isLow && !isHigh) return passes(text)
  // With `total`, the value is a count of blocks divided by that total. `p` is the probability that a chain which is
  // exactly at the bound has a count that is this far off, or further.
  const count = Math.round(value * (total ?? 0))
  const chanceIn = (blocks: number): number =>
    isLow ? poissonAtMost(count, atLeast * blocks) : poissonAtLeast(count, atMost * blocks)
  const p = total === undefined ? 0 : chanceIn(total)
  if (p >= FAILS_BELOW || (isLow && value + hidden >= atLeast))
    return doubts('too-short', `${text}; in so short a time that may be chance`)
  const kind = timeFigures[figure]
  // Some bounds demand that the fault hurts the chain: `atLeast` on a time, a lag or a reorg, and `atMost` on a rate.
  const isHarmDemanded = kind ? isLow !== (kind === 'rate') : isLow && figure === 'reorgDepth'
  // More time may still bring the value within its bounds, for example a count that is too low so far.
  const isOpen = (isProvisional ?? isLow) && history.lastRoundAt < history.deadline
  if (isHarmDemanded) return missedHarm(history, during === 'recovery' ? [faultSpanOf(history)] : spans, text, isOpen)
  const arose = {
    from: required(spans[0], 'the first span of a phase').from,
    to: required(spans.at(-1), 'the last span of a phase').to,
  }
  // The remaining figures do not depend on timing, so an overloaded machine does not excuse them. An empty `suspects`
  // means that any node may be the cause, because a figure such as the reorg depth of one node depends on the others
  // too.
  if (!kind) return fails('promise', { text, arose, suspects: [] }, isOpen)
  // A long pause is excused only by the time that the machine lost during that pause, and not elsewhere in the phase.
  const pauses = (figure === 'longestPause' ? pausesIn(history, spans) : [])
    .filter(({ from, to }) => to - from > atMost)
    .map(time => missedLimit(history, { ...time, missedMs: time.to - time.from - atMost }, text))
  const worstPause = pauses.find(({ holds }) => holds === false) ?? pauses[0]
  if (worstPause) return worstPause
  // The miss is converted into the time that the machine must have lost to explain it. For a rate of 6 where 10 is
  // demanded, that is 40% of the phase. For a lag that is 3 blocks too high, it is 3 block intervals.
  const missedMs =
    kind === 'rate'
      ? phase.ms * (1 - value / atLeast)
      : (value - atMost) * (kind === 'blocks' ? history.record.testnet.blockIntervalMs : 1)
  return missedLimit(history, { ...arose, node, missedMs, isOpen }, text)
}
