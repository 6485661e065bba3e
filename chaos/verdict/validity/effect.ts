// The finding `effect`: each fault took effect, as its own counters show. A fault without effect keeps the run from
// passing, but excuses no failure.

import { can } from '../../../api/abilities.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { causeText, missingText, turnOf, turnsSummary } from '../../faults/starts.ts'
import { commandEndText, failedStep } from '../../history/command-runs.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { lateMs, latenessText, runnerStallsIn } from '../../history/lateness.ts'
import { actsOnLinks, hitsThisTestnet, isLasting, stopsForGood } from '../../model/network/link-rules.ts'
import { ALLOWANCE_MS, LEASE_MS, RENEW_MS } from '../../model/run-length.ts'
import { isMomentary } from '../../model/traits.ts'
import { writtenName } from '../../model/values.ts'
import { type Answer, type CheckResult, doubts, passes } from '../answer.ts'
import { effectsOf, type WindowEffect } from '../effects.ts'

export function checkEffect(history: RunHistory): CheckResult {
  const { record, windows } = history
  const limit = 'the record shows that every fault acted on its targets'
  // The record of another testnet shows the effect of its faults.
  const localFaults = [...history.compiled.values()].filter(hitsThisTestnet).map(({ fault }) => fault)
  if (localFaults.length === 0) return { answers: [] }
  const failures = record.windows.flatMap(({ fault, failures }) =>
    failures.map(({ node, message, isAtEnd }) =>
      isAtEnd
        ? doubts('not-lifted', `the fault ${fault} on ${node} ${message}`)
        : doubts('no-effect', `the fault ${fault} could not be injected on ${node}: ${message}`),
    ),
  )
  const tried = [...record.windows.filter(({ failures }) => failures.length > 0), ...windows.map(it => it.record)]
  const missing = localFaults.filter(({ name }) => tried.every(({ fault }) => fault !== name))
  const lapsed = windows.filter(window => hasLapsed(history, window))
  const problems = [
    ...(missing.length > 0 ? [missingText(history, missing)] : []),
    ...lapsed.map(
      ({ record }) => `${record.fault} ended before the run, because the runner could not renew it in time`,
    ),
  ]
  const step = failedStep(record)
  // A fault that could not be lifted, and the steps of a run in which one has failed, already have a doubt that names
  // the cause. A second doubt about their effect would only mislead.
  const isExplained = ({ window }: WindowEffect): boolean =>
    window.record.failures.some(({ isAtEnd }) => isAtEnd) ||
    (step !== undefined && window.compiled.traits.commands === 'beside-nodes')
  // Faults without effect come first, because a finding shows only the first lines of its evidence.
  const effects = ownEffects(history).toSorted((a, b) => Number(a.holds === true) - Number(b.holds === true))
  return {
    answers: [
      ...(step ? [doubts('failed-command', `the step ${step.name} ${commandEndText(step)}`)] : []),
      ...failures,
      ...problems.map(text => doubts('no-effect', text)),
      ...windows.flatMap(window => missedRenewal(history, window)),
      ...[...byFault(history)].flatMap(([name, repetitions]) =>
        repetitions.some(isExplained) ? [] : judgeFault(history, name, repetitions),
      ),
    ],
    limit,
    checked: { count: effects.filter(({ holds }) => holds).length, unit: 'fault' },
    figures: Object.assign({}, ...ownEffects(history).map(({ figures }) => figures)),
    evidence: effects.flatMap(({ window, lines }) =>
      [causeText(history, window), turnOf(history, window)?.text, ...lines].flatMap(line =>
        line ? `${window.record.fault}: ${line}` : [],
      ),
    ),
  }
}

const ownEffects = (history: RunHistory) => effectsOf(history).filter(({ window }) => hitsThisTestnet(window.compiled))

const byFault = (history: RunHistory) =>
  Map.groupBy(ownEffects(history), ({ window }) => writtenName(window.compiled.fault))

