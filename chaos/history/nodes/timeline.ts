// The timeline of each node: its processes, what faults did to them, what it reported, and when it was silent. This is
// the only place that decides whether a node was down, and whether that was allowed.

import { isCrash, shutdownOf } from '../../../api/observing/node-exit.ts'
import { required } from '../../../foundation/required.ts'
import type { FaultWindow, NodeExit, StatusDigest } from '../../journal/record.ts'
import { chainOf, type NodeChain } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import type { FaultTraits } from '../../model/traits.ts'
import { CLOCK_MS, ENDING_MS, POLL_MS, SPELL_MS } from '../constants.ts'
import { groupByKey } from '../groups.ts'
import type { RunHistory } from '../history.ts'
import { oncePerHistory } from '../once.ts'
import { isWithin, partsOutside } from '../spans.ts'
import { takenSpans } from './interruptions.ts'
import { nodesNeeding } from './services.ts'
import type { ProcessStop } from './stops.ts'

/** A sample in which a node gave its status, with the chain that it had then. */
export interface NodeAnswer {
  readonly at: number
  /** The index of the answer's round in `RunHistory.rounds`. */
  readonly round: number
  readonly chain: NodeChain
  readonly status: StatusDigest
}

/** A process that has answered. */
interface SeenProcess {
  readonly pid: number
  readonly startedAt: number
  /**
   * Why this process has started. With `fault`, a fault or the platform ended the previous process. With `allowed`, a
   * fault allowed that process to end. With `none`, that process crashed.
   */
  readonly cause: 'first' | 'fault' | 'allowed' | 'none'
  /** Whether a fault may have deleted or damaged the data of the process before it. */
  readonly mayHaveLostData: boolean
  /** How many of the newest blocks of the previous process a fault allowed this one to lack. */
  readonly mayLackBlocks: number
  /** Its answers in order. After a restart, the first one shows the blocks that the client started with. */
  readonly answers: readonly NodeAnswer[]
}

/**
 * A silence lasts from one answer of a running process until its next answer, or until something stopped the process.
 */
export interface Silence extends TimeSpan {
  /** The silence lasts until the last round. */
  readonly isOpen: boolean
}

/** What happened to one node. In the comments below, "it" is the node. */
export interface NodeTimeline {
  readonly name: string
  readonly answers: readonly NodeAnswer[]
  readonly processes: readonly SeenProcess[]
  readonly stops: readonly ProcessStop[]
  /** When a fault paused it, held one of its threads, or slowed its CPU or its disk. */
  readonly slowed: readonly TimeSpan[]
  /**
   * When a failpoint held one of its threads, with the id and the place of that failpoint. `noticedFrom` is one poll
   * after the hold began. A healthy client often pauses for that long, so only a longer hold can explain a failure.
   */
  readonly heldThreads: readonly (TimeSpan & {
    readonly id: string
    readonly where: string
    readonly noticedFrom: number
  })[]
  /**
   * When it may end or give up by itself: while its disk fails, after damage to its files, without a service that it
   * needs, and while it has halted for an upgrade.
   */
  readonly mayEnd: readonly TimeSpan[]
  /** When a fault cut one of its processes off from the others. Those may then give up and be started again. */
  readonly incomplete: readonly TimeSpan[]
  /** The times among `incomplete` in which one of its processes did end, while its sidecar kept running. */
  readonly partlyEnded: readonly TimeSpan[]
  /** The exits that nobody asked for and nothing allows, and the shutdowns that failed. */
  readonly crashes: readonly NodeExit[]
  /** When a fault first damaged its files; Infinity when none did. */
  readonly damagedAt: number
  /**
   * When a new process may lack writes that a crash alone would have kept. A failed write or damage may show at any
   * later start.
   */
  readonly lossOfWrites: readonly TimeSpan[]
  readonly silences: readonly Silence[]
  /** When its events may be missing although its process ran. */
  readonly eventGaps: readonly TimeSpan[]
}

/** Returns the timelines of all nodes by name. A node that joins later has no answers until it follows the chain. */
export const timelinesOf = oncePerHistory((history): ReadonlyMap<string, NodeTimeline> => {
  const answers = history.rounds.flatMap(({ views, digests }, round) =>
    views.map(chain => ({
      at: chain.seenAt,
      round,
      chain,
      status: required(digests.get(chain.name), 'the status of node', chain.name),
    })),
  )
  const byNode = Map.groupBy(answers, ({ chain }) => chain.name)
  return new Map(history.names.map(name => [name, timeline(history, name, byNode.get(name) ?? [])]))
})

