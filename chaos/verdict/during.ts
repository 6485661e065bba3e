// Finding: the limits that the experiment sets for figures during and after its faults.
import type { PhaseLimits } from '../../api/phase-limits.ts'
import { isFinalByVotes } from '../../api/protocols.ts'
import type { Finding, PhaseFigures } from '../../api/verdict.ts'
import { listed } from '../../foundation/listed.ts'
import type { Reachability, TimeSpan } from '../connectivity.ts'
import { blocksToFinalize } from '../convergence.ts'
import type { CompiledFault } from '../matrix.ts'
import { votingPower } from '../quorum.ts'
import { finalityReports } from './finality.ts'
import { healedRounds } from './healing.ts'
import type { Observations } from './observations.ts'
import { heldByAll, highest, inFlightMs, inForce, isOneEarlierCheckpoint, phaseOf } from './phases.ts'
import { poissonCeiling, poissonFloor } from './poisson.ts'
import { type Silence, silencesIn } from './silences.ts'
import { finding, IMPOSSIBLE, percentText, plural } from './wording.ts'

const { measured, unmeasured } = finding('during', 'Phase limits')

/** A chain that grew by so many checkpoints, none of them final, has stalled. */
const STALLED_CHECKPOINTS = 4
/** So close to the start or end of a fault it is not known whether its targets ran. */
const EDGE_MS = 500

interface Bounds {
  readonly atLeast?: number | undefined
  readonly atMost?: number | undefined
}

interface Answer {
  readonly holds: boolean | null
  readonly text: string
}

/** undefined when the experiment sets no limit. */
export function checkDuringFaults(observations: Observations): Finding | undefined {
  const { record, windows, faults } = observations
  const { experiment } = record
  const answers: Answer[] = []
  const ask = (measured: PhaseFigures, limits: PhaseLimits | undefined, over: readonly TimeSpan[]): void => {
    if (!limits) return
    const unclear = whyFinalityUnclear(observations, over, measured.finalized, limits.finality)
    const found = answersOf(measured, unclear ? { ...limits, finality: undefined } : limits, observations, over)
    if (unclear) found.unshift({ holds: null, text: `${unclear}, expected "${limits.finality}"` })
    answers.push(...found.map(({ holds, text }) => ({ holds, text: `${measured.name}: ${text}` })))
  }
  const limited = [experiment.during, experiment.heal.phase, ...experiment.faults.map(fault => fault.during)]
  if (limited.every(limits => limits === undefined)) return undefined
  if (!faults) return unmeasured('no fault was injected')
  const spans = inForce(windows)
  // `stalls` must hold in each stretch of faults by itself, the other limits over all of them together.
  if (experiment.during?.finality === 'stalls' && spans.length > 1) {
    const { finality, ...rest } = experiment.during
    for (const span of spans) ask(phaseOf(observations, 'during', [span]), { finality }, [span])
    ask(phaseOf(observations, 'during', spans), rest, spans)
  } else ask(phaseOf(observations, 'during', spans), experiment.during, spans)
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
  for (const window of windows) {
    const { fault } = window.compiled
    const time = [heldByAll(window)]
    if (!fault.during) continue
    // A last answer at the moment a node was stopped says nothing about its lag.
    const running = aimedAt(window.compiled).filter(node => !wasDown(observations, node, time))
    ask(phaseOf(observations, fault.name, time, running), fault.during, time)
    askRests(fault.during, time)
  }
  for (const [limits, time] of limitsAfter(observations)) ask(phaseOf(observations, 'after', time), limits, time)
  const textsOf = (some: readonly Answer[]): string[] => [...new Set(some.map(({ text }) => text))]
  const evidence = textsOf(answers)
  const broken = textsOf(answers.filter(({ holds }) => holds === false))
  const open = textsOf(answers.filter(({ holds }) => holds === null))
  const limit = 'set by the experiment'
  if (broken.length > 0) return measured(false, { value: broken.join('; '), limit, evidence })
  if (open.length > 0) return unmeasured(open.join('; '), { limit, evidence })
  return measured(true, { value: evidence.join('; '), limit, evidence })
}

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
  const { checkpointInterval, blockIntervalMs } = observations.record.testnet
  const usualMs = blocksToFinalize(checkpointInterval) * blockIntervalMs
  const isChance = spans.every(span => span.to - span.from < usualMs && !lacksQuorum(observations, span))
  return isChance ? 'nothing finalized, which may be chance in so short a time' : undefined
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

