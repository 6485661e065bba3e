// Finding: each fault took effect, shown by the counters of this fault. Without that the other findings prove nothing.

import type { Finding } from '../../api/verdict.ts'
import { writtenName } from '../experiment/values.ts'
import type { FaultEffect } from '../faults/effect.ts'
import { faultTypeOf } from '../faults/table.ts'
import { isLasting, stopsForGood } from '../link-rules.ts'
import { ALLOWANCE_MS } from '../run-length.ts'
import { exitText, unexpectedExits } from './exits.ts'
import type { Observations, Window } from './observations.ts'
import { causeText, missingText, turnOf, turnsSummary, waitedInVain } from './starts.ts'
import { finding } from './wording.ts'

const { measured, unmeasured } = finding('effect', 'The faults took effect')

const limit = 'the record shows that every fault acted on its targets'

export function checkEffect(observations: Observations): Finding {
  const { record, windows } = observations
  if (observations.compiled.size === 0) return measured(true, { value: 'the experiment has no faults', limit })
  const failures = record.windows.flatMap(window =>
    window.failures.map(({ node, message }) => `${window.fault}: ${node}: ${message}`),
  )
  if (failures.length > 0)
    return unmeasured(`a fault could not be injected on all its targets: ${failures[0]}`, {
      limit,
      evidence: failures,
    })
  const missing = record.experiment.faults.filter(
    ({ name }) => !windows.some(({ compiled }) => compiled.fault.name === name),
  )
  if (missing.length === 0) return checkInjected(observations)
  const [crash] = unexpectedExits(observations)
  const why = `${missingText(observations, missing)}${crash ? `; ${exitText(observations, crash)}` : ''}`
  const restTookEffect = windows.length > 0 && waitedInVain(observations, missing) && checkInjected(observations).passed
  return unmeasured(why, { limit, figures: restTookEffect ? { waitedInVain: missing.length } : {} })
}

type WindowEffect = FaultEffect & { readonly window: Window; readonly name: string }

const effectsOf = (observations: Observations): WindowEffect[] =>
  observations.windows.map(window => ({
    window,
    name: window.compiled.fault.name,
    ...faultTypeOf(window.compiled.fault.action).effect(observations, window),
  }))

/** Returns the faults that the record shows to have taken effect, by their names in the file. */
export function effectiveFaults(observations: Observations): string[] {
  const byFault = Map.groupBy(effectsOf(observations), ({ window }) => writtenName(window.compiled.fault))
  return [...byFault].flatMap(([name, own]) => (doubtsAbout(own).length === 0 ? name : []))
}

function checkInjected(observations: Observations): Finding {
  const { windows } = observations
  const lapsed = windows.find(window => hasLapsed(observations, window))
  if (lapsed)
    return unmeasured(`${lapsed.record.fault} ended before the run, which took longer than planned`, { limit })

  const seen = effectsOf(observations)
  const byFault = Map.groupBy(seen, ({ window }) => writtenName(window.compiled.fault))
  const doubts = [...byFault.values()].flatMap(doubtsAbout)
  // Faults without effect come first, because the evidence is cut short.
  const evidence = seen
    .toSorted((a, b) => Number(a.seen === true) - Number(b.seen === true))
    .flatMap(({ window, name, lines }) =>
      [causeText(observations, window), turnOf(observations, window)?.text, ...lines].flatMap(line =>
        line ? `${name}: ${line}` : [],
      ),
    )
  const figures = Object.assign({}, ...seen.map(entry => entry.figures))
  const none = doubts.find(entry => entry.seen === false)
  if (none) return measured(false, { value: `${none.name} had no effect: ${none.why}`, limit, figures, evidence })
  const [unclear] = doubts
  if (unclear) return unmeasured(`${unclear.name}: ${unclear.why}`, { limit, figures, evidence })
  const texts: string[] = []
  for (const [name, own] of byFault) {
    const effective = own.filter(entry => entry.seen)
    const turns = turnsSummary(
      observations,
      effective.map(({ window }) => window),
    )
    if (turns?.isDoubted) return unmeasured(`${name}: ${turns.text}`, { limit, figures, evidence })
    const { why, window } = effective[0]!
    const parts = [why, causeText(observations, window)].filter(Boolean).join(', and it ')
    const times = effective.length < own.length ? `${effective.length} of ${own.length}` : own.length
    texts.push(
      own.length > 1 ? `${name} ${times} times, the first time: ${parts}` : parts,
      ...(turns ? [turns.text] : []),
    )
  }
  return measured(true, { value: texts.join('; '), limit, figures, evidence })
}

/**
 * Returns the repetitions of one fault that keep it from counting. Of many, some meet a quiet link or a node that is down, or lose
 * their counters in a takeover. That is accepted while most took effect; one that went wrong never is.
 */
function doubtsAbout(repetitions: readonly WindowEffect[]): WindowEffect[] {
  const unproven = repetitions.filter(({ seen }) => seen !== true)
  const isMinority = unproven.length < repetitions.length / 2
  return isMinority ? unproven.filter(({ seen, isIdle }) => seen === false && !isIdle) : unproven
}

/** The supervisor ends even a lasting fault after its planned time, in case the runner is gone. A stopped node then answers again. */
function hasLapsed({ rounds, ended, record: { timeLapse = 1 } }: Observations, { compiled, record }: Window): boolean {
  const lapsedAt = record.plannedEnd + timeLapse * ALLOWANCE_MS
  const { changesBuild = false, outlastsRun } = compiled.traits
  if (!stopsForGood(compiled)) return changesBuild && !outlastsRun && isLasting(compiled) && ended > lapsedAt
  return rounds.some(({ at, digests }) => at > lapsedAt && compiled.targets.some(node => digests.has(node)))
}
