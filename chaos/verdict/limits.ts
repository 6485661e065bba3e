// Compares the figures of a phase with the limits of the experiment. A limit without a check in `limitChecks` does not compile.
import type { NodeLimit, PhaseLimits } from '../../api/phase-limits.ts'
import { hasRotation } from '../../api/promises.ts'
import type { PhaseFigures } from '../../api/verdict.ts'
import { percentText, plural, span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import type { Reachability, TimeSpan } from '../connectivity.ts'
import { matchingNodes } from '../select.ts'
import { hiddenLagIn, staleAnswersIn } from './lag.ts'
import { blocksIn, nodeFigures } from './node-figures.ts'
import type { Observations } from './observations.ts'
import { emptySlotsIn, type UsageFigure, usersOf } from './phase-figures.ts'
import { poissonCeiling, poissonFloor } from './poisson.ts'
import { MISSED_TURNS } from './producers.ts'
import { type Silence, silencesIn } from './silences.ts'
import { whoMissed } from './slots.ts'
import { IMPOSSIBLE } from './wording.ts'

/** So close to the start or end of a fault it is not known whether its targets ran. */
const EDGE_MS = 500

interface Bounds {
  readonly atLeast?: number | undefined
  readonly atMost?: number | undefined
}

export interface LimitAnswer {
  /** null when the record does not show it. */
  readonly holds: boolean | null
  readonly text: string
}

interface JudgedPhase {
  readonly phase: PhaseFigures
  readonly observations: Observations
  readonly spans: readonly TimeSpan[]
  readonly silences: readonly Silence[]
  /** Those that reach the end of the phase. Heights only grow, so a later sample makes up for the others. */
  readonly lasting: readonly Silence[]
}

type Limits = { [Name in keyof PhaseLimits]-?: NonNullable<PhaseLimits[Name]> }
const blockText = (blocks: number): string => plural(blocks, 'block')

const limitChecks: { readonly [Name in keyof Limits]: (limit: Limits[Name], judged: JudgedPhase) => LimitAnswer[] } = {
  finality: (limit, { phase: { finalized }, lasting }) => {
    if (finalized === null) return [{ holds: null, text: `finality was not measured, expected "${limit}"` }]
    const text = `${finalized > 0 ? `${plural(finalized, 'height')} finalized` : 'nothing finalized'}, expected "${limit}"`
    return [doubted({ holds: finalized > 0 === (limit === 'advances'), text }, finalized === 0 ? lasting : [])]
  },
  lag: (limit, { phase: { lag }, observations, spans, silences }) => {
    const answer = unlessHidden(
      inRange(lag, limit, 'largest lag', blockText),
      lag,
      limit,
      hiddenLagIn(observations, spans),
    )
    return [doubted(answer, dependsOnMore(lag, limit) ? [...silences, ...staleAnswersIn(observations, spans)] : [])]
  },
  blockRate: (limit, { phase: { blockRate, ms }, observations: { record }, lasting }) => {
    const blocks = hasRotation(record.testnet) ? undefined : ms / record.testnet.blockIntervalMs
    return [
      doubted(
        inRange(blockRate, limit, 'block rate', percentText, blocks),
        dependsOnMore(blockRate, limit) ? lasting : [],
      ),
    ]
  },
  producers: checkProducers,
  longestPauseMs: (limit, { phase, observations, spans }) => {
    const answer = inRange(phase.longestPauseMs, limit, 'longest pause', span)
    const isBlind = observations.expected.every(node =>
      spans.some(({ from, to }) => observations.hasGap(node, from, to)),
    )
    // Unseen blocks would make the pause shorter.
    const { atLeast = 0, atMost = Number.POSITIVE_INFINITY } = limit
    const dependsOnLess = answer.holds ? atLeast > 0 : (phase.longestPauseMs ?? 0) > atMost
    return [isBlind && dependsOnLess ? { holds: null, text: `${answer.text}, but events are missing` } : answer]
  },
  finalityLag: (limit, { phase: { finalityLag, finalityLagUnit = 'block' }, silences }) => [
    doubted(
      inRange(finalityLag, limit, 'finality lag', lag => plural(lag, finalityLagUnit)),
      dependsOnMore(finalityLag, limit) ? silences : [],
    ),
  ],
  missedSlots: (limit, { phase, observations, spans }) => {
    const { holds, text } = inRange(phase.missedSlots, limit, 'missed slots', String)
    const who = whoMissed(emptySlotsIn(observations, spans) ?? [])
    return [{ holds, text: `${text}${who && ` (${who})`}` }]
  },
  transactionsPerSecond: (limit, { phase }) => [
    inRange(phase.transactionsPerSecond, limit, 'transactions a second', rate => String(Number(rate.toFixed(1)))),
  ],
  medianInclusionMs: (limit, { phase }) => [
    inRange(phase.inclusion?.medianMs ?? null, limit, 'median time to inclusion', span),
  ],
  p99InclusionMs: (limit, { phase }) => [inRange(phase.inclusion?.p99Ms ?? null, limit, 'p99 time to inclusion', span)],
  memoryBytes: usageCheck('memoryBytes'),
  cpuShare: usageCheck('cpuShare'),
  diskBytes: usageCheck('diskBytes'),
  nodes: (limits, judged) => limits.flatMap(limit => checkNodes(limit, judged)),
}

/** Returns one answer or more for each limit that is set. */
export function checkLimits(
  phase: PhaseFigures,
  limits: PhaseLimits,
  observations: Observations,
  spans: readonly TimeSpan[],
): LimitAnswer[] {
  const silences = spans.flatMap(span => silencesIn(observations, span))
  const judged = { phase, observations, spans, silences, lasting: silences.filter(({ isOpen }) => isOpen) }
  const check = <Name extends keyof Limits>(name: Name): LimitAnswer[] => {
    const limit = (limits as Partial<Limits>)[name]
    return limit === undefined ? [] : limitChecks[name](limit, judged)
  }
  return (Object.keys(limitChecks) as (keyof Limits)[]).flatMap(check)
}

/** `total`: for shares of so many blocks, which vary by chance. */
function inRange(
  value: number | null,
  { atLeast, atMost }: Bounds,
  what: string,
  text: (value: number) => string,
  total?: number,
): LimitAnswer {
  if (value === null) return { holds: null, text: `${what}: not measured` }
  const holds = value >= (atLeast ?? Number.NEGATIVE_INFINITY) && value <= (atMost ?? Number.POSITIVE_INFINITY)
  const says = `${what}: ${text(value)}, expected ${boundsText({ atLeast, atMost }, text)}`
  const isChance =
    total !== undefined &&
    (atLeast === undefined || value * total >= poissonFloor(atLeast * total, IMPOSSIBLE)) &&
    (atMost === undefined || value * total <= poissonCeiling(atMost * total, IMPOSSIBLE))
  return holds || !isChance
    ? { holds, text: says }
    : { holds: null, text: `${says}; in so short a time that may be chance` }
}

const boundsText = ({ atLeast, atMost }: Bounds, text: (value: number) => string): string =>
  [atLeast !== undefined && `at least ${text(atLeast)}`, atMost !== undefined && `at most ${text(atMost)}`]
    .filter(Boolean)
    .join(' and ')

/** The figure may be higher than the samples show, if nodes gave none. */
function doubted(answer: LimitAnswer, gaps: readonly Silence[]): LimitAnswer {
  const nodes = [...new Set(gaps.map(({ node }) => node))]
  return nodes.length > 0 ? { holds: null, text: `${answer.text}, but ${listed(nodes)} did not answer` } : answer
}

/** A lag below its lower limit does not fail if `hidden` more blocks would reach that. */
const unlessHidden = (answer: LimitAnswer, lag: number | null, { atLeast = 0 }: Bounds, hidden: number): LimitAnswer =>
  lag !== null && lag < atLeast && lag + hidden >= atLeast
    ? { holds: null, text: `${answer.text}; it may have been ${lag + hidden} between two answers` }
    : answer

/** Whether a higher value could give another answer. */
const dependsOnMore = (value: number | null, { atLeast = 0, atMost }: Bounds): boolean =>
  value !== null && (value < atLeast || (atMost !== undefined && value <= atMost))

/** An upper limit is decided by the node that uses the most, a lower limit by the one that uses the least. */
function usageCheck(figure: UsageFigure) {
  const { what, text } = nodeFigures[figure]
  return ({ atLeast, atMost }: Bounds, { phase }: JudgedPhase): LimitAnswer[] => {
    const users = usersOf(phase, figure)
    const check = (user: (typeof users)[number] | undefined, limit: Bounds): LimitAnswer =>
      inRange(user?.value ?? null, limit, user ? `${what} of ${user.node}` : what, text)
    return [
      ...(atLeast === undefined ? [] : [check(users.at(-1), { atLeast })]),
      ...(atMost === undefined ? [] : [check(users[0], { atMost })]),
    ]
  }
}

/** Returns the answer for each selected node that does not keep the limit, or one answer for all. */
function checkNodes(limit: NodeLimit, { phase, observations, spans, silences }: JudgedPhase): LimitAnswer[] {
  const { what, text, measure, isSampled } = nodeFigures[limit.figure]
  const values = measure(observations, spans, phase)
  // Shares of so many blocks vary by chance.
  const total = limit.figure === 'blockShare' ? blocksIn(phase) : undefined
  const selected = matchingNodes(observations.nodes, limit.select).map(({ name }) => name)
  if (selected.length === 0) return [{ holds: null, text: `${what}: the limit selects no node that is judged` }]
  // A selection cannot leave out the nodes that the seed chose for a kill.
  const running = selected.filter(node => !wasDown(observations, node, spans))
  const names = running.length > 0 ? running : selected
  const isLag = limit.figure === 'lag'
  const hidden = isLag ? hiddenLagIn(observations, spans) : 0
  const gaps = isLag ? [...silences, ...staleAnswersIn(observations, spans)] : silences
  const answers = names.map(node => {
    const value = values(node)
    const missing = isSampled && dependsOnMore(value, limit) ? gaps.filter(gap => gap.node === node) : []
    const answer = inRange(value, limit, `${what} of ${node}`, text, total)
    return doubted(unlessHidden(answer, value, limit, hidden), missing)
  })
  const others = answers.filter(({ holds }) => holds !== true)
  if (others.length > 0 || names.length === 1) return others.length > 0 ? others : answers
  const all = names.map(node => values(node)!)
  const range = [...new Set([Math.min(...all), Math.max(...all)].map(text))].join(' to ')
  return [{ holds: true, text: `${what} of ${listed(names)}: ${range}, expected ${boundsText(limit, text)}` }]
}

function checkProducers(
  { atLeast, share }: Limits['producers'],
  { phase, observations, spans }: JudgedPhase,
): LimitAnswer[] {
  const made = phase.producers?.map(({ blocks }) => blocks) ?? null
  const total = made?.reduce((a, b) => a + b, 0) ?? 0
  const unlucky = unluckyProducers(phase, observations).filter(node => !wasDown(observations, node, spans))
  const byChance = `${listed(unlucky)} may have produced none of ${plural(total, 'block')} by chance`
  const answers: LimitAnswer[] = []
  if (atLeast !== undefined) {
    const count = made?.filter(blocks => blocks > 0).length ?? null
    const answer = inRange(count, { atLeast }, 'producers', String)
    const isChance = count !== null && count < atLeast && count + unlucky.length >= atLeast
    answers.push(isChance ? { holds: null, text: `${answer.text}; ${byChance}` } : answer)
  }
  const shares = made && total > 0 ? made.map(blocks => blocks / total) : null
  const { atLeast: least, atMost: most } = share ?? {}
  if (least !== undefined) {
    const isExcused = ({ node, blocks }: { node: string; blocks: number }) =>
      blocks / total >= least || unlucky.includes(node)
    const smallest = inRange(
      shares && Math.min(...shares),
      { atLeast: least },
      'smallest share of a producer',
      percentText,
      total,
    )
    answers.push(
      unlucky.length > 0 && (phase.producers ?? []).every(isExcused) ? { holds: null, text: byChance } : smallest,
    )
  }
  if (most !== undefined)
    answers.push(
      inRange(shares && Math.max(...shares), { atMost: most }, 'largest share of a producer', percentText, total),
    )
  return answers
}

/** Validators without a block in the phase, of which healthy ones can have none in more than one of a billion runs. */
function unluckyProducers({ producers }: PhaseFigures, { nodes, record }: Observations): string[] {
  const weightOf = (name: string): number => nodes.find(node => node.name === name)?.weight ?? 0
  const all = producers ?? []
  const weight = all.reduce((sum, { node }) => sum + weightOf(node), 0)
  const total = all.reduce((sum, { blocks }) => sum + blocks, 0)
  const mayHaveNone = (turns: number): boolean =>
    hasRotation(record.testnet) ? turns < MISSED_TURNS : Math.exp(-turns) > IMPOSSIBLE
  return all.flatMap(({ node, blocks }) =>
    blocks === 0 && mayHaveNone((total * weightOf(node)) / weight) ? [node] : [],
  )
}

/** False for a time that is too short to tell. */
export function holdsThroughout(
  { connectivity }: Observations,
  { from, to }: TimeSpan,
  holds: (network: Reachability) => boolean,
): boolean {
  const stretches = connectivity.between({ from: from + EDGE_MS, to: to - EDGE_MS })
  return stretches.length > 0 && stretches.every(({ network }) => holds(network))
}

export const wasDown = (observations: Observations, node: string, spans: readonly TimeSpan[]): boolean =>
  spans.every(span => holdsThroughout(observations, span, network => !network.sides().flat().includes(node)))