/** Returns the timeline of a node in `history.names`, and throws for any other name. */
export const timelineOf = (history: RunHistory, node: string): NodeTimeline =>
  required(timelinesOf(history).get(node), 'the timeline of node', node)

type TraitTest = (traits: FaultTraits) => unknown
const losing = (what: FaultTraits['loses']) => (traits: FaultTraits) => traits.loses === what
const endsOneProcess: TraitTest = ({ oneProcess }) => oneProcess?.does === 'kill' || oneProcess?.does === 'restart'

/** Builds the timeline of one node from its answers, its exits and the faults that targeted it. */
function timeline(history: RunHistory, name: string, answers: NodeAnswer[]): NodeTimeline {
  const { record, compiled, halts } = history
  const ofNode = <T extends { readonly node: string }>(all: readonly T[]): T[] =>
    all.filter(({ node }) => node === name)
  const windows = (has: TraitTest): FaultWindow[] =>
    record.windows.filter(({ fault, targets }) => has(compiled.get(fault)?.traits ?? {}) && targets.includes(name))
  const spans = (has: TraitTest, moreMs = 0): TimeSpan[] =>
    windows(has).map(({ plannedStart, endedAt }) => ({ from: plannedStart, to: (endedAt ?? Infinity) + moreMs }))
  const hits = (has: TraitTest): number[] => windows(has).flatMap(({ hits = [] }) => ofNode(hits).map(({ at }) => at))
  const stops = ofNode(history.stops).sort((a, b) => a.from - b.from)
  // A node with damaged files may exit until it is wiped. Without a wipe, that lasts until a new process has answered.
  const damages = hits(losing('integrity')).map(from => {
    const wipedAt = hits(losing('chain')).find(at => at > from)
    return { from, to: wipedAt ?? answers.find(({ status }) => status.startedAt > from)?.at ?? Infinity }
  })
  // The times in which a fault hit a service that the node needs. The service may need time to start, and only the
  // node's next answer shows that it has.
  const unserved = record.windows.flatMap(({ fault, targets, plannedStart: from, injectedAt, endedAt }) => {
    if (!nodesNeeding(record.testnet, targets)?.includes(name)) return []
    const { outage } = required(compiled.get(fault), 'fault', fault)
    const backAt = endedAt ?? (outage === 'brief' ? injectedAt : null) ?? Infinity
    return { outage, from, to: answers.find(({ at }) => at > backAt + ENDING_MS)?.at ?? Infinity }
  })
  const outages = unserved.filter(({ outage }) => outage)
  // Each span gets 1 ms more, because it does not include its end. A halted release may exit in the very moment in
  // which it is swapped.
  const mayEnd = [...spans(losing('failed-writes'), ENDING_MS), ...damages, ...outages, ...ofNode(halts)].map(it => ({
    ...it,
    to: it.to + 1,
  }))
  const exits = ofNode(record.exits ?? []).sort((a, b) => a.at - b.at)
  const { allowed = [], crashes = [] } = Object.groupBy(exits.filter(isCrash), ({ at }) =>
    isWithin([...mayEnd, ...takenSpans(ofNode(history.interruptions))], at) ? 'allowed' : 'crashes',
  )
  const processes = processesOf(answers, stops, allowed, mayEnd)
  // A node gives no answers from the beginning of its shutdown.
  const away = [...stops, ...exits.map(shutdownOf)]
  // A new process starts a new stream of events. A gap that ends around such a start is expected, and is left out of
  // `eventGaps`. So is a gap from before the node joined.
  const reconnects = [...away, ...mayEnd].map(({ from, to }) => ({
    from,
    to: (answers.find(({ at }) => at > to + POLL_MS)?.at ?? Infinity) + SPELL_MS,
  }))
  // A *consequence* is a process that ended by itself, because a fault kept it from another process of its node.
  const consequences = exits.flatMap(({ at, isConsequence }) =>
    isConsequence ? { from: at - ENDING_MS, to: at + 1 } : [],
  )
  const joinedAt = history.newcomers.has(name) ? (answers[0]?.at ?? Infinity) + SPELL_MS : Number.NEGATIVE_INFINITY
  const heldThreads = heldThreadsOf(history, name, [
    ...stops.filter(({ how }) => how !== 'pause').map(({ from }) => from),
    ...exits.map(({ at }) => at),
  ])
  return {
    name,
    answers,
    processes,
    stops,
    slowed: [
      ...stops.filter(({ how }) => how === 'pause'),
      ...spans(({ impairs }) => impairs === 'work'),
      ...heldThreads,
    ],
    heldThreads,
    mayEnd,
    incomplete: [...spans(({ oneProcess }) => oneProcess, ENDING_MS), ...unserved, ...consequences],
    partlyEnded: [...spans(endsOneProcess, ENDING_MS), ...consequences],
    crashes,
    damagedAt: Math.min(...hits(losing('integrity'))),
    lossOfWrites: [
      ...spans(losing('unsynced-writes'), ENDING_MS),
      ...[...spans(losing('failed-writes')), ...damages].map(({ from }) => ({ from, to: Infinity })),
    ],
    silences: silencesOf(history, answers, away),
    eventGaps: ofNode(record.gaps).filter(({ to }) => to > joinedAt && !isWithin(reconnects, to)),
  }
}