/** Returns the answer on one fault of the file. It passes if enough of the fault's repetitions took effect. */
function judgeFault(history: RunHistory, name: string, repetitions: readonly WindowEffect[]): Answer {
  const [doubt] = unproven(repetitions).sort((a, b) => Number(b.holds === false) - Number(a.holds === false))
  if (doubt) {
    const { fault } = doubt.window.record
    const what = doubt.holds === false ? `the fault ${fault} had no effect` : `nothing shows that ${fault} took effect`
    const lateness = latenessAtEnd(history, doubt)
    return lateness
      ? doubts('late-machine', `${what}: ${doubt.text}, but ${lateness}`)
      : doubts('no-effect', `${what}: ${doubt.text}`)
  }
  const effective = repetitions.filter(({ holds }) => holds)
  const windows = effective.map(({ window }) => window)
  const turns = turnsSummary(history, windows)
  if (turns?.isDoubted) return doubts('no-effect', `${name}: ${turns.text}`)
  const { text, window } = required(effective[0], 'an effective repetition of', name)
  const first = [text, causeText(history, window)].filter(Boolean).join(', and it ')
  const times =
    effective.length < repetitions.length ? `${effective.length} of ${repetitions.length}` : repetitions.length
  const repeated = repetitions.length > 1 ? `${name} ${times} times, the first time: ` : ''
  return passes(`${repeated}${first}${turns ? `; ${turns.text}` : ''}`)
}

/**
 * Returns the lateness that explains why a network fault has no counters. The runner asks the nodes for them when the
 * fault ends, and gives up when its lease is over, so a busy machine can lose them.
 */
function latenessAtEnd(history: RunHistory, { holds, window }: WindowEffect): string | undefined {
  const { compiled, record, gone } = window
  const isCounted = actsOnLinks(compiled) && can(history.record.testnet, 'linkRules')
  if (holds !== null || !isCounted || record.counters.length > 0) return undefined
  const lostMs = lateMs(history, { from: record.plannedEnd, to: gone })
  return lostMs >= ALLOWANCE_MS ? latenessText(lostMs) : undefined
}

/**
 * Returns the repetitions of one fault that keep it from counting as effective. Some repetitions may hit an idle link
 * or a node that is down, or lose their counters when a process ends. That is accepted as long as most took effect. A
 * repetition that had something to act on, and is known to have had no effect, is never accepted.
 */
function unproven(repetitions: readonly WindowEffect[]): WindowEffect[] {
  const open = repetitions.filter(({ holds }) => holds !== true)
  return open.length < repetitions.length / 2 ? open.filter(({ holds, isIdle }) => holds === false && !isIdle) : open
}

/**
 * Returns whether a fault that should last until the end of the run has ended early. The supervisor ends even such a
 * fault when its lease expires, in case the runner is gone. For a stopped node, that shows when it answers again. For a
 * program that was replaced without a change of release, it is assumed if the run has outlasted the lease.
 */
function hasLapsed({ rounds, ended }: RunHistory, { compiled, record }: Window): boolean {
  const lapsedAt = record.plannedEnd + ALLOWANCE_MS
  const { process, ends, release } = compiled.traits
  if (!stopsForGood(compiled))
    return process === 'replace' && ends !== 'never' && !release && isLasting(compiled) && ended > lapsedAt
  return rounds.some(({ at, digests }) => at > lapsedAt && compiled.targets.some(node => digests.has(node)))
}

/**
 * Returns a doubt if the runner stood still for so long that the fault's lease may have run out early. A fault ends by
 * itself unless the runner renews that lease. A fault on processes (`hits`) has one lease for its whole time, and
 * `hasLapsed` covers the faults that last until the end of the run.
 */
function missedRenewal(history: RunHistory, { compiled, record, to }: Window): Answer[] {
  if (record.hits || isLasting(compiled) || isMomentary(compiled.traits) || !hitsThisTestnet(compiled)) return []
  const stalls = runnerStallsIn(history.record, { from: record.plannedStart, to: Math.min(to, record.plannedEnd) })
  const stall = stalls.find(each => each.to - each.from > (record.leaseMs ?? LEASE_MS) - RENEW_MS)
  if (!stall) return []
  const text = `${record.fault} may have ended early, because the runner stood still for ${span(stall.to - stall.from)}`
  return [doubts('late-machine', { text, at: stall.from })]
}
