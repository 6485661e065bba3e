// Compares a figure of a phase with a limit of the experiment. A figure without an entry in `checks` does not compile.

import { hasRotation } from '../../api/promises.ts'
import type { PhaseFigures } from '../../api/verdict.ts'
import { plural } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import type { Reachability, TimeSpan } from '../connectivity.ts'
import { type Figure, figures, type Limit } from '../experiment/limits.ts'
import { matchingNodes } from '../select.ts'
import { hiddenLagIn, lagIn, staleAnswersIn } from './lag.ts'
import type { Observations } from './observations.ts'
import { emptySlotsIn, finalityLagIn, type UsageFigure, usersOf } from './phase-figures.ts'
import { poissonCeiling, poissonFloor } from './poisson.ts'
import { MISSED_TURNS } from './producers.ts'
import { deepestReorgs } from './reorg-depth.ts'
import { type Silence, silencesIn } from './silences.ts'
import { whoMissed } from './slots.ts'
import { IMPOSSIBLE } from './wording.ts'

/** So close to the start or end of a fault it is not known whether its targets ran. */
const EDGE_MS = 500

export interface LimitAnswer {
  /** null when the record does not show it. */
  readonly holds: boolean | null
  readonly text: string
  /** The measured figure, where it is a number, and how the text writes it. */
  readonly value?: number
  readonly format?: (value: number) => string
}

export interface JudgedPhase {
  readonly phase: PhaseFigures
  readonly observations: Observations
  readonly spans: readonly TimeSpan[]
}

/** Judges the figure of one node, or without `node` that of the whole phase. */
type Check = (limit: Limit, judged: JudgedPhase, node?: string) => LimitAnswer

const checks: Readonly<Record<Figure, Check>> = {
  finality: ({ is }, judged) => {
    const { finalized } = judged.phase
    if (finalized === null) return { holds: null, text: `finality was not measured, expected "${is}"` }
    const text = `${finalized > 0 ? `${plural(finalized, 'height')} finalized` : 'nothing finalized'}, expected "${is}"`
    return doubted({ holds: finalized > 0 === (is === 'advances'), text }, finalized === 0 ? lasting(judged) : [])
  },
  lag: (limit, judged, node) => {
    const { phase, observations, spans } = judged
    const lag = node ? lagIn(observations, spans, [node]) : phase.lag
    const answer = unlessHidden(compare(lag, limit, { node }), limit, hiddenLagIn(observations, spans))
    return sampled(answer, limit, [...silences(judged), ...staleAnswersIn(observations, spans)], node)
  },
  finalityLag: (limit, judged, node) => {
    const { phase, observations, spans } = judged
    const lag = node && phase.finalityLag !== null ? finalityLagIn(observations, spans, node) : phase.finalityLag
    const format = (value: number): string => plural(value, phase.finalityLagUnit ?? 'block')
    return sampled(compare(lag, limit, { node, format }), limit, silences(judged), node)
  },
  reorgDepth: (limit, judged, node) => {
    const deepest = judged.spans.flatMap(span => [...deepestReorgs(judged.observations, span)])
    const depth = Math.max(0, ...deepest.map(([name, blocks]) => (name === (node ?? name) ? blocks : 0)))
    return sampled(compare(depth, limit, { node }), limit, silences(judged), node)
  },
  blockRate: (limit, judged) => {
    const { testnet } = judged.observations.record
    const total = hasRotation(testnet) ? undefined : judged.phase.ms / testnet.blockIntervalMs
    return sampled(compare(judged.phase.blockRate, limit, { total }), limit, lasting(judged))
  },
  longestPause: (limit, { phase, observations, spans }) => {
    const answer = compare(phase.longestPauseMs, limit)
    const isUnobservable = observations.expected.every(node =>
      spans.some(({ from, to }) => observations.hasGap(node, from, to)),
    )
    // Unseen blocks would make the pause shorter.
    const { atLeast = 0, atMost = Number.POSITIVE_INFINITY } = limit
    const dependsOnLess = answer.holds ? atLeast > 0 : (phase.longestPauseMs ?? 0) > atMost
    return isUnobservable && dependsOnLess ? { holds: null, text: `${answer.text}, but events are missing` } : answer
  },
  missedSlots: (limit, { phase, observations, spans }) => {
    const { holds, text } = compare(phase.missedSlots, limit)
    const who = whoMissed(emptySlotsIn(observations, spans) ?? [])
    return { holds, text: `${text}${who && ` (${who})`}` }
  },
  producers: (limit, judged) => {
    const count = judged.phase.producers?.filter(({ blocks }) => blocks > 0).length ?? null
    const answer = compare(count, limit)
    const unlucky = unluckyProducers(judged)
    const isChance = answer.holds === false && count! + unlucky.length >= limit.atLeast!
    return isChance ? { holds: null, text: `${answer.text}; ${byChance(unlucky, judged.phase)}` } : answer
  },
  blockShare: (limit, { phase }, node) => {
    const total = blocksIn(phase)
    const blocks = phase.producers?.find(producer => producer.node === node)?.blocks ?? 0
    return compare(total > 0 ? blocks / total : null, limit, { node, total })
  },
  transactionRate: (limit, { phase }) => compare(phase.transactionsPerSecond, limit),
  medianInclusion: (limit, { phase }) => compare(phase.inclusion?.medianMs ?? null, limit),
  p99Inclusion: (limit, { phase }) => compare(phase.inclusion?.p99Ms ?? null, limit),
  memory: usageCheck('memory'),
  cpu: usageCheck('cpu'),
  disk: usageCheck('disk'),
}

