// The finding `limits`: the figures keep the limits that the experiment sets for the time during and after its faults.
// A *figure* is a measured value, such as the reorg depth, and a *phase* is the part of the run in which a limit
// applies.

import { isFinalByVotes } from '../../../api/testnet/promises.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { validatorSetsIn, validatorsWithoutNode } from '../../history/chain/validator-sets.ts'
import { CLOCK_MS, STALLED_CHECKPOINTS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { healOf, sinceCalm } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { findLeaks } from '../../history/nodes/leaks.ts'
import { wasDown } from '../../history/nodes/timeline.ts'
import { inFlightMs, partsInside } from '../../history/spans.ts'
import { timePhrasesOf } from '../../history/wording.ts'
import { blocksToFinalize, highestHead } from '../../model/chain/convergence.ts'
import { votingPower, type Weights } from '../../model/chain/quorum.ts'
import { isLowerBound, type Limit } from '../../model/limits.ts'
import type { Reachability, TimeSpan } from '../../model/network/connectivity.ts'
import { aimedAt } from '../../model/network/link-rules.ts'
import { writtenName } from '../../model/values.ts'
import { type Answer, type CheckResult, doubts, missedLimit, passes } from '../answer.ts'
import { missedHarm } from '../missed-harm.ts'
import { finalityReports } from '../safety/fork.ts'
import { judgeBounds } from './bounds.ts'
import { type JudgedPhase, judgedPhase } from './judged-phase.ts'
import { measures } from './measures.ts'
import { heldByAll, inForce, isOneEarlierCheckpoint, phaseOf } from './phases.ts'

export function checkOwnLimits(history: RunHistory): CheckResult {
  const { limits = [] } = history.record.experiment
  if (!history.faults) return { answers: [] }
  const answers = limits.flatMap((limit): Answer[] => {
    const phases = phasesFor(limit, history)
    if (phases.length === 0) return [doubts('no-effect', `${limit.during}: the fault was not injected`)]
    return phases.flatMap(judged => {
      const isRunning = judged.spans.some(({ to }) => to >= history.ended)
      const { name } = judged.phase
      // The phase `during` becomes "during the faults", and the phase of a fault `cut` becomes "during cut".
      const during =
        name === 'after'
          ? timePhrasesOf(history).after
          : name.replace(/^(?!during\b)/, 'during ').replace(/^\w+$/, '$& the faults')
      return (limit.is ? [judgeFinality(limit, judged)] : judgeBounds(limit, judged)).map(answer => ({
        ...(!answer.holds && judged.spans[0] && { at: judged.spans[0].from }),
        ...answer,
        text: `${answer.holds === false ? `a limit was broken ${during}` : judged.phase.name}: ${answer.text}`,
        isOpen: (answer.isOpen && isRunning) || mayHaveChanged(limit, history, isRunning),
      }))
    })
  })
  return {
    answers,
    remarks: findLeaks(history).map(({ text }) => text),
    checked: { count: limits.length, unit: 'limit' },
    limit: 'set in `spec.limits` of the experiment',
  }
}

/**
 * Returns whether the journal was cut off, and the missing rest of the phase could still have changed the answer. An
 * upper bound on a reorg or a lag is exempt, because the worst value counts and a broken bound stays broken.
 */
function mayHaveChanged(limit: Limit, history: RunHistory, isRunning: boolean) {
  const { figure, during } = limit
  const { record, compiled, windows, ended } = history
  const isWorstCase = (figure === 'reorgDepth' || figure === 'lag') && !isLowerBound(limit)
  if (ended !== record.cutOffAt || isWorstCase) return false
  const limitedFaults = compiled.values().filter(({ fault }) => during === 'faults' || during === writtenName(fault))
  // The phase is incomplete if it was still going on, or if one of its faults had not been injected yet.
  return isRunning || limitedFaults.some(fault => windows.every(window => window.compiled !== fault))
}

/** Returns the phases in each of which the limit must hold; none if it names a fault that was not injected. */
function phasesFor(limit: Limit, history: RunHistory): JudgedPhase[] {
  const { figure, during, select, is } = limit
  const { windows, ended } = history
  if (during === 'recovery')
    return [judgedPhase(history, 'after', [{ from: recoveryStart(limit, history), to: ended }])]
  // In an experiment without faults, the limit applies to the time in which the run only observes.
  if (history.compiled.size === 0)
    return [judgedPhase(history, 'after', [{ from: faultSpanOf(history).to, to: ended }])]
  const repetitions = windows.filter(({ compiled }) => writtenName(compiled.fault) === during)
  if (during !== 'faults' && repetitions.length === 0) return []
  const [name, spans] = during === 'faults' ? ['during', inForce(windows)] : [during, repetitions.map(heldByAll)]
  // `stalls` must hold in each stretch of faults by itself, the other limits over all of them together.
  if (is === 'stalls' && spans.length > 1) return spans.map(span => judgedPhase(history, name, [span]))
  // The lag of a fault is that of its targets, which differ between repetitions.
  if (figure === 'lag' && during !== 'faults' && !select)
    return repetitions.map(window => {
      const time = [heldByAll(window)]
      // A last answer at the moment a node was stopped says nothing about its lag.
      const running = aimedAt(window.compiled).filter(node => !wasDown(history, node, time))
      return judgedPhase(history, repetitions.length > 1 ? window.record.fault : name, time, running)
    })
  const whole = judgedPhase(history, name, spans)
  if (is !== 'advances' || whole.phase.finalized === 0) return [whole]

  // Finality has advanced in the phase as a whole, but it may have stopped for good under a later fault. So the *rest*
  // of the phase after each start or end of a fault is judged as a phase of its own, if nothing was finalized in it. A
  // short rest may finalize nothing by chance, and counts only if the quorum was missing in it.
  const rests = restsOf(spans, windows.map(heldByAll))
    .filter(span => isLong(history, span) || lacksQuorum(history, span))
    .map(span => {
      const inside = windows.filter(window => heldByAll(window).from < span.to && heldByAll(window).to > span.from)
      return judgedPhase(history, `during ${listed(inside.map(({ record }) => record.fault))}`, [span])
    })
  return [whole, ...rests.filter(({ phase }) => phase.finalized === 0)]
}

/**
 * Returns the time from which a limit on the recovery counts, which is usually the end of the last fault.
 * - The lag counts from the heal, because nodes catch up until then.
 * - Reorgs count from the first fault, because nodes begin to switch branches while a cut is still being lifted.
 * - A fault that only sends ordinary transactions may outlast the others, and the recovery then begins without waiting
 *   for it. It is waited for only if there is no other fault, or if the limit is a multiple of the value before the
 *   faults, which was measured without that load.
 */
function recoveryStart({ figure, atLeastTimes, atMostTimes }: Limit, history: RunHistory): number {
  const isOnlyLoad = history.windows.every(({ compiled }) => compiled.traits.isOrdinaryLoad)
  const timed = isOnlyLoad || (atLeastTimes ?? atMostTimes) !== undefined ? history : sinceCalm(history)
  const { from, to } = faultSpanOf(timed)
  if (figure === 'lag') return healOf(timed)?.first.at ?? to
  return figure === 'reorgDepth' ? from : to
}

/**
 * Judges a limit that says that finality `advances` or `stalls`. Votes that were cast before a phase may finalize
 * blocks in it, so such blocks prove neither.
 */
function judgeFinality(limit: Limit, judged: JudgedPhase): Answer {
  const { is } = limit
  const { history, spans, phase } = judged
  const { value, mayBeHigher } = measures.finality(judged, undefined, limit)
  const unclear = (why: string): Answer => doubts('too-short', `${why}, expected "${is}"`)
  const earlierVotes = unclear('votes from before this phase may explain all that was finalized')
  if (value === null) return unclear('finality was not measured')
  const text = `${value ? `${plural(value, 'height')} finalized` : 'nothing finalized'}, expected "${is}"`
  const unseen = mayBeHigher ? doubts('missing-data', `${text}, but ${mayBeHigher}`) : undefined
  if (is === 'stalls') {
    if (value === 0) return unseen ?? passes(text)
    if (!isOneEarlierCheckpoint(history, spans, value)) return missedHarm(history, spans, text)
    const hasStalled = spans.every(span => comesToAStand(history, span))
    return hasStalled ? passes('nothing finalized but one checkpoint, by votes from before this phase') : earlierVotes
  }
  if (value > 0) return passes(text)
  if (isFinalizedOnlyEarly(history, spans)) return earlierVotes
  const usualMs = blocksToFinalize(history.checkpointBlocks) * history.record.testnet.blockIntervalMs
  if (spans.every(span => span.to - span.from < usualMs && !lacksQuorum(history, span)))
    return unclear('nothing finalized, which may be chance in so short a time')
  const time = {
    from: required(spans[0], 'the first span of a phase').from,
    to: required(spans.at(-1), 'the last span of a phase').to,
    isOpen: history.lastRoundAt < history.deadline,
  }
  // Without a quorum even the fastest machine finalizes nothing, so lateness excuses nothing then.
  const missedMs = spans.every(span => lacksQuorum(history, span)) ? Infinity : phase.ms - usualMs
  return unseen ?? missedLimit(history, { ...time, missedMs }, text)
}

/**
 * Returns whether the quorum was missing, and nothing was finalized in the second half of the span. The first half is
 * left out, because validators may have voted just before they were stopped or cut off. The votes of the others can
 * complete that quorum some blocks later.
 */
function comesToAStand(history: RunHistory, { from, to }: TimeSpan): boolean {
  const rest = phaseOf(history, 'during', [{ from: (from + to) / 2, to }])
  return lacksQuorum(history, { from, to }) && rest.finalized === 0
}

/**
 * Returns the *rests* of the spans: the time from each moment at which a fault begins or ends until the end of its
 * span. With one fault from 0 to 60 s and another from 20 to 40 s, the rests begin at 0, 20 and 40 s, and all end
 * at 60 s.
 */
function restsOf(spans: readonly TimeSpan[], faults: readonly TimeSpan[]): TimeSpan[] {
  const edges = [...new Set(faults.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b)
  return spans.flatMap(({ from, to }) => edges.filter(at => at >= from && at < to).map(at => ({ from: at, to })))
}

/**
 * For a phase without certain progress, returns whether blocks still became final in it, possibly by votes from before
 * the phase. The result is then unclear. A long span does not count, because its own blocks should have become final
 * too.
 */
function isFinalizedOnlyEarly(history: RunHistory, spans: readonly TimeSpan[]): boolean {
  const firstReports = new Map<string, number>()
  for (const { hash, at } of finalityReports(history))
    firstReports.set(hash, Math.min(at, firstReports.get(hash) ?? Number.POSITIVE_INFINITY))
  return spans.some(span => !isLong(history, span) && firstReports.values().some(at => at >= span.from && at < span.to))
}

/** Returns whether the chain grew by so many blocks in the span that some of them should be final. */
function isLong({ rounds, checkpointBlocks, blocksBetween, record }: RunHistory, { from, to }: TimeSpan): boolean {
  const since = from + inFlightMs(record.testnet.blockIntervalMs)
  const later = rounds.filter(({ at, views }) => at >= since && at < to && views.length > 0)
  return blocksBetween(highestHead(later[0]), highestHead(later.at(-1))) >= STALLED_CHECKPOINTS * checkpointBlocks
}

/** Returns whether no side had the quorum at any moment of the span, apart from its edges. */
function lacksQuorum(history: RunHistory, { from, to }: TimeSpan): boolean {
  const { testnet } = history.record
  const terms = partsInside(history.terms, { from: from + 2 * CLOCK_MS, to: to - 2 * CLOCK_MS })
  const isWeak = (network: Reachability, weights: Weights): boolean => {
    // Validators without a node may vote on any side.
    const others = validatorsWithoutNode(history, weights)
    return network
      .sides()
      .every(([first]) => !votingPower(network.heardBy(first).union(others), testnet, weights).hasQuorum)
  }
  const isWeakIn = (term: TimeSpan): boolean =>
    history.connectivity
      .between(term)
      .every(({ network }) => validatorSetsIn(history, term).every(weights => isWeak(network, weights)))
  return isFinalByVotes(testnet.finality) && terms.length > 0 && terms.every(isWeakIn)
}
