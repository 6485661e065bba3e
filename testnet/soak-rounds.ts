// Writes the rounds of a soak. Each is an ordinary experiment with at most one mild fault, which the chain promises to survive. Pure.

import { checkPlain } from '../api/parse.ts'
import type { Testnet } from '../api/testnet.ts'
import { milliseconds } from '../api/units.ts'
import { experimentKind } from '../chaos/experiment/document.ts'
import { planExperiment } from '../chaos/experiment/plan.ts'
import { type ChaosExperiment, runName } from '../chaos/experiment/schema.ts'
import type { WrittenFault } from '../chaos/explore/candidate.ts'
import { SHORTEST_MS, tenthsText } from '../chaos/faults/choices.ts'
import { usualObserveMs, usualSteadyMs } from '../chaos/model/run-length.ts'
import { SOAK_SYNC, soakRoundMs } from '../chaos/model/soak.ts'
import type { RunNode, TestnetFacts } from '../chaos/model/testnet-facts.ts'
import { countRounds, type SoakState, startOfSoak } from '../chaos/soak/state.ts'
import { findGapObstacles } from '../chaos/verdict/foresight.ts'
import { Chance } from '../foundation/chance.ts'
import { age } from '../foundation/format.ts'
import type { WorldName } from './abilities.ts'
import { checkPart, intendedRun } from './experiment-parts.ts'
import { plannedFacts } from './facts.ts'
import { whyUnfit } from './portable.ts'

/** A pause, a cut and a wipe last so many block intervals. */
const FAULT_BLOCKS = { least: 4, most: 6 }
/** Until a sync has been measured, it is expected to be so many times as fast as the chain. */
const ASSUMED_SYNC_SPEED = 4
/** The limit of `steadyState.within`. */
const MAX_STEADY_MS = 3_600_000

export interface SoakSubject {
  /** It has `spec.soak`. */
  readonly experiment: ChaosExperiment
  readonly testnet: Testnet
  readonly world: WorldName
}

export interface PlannedRound {
  readonly experiment: ChaosExperiment
  /** The name of its fault, if it has one. */
  readonly fault?: string
  /** Why the fault that was due is not made, by its name. */
  readonly skipped?: SoakState['skipped']
}

/** The faults of one round, and the time that the heal needs for them beyond the usual. */
interface RoundDraft {
  readonly faults: readonly WrittenFault[]
  readonly syncMs?: number
}

/** Returns the draft, or why the fault is not made now. */
type MildFault = (hit: { select: { names: string[] }; duration: string }, state: SoakState) => RoundDraft | string

const mildFaults = {
  restart: ({ select }) => ({ faults: [{ name: 'restart', select, duration: '1s', restart: {} }] }),
  wipe: (hit, state) => {
    const syncMs = expectedSyncMs(state)
    if (syncMs > SOAK_SYNC.expectedMs) return `from height ${state.way?.to.height} on, a sync would take too long`
    return { faults: [{ name: 'wipe', ...hit, kill: { wipe: true } }], syncMs: SOAK_SYNC.factor * syncMs }
  },
  pause: hit => ({ faults: [{ name: 'pause', ...hit, pause: {} }] }),
  cut: hit => ({ faults: [{ name: 'cut', ...hit, partition: { shape: 'isolate' } }] }),
} satisfies Record<string, MildFault>
type MildFaultName = keyof typeof mildFaults

/** The first round is calm. Two of three later ones measure a restart or a sync, and the other faults take turns in the third. */
function faultDueIn(number: number): MildFaultName | undefined {
  const others = ['pause', 'cut'] as const
  const turn = Math.floor((number - 2) / 3)
  return number < 2 ? undefined : (['restart', 'wipe', others[turn % others.length]] as const)[(number - 2) % 3]
}

function expectedSyncMs({ series, way, testnet }: SoakState): number {
  const measured = series.find(({ figure }) => figure === 'syncPerBlock')?.points.at(-1)?.value
  return (way?.to.height ?? 0) * (measured ?? testnet.blockIntervalMs / ASSUMED_SYNC_SPEED)
}

/**
 * Returns the node that all faults hit: the last full node, or else the last of the lightest validators. So the other nodes keep
 * their processes and their leaks, and the times of its restarts and syncs are comparable. Undefined for a single node.
 */
