// Finding: the limits that the experiment sets for figures during and after its faults.

import type { PhaseLimits } from '../../api/phase-limits.ts'
import { isFinalByVotes } from '../../api/promises.ts'
import type { Finding, PhaseFigures } from '../../api/verdict.ts'
import { listed } from '../../foundation/listed.ts'
import type { Reachability, TimeSpan } from '../connectivity.ts'
import { blocksToFinalize, highestHead } from '../convergence.ts'
import { writtenName } from '../experiment/values.ts'
import type { CompiledFault } from '../link-rules.ts'
import { votingPower } from '../quorum.ts'
import { finalityReports } from './finality.ts'
import { healedRounds } from './healing.ts'
import { checkLimits, holdsThroughout, type LimitAnswer, wasDown } from './limits.ts'
import type { Observations } from './observations.ts'
import { heldByAll, inFlightMs, inForce, isOneEarlierCheckpoint, phaseOf } from './phases.ts'
import { finding } from './wording.ts'

const { measured, unmeasured } = finding('during', 'Phase limits')

/** A chain that grew by so many checkpoints, none of them final, has stalled. */
const STALLED_CHECKPOINTS = 4

/** undefined when the experiment sets no limit. */
export function checkDuringFaults(observations: Observations): Finding | undefined {
  const { record, windows, faults } = observations
  const { experiment } = record
  const answers: LimitAnswer[] = []
  const ask = (measured: PhaseFigures, limits: PhaseLimits | undefined, over: readonly TimeSpan[]): void => {
    if (!limits) return
    const unclear = whyFinalityUnclear(observations, over, measured.finalized, limits.finality)
    const found = checkLimits(measured, unclear ? { ...limits, finality: undefined } : limits, observations, over)
    if (unclear && limits.finality === 'stalls' && over.every(span => comesToAStand(observations, span)))
      found.unshift({ holds: true, text: 'nothing finalized but one checkpoint, by votes from before this phase' })
    else if (unclear) found.unshift({ holds: null, text: `${unclear}, expected "${limits.finality}"` })
    answers.push(...found.map(({ holds, text }) => ({ holds, text: `${measured.name}: ${text}` })))
  }
  const limited = [experiment.during, experiment.heal.phase, ...experiment.faults.map(fault => fault.during)]
  if (limited.every(limits => limits === undefined)) return undefined
  if (!faults) return unmeasured('no fault was injected')
  // `stalls` must hold in each stretch of faults by itself, the other limits over all of them together.
  const askStretches = (name: string, limits: PhaseLimits | undefined, over: readonly TimeSpan[], nodes?: string[]) => {
    const isEach = limits?.finality === 'stalls' && over.length > 1
    if (isEach) for (const span of over) ask(phaseOf(observations, name, [span]), { finality: 'stalls' }, [span])
    ask(phaseOf(observations, name, over, nodes), isEach ? { ...limits, finality: undefined } : limits, over)
  }
  const spans = inForce(windows)
  askStretches('during', experiment.during, spans)
  // A short stretch may finalize nothing by chance, but one in which finality stood still is not made up for by the others.
  const askRests = (limits: PhaseLimits | undefined, over: readonly TimeSpan[]): void => {
    if (limits?.finality !== 'advances' || phaseOf(observations, 'during', over).finalized === 0) return
    for (const span of restsOf(over, windows.map(heldByAll))) {
      if (!isLong(observations, span) && !lacksQuorum(observations, span)) continue
      const own = windows.filter(window => heldByAll(window).from < span.to && heldByAll(window).to > span.from)
      const phase = phaseOf(observations, `during ${listed(own.map(({ record }) => record.fault))}`, [span])
      if (phase.finalized === 0) ask(phase, { finality: 'advances' }, [span])
    }
  }
  askRests(experiment.during, spans)
  for (const [name, own] of Map.groupBy(windows, ({ compiled }) => writtenName(compiled.fault))) {
    const { during } = own[0]!.compiled.fault
    if (!during) continue
    const times = own.map(heldByAll)
    // A last answer at the moment a node was stopped says nothing about its lag.
    const running = own.map((window, index) =>
      aimedAt(window.compiled).filter(node => !wasDown(observations, node, [times[index]!])),
    )
    // The lag is that of the targets, which differ between repetitions.
    const lag = own.length > 1 ? during.lag : undefined
    askStretches(name, lag ? { ...during, lag: undefined } : during, times, [...new Set(running.flat())])
    if (lag)
      for (const [index, time] of times.entries())
        ask(phaseOf(observations, own[index]!.record.fault, [time], running[index]), { lag }, [time])
    askRests(during, times)
  }
  for (const [limits, time] of limitsAfter(observations)) ask(phaseOf(observations, 'after', time), limits, time)
  const textsOf = (some: readonly LimitAnswer[]): string[] => [...new Set(some.map(({ text }) => text))]
  const evidence = textsOf(answers)
  const broken = textsOf(answers.filter(({ holds }) => holds === false))
  const open = textsOf(answers.filter(({ holds }) => holds === null))
  const limit = 'set by the experiment'
  if (broken.length > 0) return measured(false, { value: joined(broken), limit, evidence })
  if (open.length > 0) return unmeasured(joined(open), { limit, evidence })
  return measured(true, { value: joined(evidence), limit, evidence })
}

