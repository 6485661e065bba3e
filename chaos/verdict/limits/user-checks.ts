// One finding for each of the user's checks, which are commands or requests that must succeed. A repeated check must
// succeed before the faults, and must run during each fault. A *try* is one execution of a check, and a *miss* is a try
// that did not succeed.

import { CANNOT_TELL } from '../../../api/experiment/commands.ts'
import type { CheckRun, CheckTry, UserCheck } from '../../../api/experiment/user-checks.ts'
import { shutdownOf } from '../../../api/observing/node-exit.ts'
import { required } from '../../../foundation/required.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { serviceHistoryOf } from '../../faults/history-of.ts'
import { exitText, failedStep } from '../../history/command-runs.ts'
import { CLOCK_MS, POLL_MS, SPELL_MS } from '../../history/constants.ts'
import { followsWithinMs, healOf } from '../../history/heal.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { runnerShare } from '../../history/lateness.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { isWithin, partsInside, totalMs } from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { isMomentary } from '../../model/traits.ts'
import { writtenName } from '../../model/values.ts'
import type { NamedResult } from '../answer.ts'
import { type Answer, doubts, excusedBy, fails, missedLimit, orPasses } from '../answer.ts'
import { type Excuse, findExcuse } from '../excuses.ts'

export const checkUserChecks = (history: RunHistory): NamedResult[] =>
  (history.record.experiment.checks ?? []).map(check => {
    const { name, everyMs, timeoutMs } = check
    const run = history.record.checks?.find(other => other.name === name)
    // The run is absent if the check never ran, so this is called only where a try is known to exist.
    const recordedRun = (): CheckRun => required(run, 'the run of check', name)
    const outages = outagesOf(history, check.node)
    // A check of one node cannot get an answer while a fault has stopped that node, so such misses are skipped.
    const { skipped = [], counted = [] } = Object.groupBy(run?.misses ?? [], miss =>
      hasNoResult(miss) && outages.some(({ from, to }) => from <= miss.to && miss.from < to) ? 'skipped' : 'counted',
    )
    const misses = counted.map(miss => ({
      ...miss,
      answer: judgeMiss(history, check, recordedRun(), miss),
    }))
    const problem = run?.problem ?? (run?.tries ? undefined : 'did not run')
    const answers = [
      ...misses.map(({ answer }) => answer),
      ...(problem ? [doubts('failed-command', `the check ${name} ${problem}`)] : []),
    ]
    const lastSkipped = skipped.at(-1)
    if (answers.length === 0 && lastSkipped && !recordedRun().passes.some(({ from }) => from >= lastSkipped.to))
      answers.push(doubts('missing-data', `the check ${name} had no answer since a fault stopped ${check.node}`))
    if (everyMs && answers.length === 0) answers.push(...unmetFaults(history, recordedRun(), skipped))
    // A check that runs only once, at the end, may depend on what a failed step should have done.
    const isMoot = !everyMs && failedStep(history.record)
    const tries = plural(run?.tries ?? 0, 'time')
    const repeated =
      skipped.length > 0 ? `was tried ${tries}, and while ${check.node} ran it succeeded` : `succeeded ${tries},`
    const shown = misses.find(({ answer }) => answer.holds === false) ?? misses[0] ?? run?.passes[0]
    return {
      id: `check-${name}`,
      group: 'limits',
      title: `Check ${name}`,
      answers: orPasses(
        isMoot ? [doubts('failed-command', `the check ${name} does not count, because a step failed`)] : answers,
        `it ${everyMs ? `${repeated} each time` : 'succeeded'} within ${span(run?.slowestMs ?? 0)}`,
      ),
      limit: `${everyMs ? 'every try' : 'it'} succeeds within ${span(timeoutMs)}`,
      checked: { count: run?.tries ?? 0, unit: 'attempt' },
      figures: { tries: run?.tries ?? 0, ...(shown?.exitCode && { exitCode: shown.exitCode }) },
      evidence: run?.node && check.command ? [`it had the URLs of ${run.node}`] : [],
      output: shown?.output,
    }
  })

/** Returns whether a try got no answer from its node, or could not tell whether the node is right. */
const hasNoResult = ({ exitCode = CANNOT_TELL, problem, isUnanswered }: CheckTry): boolean =>
  isUnanswered ?? (exitCode === CANNOT_TELL && problem === undefined)

/** Returns the times from when a fault stopped a node or a service until all its ports were due to be open again. */
function outagesOf(history: RunHistory, node: string | undefined): TimeSpan[] {
  if (node === undefined) return []
  const nodeHistory = history.names.includes(node) ? history : serviceHistoryOf(history)
  if (!nodeHistory.names.includes(node)) return []
  const { stops, incomplete, mayEnd, answers } = timelineOf(nodeHistory, node)
  const { exits = [] } = nodeHistory.record
  const ends = exits.filter(it => it.node === node && (it.askedBy === 'experiment' || isWithin(mayEnd, it.at)))
  const all = [...stops.filter(({ fault }) => fault), ...incomplete, ...ends.map(shutdownOf)]
  return all.map(({ from, to }) => ({
    from: from - POLL_MS,
    to: (answers.find(({ at, status }) => at > to + CLOCK_MS && !status.problem)?.at ?? Infinity) + SPELL_MS,
  }))
}

