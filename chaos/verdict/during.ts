// Finding: the limits that the experiment sets for figures during and after its faults.

import { isFinalByVotes } from '../../api/promises.ts'
import type { Finding } from '../../api/verdict.ts'
import { listed } from '../../foundation/listed.ts'
import type { Reachability, TimeSpan } from '../connectivity.ts'
import { blocksToFinalize, highestHead } from '../convergence.ts'
import type { Limit } from '../experiment/limits.ts'
import { type Experiment, writtenName } from '../experiment/values.ts'
import type { CompiledFault } from '../link-rules.ts'
import { votingPower } from '../quorum.ts'
import { finalityReports } from './finality.ts'
import { healedRounds } from './healing.ts'
import { holdsThroughout, type JudgedPhase, judgeLimit, type LimitAnswer, wasDown } from './limits.ts'
import type { Observations } from './observations.ts'
import { heldByAll, inFlightMs, inForce, isOneEarlierCheckpoint, phaseOf } from './phases.ts'
import { reorgLimit } from './reorg-depth.ts'
import { finding } from './wording.ts'

const { measured, unmeasured } = finding('during', 'Phase limits')

/** A chain that grew by so many checkpoints, none of them final, has stalled. */
const STALLED_CHECKPOINTS = 4

/** Returns undefined when the experiment sets no limit. */
export function checkDuringFaults(observations: Observations): Finding | undefined {
  const limits = ownLimits(observations.record.experiment)
  if (limits.length === 0) return undefined
  if (!observations.faults) return unmeasured('no fault was injected')
  const answers = limits.flatMap((limit): LimitAnswer[] => {
    const phases = phasesFor(limit, observations)
    if (phases.length === 0) return [{ holds: null, text: `${limit.during}: the fault was not injected` }]
    return phases.flatMap(judged =>
      (limit.is ? judgeFinality(limit, judged) : judgeLimit(limit, judged)).map(({ holds, text }) => ({
        holds,
        text: `${judged.phase.name}: ${text}`,
      })),
    )
  })
  const textsOf = (some: readonly LimitAnswer[]): string[] => [...new Set(some.map(({ text }) => text))]
  const evidence = textsOf(answers)
  const broken = textsOf(answers.filter(({ holds }) => holds === false))
  const open = textsOf(answers.filter(({ holds }) => holds === null))
  const limit = 'set by the experiment'
  if (broken.length > 0) return measured(false, { value: joined(broken), limit, evidence })
  if (open.length > 0) return unmeasured(joined(open), { limit, evidence })
  return measured(true, { value: joined(evidence), limit, evidence })
}

/** Returns the limits of the experiment, without the bound that the finding on reorgs judges. */
const ownLimits = (experiment: Experiment): Limit[] =>
  (experiment.limits ?? []).flatMap(limit => {
    if (limit !== reorgLimit(experiment)) return limit
    return limit.atLeast === undefined ? [] : { ...limit, atMost: undefined }
  })

/** Returns the phases in each of which the limit must hold; none if it names a fault that was not injected. */
function phasesFor(limit: Limit, observations: Observations): JudgedPhase[] {
  const { figure, during, select, is } = limit
  const { windows, ended } = observations
  const measure = (name: string, spans: readonly TimeSpan[], nodes?: readonly string[]): JudgedPhase => ({
    phase: phaseOf(observations, name, spans, nodes),
    observations,
    spans,
  })
  if (during === 'recovery') return [measure('after', [{ from: recoveryStart(limit, observations), to: ended }])]
  if (observations.compiled.size === 0) return [measure('after', [{ from: observations.faults!.to, to: ended }])]
  const own = windows.filter(({ compiled }) => writtenName(compiled.fault) === during)
  if (during !== 'faults' && own.length === 0) return []
  const [name, spans] = during === 'faults' ? ['during', inForce(windows)] : [during, own.map(heldByAll)]
  // `stalls` must hold in each stretch of faults by itself, the other limits over all of them together.
  if (is === 'stalls' && spans.length > 1) return spans.map(span => measure(name, [span]))
  // The lag of a fault is that of its targets, which differ between repetitions.
  if (figure === 'lag' && during !== 'faults' && !select)
    return own.map(window => {
      const time = [heldByAll(window)]
      // A last answer at the moment a node was stopped says nothing about its lag.
      const running = aimedAt(window.compiled).filter(node => !wasDown(observations, node, time))
      return measure(own.length > 1 ? window.record.fault : name, time, running)
    })
  const whole = measure(name, spans)
  if (is !== 'advances' || whole.phase.finalized === 0) return [whole]
  // A short stretch may finalize nothing by chance, but one in which finality stood still is not made up for by the others.
  const rests = restsOf(spans, windows.map(heldByAll))
    .filter(span => isLong(observations, span) || lacksQuorum(observations, span))
    .map(span => {
      const inside = windows.filter(window => heldByAll(window).from < span.to && heldByAll(window).to > span.from)
      return measure(`during ${listed(inside.map(({ record }) => record.fault))}`, [span])
    })
  return [whole, ...rests.filter(({ phase }) => phase.finalized === 0)]
}

/**
 * Returns the time from which a limit on the recovery counts. The lag counts from the first stable head, because nodes catch up until
 * then. Reorgs count from the first fault, because the first of them come while the last fault is being lifted.
 */
function recoveryStart({ figure }: Limit, observations: Observations): number {
  const { from, to } = observations.faults!
  if (figure === 'lag') return healedRounds(observations)[0]?.at ?? to
  return figure === 'reorgDepth' ? from : to
}

function judgeFinality(limit: Limit, judged: JudgedPhase): LimitAnswer[] {
  const { observations, spans, phase } = judged
  const unclear = whyFinalityUnclear(observations, spans, phase.finalized, limit.is)
  if (!unclear) return judgeLimit(limit, judged)
  return limit.is === 'stalls' && spans.every(span => comesToAStand(observations, span))
    ? [{ holds: true, text: 'nothing finalized but one checkpoint, by votes from before this phase' }]
    : [{ holds: null, text: `${unclear}, expected "${limit.is}"` }]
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
  limit: Limit['is'],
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
function aimedAt({ traits: { isolates }, targets, sides }: CompiledFault): readonly string[] {
  // The rest is the last side.
  return isolates && sides ? sides.slice(0, -1).flat() : targets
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
function isLong(
  { rounds, checkpointBlocks, blocksBetween, record: { testnet } }: Observations,
  { from, to }: TimeSpan,
): boolean {
  const later = rounds.filter(
    ({ at, views }) => at >= from + inFlightMs(testnet.blockIntervalMs) && at < to && views.length > 0,
  )
  const enough = STALLED_CHECKPOINTS * checkpointBlocks
  return later.length > 0 && blocksBetween(highestHead(later[0]), highestHead(later.at(-1))) >= enough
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
  return ownLimits(observations.record.experiment)
    .filter(({ during }) => during === 'recovery' && observations.faults)
    .flatMap(limit => phasesFor(limit, observations).flatMap(judged => judgeLimit(limit, judged)))
    .every(({ holds }) => holds !== null)
}
