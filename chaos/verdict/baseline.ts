// Finding: block delay and block rate are as before, and no node restarted without a fault.

import type { Finding } from '../../api/verdict.ts'
import { plural, span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { median, quantile } from '../../foundation/statistics.ts'
import { longestMeasuredMs } from '../block-interval.ts'
import type { TimeSpan } from '../connectivity.ts'
import { highestHead } from '../convergence.ts'
import { disturbsNodes } from '../faults/traits.ts'
import { intervalWith, sumOfWeights } from '../quorum.ts'
import { PROVING_BLOCKS } from '../run-length.ts'
import { hiddenFailures } from './exits.ts'
import { healedRound } from './healing.ts'
import type { Observations, RunRound } from './observations.ts'
import { poissonFloor } from './poisson.ts'
import { type IdleProducers, idleProducers, rejectedProducers } from './producers.ts'
import { restartsText, unexpectedRestarts } from './restarts.ts'
import { slowdownSince } from './slowdown.ts'
import { finding, IMPOSSIBLE } from './wording.ts'

const { measured, unmeasured } = finding('baseline', 'Back to the baseline')

/** Delays vary between runs of the same network: up to this factor, or this much more, counts as unchanged. */
const DELAY_FACTOR = 2
const DELAY_SLACK_MS = 100
/** Deliveries needed for a useful median. */
const MIN_DELIVERIES = 24
/** Block counts are Poisson. A finding is in doubt when chance explains it less often than this, and fails below IMPOSSIBLE. */
export const RARE = 1e-3
/** The same for counts that a longer observation can confirm. */
const UNLUCKY = 0.01
/** So few blocks are worth a longer look. */
const UNUSUAL = 0.05
/** A healthy network may have idle validators with less than this share of the weight. */
const SMALL_SHARE = 0.2
/** Starts of the times in which each validator must make blocks, as parts of the time since the heal. */
const IDLE_SINCE = [0, 1 / 4, 1 / 2]
/** Blocks take time to be spread and executed, on top of the interval: a rate down to this share of the nominal one is normal. */
const USUAL_SHARE = 0.8

export function checkBaseline(observations: Observations): Finding {
  const { faults, before } = observations
  const limit = `block delay at most ${DELAY_FACTOR} times that before or ${DELAY_SLACK_MS} ms more; block rate as before, within chance; no unexpected restart`
  const restarts = unexpectedRestarts(observations)
  const healed = healedRound(observations)
  if (restarts.length > 0)
    return measured(false, {
      value: restartsText(observations, restarts),
      limit,
      figures: { restarts: restarts.length },
      evidence: restarts,
    })
  const failures = hiddenFailures(observations)
  if (failures[0]) return measured(false, { value: failures[0], limit, evidence: failures })
  if (!faults || !healed) return unmeasured('the network did not heal, so there is nothing to compare', { limit })
  if (before.length === 0)
    return unmeasured('no samples from before the faults, so there is nothing to compare', { limit })

  const delays = delaysOf(observations, healed.at)
  const production = productionOf(observations, faults.to, healed.at)
  const { made, expected, watchedMs } = production
  const idle = production.idle.reduce((a, b) => (b.chance < a.chance ? b : a))
  const idleText = `${listed(idle.names, 2)} produced none ${idle === production.idle[0] ? 'since the heal' : `in the last ${span(idle.forMs)}`}`
  const figures = {
    blocks: made,
    expectedBlocks: Math.round(expected.likely * 10) / 10,
    watchedMs,
    ...(delays && { delayBeforeMs: delays.before, delayAfterMs: delays.after }),
  }
  const rate = `${plural(made, 'block')} in ${span(watchedMs)}, ${expected.likely.toFixed(1)} expected`
  const delayed = delays ? `block delay ${span(delays.after)} (median), ${span(delays.before)} before; ` : ''
  const value = `${delayed}${rate}${idle.chance < UNLUCKY ? `; ${idleText}` : ''}`
  const fields = { limit, figures, evidence: idle.names.length > 0 ? [idleText] : [] }
  const slowdown = slowdownSince(observations, healed.at)
  if (slowdown) return measured(false, { value: `${slowdown}; ${value}`, ...fields })
  if (delays?.slower || idle.chance < IMPOSSIBLE || made < poissonFloor(USUAL_SHARE * expected.likely, IMPOSSIBLE))
    return measured(false, { value, ...fields })
  // So few blocks may be chance: a longer observation would show it.
  if (idle.chance < UNLUCKY || made < poissonFloor(USUAL_SHARE * expected.atMost, UNLUCKY))
    return unmeasured(value, fields)
  return measured(true, { value, ...fields })
}

/** The blocks of a healed network. */
interface Production {
  readonly watchedMs: number
  readonly made: number
  readonly expected: ExpectedBlocks
  /** One entry for each of IDLE_SINCE. */
  readonly idle: readonly (IdleProducers & { readonly forMs: number })[]
}

function productionOf(observations: Observations, faultsEndedAt: number, healedAt: number): Production {
  const { record, windows, after, ended } = observations
  // Blocks are made whether or not the nodes agree: the rate counts from the end of the faults. There may be none before the
  // nodes agree when finality is instant, or while processes start again.
  const isLater =
    record.testnet.finality === 'instant' || windows.some(({ compiled }) => disturbsNodes(compiled.traits))
  const since = isLater ? healedAt : faultsEndedAt
  const to = after.at(-1)?.at ?? ended
  const expected = expectedBlocks(observations, { from: since, to })
  const idle = IDLE_SINCE.map(part => {
    const begin = since + part * (to - since)
    const recorded = madeBetween(observations, begin, to)
    // When events are missing, the growth of the chain is a lower bound.
    const made = Math.max(
      recorded,
      growthOf(
        observations,
        after.filter(({ at }) => at >= begin),
      ),
    )
    const due = expected.likely * (1 - part) * (made > 0 ? recorded / made : 1)
    return { ...idleProducers(observations, begin, due), made, forMs: to - begin }
  })
  return { watchedMs: to - since, made: idle[0]!.made, expected, idle }
}

/**
 * Whether the network was observed for long enough: most validators have a block in the chain since the heal, or the findings show
 * by now that many of them do not.
 */
export function isProductionProven(observations: Observations): boolean {
  const healed = healedRound(observations)
  if (!observations.faults || !healed) return false
  const { made, expected, idle } = productionOf(observations, observations.faults.to, healed.at)
  const rejected =
    sumOfWeights(rejectedProducers(observations, healed.at)) / Math.max(1, sumOfWeights(observations.nodes))
  const isUsual = idle[0]!.share + rejected < SMALL_SHARE && made >= poissonFloor(expected.likely, UNUSUAL)
  return isUsual || expected.likely >= PROVING_BLOCKS
}

function growthOf({ blocksBetween }: Observations, rounds: readonly RunRound[]): number {
  const heights = rounds.flatMap(round => (round.views.length > 0 ? [highestHead(round)] : []))
  return Math.max(0, blocksBetween(heights[0] ?? 0, heights.at(-1) ?? 0))
}

const madeBetween = ({ blocks }: Observations, from: number, to: number): number =>
  [...blocks.known.values()].filter(({ madeAt }) => madeAt >= from && madeAt < to).length

export interface ExpectedBlocks {
  readonly likely: number
  /** Higher when the rate is not the nominal one, but one estimated from few blocks. */
  readonly atMost: number
}

/** Blocks expected of the running validators, at the nominal rate, or at the rate before the faults if that was clearly lower. */
export function expectedBlocks(observations: Observations, { from, to }: TimeSpan): ExpectedBlocks {
  const { began, injecting, before, record, expected } = observations
  if (to <= from) return { likely: 0, atMost: 0 }
  // A measured interval may be too short by chance, and no blocks are owed for that.
  const blockIntervalMs = longestMeasuredMs(record.testnet)
  const calmShare = shareIn(observations, { from: began, to: injecting })
  const due = (injecting - began) / intervalWith(calmShare, blockIntervalMs, record.testnet)
  const made = Math.max(madeBetween(observations, began, injecting), growthOf(observations, before))
  const share = shareIn(observations, { from, to }, expected)
  const nominal = (to - from) / intervalWith(share, blockIntervalMs, record.testnet)
  // In a time lapse the work for a block adds much to its interval, and the steady state is long enough to show how much.
  if (record.timeLapse && made < due) return { likely: (nominal * made) / due, atMost: (nominal * made) / due }
  if (made >= poissonFloor(due, RARE)) return { likely: nominal, atMost: nominal }
  let most = made
  while (most < due && poissonFloor(most, UNLUCKY) <= made) most++
  return { likely: (nominal * made) / due, atMost: (nominal * Math.min(most, due)) / due }
}

/** Share of the weight whose validators ran, averaged over the time. Validators that join later count from when they follow. */
function shareIn({ nodes, names, newcomers }: Observations, { from, to }: TimeSpan, running = names): number {
  const weight = nodes.reduce((sum, node) => sum + node.weight, 0)
  if (weight === 0) return 1
  const part = (name: string): number => {
    const since = newcomers.has(name) ? (newcomers.get(name)!.followsAt ?? to) : from
    return to > from ? (to - Math.min(to, Math.max(from, since))) / (to - from) : 1
  }
  return nodes.reduce((sum, { name, weight }) => sum + (running.includes(name) ? weight * part(name) : 0), 0) / weight
}

/** Median delays of blocks before and after. They count as slower only when the later median exceeds nearly all delays before. */
function delaysOf({ deliveries, began, injecting }: Observations, healed: number) {
  const delays = (from: number, to: number): number[] =>
    // Only blocks made in that time: those that a cut held back arrive late.
    deliveries(from, to).flatMap(({ event }) => (event.at - event.delayMs >= from ? [event.delayMs] : []))
  const [calm, later] = [delays(began, injecting), delays(healed, Number.POSITIVE_INFINITY)]
  if (calm.length < MIN_DELIVERIES || later.length < MIN_DELIVERIES) return undefined
  const allowed = (delay: number): number => Math.max(delay * DELAY_FACTOR, delay + DELAY_SLACK_MS)
  const [before, after] = [median(calm)!, median(later)!]
  return { before, after, slower: after > allowed(before) && after > allowed(quantile(calm, 0.9)!) }
}