/** Returns one answer, or one for each node that does not keep the limit. */
export function judgeLimit(limit: Limit, judged: JudgedPhase): LimitAnswer[] {
  const { observations, spans, phase } = judged
  if (limit.select) {
    const selected = matchingNodes(observations.nodes, limit.select).map(({ name }) => name)
    if (selected.length === 0)
      return [{ holds: null, text: `${figures[limit.figure].title}: the limit selects no node that is judged` }]
    // A selection cannot leave out the nodes that the seed chose for a kill.
    const running = selected.filter(node => !wasDown(observations, node, spans))
    return judgeEach(limit, judged, running.length > 0 ? running : selected)
  }
  if (limit.figure !== 'blockShare' || !phase.producers?.length) return [checks[limit.figure](limit, judged)]
  const unlucky = (limit.atLeast ?? 0) > 0 ? unluckyProducers(judged) : []
  const others = phase.producers.map(({ node }) => node).filter(node => !unlucky.includes(node))
  const doubts = unlucky.length > 0 ? [{ holds: null, text: byChance(unlucky, phase) }] : []
  return [...doubts, ...judgeEach(limit, judged, others)]
}

function judgeEach(limit: Limit, judged: JudgedPhase, nodes: readonly string[]): LimitAnswer[] {
  const answers = nodes.map(node => checks[limit.figure](limit, judged, node))
  const others = answers.filter(({ holds }) => holds !== true)
  if (others.length > 0) return others
  if (nodes.length <= 1) return answers
  const values = answers.map(({ value }) => value!)
  const { format = figures[limit.figure].unit.format } = answers[0]!
  const range = [...new Set([Math.min(...values), Math.max(...values)].map(format))].join(' to ')
  return [{ holds: true, text: describe(limit, listed(nodes), range, format) }]
}

interface Comparing {
  readonly node?: string | undefined
  readonly format?: (value: number) => string
  /** The number of blocks of which the figure is a share, if it varies by chance. */
  readonly total?: number | undefined
}

function compare(value: number | null, limit: Limit, how: Comparing = {}): LimitAnswer {
  const { node, total, format = figures[limit.figure].unit.format } = how
  if (value === null) return { holds: null, text: `${subject(limit, node)}: not measured` }
  const { atLeast, atMost } = limit
  const holds = value >= (atLeast ?? Number.NEGATIVE_INFINITY) && value <= (atMost ?? Number.POSITIVE_INFINITY)
  const text = describe(limit, node, format(value), format)
  const isChance =
    total !== undefined &&
    (atLeast === undefined || value * total >= poissonFloor(atLeast * total, IMPOSSIBLE)) &&
    (atMost === undefined || value * total <= poissonCeiling(atMost * total, IMPOSSIBLE))
  return holds || !isChance
    ? { holds, text, value, format }
    : { holds: null, text: `${text}; in so short a time that may be chance`, value }
}

