// Plans the rounds of a soak test, which keeps one chain under load for hours. Each round is an ordinary experiment
// with a mild fault that the chain promises to survive. Most faults hit one node, the *spare node*. Pure.

import { checkPlain } from '../../api/parsing/parse.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { milliseconds } from '../../api/values/units.ts'
import { experimentKind } from '../../chaos/experiment/document.ts'
import { planExperiment } from '../../chaos/experiment/plan.ts'
import { type ChaosExperiment, runName } from '../../chaos/experiment/schema.ts'
import { tenthsText } from '../../chaos/faults/choices.ts'
import { usualObserveMs, usualSteadyMs } from '../../chaos/model/run-length.ts'
import { soakRoundMs } from '../../chaos/model/soak.ts'
import {
  draftRound,
  faultDueIn,
  type MildFaultName,
  type RoundDraft,
  regularFaults,
  spareNodeOf,
  writtenWeightOf,
} from '../../chaos/soak/mild-faults.ts'
import { countRounds, type SoakState, startOfSoak } from '../../chaos/soak/state.ts'
import { findGapObstacles } from '../../chaos/verdict/foresight.ts'
import { age } from '../../foundation/text/format.ts'
import type { WorldName } from './abilities.ts'
import { checkPart, intendedRun } from './experiment-parts.ts'
import { plannedFacts } from './facts.ts'
import { experimentOn } from './heal-time.ts'
import { whyUnfit } from './portable.ts'

/** The schema allows no larger values for `steadyState.within` and `heal.within`. */
const MAX_STEADY_MS = 3_600_000
const MAX_HEAL_MS = 7_200_000

export interface SoakSubject {
  /** This is the experiment that asks for the soak with `spec.soak`. */
  readonly experiment: ChaosExperiment
  readonly testnet: Testnet
  readonly world: WorldName
}

export interface PlannedRound {
  readonly experiment: ChaosExperiment
  /** The name of its fault, if it has one. */
  readonly fault?: string
  /** If the fault that was due is left out, this maps its name to the reason. */
  readonly skipped?: SoakState['skipped']
}

/** Returns the state of a soak that begins now. */
export function beginSoak({ experiment, testnet, world }: SoakSubject, startedAt: number): SoakState {
  const facts = plannedFacts(testnet, world)
  const plannedMs = milliseconds(experiment.spec.soak?.for ?? '0s')
  const spareNode = spareNodeOf(facts)
  const allowsLeaving = (experiment.spec.heal.validators?.leave ?? 'forbidden') !== 'forbidden'
  return startOfSoak({
    experiment: experiment.metadata.name,
    testnet: facts,
    startedAt,
    plannedMs,
    spareNode,
    allowsLeaving,
  })
}

/** Returns the next round. `now` is in milliseconds since the epoch. */
export function planRound(subject: SoakSubject, state: SoakState, now: number): PlannedRound {
  const leftMs = state.startedAt + state.plannedMs - now
  const name = faultDueIn(state, leftMs)
  const calm = roundOf(subject, state, { faults: [] }, leftMs)
  if (!name || name in state.skipped || leftMs <= 0) return { experiment: calm }
  const round = roundWith(name, subject, state, leftMs)
  return typeof round === 'string'
    ? { experiment: calm, skipped: { [name]: round } }
    : { experiment: round, fault: name }
}

/** Returns the lines of the plan: the rounds, the faults, and why some of those are left out. */
export function describeSoak(subject: SoakSubject, now: number): string[] {
  const position = { height: 0, time: now }
  const state = { ...beginSoak(subject, now), way: { from: position, to: position, crossings: {} } }
  const { plannedMs, spareNode, testnet } = state
  const rounds = [...regularFaults(testnet), 'jump' as const].map(name => ({
    name,
    round: roundWith(name, subject, state, plannedMs),
  }))
  const made = rounds.flatMap(({ name, round }) => (typeof round !== 'string' && round.spec.faults[0] ? name : []))
  const onSpare = made.filter(name => name !== 'jump')
  return [
    `rounds: about ${age(soakRoundMs(plannedMs, testnet))} each, for ${age(plannedMs)}`,
    `faults: ${onSpare.length > 0 ? `one in each round, on ${spareNode}: ${onSpare.join(', ')}` : 'none'}`,
    ...(made.includes('jump')
      ? ['clocks: they jump ahead for good, to entries of the calendar that the soak would not reach']
      : []),
    ...rounds.flatMap(({ name, round }) => (typeof round === 'string' ? `no ${name}: ${round}` : [])),
  ]
}

/** Returns the round with this fault, or why a sound chain might not pass it. */
function roundWith(name: MildFaultName, subject: SoakSubject, state: SoakState, leftMs: number) {
  const { testnet, world, experiment: soak } = subject
  const draft = draftRound(name, state, soak.spec.seed ?? soak.metadata.name, leftMs)
  if (typeof draft === 'string') return draft
  const experiment = roundOf(subject, state, draft, leftMs)
  const part = { testnet, experiment, ownFaults: experiment.spec.faults, others: [] }
  const [violation] = checkPart(part, world)
  if (violation) return violation.message
  const run = intendedRun(part, world)
  const [obstacle] = [
    ...planExperiment(run.experiment, run.testnet).warnings.filter(({ fatal, fault }) => fatal || fault),
    ...findGapObstacles(run),
  ]
  return obstacle?.text ?? whyUnfit(run.experiment, testnet) ?? experiment
}

/** Returns the experiment of the next round, with the faults of `draft`. `leftMs` is the rest of the soak's time. */
function roundOf(subject: SoakSubject, state: SoakState, draft: RoundDraft, leftMs: number): ChaosExperiment {
  const { experiment } = subject
  const { testnet, plannedMs } = state
  const { soak: _, portable: __, duration: ___, ...spec } = experiment.spec
  const { faults, syncMs } = draft
  const roundMs = soakRoundMs(plannedMs, testnet)
  // The last round takes all the remaining time, as soon as that is less than one and a half rounds.
  const wantedMs = leftMs > 0 && leftMs < 1.5 * roundMs ? leftMs : roundMs
  const usualHealMs = (): number =>
    experimentOn(roundOf(subject, state, { faults }, leftMs), subject.testnet).heal.withinMs
  // On a chain with a changing set, a fault may get the spare node removed from the set, if it is a validator.
  const mayLeave = testnet.validators === 'changing' && faults.length > 0 && writtenWeightOf(state) > 0
  const heal = {
    ...spec.heal,
    observe: tenthsText(Math.max(wantedMs, usualObserveMs(testnet.finality !== 'none', testnet))),
    ...(syncMs && { within: tenthsText(Math.min(MAX_HEAL_MS, syncMs + usualHealMs())), mayGrow: true }),
    ...(mayLeave && { validators: { leave: 'allowed', ...spec.heal.validators } }),
  }
  const steadyMs = Math.min(MAX_STEADY_MS, Math.max(milliseconds(spec.steadyState.within), usualSteadyMs(testnet)))
  const checked = checkPlain(experimentKind, {
    ...experiment,
    metadata: { name: runName(experiment.metadata.name, countRounds(state) + 1) },
    spec: { ...spec, faults, heal, steadyState: { ...spec.steadyState, within: tenthsText(steadyMs) } },
  })
  if ('value' in checked) return checked.value
  throw new Error(`a round of the soak is not valid: ${checked.violations[0]?.message}`)
}
