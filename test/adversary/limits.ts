// After a run, adds a limit to its experiment. The simulator knows whether the run has kept that limit.

import type { Limit } from '../../chaos/model/limits.ts'
import { type Experiment, writtenName } from '../../chaos/model/values.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { hasWeakFault } from './effect.ts'
import { phaseLimitDraws, type SimulatedPhase } from './phase-limits.ts'
import type { Intervention, Simulation, TrueFinding } from './simulation.ts'
import { includedAt, simulatedSends } from './workload.ts'

type Heal = Experiment['heal']
/** `experiment.ts` draws the times and samples, because the runner reads them. The others need stories of their own, in `defects.ts`. */
type DrawnElsewhere =
  | 'withinMs'
  | 'withinBlocks'
  | 'mayJailAbsent'
  | 'steps'
  | 'askedMs'
  | 'samples'
  | 'observeMs'
  | 'lostBlocks'
  | 'validators'
  | 'checks'

/** A limit of `heal` without a draw does not compile. */
const healDraws: Record<Exclude<keyof Heal, DrawnElsewhere> | 'reorgDepth' | 'phase', Intervention> = {
  reorgDepth,
  lostTransactions,
  includedWithinMs: includedWithin,
  phase: simulation => {
    const phase = { from: simulation.healedAt, to: simulation.enteredAt('done') }
    if (simulation.enteredAt('observe') < phase.to) drawPhaseLimit(simulation, 'recovery', phase)
  },
}

/** A late machine can make a chain miss a limit on these figures. */
const timeFigures: readonly Limit['figure'][] = [
  'finality',
  'lag',
  'finalityLag',
  'blockRate',
  'longestPause',
  'missedSlots',
  'transactionRate',
  'medianInclusion',
  'p99Inclusion',
  'medianFinality',
  'p99Finality',
]

export function drawLimits(simulation: Simulation): void {
  const { chance } = simulation
  const afterFaults = chance.is(0.5) ? healDraws.phase : chance.pick(Object.values(healDraws))
  if (Number.isFinite(simulation.healedAt)) (chance.is(0.5) ? duringFault : afterFaults)(simulation)
}

export function setHeal({ record }: Simulation, limits: Partial<Heal>): void {
  record.experiment = { ...record.experiment, heal: { ...record.experiment.heal, ...limits } }
}

function breaks(simulation: Simulation, isBroken: boolean, why: string, miss?: TrueFinding['miss']): void {
  if (isBroken) simulation.findings.push({ says: 'broken', certainty: 'plain', why, miss })
}

function addLimit({ record }: Simulation, limit: Limit): void {
  record.experiment = { ...record.experiment, limits: [...(record.experiment.limits ?? []), limit] }
}

function drawPhaseLimit(simulation: Simulation, during: string, phase: SimulatedPhase): void {
  for (const [figure, draw] of shuffled(Object.entries(phaseLimitDraws), simulation.chance.rng)) {
    const drawn = draw(simulation, phase)
    if (!drawn) continue
    const limit = { figure, during, ...drawn.limit } as Limit
    // These limits are only just broken, so any lateness in their phase may account for that.
    const isLate = timeFigures.includes(limit.figure) && simulation.machine.doubtfulMs(phase) > 0
    // A limit that demands harm is not broken by the chain when the fault did none.
    const isRate = limit.figure === 'blockRate' || limit.figure === 'transactionRate'
    const demandsHarm = limit.is === 'stalls' || (isRate ? limit.atMost : limit.atLeast) !== undefined
    const isExcused = isLate || (demandsHarm && hasWeakFault(simulation))
    if (drawn.broken)
      simulation.findings.push({
        says: 'broken',
        certainty: isExcused ? 'true' : drawn.broken,
        why: JSON.stringify(limit),
      })
    addLimit(simulation, limit)
    return
  }
}

/** Adds a limit to the first fault, or to the experiment if that is its only one. */
function duringFault(simulation: Simulation): void {
  const { record, network, chance, compiled } = simulation
  const { fault, targets } = compiled[0]!
  const { injectedAt: from, liftedAt: to } = record.windows.find(window => window.fault === fault.name)!
  if (from === null || to === null) return
  const isOwn = compiled.length > 1 || chance.is(0.5)
  const lagging = network.nodes.filter(({ name }) => !isOwn || (fault.select.names ?? targets).includes(name))
  drawPhaseLimit(simulation, isOwn ? writtenName(fault) : 'faults', { from, to, lagging })
}

function reorgDepth(simulation: Simulation): void {
  const { network, chance } = simulation
  const injecting = simulation.enteredAt('inject')
  const deepest = Math.max(0, ...network.reorgs.filter(({ at }) => at >= injecting).map(({ depth }) => depth))
  const isBroken = deepest >= 6 && chance.is(0.6)
  const atMost = isBroken ? Math.floor(deepest / 2) : deepest + 3
  addLimit(simulation, { figure: 'reorgDepth', during: 'recovery', atMost })
  breaks(simulation, isBroken, `${deepest} blocks reorganised, ${atMost} allowed`)
}

function lostTransactions(simulation: Simulation): void {
  const { record, chance } = simulation
  const lost = chance.whole(0, 2)
  const allowed = chance.whole(0, 1)
  const end = simulation.enteredAt('done')
  for (const send of simulatedSends(simulation).slice(0, lost)) {
    const id = `lost-${send.id}`
    const lookup = { ...send, kind: 'lookup', id, start: end, end } as const
    record.operations!.push({ ...send, id }, { ...lookup, found: 'pool' }, { ...lookup, found: 'nowhere' })
  }
  setHeal(simulation, { lostTransactions: allowed })
  breaks(simulation, lost > allowed, `${lost} transactions were lost, ${allowed} allowed`)
}

function includedWithin(simulation: Simulation): void {
  const { chance, healedAt } = simulation
  const tookMs =
    Math.max(...simulatedSends(simulation).map(send => includedAt(simulation, send) ?? Infinity)) - healedAt
  if (!Number.isFinite(tookMs)) return
  const isBroken = tookMs > 1_200 && chance.is(0.7)
  setHeal(simulation, { includedWithinMs: Math.max(1_000, Math.round(tookMs) + (isBroken ? -200 : 200)) })
  breaks(simulation, isBroken, `the last transaction was included after ${Math.round(tookMs)} ms`, {
    from: healedAt,
    to: healedAt + tookMs,
    missedMs: 200,
  })
}
