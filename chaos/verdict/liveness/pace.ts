// The finding `pace`: after the heal the chain makes blocks about as fast as before the faults.

import { hasRotation } from '../../../api/testnet/promises.ts'
import { batchMeans, meanOf, poissonAtMost, ratioTest, relativeError } from '../../../foundation/math/significance.ts'
import { percentText, span } from '../../../foundation/text/format.ts'
import { longestMeasuredMs } from '../../history/chain/block-interval.ts'
import { blockGaps, keptBlocks } from '../../history/chain/blocks.ts'
import { validatorSetsIn, validatorsAt, validatorsWithoutNode } from '../../history/chain/validator-sets.ts'
import {
  DOUBTED_BELOW,
  FAILS_BELOW,
  POLL_MS,
  REPEATS,
  RULED_OUT_PACE,
  SETTLED_BLOCKS,
  USUAL_PACE,
} from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { lateMs, latenessText, lateTimersMs } from '../../history/lateness.ts'
import { timePhrasesOf } from '../../history/wording.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import { intervalWith, type Weights, weightIn } from '../../model/chain/quorum.ts'
import { findLimit } from '../../model/limits.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { type Answer, type CheckResult, doubts, excusedBy, fails, passes } from '../answer.ts'
import { excusedTime } from '../excuses.ts'
import { blockWithinMs } from './halt.ts'

/**
 * The pace of the healed network. `made` counts its blocks in `time`. `before` and `after` are the times between blocks
 * before and after the faults.
 */
interface Pace {
  readonly time: TimeSpan
  readonly made: number
  readonly before: readonly number[]
  readonly after: readonly number[]
}

/** Compares the times between blocks after the heal with those before the faults, and with `chain.blockInterval`. */
export function checkPace(history: RunHistory): CheckResult {
  const { record, began, injecting, lastRoundAt } = history
  const heal = healOf(history)
  // The user's own limit replaces the comparison.
  if (!heal || findLimit(record.experiment, 'blockRate', 'recovery')) return { answers: [] }
  const from = highestHead(heal.last)
  const to = highestHead(history.after.findLast(({ views }) => views.length > 0))
  const pace = {
    time: { from: heal.last.at, to: lastRoundAt },
    made: Math.max(0, history.blocksBetween(from, to)),
    before: blockGaps(history, { from: began, to: injecting }),
    after: blockGaps(history, { from: Math.max(faultSpanOf(history).to, heal.at - POLL_MS), to: Infinity }, 'whole'),
  }
  const watchedMs = lastRoundAt - heal.last.at
  const { blockIntervalMs } = record.testnet
  const afterMs = Math.round(meanOf(pace.after) || watchedMs / Math.max(1, pace.made))
  const usual =
    pace.before.length > 0
      ? `every ${span(meanOf(pace.before))} ${timePhrasesOf(history).before}`
      : `\`chain.blockInterval\` is ${span(blockIntervalMs)}`
  const usualMs = Math.round(usualIntervalMs(history, pace, blockIntervalMs, 1))
  return {
    answers: [judgePace(history, pace, `a block every ${span(afterMs)} from height ${from} to ${to}, and ${usual}`)],
    limit: `at least ${percentText(USUAL_PACE)} of the rate ${timePhrasesOf(history).before}, unless you set a limit on \`blockRate\``,
    checked: { count: Math.max(pace.made, pace.after.length), unit: 'block' },
    figures: { blocks: pace.made, watchedMs: Math.round(watchedMs), afterMs, usualMs },
  }
}

/**
 * Judges the pace. The chain passes only if it is fast enough without any allowance for a late machine, and fails only
 * if it is too slow with that allowance. Anything between is unknown.
 */
