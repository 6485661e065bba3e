// Measures the mean time between blocks, and compares it with the one that the testnet's file declares. A *round* is
// one sample of every node, and a *wait* is the time from one new head to the next. In a *lottery*, such as proof of
// work, blocks come at random times. Pure.

import { poissonAtLeast, poissonAtMost } from '../../../foundation/math/significance.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import type { RunRecord } from '../../journal/record.ts'
import { blocksAbove, isOneHead, type SampleRound } from '../../model/chain/convergence.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'

/** With fewer waits for a new head than this, their scatter says nothing. */
export const LEAST_WAITS = 8
/** A declared interval may be off by this factor. The judge allows for that much, and a busy machine can cause it. */
const TOLERATED_FACTOR = 1.5
/**
 * A difference is certain if chance explains it with less than this probability. It is so small because the comparison
 * is repeated with each block.
 */
const BY_CHANCE = 1e-6
/**
 * A difference is also certain at this many standard errors. The number is high because the error itself is estimated
 * from few waits, and may come out too small.
 */
const CERTAIN_ERRORS = 7
/**
 * Waits are too even for a lottery if chance explains them with less than this probability. It is smaller than
 * `BY_CHANCE`, because a block is seen only at the next round. So even two blocks in quick succession seem to be a
 * whole round apart.
 */
const EVEN_BY_CHANCE = 1e-8

export interface MeasuredInterval {
  readonly meanMs: number
  /** The standard error of the mean, as a share of it. */
  readonly error: number
  readonly blocks: number
  /** The number of waits. It may be less than `blocks`, because several blocks may come between two rounds. */
  readonly waits: number
  /**
   * True if the chain promises no schedule, and the waits are not too even for a lottery. A small `error` may then be
   * chance.
   */
  readonly mayBeLottery: boolean
}

/**
 * Measures the interval by when the rounds show new heads, from the first round with one head on. The times in the
 * blocks play no part, because they may mean anything. Returns undefined before the second new head.
 */
export function measureInterval(
  rounds: readonly SampleRound[],
  { blocks: schedule }: Pick<TestnetFacts, 'blocks'>,
): MeasuredInterval | undefined {
  const start = rounds.findIndex(isOneHead)
  const heads: { readonly at: number; readonly blocks: number }[] = []
  let height: number | undefined
  for (const { views } of start < 0 ? [] : rounds.slice(start)) {
    const [lead] = views.toSorted((a, b) => b.height - a.height || a.seenAt - b.seenAt)
    if (!lead || lead.height <= (height ?? -1)) continue
    if (height !== undefined) heads.push({ at: lead.seenAt, blocks: blocksAbove(lead, height) })
    height = lead.height
  }
  const waits = heads
    .slice(1)
    .map(({ at, blocks }, before) => ({ ms: at - required(heads[before], 'head', before).at, blocks }))
  const ms = waits.reduce((sum, wait) => sum + wait.ms, 0)
  const blocks = waits.reduce((sum, wait) => sum + wait.blocks, 0)
  if (ms <= 0) return undefined
  const meanMs = ms / blocks
  // The relative error of the mean, from how far each wait is from the time that its blocks take on average.
  const scatter = Math.sqrt(waits.reduce((sum, wait) => sum + (wait.ms - wait.blocks * meanMs) ** 2, 0)) / ms
  // The mean of n waits in a lottery has the relative error 1 / sqrt(n). That is also assumed for few waits of any
  // chain, because those can look regular by chance.
  const isRandom = schedule === 'lottery' || waits.length < LEAST_WAITS
  // In a lottery, the shortest of n waits is above a share s of their mean with the probability (1 - s)^(n - 1). If a
  // round showed several new blocks, the shortest wait is unknown and counts as 0.
  const shortest = blocks === waits.length ? Math.min(...waits.map(wait => wait.ms)) / meanMs : 0
  const mayBeLottery = schedule === 'unknown' && (1 - shortest) ** (blocks - 1) > EVEN_BY_CHANCE
  return { meanMs, error: isRandom ? 1 / Math.sqrt(blocks) : scatter, blocks, waits: waits.length, mayBeLottery }
}

/** Returns whether the measurement is too far from the declared interval. That may still be chance. */
export const isFarFrom = ({ meanMs }: MeasuredInterval, declaredMs: number): boolean =>
  Math.max(meanMs / declaredMs, declaredMs / meanMs) > TOLERATED_FACTOR

/**
 * Returns how the chain contradicts the declared interval, with the fix; undefined when it does not, or chance
 * explains it.
 */
export function contradictionOf(measured: MeasuredInterval, declaredMs: number): string | undefined {
  const { meanMs, error, blocks, waits, mayBeLottery } = measured
  if (!isFarFrom(measured, declaredMs) || waits < LEAST_WAITS) return undefined
  // This many blocks would have come in the same time at the declared interval.
  const due = (blocks * meanMs) / declaredMs
  const isCertain =
    poissonAtMost(blocks, due) < BY_CHANCE ||
    poissonAtLeast(blocks, due) < BY_CHANCE ||
    (!mayBeLottery && Math.abs(Math.log(meanMs / declaredMs)) > CERTAIN_ERRORS * error)
  if (!isCertain) return undefined
  return `spec.chain.blockInterval is ${span(declaredMs)}, but the chain made a block every ${span(meanMs)} (${blocks} blocks in ${span(blocks * meanMs)}): write \`blockInterval: ${Math.round(Number(meanMs.toPrecision(2)))}ms\`, or leave it out and Trellis measures it`
}

/**
 * Returns the longest block interval that a run may have to work with. An interval that is still to be measured can be
 * at most so long that `LEAST_WAITS` blocks fit into `steadyMs`, the time limit of the steady state.
 */
export const longestIntervalMs = (
  { blockIntervalMs, blockIntervalFrom }: Pick<TestnetFacts, 'blockIntervalMs' | 'blockIntervalFrom'>,
  steadyMs: number,
): number => (blockIntervalFrom === 'measurement' ? Math.max(blockIntervalMs, steadyMs / LEAST_WAITS) : blockIntervalMs)

/**
 * Returns the upper end of what a measured interval may be, which is three standard errors above it. An interval that
 * was not measured has no error, and is returned unchanged.
 */
export const longestMeasuredMs = ({
  blockIntervalMs,
  blockIntervalError = 0,
}: Pick<TestnetFacts, 'blockIntervalMs' | 'blockIntervalError'>): number =>
  blockIntervalMs * Math.exp(3 * blockIntervalError)

/**
 * Even on a busy machine, some block reaches some node within this time. If all blocks arrive older than this, the
 * times in their headers lag.
 */
const OLD_TIME_MS = 4_000

/**
 * Returns how far the times in block headers lag, as the smallest age that a block had on arrival. Returns undefined if
 * that age is plausible for a new block, or if there are too few reports.
 */
export function blockTimeLagMs({ events, testnet }: RunRecord): number | undefined {
  const ages = events.flatMap(({ event }) => (event.kind === 'block' ? event.delayMs : []))
  const least = ages.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)
  return ages.length >= LEAST_WAITS && least >= Math.max(OLD_TIME_MS, testnet.blockIntervalMs) ? least : undefined
}