/** The limits of `heal`, each with its time. The lag counts from the first stable head: until then nodes catch up. */
function limitsAfter(observations: Observations): (readonly [PhaseLimits, readonly TimeSpan[]])[] {
  const { record, faults, ended } = observations
  if (!record.experiment.heal.phase || !faults) return []
  const { lag, ...others } = record.experiment.heal.phase
  const since = (from: number): TimeSpan[] => [{ from, to: ended }]
  if (!lag) return [[others, since(faults.to)]]
  return [
    [others, since(faults.to)],
    [{ lag }, since(healedRounds(observations)[0]?.at ?? faults.to)],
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
function isLong({ rounds, record: { testnet } }: Observations, { from, to }: TimeSpan): boolean {
  const later = rounds.filter(
    ({ at, views }) => at >= from + inFlightMs(testnet.blockIntervalMs) && at < to && views.length > 0,
  )
  const enough = STALLED_CHECKPOINTS * testnet.checkpointInterval
  return later.length > 0 && highest(later.at(-1)!) - highest(later[0]!) >= enough
}

/** Whether no side had the quorum at any moment of the time. */
function lacksQuorum(observations: Observations, span: TimeSpan): boolean {
  const { testnet } = observations.record
  const isWeak = (network: Reachability): boolean =>
    network.sides().every(([first]) => !votingPower(network.heardBy(first!), testnet).hasQuorum)
  return isFinalByVotes(testnet.finality) && holdsThroughout(observations, span, isWeak)
}

/** False for a time that is too short to tell. */
function holdsThroughout(
  { connectivity }: Observations,
  { from, to }: TimeSpan,
  holds: (network: Reachability) => boolean,
): boolean {
  const stretches = connectivity.between({ from: from + EDGE_MS, to: to - EDGE_MS })
  return stretches.length > 0 && stretches.every(({ network }) => holds(network))
}

/** Whether the limits on the time after the faults are decided. A longer observation can do that. */
export function areHealLimitsDecided(observations: Observations): boolean {
  return limitsAfter(observations)
    .flatMap(([limits, time]) => answersOf(phaseOf(observations, 'after', time), limits, observations, time))
    .every(({ holds }) => holds !== null)
}

function answersOf(
  phase: PhaseFigures,
  limits: PhaseLimits,
  observations: Observations,
  spans: readonly TimeSpan[],
): Answer[] {
  const { record } = observations
  const answers: Answer[] = []
  const { finality, lag, blockRate, producers } = limits
  const range = (
    value: number | null,
    { atLeast, atMost }: Bounds,
    what: string,
    text: (value: number) => string,
    /** For shares of so many blocks, which vary by chance. */
    total?: number,
  ): void => {
    if (value === null) {
      answers.push({ holds: null, text: `${what}: not measured` })
      return
    }
    const expected = [
      atLeast !== undefined && `at least ${text(atLeast)}`,
      atMost !== undefined && `at most ${text(atMost)}`,
    ]
    const holds = value >= (atLeast ?? Number.NEGATIVE_INFINITY) && value <= (atMost ?? Number.POSITIVE_INFINITY)
    const says = `${what}: ${text(value)}, expected ${expected.filter(Boolean).join(' and ')}`
    const isChance =
      total !== undefined &&
      (atLeast === undefined || value * total >= poissonFloor(atLeast * total, IMPOSSIBLE)) &&
      (atMost === undefined || value * total <= poissonCeiling(atMost * total, IMPOSSIBLE))
    if (holds || !isChance) answers.push({ holds, text: says })
    else answers.push({ holds: null, text: `${says}; in so short a time that may be chance` })
  }
  const silences = spans.flatMap(span => silencesIn(observations, span))
  // Heights only grow, so a later sample makes up for missing ones.
  const lasting = silences.filter(({ isOpen }) => isOpen)
  /** The figure of the last answer may be higher than the samples show. */
  const doubt = (gaps: readonly Silence[]): void => {
    const nodes = [...new Set(gaps.map(({ node }) => node))]
    if (nodes.length > 0)
      answers.push({ holds: null, text: `${answers.pop()!.text}, but ${listed(nodes)} did not answer` })
  }
  if (finality) {
    const grown = phase.finalized
    const text =
      grown === null
        ? 'finality was not measured'
        : grown > 0
          ? `${plural(grown, 'height')} finalized`
          : 'nothing finalized'
    answers.push({
      holds: grown === null ? null : grown > 0 === (finality === 'advances'),
      text: `${text}, expected "${finality}"`,
    })
    if (grown === 0) doubt(lasting)
  }
  if (lag) {
    range(phase.lag, lag, 'largest lag', blocks => plural(blocks, 'block'))
    if (dependsOnMore(phase.lag, lag)) doubt(silences)
  }
  // With instant finality validators take turns, and the rate does not depend on chance.
  const blocks = record.testnet.finality === 'instant' ? undefined : phase.ms / record.testnet.blockIntervalMs
  if (blockRate) {
    range(phase.blockRate, blockRate, 'block rate', percentText, blocks)
    if (dependsOnMore(phase.blockRate, blockRate)) doubt(lasting)
  }
  if (producers) {
    const made = phase.producers?.map(({ blocks }) => blocks) ?? null
    const total = made?.reduce((a, b) => a + b, 0) ?? 0
    const unlucky = unluckyProducers(phase, observations).filter(node => !wasDown(observations, node, spans))
    const byChance = `${listed(unlucky)} may have produced none of ${plural(total, 'block')} by chance`
    if (producers.atLeast !== undefined) {
      const count = made?.filter(blocks => blocks > 0).length ?? null
      range(count, producers, 'producers', String)
      if (count !== null && count < producers.atLeast && count + unlucky.length >= producers.atLeast)
        answers.push({ holds: null, text: `${answers.pop()!.text}; ${byChance}` })
    }
    if (producers.share) {
      const shares = made && total > 0 ? made.map(blocks => blocks / total) : null
      const least = producers.share.atLeast
      const isChance =
        least !== undefined &&
        unlucky.length > 0 &&
        (phase.producers ?? []).every(({ node, blocks }) => blocks / total >= least || unlucky.includes(node))
      if (isChance) answers.push({ holds: null, text: byChance })
      else if (least !== undefined)
        range(shares && Math.min(...shares), { atLeast: least }, 'smallest share of a producer', percentText, total)
      if (producers.share.atMost !== undefined)
        range(
          shares && Math.max(...shares),
          { atMost: producers.share.atMost },
          'largest share of a producer',
          percentText,
          total,
        )
    }
  }
  return answers
}

/** Whether a higher value could give another answer. */
const dependsOnMore = (value: number | null, { atLeast = 0, atMost }: Bounds): boolean =>
  value !== null && (value < atLeast || (atMost !== undefined && value <= atMost))

const wasDown = (observations: Observations, node: string, spans: readonly TimeSpan[]): boolean =>
  spans.every(span => holdsThroughout(observations, span, network => !network.sides().flat().includes(node)))

/** Validators without a block in the phase, of which healthy ones can have none in more than one of a billion runs. */
function unluckyProducers({ producers }: PhaseFigures, { nodes }: Observations): string[] {
  const weightOf = (name: string): number => nodes.find(node => node.name === name)?.weight ?? 0
  const all = producers ?? []
  const weight = all.reduce((sum, { node }) => sum + weightOf(node), 0)
  const total = all.reduce((sum, { blocks }) => sum + blocks, 0)
  return all.flatMap(({ node, blocks }) =>
    blocks === 0 && Math.exp((-total * weightOf(node)) / weight) > IMPOSSIBLE ? [node] : [],
  )
}