/** Some limits have an answer for each repetition of a fault. */
const MAX_ANSWERS = 12
const joined = (texts: readonly string[]): string =>
  [
    ...texts.slice(0, MAX_ANSWERS),
    ...(texts.length > MAX_ANSWERS ? [`and ${texts.length - MAX_ANSWERS} more`] : []),
  ].join('; ')

const EARLIER_VOTES = 'votes from before this phase may explain all that was finalized'

/** Why `heights` finalized in the time decide nothing about the limit; undefined when they do. */
function whyFinalityUnclear(
  observations: Observations,
  spans: readonly TimeSpan[],
  heights: number | null,
  limit: PhaseLimits['finality'],
): string | undefined {
  if (limit === 'stalls')
    return heights && isOneEarlierCheckpoint(observations, spans, heights) ? EARLIER_VOTES : undefined
  if (limit !== 'advances' || heights !== 0) return undefined
  if (isFinalizedOnlyEarly(observations, spans)) return EARLIER_VOTES
  const usualMs = blocksToFinalize(observations.checkpointBlocks) * observations.record.testnet.blockIntervalMs
  const isChance = spans.every(span => span.to - span.from < usualMs && !lacksQuorum(observations, span))
  return isChance ? 'nothing finalized, which may be chance in so short a time' : undefined
}

/**
 * Whether the quorum was missing, and nothing was finalized in the second half of the time. The votes of validators that are gone
 * count when those of the others arrive, which may be some blocks later.
 */
function comesToAStand(observations: Observations, { from, to }: TimeSpan): boolean {
  const rest = phaseOf(observations, 'during', [{ from: (from + to) / 2, to }])
  return lacksQuorum(observations, { from, to }) && rest.finalized === 0
}

/** The rest of each time, from every moment in it at which a fault begins or ends. Finality may pause in a time, but not stop. */
function restsOf(spans: readonly TimeSpan[], faults: readonly TimeSpan[]): TimeSpan[] {
  const edges = [...new Set(faults.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b)
  return spans.flatMap(({ from, to }) => edges.filter(at => at >= from && at < to).map(at => ({ from: at, to })))
}

/** The targets of a fault, without the rest of the network from which it isolates some nodes. */
function aimedAt({ fault: { action }, targets, sides }: CompiledFault): readonly string[] {
  const isolates = action.kind === 'partition' && action.shape === 'isolate'
  // The rest is the last side.
  return isolates && sides ? sides.slice(0, -1).flat() : targets
}

/**
 * The limits of `heal`, each with its time. The lag counts from the first stable head, because nodes catch up until then. Reorgs count
 * from the first fault, because the first of them come while the last fault is being lifted.
 */
function limitsAfter(observations: Observations): (readonly [PhaseLimits, readonly TimeSpan[]])[] {
  const { record, faults, ended } = observations
  if (!record.experiment.heal.phase || !faults) return []
  const { lag, nodes = [], ...others } = record.experiment.heal.phase
  const ofNodes = Object.groupBy(nodes, ({ figure }) =>
    figure === 'lag' || figure === 'reorgDepth' ? figure : 'others',
  )
  const since = (from: number, limits: PhaseLimits) => [[limits, [{ from, to: ended }]] as const]
  return [
    ...since(faults.to, { ...others, nodes: ofNodes.others }),
    ...(lag || ofNodes.lag ? since(healedRounds(observations)[0]?.at ?? faults.to, { lag, nodes: ofNodes.lag }) : []),
    ...(ofNodes.reorgDepth ? since(faults.from, { nodes: ofNodes.reorgDepth }) : []),
  ]
}

/**
 * Blocks finalized at the very start may be due to earlier votes: finality is then neither advancing nor stalled, unless many
 * blocks followed and none of them became final.
 */
function isFinalizedOnlyEarly(observations: Observations, spans: readonly TimeSpan[]): boolean {
  const firstReports = new Map<string, number>()
  for (const { hash, at } of finalityReports(observations))
    firstReports.set(hash, Math.min(at, firstReports.get(hash) ?? Number.POSITIVE_INFINITY))
  return spans.some(
    span => !isLong(observations, span) && firstReports.values().some(at => at >= span.from && at < span.to),
  )
}

/** Whether the chain grew by so many blocks in the time that some of them should be final. */
function isLong({ rounds, checkpointBlocks, record: { testnet } }: Observations, { from, to }: TimeSpan): boolean {
  const later = rounds.filter(
    ({ at, views }) => at >= from + inFlightMs(testnet.blockIntervalMs) && at < to && views.length > 0,
  )
  const enough = STALLED_CHECKPOINTS * checkpointBlocks
  return later.length > 0 && highestHead(later.at(-1)!) - highestHead(later[0]!) >= enough
}

/** Whether no side had the quorum at any moment of the time. */
function lacksQuorum(observations: Observations, span: TimeSpan): boolean {
  const testnet = { ...observations.record.testnet, nodes: [...observations.nodes] }
  const isWeak = (network: Reachability): boolean =>
    network.sides().every(([first]) => !votingPower(network.heardBy(first!), testnet).hasQuorum)
  return isFinalByVotes(testnet.finality) && holdsThroughout(observations, span, isWeak)
}

/** Whether the limits on the time after the faults are decided. A longer observation can do that. */
export function areHealLimitsDecided(observations: Observations): boolean {
  return limitsAfter(observations)
    .flatMap(([limits, time]) => checkLimits(phaseOf(observations, 'after', time), limits, observations, time))
    .every(({ holds }) => holds !== null)
}
