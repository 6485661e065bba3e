// Describes the events that a fault can wait for with `when`, with one entry for each event. It also says why a fault
// can never begin, and words a trigger for the user. Pure.

import { failpointText } from '../../api/experiment/failpoints.ts'
import type { ConsensusRound, NodeEvent } from '../../api/observing/observation.ts'
import { hasSignatureOf } from '../../api/observing/signers.ts'
import { didYouMean } from '../../api/parsing/explain.ts'
import { plural, span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { hasBoundaries } from './calendar/calendar.ts'
import { type CompiledFault, rowId } from './network/link-rules.ts'
import { matchingNodes } from './select.ts'
import { timeInStage } from './stages.ts'
import type { RunNode, TestnetFacts } from './testnet-facts.ts'
import { stopsNodes } from './traits.ts'
import { type ExperimentFault, isFailpoint, type Trigger, type TriggerEvent } from './values.ts'

/** What a sample shows of a node. `stillMs` is the time for which its head has not changed during the wait. */
export interface SampledState {
  readonly stillMs: number
  readonly consensus: ConsensusRound | undefined
}

/** A block is overdue after this many block intervals. */
const STALLED_INTERVALS = 2

interface EventType {
  /** What the node did, as words that follow its name in a message. */
  readonly did: string
  /**
   * True for events that a healthy network has all the time. A fault ignores an old report of such an event, because a
   * new one will follow.
   */
  readonly recurs: boolean
  /**
   * Returns the height in a node's report if the report shows this event. `finalized` is the highest final height when
   * the wait began. This function is absent for an event that only the samples show.
   */
  readonly heightIn?: (report: NodeEvent, node: RunNode, finalized: number) => number | undefined
  /**
   * Returns whether a node in this state has the event. Present for an event that is a state, which no node reports
   * by itself.
   */
  readonly isIn?: (state: SampledState, testnet: Pick<TestnetFacts, 'blockIntervalMs'>) => boolean
  /** Returns why these nodes of this chain never have the event, or undefined if they can have it. */
  readonly whyNever?: (testnet: TestnetFacts, nodes: readonly RunNode[]) => string | undefined
}

/** Returns whether the node fetched the block while it was catching up. */
export const isSynced = ({ from }: { readonly from: string }): boolean => from.startsWith('sync:')

/** The entry of the three failpoint events. A failpoint is a place at which a node is held until a fault strikes. */
const failpoint: EventType = {
  did: 'reached the failpoint',
  recurs: false,
  heightIn: report => (report.kind === 'failpoint' ? report.height : undefined),
}

export const eventTypes: Readonly<Record<TriggerEvent, EventType>> = {
  syncing: {
    did: 'began to sync',
    recurs: false,
    // A built-in node reports the start of its sync. For other clients, the first synced block shows it.
    heightIn: report =>
      (report.kind === 'sync' && report.state === 'started') || (report.kind === 'block' && isSynced(report))
        ? report.height
        : undefined,
  },
  restarted: { did: 'restarted', recurs: false },
  signed: {
    did: 'signed',
    recurs: true,
    heightIn: (report, node) => {
      const { validator } = node
      if (report.kind === 'voted') return report.height
      if (report.kind !== 'block' || isSynced(report) || validator === undefined) return undefined
      // A node has signed a block that it made. `self` shows that also for a client whose blocks name no producer.
      const hasMade = report.from === 'self' || report.producer === validator
      // A block's event lists who has not signed. A node outside the set is never listed, so it needs a weight too.
      return hasMade || (node.weight > 0 && hasSignatureOf(report, node)) ? report.height : undefined
    },
    whyNever: (_, nodes) =>
      nodes.some(({ validator }) => validator !== undefined) ? undefined : 'none of these nodes is a validator',
  },
  reorged: {
    did: 'had a reorg',
    recurs: false,
    heightIn: report => (report.kind === 'reorg' ? report.to.height : undefined),
    whyNever: ({ finality }) =>
      finality === 'instant' ? 'every block of this chain is final at once, so it has no reorgs' : undefined,
  },
  finalized: {
    did: 'finalized a block',
    recurs: true,
    heightIn: (report, _, finalized) =>
      report.kind === 'finalized' && report.height > finalized ? report.height : undefined,
    whyNever: ({ finality }) => (finality === 'none' ? 'blocks of this chain are never final' : undefined),
  },
  stalled: {
    did: 'stalled',
    recurs: false,
    isIn: ({ stillMs }, { blockIntervalMs }) => stillMs >= STALLED_INTERVALS * blockIntervalMs,
  },
  'later-round': {
    did: 'reported a later round',
    recurs: false,
    isIn: ({ consensus }) => (consensus?.round ?? 0) > 0,
  },
  'validators-changed': {
    did: 'saw the validator set change',
    recurs: false,
    heightIn: report =>
      report.kind === 'block' && report.changesValidators && !isSynced(report) ? report.height : undefined,
    whyNever: ({ validators, unreported }) => {
      if (validators === 'fixed') return 'the validators of this chain are fixed'
      return unreported?.includes('validators') ? 'the clients report no validator set' : undefined
    },
  },
  disk: failpoint,
  log: failpoint,
  function: failpoint,
}

/**
 * Returns the id under which nodes store the failpoint of a fault. It differs from the fault's own id, under which the
 * same nodes may store a link rule.
 */
export const failpointId = (experiment: string, fault: string): string => `${rowId(experiment, fault)}.when`

/**
 * Returns whether a failpoint keeps holding during `when.delay`, which is trivially so without a delay. With a delay,
 * only a failpoint at a function does: it holds one thread so that the other threads get ahead.
 */
export const holdsDuringDelay = (when: Trigger | undefined): boolean =>
  when !== undefined && isFailpoint(when) && (when.delayMs === 0 || when.event === 'function')

/**
 * Returns whether a node waits at its failpoint until the fault is injected. That is so for kills, pauses and network
 * faults with a duration. Other faults need a running node, so they begin shortly after the node is released.
 */
export const holdsNode = ({ fault: { when }, traits }: CompiledFault): boolean =>
  holdsDuringDelay(when) && (stopsNodes(traits) || (traits.link !== undefined && !traits.ends))

/** Returns the nodes at which the fault's event counts. */
export function watchedNodes<N extends RunNode>({ when, select }: ExperimentFault, nodes: readonly N[]): N[] {
  const named = matchingNodes(nodes, when?.nodes ?? {})
  return select.pick === 'event-node' ? matchingNodes(named, select) : named
}

const unknownProposers: Partial<Record<TestnetFacts['blocks'], string>> = {
  lottery:
    'a lottery or proof of work decides it, so it is known only with its block: pick `most-weight`, or hit the last one with `when: { event: signed }` and `pick: event-node`',
  unknown:
    'the chain does not say who produces its blocks: set `chain.promises.blocks`, and report `nextProposer` (docs/guides/own-client.md)',
}

/** Returns why the fault can never begin on this testnet, with the fix; undefined when it can. */
export function whyNeverBegins(fault: ExperimentFault, testnet: TestnetFacts): string | undefined {
  const { when, select } = fault
  if (when?.boundary !== undefined) {
    const why = whyNoBoundary(when.boundary, testnet)
    if (why) return why
  }
  if (when?.event) {
    const watched = watchedNodes(fault, testnet.nodes)
    if (watched.length === 0) return 'no node matches both `when.nodes` and `select`: remove some of their criteria'
    if (when.during === 'stop' && watched.length > 1)
      return '`during: stop` shuts down every node at which it waits, also one that the fault then misses: name one node in `when.nodes`'
    const why = eventTypes[when.event].whyNever?.(testnet, watched)
    if (why) return `the event \`${when.event}\` never comes, because ${why}: wait for something else`
  }
  if (select.pick === undefined || select.pick === 'event-node') return undefined
  if (!matchingNodes(testnet.nodes, select).some(({ validator }) => validator !== undefined))
    return `\`${select.pick}\` is a validator, and \`select\` matches none: change its criteria`
  const why = select.pick === 'next-proposer' && unknownProposers[testnet.blocks]
  return why ? `the next proposer cannot be picked: ${why}` : undefined
}

/** Returns why the calendar has no boundary of this name, with the fix; undefined when it has one. */
function whyNoBoundary(name: string, { calendar = [] }: TestnetFacts): string | undefined {
  const entry = calendar.find(each => each.name === name)
  if (entry)
    return hasBoundaries(entry)
      ? undefined
      : `\`${name}\` is a wait without a fixed boundary: name a period or a fork, or wait with \`when.after\` and \`when.delay\``
  const names = calendar.filter(hasBoundaries).map(each => each.name)
  return noEntryText(name, names, `declare it in \`spec.chain.calendar\`, such as \`${name}: { every: 50 }\``)
}

/**
 * Returns `200 ms after miner-0 restarted, once down has ended`, or the like; empty for a fault that begins at a time
 * of the first stage.
 */
export function triggerText(fault: ExperimentFault, nodes: readonly RunNode[]): string {
  const { when, stage } = fault
  if (when) return `${stage ? `in stage ${stage.number}, ` : ''}${whenText(fault, when, nodes)}`
  if (!stage) return ''
  const atMs = timeInStage(fault)
  return `${atMs > 0 ? `${span(atMs)} into` : 'at the start of'} stage ${stage.number}`
}

/** Describes a fault's `when` in words, such as `200 ms after miner-0 restarted`. */
function whenText(fault: ExperimentFault, when: Trigger, nodes: readonly RunNode[]): string {
  const { after, height, event, delayMs, halt } = when
  const first = delayMs > 0 ? `${span(delayMs)} after` : 'when'
  const ended = after && `${after.fault} has ended`
  const awaited = event
    ? `${watchedText(fault, nodes, 'any node', 'one of')} ${isFailpoint(when) ? `is held ${failpointText(when)}` : eventTypes[event].did}`
    : (boundaryWaitText(when) ?? (height && `height ${height} is reached`))
  const text = awaited ? `${first} ${awaited}${ended ? `, once ${ended}` : ''}` : ended && `${first} ${ended}`
  if (!halt) return text ?? ''
  const start = text ?? (delayMs > 0 && `after ${span(delayMs)}`)
  return start ? `${start}, and once its targets have halted` : 'when its targets have halted'
}

function boundaryWaitText({ boundary, blocks = 0 }: Trigger): string | undefined {
  if (boundary === undefined) return undefined
  const place = blocks === 0 ? 'at' : `${plural(Math.abs(blocks), 'block')} ${blocks < 0 ? 'before' : 'past'}`
  return `the chain is ${place} the next boundary of ${boundary}`
}

/**
 * Names the nodes at which the fault's event counts. It gives the name of a single node, the text `all` for the whole
 * testnet, or else the text `some` followed by a list.
 */
export function watchedText(fault: ExperimentFault, nodes: readonly RunNode[], all: string, some: string): string {
  const names = watchedNodes(fault, nodes).map(({ name }) => name)
  const [first] = names
  if (first !== undefined && names.length === 1) return first
  return names.length === nodes.length ? all : `${some} ${listed(names)}`
}

/**
 * Says that the calendar has no entry of this name. `suitable` lists the entries that could take its place, and `fix`
 * is the advice to give if the name does not look like a typo.
 */
export function noEntryText(name: string, suitable: readonly string[], fix: string): string {
  const only = suitable.length > 0 ? `, only ${listed(suitable.map(each => `\`${each}\``))}` : ''
  return `the calendar of the testnet has no \`${name}\`${only}: ${didYouMean(name, suitable) ?? fix}`
}