function judgePace(history: RunHistory, pace: Pace, text: string): Answer {
  const { record, began, injecting, lastRoundAt, deadline } = history
  const { time, before, after } = pace
  /** Returns the share of a time that was not lost to a late machine. */
  const usableShareOf = (time: TimeSpan, lostMs = lateMs): number =>
    1 - lostMs(history, time) / Math.max(1, time.to - time.from)
  const steady = { from: began, to: injecting }
  // The *baseline* is the mean time between blocks before the faults. If a late machine lost a larger share of that
  // time than of the time after the heal, the baseline is too long, and `speedUp` shortens it accordingly. If late
  // timers cost over half of the time before the faults, the factor is 0, and only `chain.blockInterval` counts.
  const speedUp =
    usableShareOf(steady, lateTimersMs) < RULED_OUT_PACE
      ? 0
      : Math.min(1, usableShareOf(steady) / usableShareOf(time) || 0)
  // A few long waits may also have lengthened the baseline, so its standard error is taken off. That is not done for a
  // lottery, in which waits always scatter widely.
  const scale = speedUp * (record.testnet.blocks === 'lottery' ? 1 : 1 - relativeError(before))
  const usualMs = usualIntervalMs(history, pace, longestMeasuredMs(record.testnet), scale)
  const hasPace = (gaps: readonly number[]): boolean => meanOf(gaps) * USUAL_PACE <= usualMs
  const isDoubted = (tests: readonly { readonly p: number }[]): boolean => tests.some(({ p }) => p < DOUBTED_BELOW)
  const slower = `the chain is slower since the heal: ${text}`
  // `part` is the allowance for a late machine: the share of the time after the heal that the nodes could use, relative
  // to that before the faults. Lateness that was there before explains no difference. But one late timer can inflate
  // it, so at most 20% of the earlier time count as lost.
  const part = Math.min(1, usableShareOf(time) / Math.max(usableShareOf(steady), USUAL_PACE))
  // The next stage of faults waits only for a rate that would fail if it stayed, even with that allowance. Otherwise a
  // search for failures (`explore`), which keeps its machine late for minutes, would wait at every stage.
  const gapMs = Math.max(meanOf(after) || 0, (time.to - time.from) / (pace.made + 1))
  const delaysStage = gapMs * part * USUAL_PACE > usualIntervalMs(history, pace, record.testnet.blockIntervalMs, 1)
  const mayBeChance = { ...doubts('too-short', `${slower}, which may be chance`), delaysStage }
  // The chain is fast enough if no test doubts that, or if the later half of its blocks has the usual pace again.
  const recent = after.slice(Math.floor(after.length / 2))
  if (!isDoubted(testsOf(history, pace, 1, scale)) || (recent.length >= REPEATS && hasPace(recent))) {
    // The run goes on until the blocks rule out that the chain has only half of its pace. They must show that for all
    // the time since the heal or for its later half, because a few fast blocks between slow ones are no recovery.
    const good = [after, blockGaps(history, { from: (time.from + time.to) / 2, to: Infinity })].filter(hasPace)
    if (good.length === 0 && after.length >= SETTLED_BLOCKS) return mayBeChance
    return passes(text, !good.some(gaps => ratioTest(usualMs / RULED_OUT_PACE / meanOf(gaps), gaps) < DOUBTED_BELOW))
  }
  // To fail, the chain must be too slow even with the allowance, and compared with the baseline as it was measured.
  const tests = testsOf(history, pace, part, 1)
  const failed = tests.find(({ p }) => p < FAILS_BELOW)
  const evidence = [`that is no chance (${failed?.name}, p < ${FAILS_BELOW})`]
  // A few blocks in a row may all be equally slow, as when a proposer still catches up. That looks significant to a
  // test, so a failure stays open until there are enough blocks.
  const isOpen = lastRoundAt < deadline || after.length < SETTLED_BLOCKS
  const excused = excusedTime(history, time, [])
  // `left` is the usable share without the time that interruptions have taken.
  const left = part - (excused?.ms ?? 0) / Math.max(1, time.to - time.from)
  if (failed && excused && (left <= 0 || testsOf(history, pace, left, 1).every(({ p }) => p >= FAILS_BELOW)))
    return excusedBy(excused.by, { text: slower }, true)
  if (failed) return fails(failed.ground, { text: slower, at: time.from, evidence, premises: [] }, isOpen)
  if (isDoubted(tests) || part * speedUp === 1) return mayBeChance
  const lateness = latenessText(lateMs(history, { ...time, from: began }))
  return doubts('late-machine', `${slower}, but ${lateness}`, true)
}

