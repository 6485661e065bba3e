// Finding: after the heal the chain makes blocks about as fast as before the faults.

import { hasRotation } from '../../../api/promises.ts'
import { percentText, span } from '../../../foundation/format.ts'
import { meanOf, poissonAtMost, ratioTest, relativeError } from '../../../foundation/significance.ts'
import { longestMeasuredMs } from '../../block-interval.ts'
import { highestHead } from '../../convergence.ts'
import { findLimit } from '../../experiment/limits.ts'
import { intervalWith, sumOfWeights } from '../../quorum.ts'
import { type Answer, type CheckResult, doubts, fails, passes } from '../answer.ts'
import {
  DOUBTED_BELOW,
  FAILS_BELOW,
  POLL_MS,
  REPEATS,
  RULED_OUT_PACE,
  SETTLED_BLOCKS,
  USUAL_PACE,
} from '../constants.ts'
import { blockGaps } from '../history/blocks.ts'
import { healOf } from '../history/heal.ts'
import type { RunHistory } from '../history/history.ts'
import { lateMs, latenessText } from '../history/lateness.ts'
import { blockWithinMs } from './halt.ts'

export function checkPace(history: RunHistory): CheckResult {
  const { record, began, injecting, lastRoundAt, deadline, nodes, expected, newcomers, blocksBetween, after } = history
  const { testnet, experiment } = record
  const heal = healOf(history)
  // The user's own limit replaces the comparison.
  if (!heal || findLimit(experiment, 'blockRate', 'recovery')) return { answers: [] }
  const time = { from: heal.last.at, to: lastRoundAt }
  const calm = blockGaps(history, { from: began, to: injecting })
  const later = blockGaps(history, { from: Math.max(history.faults!.to, heal.at - POLL_MS), to: Infinity }, 'whole')
  // Validators that are gone for good, or have only just joined, make no blocks.
  const working = nodes.filter(
    ({ name }) => expected.includes(name) && (newcomers.get(name)?.followsAt ?? 0) <= time.from,
  )
  const share = sumOfWeights(working) / Math.max(1, sumOfWeights(nodes))
  // Each of their turns may cost `blockWithin`. A chain that waits for transactions also gets fewer.
  const hasTimeouts = ['turns', 'unknown'].includes(testnet.blocks) || !testnet.emptyBlocks
  const timeoutsMs = hasTimeouts ? (1 / share - 1) * blockWithinMs(history) : 0
  const partOf = ({ from, to }: typeof time): number => 1 - lateMs(history, { from, to }) / Math.max(1, to - from)
  // A chain that a late machine slowed before the faults must not pass with that rate. Only the measured one can fail it.
  const calmPart = partOf({ from: began, to: injecting })
  const speedUp = Math.min(1, calmPart / Math.max(Number.EPSILON, partOf(time)))
  const usualMs = (intervalMs: number, scale: number): number =>
    Math.max(timeoutsMs, intervalWith(share, Math.max(intervalMs, calm.length > 0 ? scale * meanOf(calm) : 0), testnet))
  // Nor must a chain pass because a few uneven times made its baseline look slow. In a lottery all times are uneven.
  const leastScale = speedUp * (testnet.blocks === 'lottery' ? 1 : 1 - relativeError(calm))
  const promisedMs = usualMs(longestMeasuredMs(testnet), leastScale)
  const height = highestHead(after.findLast(({ views }) => views.length > 0))
  const made = Math.max(0, blocksBetween(highestHead(heal.last), height))
  const isRegular = hasRotation(testnet) || testnet.blocks === 'leader'
  const watchedMs = time.to - time.from
  /** `part`: the share of the time that the nodes had for their work. */
  const tests = (part: number, scale: number) => {
    const [laterMs, owedMs] = [meanOf(later) * part * USUAL_PACE, usualMs(longestMeasuredMs(testnet), scale)]
    return [
      {
        ground: 'comparison',
        name: "Student's t-test",
        p: ratioTest(laterMs / usualMs(testnet.blockIntervalMs, scale), calm, later),
      },
      {
        ground: 'promise',
        name: 'Poisson test against `chain.blockInterval`',
        p: poissonAtMost(made, (watchedMs * part * USUAL_PACE) / owedMs),
      },
      // A short baseline may be too uncertain for the first test, and the second assumes the scatter of a lottery.
      {
        ground: 'promise',
        name: "Student's t-test against `chain.blockInterval`",
        p: isRegular ? ratioTest(laterMs / owedMs, later) : 1,
      },
    ] as const
  }
  // Lateness that was there before the faults explains no difference. One late timer can inflate it, so only the margin of the test counts.
  const excessPart = Math.min(1, partOf(time) / Math.max(calmPart, USUAL_PACE))
  const [seen, certain] = [tests(1, leastScale), tests(excessPart, 1)]
  const recent = later.slice(Math.floor(later.length / 2))
  // A few fast blocks between two slow ones are no recovery, so the runner waits for the later half of the time.
  const lastHalf = blockGaps(history, { from: (time.from + time.to) / 2, to: Infinity })
  const hasPace = (gaps: readonly number[]): boolean => meanOf(gaps) * USUAL_PACE <= promisedMs
  const isShown = (gaps: readonly number[]): boolean =>
    hasPace(gaps) && ratioTest(promisedMs / RULED_OUT_PACE / meanOf(gaps), gaps) < DOUBTED_BELOW
  const afterMs = later.length > 0 ? meanOf(later) : watchedMs / Math.max(1, made)
  const beforeText =
    calm.length > 0
      ? `every ${span(meanOf(calm))} before the faults`
      : `\`chain.blockInterval\` is ${span(testnet.blockIntervalMs)}`
  const text = `a block every ${span(afterMs)} from height ${highestHead(heal.last)} to ${height}, and ${beforeText}`
  const result = (answer: Answer): CheckResult => ({
    answers: [answer],
    limit: `at least ${percentText(USUAL_PACE)} of the rate before the faults, unless you set a limit on \`blockRate\``,
    figures: {
      blocks: made,
      watchedMs: Math.round(watchedMs),
      afterMs: Math.round(afterMs),
      usualMs: Math.round(usualMs(testnet.blockIntervalMs, 1)),
    },
  })
  const isDoubted = (results: typeof seen): boolean => results.some(({ p }) => p < DOUBTED_BELOW)
  // A chain that was slow at first and has its pace again has recovered.
  if (!isDoubted(seen) || (recent.length >= REPEATS && hasPace(recent)))
    return result(passes(text, !isShown(later) && !isShown(lastHalf)))
  // A few blocks in a row may all be slow, as when a proposer still catches up, and their scatter is then too small.
  const isOpen = lastRoundAt < deadline || later.length < SETTLED_BLOCKS
  const slower = `the chain is slower since the heal: ${text}`
  const failed = certain.find(({ p }) => p < FAILS_BELOW)
  const evidence = [`that is no chance (${failed?.name}, p < ${FAILS_BELOW})`]
  if (failed) return result(fails(failed.ground, { text: slower, at: time.from, evidence }, isOpen))
  if (isDoubted(certain) || excessPart * speedUp === 1)
    return result(doubts('too-short', `${slower}, which may be chance`))
  return result(
    doubts('late-machine', `${slower}, but ${latenessText(history, lateMs(history, { ...time, from: began }))}`, true),
  )
}