function spareNodeOf({ nodes }: TestnetFacts): string | undefined {
  const present = nodes.filter(({ joins }) => !joins)
  const isFit = ({ role, weight }: RunNode): boolean => weight > 0 || role === 'full'
  const [spare] = present
    .filter(isFit)
    .toReversed()
    .toSorted((a, b) => a.weight - b.weight)
  return present.length > 1 ? spare?.name : undefined
}

/** Returns the state of a soak that begins now. */
export function beginSoak({ experiment, testnet, world }: SoakSubject, startedAt: number): SoakState {
  const facts = plannedFacts(testnet, world)
  const plannedMs = milliseconds(experiment.spec.soak?.for ?? '0s')
  const spareNode = spareNodeOf(facts)
  return startOfSoak({ experiment: experiment.metadata.name, testnet: facts, startedAt, plannedMs, spareNode })
}

/** Returns the next round. `now` is in milliseconds since the epoch. */
export function planRound(subject: SoakSubject, state: SoakState, now: number): PlannedRound {
  const name = faultDueIn(countRounds(state) + 1)
  const leftMs = state.startedAt + state.plannedMs - now
  const calm = roundOf(subject, state, { faults: [] }, leftMs)
  if (!name || name in state.skipped || leftMs <= 0) return { experiment: calm }
  const round = roundWith(name, subject, state, leftMs)
  return typeof round === 'string'
    ? { experiment: calm, skipped: { [name]: round } }
    : { experiment: round, fault: name }
}

/** Returns the lines of the plan: the rounds, the faults, and why some of those are left out. */
export function describeSoak(subject: SoakSubject): string[] {
  const state = beginSoak(subject, 0)
  const { plannedMs, spareNode, testnet } = state
  const rounds = (Object.keys(mildFaults) as MildFaultName[]).map(name => ({
    name,
    round: roundWith(name, subject, state, plannedMs),
  }))
  const made = rounds.flatMap(({ name, round }) => (typeof round === 'string' ? [] : name))
  return [
    `rounds: about ${age(soakRoundMs(plannedMs, testnet))} each, for ${age(plannedMs)}`,
    `faults: ${made.length > 0 ? `one in each round, on ${spareNode}: ${made.join(', ')}` : 'none'}`,
    ...rounds.flatMap(({ name, round }) => (typeof round === 'string' ? `no ${name}: ${round}` : [])),
  ]
}

/** Returns the round with this fault, or why a sound chain might not pass it. */
function roundWith(name: MildFaultName, subject: SoakSubject, state: SoakState, leftMs: number) {
  const { testnet, world, experiment: soak } = subject
  if (state.spareNode === undefined) return 'the testnet has no node to spare'
  const chance = new Chance(`${soak.spec.seed ?? soak.metadata.name}/${countRounds(state)}`)
  const blocks = chance.between(FAULT_BLOCKS.least, FAULT_BLOCKS.most)
  const duration = tenthsText(Math.max(SHORTEST_MS, blocks * state.testnet.blockIntervalMs))
  const draft = mildFaults[name]({ select: { names: [state.spareNode] }, duration }, state)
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

function roundOf({ experiment }: SoakSubject, state: SoakState, draft: RoundDraft, leftMs: number): ChaosExperiment {
  const { testnet, plannedMs } = state
  const { soak: _, portable: __, duration: ___, ...spec } = experiment.spec
  const { faults, syncMs } = draft
  const roundMs = soakRoundMs(plannedMs, testnet)
  // The last round takes the rest, unless that is enough for two.
  const wantedMs = leftMs > 0 && leftMs < 1.5 * roundMs ? leftMs : roundMs
  const heal = {
    ...spec.heal,
    observe: tenthsText(Math.max(wantedMs, usualObserveMs(testnet.finality !== 'none', testnet))),
    ...(syncMs && { within: tenthsText(syncMs + milliseconds(spec.heal.within ?? '30s')), mayGrow: true }),
    // Such a chain does not say for how long a validator may be away.
    ...(faults.length > 0 &&
      testnet.validators === 'changing' && { validators: { leave: 'allowed', ...spec.heal.validators } }),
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