/**
 * Returns when failpoints held threads of the node. A hold is over when the node reports its release, when the process
 * ends, or at its time limit. `ends` are the times at which processes ended.
 */
function heldThreadsOf({ events }: RunHistory, name: string, ends: readonly number[]): NodeTimeline['heldThreads'] {
  return events('failpoint').flatMap(({ node, event: { id, where, at: from, threadUntil } }) => {
    if (node !== name || threadUntil === undefined) return []
    const releases = events('released').flatMap(it => (it.node === name && it.event.id === id ? it.event.at : []))
    return {
      id,
      where,
      from,
      noticedFrom: from + POLL_MS,
      to: Math.min(threadUntil, ...[...releases, ...ends].filter(at => at >= from)),
    }
  })
}

/** Tells whether a fault may have taken writes from a node between `from` and its first start after `to`. */
export function mayHaveLostWrites({ answers, lossOfWrites }: NodeTimeline, { from, to }: TimeSpan): boolean {
  const backAt = answers.find(({ status }) => status.startedAt > to)?.at ?? Infinity
  return lossOfWrites.some(loss => loss.from <= backAt && loss.to >= from)
}

/**
 * Groups the answers by process, and finds out why each process has started. An *end* is a kill, a restart or an
 * allowed exit. Each end starts one process, which no sample may have seen. So a process belongs to the end that is
 * nearest to its start, and later processes belong to later ends.
 */
function processesOf(
  answers: readonly NodeAnswer[],
  stops: readonly ProcessStop[],
  allowed: readonly NodeExit[],
  mayEnd: readonly TimeSpan[],
): SeenProcess[] {
  let ends = [
    ...stops.filter(({ how }) => how !== 'pause'),
    ...allowed.map(({ at }) => ({ from: at, to: at, pid: null })),
  ].sort((a, b) => a.from - b.from)
  const groups = [...Map.groupBy(answers, ({ status }) => status.startedAt).values()].flatMap(same => [
    ...groupByKey(same, ({ status }) => status.pid).values(),
  ])
  return groups.map((ofProcess, index) => {
    const [first] = ofProcess
    const previous = groups[index - 1]?.at(-1)
    const { pid, startedAt, startedWith } = first.status
    if (!previous)
      return { pid, startedAt, cause: 'first', mayHaveLostData: false, mayLackBlocks: 0, answers: ofProcess }
    // Returns how long after an end the process started.
    const delayAfter = ({ to }: TimeSpan): number => Math.max(0, startedAt - to)
    // A busy supervisor may report an end only after the next process has started. Such a late end is still recognized,
    // because it names the pid of the previous process. A new container uses the same pids again, so only the first end
    // with that pid counts, and only until another process has that pid.
    const reuse = groups.slice(index).find(([answer]) => answer.status.pid === previous.status.pid)
    const reusedAt = reuse?.[0].status.startedAt ?? Infinity
    const named = ends.find(end => end.pid === previous.status.pid && end.from < reusedAt)
    // The candidates are the ends before this process started, and `named`. An end with this process's own pid is
    // probably its own end, so it is taken last. It is right only if all processes have one pid, as in pods.
    const [end] = ends
      .filter(end => end.from <= Math.min(startedAt + 2 * CLOCK_MS, first.at) || end === named)
      .sort((a, b) => Number(a.pid === pid) - Number(b.pid === pid) || delayAfter(a) - delayAfter(b))
    if (end) ends = ends.slice(ends.indexOf(end) + 1)
    const isAllowed = end !== undefined || isWithin(mayEnd, startedAt)
    const causeWithoutFault = isAllowed ? 'allowed' : 'none'
    const cause = end && 'how' in end ? 'fault' : causeWithoutFault
    const between = stops.filter(
      stop => stop === end || (stop.from >= previous.at - POLL_MS && stop.from <= first.at + POLL_MS),
    )
    const mayHaveLostData = between.some(({ data }) => data === 'lost')
    const mayLackBlocks = between.reduce((sum, { losesBlocks = 0 }) => sum + losesBlocks, 0)
    // By its first answer, a new process may have synced blocks. `startedWith` is put before it as a further answer.
    const chain = startedWith && chainOf(first.chain.name, [startedWith.head])
    const start = chain ? [{ ...first, chain, status: { ...first.status, ...startedWith } }] : []
    return { pid, startedAt, cause, mayHaveLostData, mayLackBlocks, answers: [...start, ...ofProcess] }
  })
}

