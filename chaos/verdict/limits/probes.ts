// Findings: one for each probe of the user. It must have succeeded before the faults, and have run during each.

import { CANNOT_TELL } from '../../../api/commands.ts'
import type { Probe, ProbeRun, ProbeTry } from '../../../api/probes.ts'
import { plural, span } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { runnerShare } from '../../history/lateness.ts'
import { partsInside, totalMs } from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import { isMomentary } from '../../model/traits.ts'
import { writtenName } from '../../model/values.ts'
import type { NamedResult } from '../answer.ts'
import { type Answer, doubts, fails, missedLimit, orPasses } from '../answer.ts'

export const checkProbes = (history: RunHistory): NamedResult[] =>
  (history.record.experiment.probes ?? []).map(probe => {
    const { name, timeoutMs } = probe
    const run = history.record.probes?.find(other => other.name === name)
    const misses = (run?.misses ?? []).map(miss => ({
      ...miss,
      answer: judgeMiss(history, probe, run!, miss),
    }))
    const problem = run ? run.problem : 'did not run'
    const answers = [
      ...misses.map(({ answer }) => answer),
      ...(problem ? [doubts('failed-command', `the probe ${name} ${problem}`)] : []),
    ]
    return {
      id: `probe-${name}`,
      group: 'limits',
      title: `Probe ${name}`,
      answers: orPasses(
        answers.length > 0 ? answers : unprobedFaults(history, run!),
        `it succeeded ${plural(run?.tries ?? 0, 'time')}, each time within ${span(run?.slowestMs ?? 0)}`,
      ),
      limit: `every try succeeds within ${span(timeoutMs)}`,
      figures: { tries: run?.tries ?? 0 },
      output: (misses.find(({ answer }) => answer.holds === false) ?? misses[0])?.output,
    }
  })

function judgeMiss(history: RunHistory, { name, request, timeoutMs }: Probe, run: ProbeRun, miss: ProbeTry): Answer {
  const { record, faults, lastRoundAt } = history
  const { from, to, exitCode, problem } = miss
  const cannotTell = problem !== undefined || (exitCode ?? 0) >= CANNOT_TELL
  const ofRequest = cannotTell ? 'could not test the answer' : 'did not get the expected answer'
  const ended = request ? ofRequest : `ended with exit code ${exitCode}`
  const what = problem ?? (exitCode === undefined ? `took longer than ${span(timeoutMs)}` : ended)
  // The first targets have a fault before all have it.
  const firstAt = Math.min(faults?.from ?? Infinity, ...record.windows.map(({ plannedStart }) => plannedStart))
  if (!faults || to < firstAt || run.passes.length === 0)
    return doubts('failed-command', { text: `the probe ${name} ${what} before any fault`, at: to })
  const inForce = history.windows.filter(window => window.record.plannedStart <= to && from <= window.gone)
  const during = inForce.length > 0 ? `, during ${listed(inForce.map(window => window.record.fault))}` : ''
  const when = history.compiled.size > 0 ? ` ${moment(history, Math.max(to, faults.from))}${during}` : ''
  const said = { text: `the probe ${name} ${what}${when}`, at: to, arose: { from, to } }
  if (cannotTell) return doubts('failed-command', said)
  if (exitCode !== undefined) return fails('promise', said)
  // The record does not show how much longer it needed. It waits for a CPU as the runner does, so losing half of its time explains the miss.
  const share = runnerShare(record, { from, to })
  const missedMs = Math.min((to - from) / 2, to - from - run.slowestMs)
  const isStarved = run.slowestMs * share > missedMs * (1 - share)
  if (isStarved) return doubts('late-machine', { ...said, text: `${said.text}, but the machine was busy` })
  if (to - lastRoundAt >= missedMs)
    return doubts('missing-data', { ...said, text: `${said.text}, past the last sample` })
  return missedLimit(history, { from, to, missedMs }, said)
}

/** Returns a doubt for each fault that no try has met. Of a repeated fault one repetition is enough. */
function unprobedFaults({ windows }: RunHistory, { name, passes }: ProbeRun): Answer[] {
  const isMet = (window: Window): boolean =>
    passes.some(pass =>
      isMomentary(window.compiled.traits)
        ? pass.to > window.from
        : pass.to >= window.from &&
          pass.from < window.to &&
          2 * totalMs(partsInside([pass], window)) >= Math.min(pass.to - pass.from, window.to - window.from),
    )
  return [...Map.groupBy(windows, ({ compiled }) => writtenName(compiled.fault))].flatMap(([fault, own]) => {
    const text = `the probe ${name} did not run during ${fault}`
    return own.some(isMet) ? [] : doubts('too-short', { text, limit: 'lower `every`, or make the fault longer' })
  })
}