/**
 * Returns an interruption, such as an eviction, between the first step and the heal. A *step* is a command of the user
 * that the experiment runs, and a final check may look for its transactions. The interruption may have dropped those
 * before they were in a block.
 */
function findLostStep(history: RunHistory): Excuse | undefined {
  const { windows, record } = history
  const steps = windows.filter(({ compiled }) => compiled.traits.commands === 'beside-nodes')
  if (steps.length === 0) return undefined
  const to = (healOf(history)?.last.at ?? history.ended) + followsWithinMs(record.testnet)
  return findExcuse(history, 'calm', [], { from: Math.min(...steps.map(({ from }) => from)), to })
}

/**
 * Decides whether a miss is a failure of the chain, or only a doubt because the check itself, a busy machine or an
 * interruption may have caused it.
 */
function judgeMiss(history: RunHistory, check: UserCheck, run: CheckRun, miss: CheckTry): Answer {
  const { record, faults, lastRoundAt } = history
  const { name, request, everyMs, timeoutMs } = check
  const { from, to, exitCode, problem } = miss
  const cannotTell = problem !== undefined || (exitCode ?? 0) >= CANNOT_TELL
  const ofRequest = cannotTell ? 'could not test the answer' : 'did not get the expected answer'
  const ended = request ? ofRequest : exitText(exitCode)
  const what = problem ?? (exitCode === undefined ? `took longer than ${span(timeoutMs)}` : ended)
  if (!everyMs) {
    // No earlier try shows how long it takes on a healthy chain, so its timeout proves nothing.
    const text = `the check ${name} ${what}`
    if (cannotTell || exitCode === undefined) return doubts('failed-command', text)
    const failure = fails('promise', { text: `${text} after ${span(to - from)}`, arose: { from, to } })
    const excuse = findLostStep(history)
    return excuse ? excusedBy(excuse, failure) : failure
  }
  // A fault reaches its first targets before it is in force at all of them, so its planned start counts.
  const firstAt = Math.min(faults?.from ?? Infinity, ...record.windows.map(({ plannedStart }) => plannedStart))
  if (!faults || to < firstAt || run.passes.length === 0)
    return doubts('failed-command', { text: `the check ${name} ${what} before any fault`, at: to })
  const inForce = history.windows.filter(window => window.record.plannedStart <= to && from <= window.gone)
  const during = inForce.length > 0 ? `, during ${listed(inForce.map(window => window.record.fault))}` : ''
  const when = history.compiled.size > 0 ? ` ${moment(history, Math.max(to, faults.from))}${during}` : ''
  const said = { text: `the check ${name} ${what}${when}`, at: to, arose: { from, to } }
  if (cannotTell) return doubts('failed-command', said)
  if (exitCode !== undefined) return fails('promise', said)
  // The try timed out, and the record does not show how much longer it needed. A busy machine counts as the cause if it
  // has cost the try half of its time, or all that it took beyond the slowest successful try.
  const share = runnerShare(record, { from, to })
  const missedMs = Math.min((to - from) / 2, to - from - run.slowestMs)
  // The try is assumed to have waited for a CPU as much as the runner did. With a `share` of 0.75, work of 1 s waits
  // for 3 s.
  const isStarved = run.slowestMs * share > missedMs * (1 - share)
  if (isStarved) return doubts('late-machine', { ...said, text: `${said.text}, but the machine was busy` })
  // After the last sample, nothing shows whether the machine was late.
  if (to - lastRoundAt >= missedMs)
    return doubts('missing-data', { ...said, text: `${said.text}, past the last sample` })
  return missedLimit(history, { from, to, missedMs }, said)
}

/**
 * Returns a doubt for each fault that no successful try has tested. At least half of the try or of the fault must
 * overlap with the other. For a repeated fault, one repetition is enough.
 */
function unmetFaults(
  { windows }: RunHistory,
  { name, node, passes }: CheckRun,
  skipped: readonly CheckTry[],
): Answer[] {
  const isMet = (window: Window): boolean =>
    // A fault that stops the node is tested by the answers before and after it.
    (node !== undefined &&
      window.record.targets.includes(node) &&
      skipped.some(({ from, to }) => to >= window.record.plannedStart && from < window.to)) ||
    passes.some(pass =>
      isMomentary(window.compiled.traits)
        ? pass.to > window.from
        : pass.to >= window.from &&
          pass.from < window.to &&
          2 * totalMs(partsInside([pass], window)) >= Math.min(pass.to - pass.from, window.to - window.from),
    )
  return [...Map.groupBy(windows, ({ compiled }) => writtenName(compiled.fault))].flatMap(([fault, repetitions]) => {
    const text = `the check ${name} did not run during ${fault}`
    return repetitions.some(isMet)
      ? []
      : doubts('too-short', { text, limit: 'lower `every`, or make the fault longer' })
  })
}