/**
 * Returns the longer of `intervalMs` and `scale` times the mean before the faults, for the validators that still work.
 */
function usualIntervalMs(history: RunHistory, { time, before }: Pace, intervalMs: number, scale: number): number {
  const { record } = history
  const share = workingShare(history, time)
  // Each turn of a missing validator may cost `blockWithin`, and `1 / share - 1` such turns come for each block. A
  // chain without empty blocks gets the same time, because fewer nodes also receive fewer transactions.
  const hasTimeouts = ['turns', 'unknown'].includes(record.testnet.blocks) || !record.testnet.emptyBlocks
  const timeoutsMs = hasTimeouts ? (1 / share - 1) * blockWithinMs(record.testnet) : 0
  return Math.max(timeoutsMs, intervalWith(share, Math.max(intervalMs, scale * meanOf(before) || 0), record.testnet))
}

/** Returns the smallest share of the weight that had to make blocks in this time, from 0 to 1. */
function workingShare(history: RunHistory, time: TimeSpan): number {
  const { expected, newcomers, began, injecting } = history
  // Validators that are gone for good, or have only just joined, make no blocks.
  const working = new Set(expected.filter(name => (newcomers.get(name)?.followsAt ?? 0) <= time.from))
  const shareWithoutNode = (weights: Weights): number =>
    weightIn(validatorsWithoutNode(history, weights)) / weightIn(weights) || 0
  // Validators without a node count as idle too, unless the chain has blocks of unknown makers. They then count with at
  // most the share that they had before the faults.
  const earlier = validatorSetsIn(history, { from: began, to: injecting }).map(shareWithoutNode)
  const asBefore = keptBlocks(history).some(({ maker }) => !maker) ? Math.min(...earlier) : 0
  const shareIn = (weights: Weights): number =>
    (weightIn(weights, working) / weightIn(weights) || 0) + Math.min(asBefore, shareWithoutNode(weights))
  return Math.min(1, ...validatorSetsIn(history, time).map(shareIn))
}

/**
 * Returns the p-values of three tests of whether the chain is slower. `part` is the share of the time that the nodes
 * had for their work, and `scale` multiplies the mean interval from before the faults.
 */
function testsOf(history: RunHistory, pace: Pace, part: number, scale: number) {
  const { testnet } = history.record
  const { time, made, before, after } = pace
  const usualMs = usualIntervalMs(history, pace, testnet.blockIntervalMs, scale)
  const owedMs = usualIntervalMs(history, pace, longestMeasuredMs(testnet), scale)
  const afterMs = meanOf(after) * part * USUAL_PACE
  const watchedMs = (time.to - time.from) * part * USUAL_PACE
  // The first test compares with the blocks before the faults, which may be too few. The second counts blocks, and
  // allows for the wide scatter of a lottery. So a chain with regular blocks gets a third, sharper test, which compares
  // its times with `chain.blockInterval`.
  const isRegular = hasRotation(testnet) || testnet.blocks === 'leader'
  // One slow proposer makes single times scatter, which would hide a slower chain. So the times are averaged over whole
  // rotations, provided that a whole rotation was seen before the faults too.
  const turns = hasRotation(testnet) ? Math.max(1, validatorsAt(history).size) : 1
  const regular = isRegular ? ratioTest(afterMs / owedMs, before.length < turns ? after : batchMeans(after, turns)) : 1
  return [
    { ground: 'comparison', name: "Student's t-test", p: ratioTest(afterMs / usualMs, before, after) },
    { ground: 'promise', name: 'Poisson test of `chain.blockInterval`', p: poissonAtMost(made, watchedMs / owedMs) },
    { ground: 'promise', name: "Student's t-test of `chain.blockInterval`", p: regular },
  ] as const
}
