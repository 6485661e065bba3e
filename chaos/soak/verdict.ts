// Judges a soak test, while it runs or at its end, and decides whether it continues. docs/guides/soak.md defines the
// verdict.

import type { DriftPoint, SoakSummary } from '../../api/experiment/soak.ts'
import type { Finding, Verdict } from '../../api/results/verdict.ts'
import { meanOf, ratioTest } from '../../foundation/math/significance.ts'
import { trendOf } from '../../foundation/math/trend.ts'
import { age, percentText, plural, span } from '../../foundation/text/format.ts'
import { FAILS_BELOW, USUAL_PACE } from '../history/constants.ts'
import { CLOSING_ROUNDS } from '../model/soak.ts'
import { growthTexts } from '../report/drift-text.ts'
import { caveatsOf } from '../verdict/caveats.ts'
import { reportWay } from './calendar.ts'
import { driftOf, MIN_DRIFT_POINTS, thirdsOf } from './drift.ts'
import type { SoakFigure } from './measure.ts'
import { countRounds, type SoakState } from './state.ts'

/** A soak can pass if at most this share of its rounds was inconclusive. */
const MAX_INCONCLUSIVE_SHARE = 1 / 4
/**
 * At most this share of its time may be unjudged. Counting rounds is not enough, because one round can take hours when
 * the machine sleeps.
 */
const MAX_UNJUDGED_SHARE = 1 / 2

/** Returns whether another round is to begin. `closing` counts the rounds that have begun after the planned time. */
export function goesOn(state: SoakState, now: number, closing: number): boolean {
  const { last, aborted, startedAt, plannedMs } = state
  if (aborted !== undefined || last?.verdict.result === 'failed' || checkBlockTime(state)?.passed === false)
    return false
  // If the first round has no steady state, there is no start with which later rounds could be compared.
  if (last?.number === 1 && last.verdict.cause?.kind === 'no-steady-state') return false
  if (now < startedAt + plannedMs) return true
  return last?.verdict.result !== 'passed' && closing < CLOSING_ROUNDS
}

/** Returns the verdict at this time. A soak that still runs, or was aborted, has not passed. */
export function judgeSoak(state: SoakState, now: number, isRunning: boolean): Verdict {
  const { last, kept, startedAt, plannedMs, rounds, spareNode, faults } = state
  const drift = driftOf(state.series)
  const elapsedMs = now - startedAt
  const failed = last?.verdict.result === 'failed' ? last : undefined
  const failures = failed?.verdict.findings.filter(({ passed }) => passed === false) ?? []
  const roundsFinding = failed ? undefined : checkRounds(state, elapsedMs, isRunning)
  const soakFindings = [checkBlockTime(state), roundsFinding].flatMap(finding => finding ?? [])
  const findings = [
    ...state.passes.filter(({ id }) => failures.every(other => other.id !== id)),
    ...failures,
    ...soakFindings,
  ]
  const growth = growthTexts(drift)
  // A gap of one round is dropped if the soak has a finding on that rule, as from another round. Accepted gaps stay.
  const gaps = kept.gaps?.filter(({ id, status }) => status === 'accepted' || findings.every(other => other.id !== id))
  const remarks = [
    ...growth.map(text => ({ id: 'drift' as const, text })),
    ...Object.entries(state.skipped).map(([fault, why]) => ({ id: 'rounds' as const, text: `no ${fault}: ${why}` })),
    ...kept.remarks,
  ]
  const hasEndedInconclusive = roundsFinding?.passed === null && !isRunning && !state.aborted
  // The verdict points to the folder of the round that has failed, or of the last inconclusive one.
  const deciding = failed ?? (hasEndedInconclusive ? state.doubted.at(-1) : undefined)
  const about = { isRunning, startedAt, elapsedMs, plannedMs, rounds, spareNode, faults }
  const soak: SoakSummary = { ...about, drift, decidingRound: deciding?.folder }
  const { fidelity = 'userspace', images } = last?.verdict ?? {}
  const whole = { experiment: state.experiment, testnet: state.testnet.name, fidelity, images }
  const calendar = state.way && state.testnet.calendar && reportWay(state.testnet.calendar, state.way)
  const rest = { calendar, targets: failed?.verdict.targets ?? [], phases: [], findings, ...kept, gaps, remarks, soak }
  if (failed) {
    const reason = `after ${age(elapsedMs)}, in round ${failed.number}: ${failed.verdict.reason}`
    return { ...whole, result: 'failed', reason, cause: failed.verdict.cause, ...rest }
  }
  const but = growth[0] ? `, but ${growth[0]}` : ''
  // The finding that decides the result is the first that has failed, or else the last that is unknown.
  const lead =
    soakFindings.find(({ passed }) => passed === false) ?? soakFindings.findLast(({ passed }) => passed === null)
  if (!lead?.cause) {
    const count = Object.values(faults).reduce((sum, each) => sum + each, 0)
    const reason = `the chain ran for ${age(elapsedMs)} with ${plural(count, 'mild fault')} and no failure${but}`
    return { ...whole, result: 'passed', reason: reason + caveatsOf({ known: kept.known, gaps }), ...rest }
  }
  const cause = { finding: lead.id, kind: lead.cause }
  if (lead.passed === false) return { ...whole, result: 'failed', reason: lead.value, cause, ...rest }
  return { ...whole, result: 'inconclusive', reason: lead.value + (lead.id === 'rounds' ? but : ''), cause, ...rest }
}