/**
 * Returns the node's silences. A time between two answers counts only if the node was polled in it. Either a round
 * lacks its answer, or its sidecar has repeated an old answer. Such a repetition is dated by its age, so it has nearly
 * the same time as the answer before it.
 */
function silencesOf({ rounds, lastRoundAt }: RunHistory, answers: readonly NodeAnswer[], away: readonly TimeSpan[]) {
  return answers.flatMap(({ at: from, round, status }, index): Silence[] => {
    const previous = answers[index - 1]
    const next = answers[index + 1]
    const until = next?.at ?? lastRoundAt
    const wasAsked = (next?.round ?? rounds.length) > round + 1 || (previous && from - previous.at < CLOCK_MS)
    if (until - from <= SPELL_MS || !wasAsked) return []
    const restartedAt = next && next.status.startedAt !== status.startedAt ? next.status.startedAt : until
    // The silence ends at the next stop. A stop that was over up to `ENDING_MS` before this answer counts too, because
    // a process may still answer after it was reported as ended, as in a pod that is being deleted.
    const stops = away.filter(({ to }) => to > Math.max(status.startedAt + POLL_MS, from - ENDING_MS))
    const to = Math.min(until, restartedAt, ...stops.map(stop => stop.from))
    return to - from > SPELL_MS ? [{ from, to, isOpen: to === lastRoundAt && !next }] : []
  })
}

/** Returns whether events of the node may be missing in the span, although its process ran. */
export const hasEventGap = (history: RunHistory, node: string, time: TimeSpan): boolean =>
  timelineOf(history, node).eventGaps.some(({ from, to }) => from <= time.to && time.from <= to)

/**
 * Returns when a fault ended a process of the node, or allowed it to end. The process may keep running until the next
 * one has started.
 */
export function processEnds({ stops, mayEnd, partlyEnded, processes }: NodeTimeline): TimeSpan[] {
  const starts = processes.flatMap(({ cause, startedAt: at }) => (cause === 'fault' ? { from: at, to: at } : []))
  return [...stops.filter(({ how }) => how !== 'pause'), ...mayEnd, ...partlyEnded, ...starts]
}

/** Returns whether a fault kept the node from running in all of these spans, apart from their edges. */
export function wasDown(history: RunHistory, node: string, spans: readonly TimeSpan[]): boolean {
  const { stops, answers } = timelineOf(history, node)
  const waited = history.newcomers.has(node) ? [{ from: Number.NEGATIVE_INFINITY, to: answers[0]?.at ?? Infinity }] : []
  return spans.every(({ from, to }) => {
    const inner = { from: from + CLOCK_MS, to: to - CLOCK_MS }
    return inner.from < inner.to && partsOutside([...stops, ...waited], inner).length === 0
  })
}

/** Returns the crashes of all nodes, the earliest first. */
export const crashesIn = (history: RunHistory): NodeExit[] =>
  [...timelinesOf(history).values()].flatMap(({ crashes }) => crashes).sort((a, b) => a.at - b.at)

/** Returns the starts of clients during the run. */
export const clientStarts = ({ events, began }: RunHistory) => events('start').filter(({ event }) => event.at >= began)