const subject = ({ figure }: Limit, nodes?: string): string => `${figures[figure].title}${nodes ? ` of ${nodes}` : ''}`

function describe(limit: Limit, nodes: string | undefined, value: string, format: (value: number) => string): string {
  const { atLeast, atMost } = limit
  const bounds = [
    atLeast !== undefined && `at least ${format(atLeast)}`,
    atMost !== undefined && `at most ${format(atMost)}`,
  ]
  return `${subject(limit, nodes)}: ${value}, expected ${bounds.filter(Boolean).join(' and ')}`
}

const silences = ({ observations, spans }: JudgedPhase): Silence[] =>
  spans.flatMap(span => silencesIn(observations, span))

/** Returns the silences that reach the end of the phase. Heights only grow, so a later sample makes up for the others. */
const lasting = (judged: JudgedPhase): Silence[] => silences(judged).filter(({ isOpen }) => isOpen)

/** Leaves the answer open if nodes gave no samples. */
function doubted(answer: LimitAnswer, gaps: readonly Silence[]): LimitAnswer {
  const nodes = [...new Set(gaps.map(({ node }) => node))]
  return nodes.length > 0 ? { holds: null, text: `${answer.text}, but ${listed(nodes)} did not answer` } : answer
}

/** A figure may be higher than the samples show. Leaves the answer open if samples are missing and a higher value could change it. */
function sampled(answer: LimitAnswer, { atLeast = 0, atMost }: Limit, gaps: readonly Silence[], node?: string) {
  const { value } = answer
  const dependsOnMore = value !== undefined && (value < atLeast || (atMost !== undefined && value <= atMost))
  return doubted(answer, dependsOnMore ? gaps.filter(gap => gap.node === (node ?? gap.node)) : [])
}

/** A lag below its lower limit does not fail if `hidden` more blocks would reach that. */
function unlessHidden(answer: LimitAnswer, { atLeast = 0 }: Limit, hidden: number): LimitAnswer {
  const { value, text } = answer
  return value !== undefined && value < atLeast && value + hidden >= atLeast
    ? { holds: null, text: `${text}; it may have been ${value + hidden} between two answers`, value }
    : answer
}

/** Without a node, the one that uses the most decides. */
function usageCheck(figure: UsageFigure): Check {
  return (limit, { phase }, node) => {
    const user = usersOf(phase, figure).find(user => user.node === (node ?? user.node))
    return compare(user?.value ?? null, limit, { node: node ?? user?.node })
  }
}

const blocksIn = ({ producers }: PhaseFigures): number => (producers ?? []).reduce((sum, { blocks }) => sum + blocks, 0)

const byChance = (unlucky: readonly string[], phase: PhaseFigures): string =>
  `${listed(unlucky)} may have produced none of ${plural(blocksIn(phase), 'block')} by chance`

/** Returns the running validators that have no block in the phase, if that happens to healthy ones in more than one of a billion runs. */
function unluckyProducers({ phase, observations, spans }: JudgedPhase): string[] {
  const { nodes, record } = observations
  const weightOf = (name: string): number => nodes.find(node => node.name === name)?.weight ?? 0
  const all = phase.producers ?? []
  const weight = all.reduce((sum, { node }) => sum + weightOf(node), 0)
  const mayHaveNone = (turns: number): boolean =>
    hasRotation(record.testnet) ? turns < MISSED_TURNS : Math.exp(-turns) > IMPOSSIBLE
  return all.flatMap(({ node, blocks }) =>
    blocks === 0 && mayHaveNone((blocksIn(phase) * weightOf(node)) / weight) && !wasDown(observations, node, spans)
      ? [node]
      : [],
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