/**
 * Checks that enough rounds had a result. A few may be inconclusive, because a later pass shows that the chain was
 * healthy or has recovered.
 */
function checkRounds(state: SoakState, elapsedMs: number, isRunning: boolean): Finding {
  const { rounds, doubted, unjudgedMs, aborted, last, plannedMs } = state
  const count = countRounds(state)
  const finding = {
    id: 'rounds',
    group: 'validity',
    title: 'Rounds judged',
    limit: `at most ${percentText(MAX_INCONCLUSIVE_SHARE)} of the rounds are inconclusive, and not the last; at most ${percentText(MAX_UNJUDGED_SHARE)} of the time is unjudged`,
    figures: rounds,
    evidence: doubted.map(({ number, verdict }) => `round ${number}: ${verdict.reason}`),
  } as const
  const soFar = `nothing has failed in ${age(elapsedMs)} of ${age(plannedMs)}`
  if (isRunning) return { ...finding, passed: null, cause: 'too-short', value: `so far ${soFar}` }
  if (aborted !== undefined)
    return { ...finding, passed: null, cause: 'aborted', value: `aborted (${aborted}); ${soFar}` }
  const doubt = doubted.at(-1)
  if (doubt && (doubt === last || rounds.inconclusive > MAX_INCONCLUSIVE_SHARE * count)) {
    const value = `${rounds.inconclusive} of ${plural(count, 'round')} had no clear result; in round ${doubt.number}: ${doubt.verdict.reason}`
    return { ...finding, passed: null, cause: doubt.verdict.cause?.kind ?? 'missing-data', value }
  }
  if (unjudgedMs > MAX_UNJUDGED_SHARE * elapsedMs) {
    const value = `${age(unjudgedMs)} of ${age(elapsedMs)} went by between the rounds, or in rounds without a clear result`
    return { ...finding, passed: null, cause: 'missing-data', value }
  }
  const checked = { count: rounds.passed, unit: 'round', ...(doubt && { unjudged: rounds.inconclusive }) }
  return { ...finding, passed: true, value: `${rounds.passed} of ${plural(count, 'round')} passed`, checked }
}

/**
 * Checks that the block time in the last third of the rounds is not much longer than in the first third. Returns
 * undefined if there are too few rounds, or the slowdown may be chance. It also skips a chain that has one leader, or
 * that makes blocks only for transactions.
 */
function checkBlockTime({ series, testnet }: SoakState): Finding | undefined {
  const pointsOf = (figure: SoakFigure) => series.find(each => each.figure === figure)?.points ?? []
  const points = pointsOf('blockTime')
  if (points.length < MIN_DRIFT_POINTS || !testnet.emptyBlocks || testnet.blocks === 'leader') return undefined
  const { early, late } = detrendedThirds(points)
  // The baseline is the block time in the first third, but at least the chain's block interval. A young chain may be
  // faster than its interval, and slowing down to that is no failure.
  const allowedMs = Math.max(meanOf(early), testnet.blockIntervalMs) / USUAL_PACE
  const isSlower = (times: readonly number[]): boolean =>
    ratioTest(meanOf(times) / allowedMs, early, times) < FAILS_BELOW
  const text = `a block came every ${span(meanOf(late))} in the last third of the soak, and every ${span(meanOf(early))} in the first`
  const finding = {
    id: 'drift',
    group: 'liveness',
    title: 'Block rate as at the start',
    limit: `at least ${percentText(USUAL_PACE)} of the rate at the start`,
    figures: { earlyMs: Math.round(meanOf(early)), lateMs: Math.round(meanOf(late)) },
    evidence: [],
  } as const
  const slower = `the chain has become slower: ${text}`
  if (meanOf(late) <= allowedMs) return { ...finding, passed: true, value: text }
  if (!isSlower(late)) return undefined
  // `ownBlockTime` leaves out the delays of the machine. If it has not grown, the machine may explain the slowdown.
  return isSlower(detrendedThirds(pointsOf('ownBlockTime')).late)
    ? { ...finding, passed: false, cause: 'comparison', value: slower }
    : { ...finding, passed: null, cause: 'late-machine', value: `${slower}, but the machine was late` }
}

/**
 * Returns the values of the first and the last third, each detrended around its own mean. The significance test would
 * otherwise count the trend as variance.
 */
function detrendedThirds(points: readonly DriftPoint[]): { early: number[]; late: number[] } {
  const { slope = 0 } = trendOf(points) ?? {}
  const levelled = (third: readonly DriftPoint[]): number[] => {
    const middleAt = meanOf(third.map(({ at }) => at))
    return third.map(({ at, value }) => value - slope * (at - middleAt))
  }
  const { early, late } = thirdsOf(points)
  return { early: levelled(early), late: levelled(late) }
}
