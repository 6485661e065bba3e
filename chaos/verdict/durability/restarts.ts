// Finds the restarts in which a node kept its data, and decides what each shows about durability (ADR 11). An *answer*
// is a sample in which the node gave its status. `exec.stored` is the user's command that prints the height in a
// stopped node's data.

import { can } from '../../../api/abilities.ts'
import { type LostData, MAX_NAMED_FILES } from '../../../api/control/host-faults.ts'
import type { BlockRef, ClientStart } from '../../../api/observing/observation.ts'
import { isFinalByVotes } from '../../../api/testnet/promises.ts'
import { required } from '../../../foundation/required.ts'
import { serviceHistoryOf } from '../../faults/history-of.ts'
import { ancestorAt, headOfChain } from '../../history/chain/blocks.ts'
import { areOnOneChain, chainContains } from '../../history/chain/chains.ts'
import { CLOCK_MS, DEEP_BLOCKS, POLL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import type { ProcessStop } from '../../history/nodes/stops.ts'
import { mayHaveLostWrites, type NodeAnswer, type NodeTimeline, timelineOf } from '../../history/nodes/timeline.ts'
import { oncePerHistory } from '../../history/once.ts'
import { heightAt, highestFinalized } from '../../history/rounds.ts'
import { heightBelow } from '../../model/chain/convergence.ts'
import { servicesOf } from '../../model/select.ts'

/** A restart of one node on the data that it had before. */
export interface RestartOnData {
  readonly node: string
  /** `last` is the node's last answer before the restart, and `answers` are those of the next process. */
  readonly last: NodeAnswer
  readonly answers: readonly NodeAnswer[]
  readonly stops: readonly ProcessStop[]
  /** How the previous process ended. */
  readonly after: 'shutdown' | 'kill' | 'power loss'
  readonly start: ClientStart | undefined
  /** How many of its newest blocks a fault allowed the node to lose. */
  readonly mayLackBlocks: number
  /** The block at stake, which the node should come back with. It is undefined if the node had no such block. */
  readonly stake: BlockRef | undefined
}

/**
 * What a restart has shown about the block at stake.
 * - `kept`, `lost`: the node was seen with or without the block before a peer could send it.
 * - `together`, `gone`: all nodes were down, and one or none of them came back with the block.
 * - `uneven`: all nodes were down, but a peer that lost less may have sent the block.
 * - `hidden`: a peer may have sent the block.
 * - `unlinked`: the record does not connect the new chain to the block.
 * - `no-stake`: the node had no block at stake.
 */
export type RestartOutcome = 'kept' | 'lost' | 'together' | 'gone' | 'uneven' | 'hidden' | 'unlinked' | 'no-stake'

/** Returns whether the depth of a block takes the place of finality in what the chain promises. */
export const isSettledByDepth = oncePerHistory(
  ({ record: { testnet }, rounds }): boolean =>
    testnet.survivesCrash === 'blocks' && !isFinalByVotes(testnet.finality) && highestFinalized(rounds) === 0,
)

/** Returns the restarts in which no fault had deleted or damaged the node's data. */
export function findRestarts(history: RunHistory): RestartOnData[] {
  const starts = Map.groupBy(history.events('start'), ({ node }) => node)
  return history.names.flatMap(node => {
    const timeline = timelineOf(history, node)
    const { processes, damagedAt, stops: all } = timeline
    return processes.slice(1).flatMap(({ answers, startedAt, mayHaveLostData, mayLackBlocks }, before) => {
      const first = required(answers[0], 'the first answer of a process of', node)
      const last = required(processes[before]?.answers.at(-1), 'the last answer of a process of', node)
      if (mayHaveLostData || first.at > damagedAt) return []
      // A stop can have ended the previous process only if it came after that process had started. If the process lived
      // only for a moment, the stop before it would otherwise match too.
      const canEndIt = ({ how, from }: ProcessStop): boolean =>
        how !== 'pause' && from >= last.status.startedAt - 2 * CLOCK_MS
      const stops = all.filter(stop => canEndIt(stop) && stop.from <= first.at && stop.to >= last.at - POLL_MS)
      const after = nameEnd(stops, timeline, last)
      const until = processes[before + 2]?.startedAt ?? Infinity
      const start = starts.get(node)?.find(({ event: { at } }) => at >= startedAt && at < until)?.event
      return { node, last, answers, stops, after, start, mayLackBlocks, stake: findStake(history, last, mayLackBlocks) }
    })
  })
}

/** Returns the starts on intact data after which a node never answered again. Only `exec.stored` shows their loss. */
export const findSilentRestarts = (history: RunHistory): RestartOnData[] =>
  history.events('start').flatMap(({ node, event: start }) => {
    const timeline = start.stored && history.names.includes(node) ? timelineOf(history, node) : undefined
    const last = timeline?.answers.at(-1)
    if (!timeline || !last || start.launchedAt < last.at + POLL_MS || start.at > timeline.damagedAt) return []
    const stops = timeline.stops.filter(({ how, to }) => how !== 'pause' && to >= last.at - POLL_MS)
    if (stops.length === 0 || stops.some(({ data, losesBlocks }) => data === 'lost' || losesBlocks)) return []
    const after = nameEnd(stops, timeline, last)
    return { node, last, answers: [], stops, after, start, mayLackBlocks: 0, stake: findStake(history, last, 0) }
  })

/** Classifies how a process ended. A clean restart counts as a kill if a fault may have taken some of its writes. */
function nameEnd(stops: readonly ProcessStop[], timeline: NodeTimeline, { at }: NodeAnswer): RestartOnData['after'] {
  if (stops.some(({ data }) => data === 'synced')) return 'power loss'
  const isClean = stops.length > 0 && stops.every(({ how }) => how === 'restart')
  return isClean && !mayHaveLostWrites(timeline, { from: at, to: at }) ? 'shutdown' : 'kill'
}

/**
 * Returns the block at stake in an answer, which is its final block. Without one, it is the newest block that is too
 * deep for an ordinary fork, or the first block of a short chain.
 */
function findStake(history: RunHistory, { chain, status }: NodeAnswer, mayLack: number): BlockRef | undefined {
  const { finalized } = status
  // A node that syncs may know of a final block before it has it.
  const final = Math.min(finalized.height, chain.height)
  if (final === 0 && history.record.testnet.survivesCrash !== 'blocks') return undefined
  if (final > 0 && final === finalized.height && mayLack === 0) return finalized
  // The stake moves down by the `mayLack` blocks that a fault allows the node to lose.
  const height = heightBelow(chain, final || Math.max(1, heightBelow(chain, chain.height, DEEP_BLOCKS)), mayLack)
  const hash = height > 0 && height <= chain.height ? ancestorAt(history, headOfChain(chain), height) : undefined
  return hash === undefined ? undefined : { hash, height }
}

/** Returns what a restart has shown. `all` are the restarts of the whole run. */
export function judgeRestart(
  history: RunHistory,
  restart: RestartOnData,
  all: readonly RestartOnData[],
): RestartOutcome {
  const { stake, start } = restart
  if (!stake) return 'no-stake'
  const isStored = isInStoredData(history, restart)
  const isBack = startsWith(history, restart, stake)
  const isLost = isStored === false || isBack === false
  // An isolated node cannot have got the block from anybody else before its first answer. So that answer shows what it
  // had on its disk, as does `exec.stored`.
  const isIsolated =
    wasHeld(history, restart) &&
    servicesNeededBy(history, restart.node).every(service => sendsNoBlocks(history, service, all))
  if (!isLost && (isStored || isIsolated)) return isStored || isBack ? 'kept' : 'unlinked'
  // The node has lost the block, or may have got it from a peer. The restart can still show that the chain as a whole
  // keeps its blocks, if all nodes were down together. A stop is *shared* if it overlaps with the time from this node's
  // stop until its traffic was let through (`openedAt`), and if it is as severe. A peer that was shut down cleanly does
  // not share a kill, and one that was only killed does not share a power loss, unless it stays down.
  const openedAt = firstAnswerAfter(restart).status.startedAt + (start?.heldMs ?? 0)
  const isShared = ({ how, from, to, data }: ProcessStop): boolean =>
    how !== 'pause' &&
    from <= openedAt &&
    restart.stops.some(stop => stop.from <= to + POLL_MS) &&
    (restart.after === 'shutdown' || to === Infinity || (restart.after === 'kill' ? how === 'kill' : data !== 'kept'))
  const wereAllDown = history.full.every(node => timelineOf(history, node).stops.some(isShared))
  if (wereAllDown && !isLost && hasLostMoreFiles(history, restart)) return 'uneven'
  const { lostBlocks } = history.record.experiment.heal
  // `heal.lostBlocks` allows the chain to come back that many blocks below the stake.
  const leastHeight = isLost && lostBlocks > 0 ? heightBelow(restart.last.chain, stake.height, lostBlocks) : Infinity
  const hasEnough = (other: RestartOnData): boolean =>
    startsWith(history, other, stake) || firstAnswerAfter(other).chain.height >= leastHeight
  if (wereAllDown && all.some(other => other.stops.some(isShared) && hasEnough(other))) return 'together'
  if (isLost) return wereAllDown ? 'gone' : 'lost'
  return wereAllDown ? 'unlinked' : 'hidden'
}

/** Returns the first answer of the new process. Only a restart from `findSilentRestarts` has none. */
const firstAnswerAfter = ({ node, answers }: RestartOnData): NodeAnswer =>
  required(answers[0], 'the first answer after a restart of', node)

/**
 * Returns whether a power loss took a file from a node with final blocks, but spared that file on one of its peers.
 * That peer may then have had the block, and sent it to the node before its first answer.
 */
function hasLostMoreFiles({ record }: RunHistory, { node, stops, last }: RestartOnData): boolean {
  const hits = record.windows.flatMap(({ fault, hits = [] }) => (stops.some(stop => stop.fault === fault) ? hits : []))
  const lostData = hits.find(hit => hit.node === node)?.lost
  if (!lostData || last.status.finalized.height === 0) return false
  // A list that has reached its maximum length may leave out the file in question.
  const wasSpared = (peer: LostData): boolean =>
    peer.files.length < lostData.files.length ||
    (peer.files.length < MAX_NAMED_FILES && !lostNames(lostData).isSubsetOf(lostNames(peer)))
  return hits.some(({ lost }) => lost && wasSpared(lost))
}

/** Returns the files that lost writes or their name, without the numbers and hashes in which nodes differ. */
const lostNames = ({ files, unsynced = [] }: LostData): Set<string> =>
  new Set([...files, ...unsynced.map(({ file }) => file)].map(file => file.replace(/[\da-f]{8,}|\d+/gi, '0')))

/** Returns whether `exec.stored` found the block at stake; undefined without its answer. */
export function isInStoredData(history: RunHistory, { start, stake }: RestartOnData): boolean | undefined {
  const { height, hash } = start?.stored ?? {}
  if (height === undefined || !stake) return undefined
  return height >= stake.height && (hash === undefined || areOnOneChain(history, stake, { hash, height }) !== false)
}

/**
 * Returns whether Trellis held back the node's traffic with its peers until its first answer. That is assumed of the
 * built-in node, which reports no `start` event.
 */
function wasHeld({ record, events }: RunHistory, { node, start }: RestartOnData): boolean {
  if (!can(record.testnet, 'starts')) return false
  return start ? start.data === 'kept' && !start.ranOut : !events('start').some(each => each.node === node)
}

/** Returns the services of a Compose project, without those that never ran. */
const composeServices = oncePerHistory(history => {
  const mayHaveRun = (name: string): boolean =>
    !history.record.services || serviceHistoryOf(history).rounds.some(({ digests }) => digests.has(name))
  return servicesOf(history.nodes).filter(({ name, neededBy }) => neededBy && mayHaveRun(name))
})

/** Returns the Compose services that the node needs. Their traffic is not held back when the node starts. */
export const servicesNeededBy = (history: RunHistory, node: string): string[] =>
  composeServices(history).flatMap(({ name, neededBy }) => (neededBy?.includes(node) ? name : []))

/**
 * Returns whether the record shows that a service sends no blocks to a starting node. Trellis cannot hold back the
 * service's traffic, and it might be a database, but also a proxy to the peers. Of the restarted nodes that need it,
 * one must have come back no higher than it was, although its peers were ahead. And none may have come back with a
 * block that was made while it was down.
 */
function sendsNoBlocks(history: RunHistory, service: string, all: readonly RestartOnData[]): boolean {
  const held = all.filter(each => wasHeld(history, each) && servicesNeededBy(history, each.node).includes(service))
  const hasStayedBehind = ({ answers: [first], last }: RestartOnData): boolean =>
    first !== undefined &&
    first.chain.height <= last.chain.height &&
    first.chain.height < heightAt(history.rounds, first.status.startedAt)
  function hasNewBlock({ answers: [first], last, stops }: RestartOnData): boolean {
    if (!first || first.chain.height <= last.chain.height) return false
    const downAt = Math.max(last.at, ...stops.map(({ from }) => from))
    const head = history.blocks.known.get(headOfChain(first.chain).hash)
    return !head || head.notBefore > downAt + CLOCK_MS
  }
  return held.some(hasStayedBehind) && !held.some(hasNewBlock)
}

/**
 * Returns whether the first chain of the new process has the block, or undefined if no answer shows that. Sometimes
 * only a later answer reaches down to the block.
 */
function startsWith(history: RunHistory, { answers }: RestartOnData, block: BlockRef): boolean | undefined {
  return answers
    .values()
    .map(
      ({ chain, status }) =>
        chainContains(history, chain, block) ?? (status.finalized.hash === block.hash || undefined),
    )
    .find(isThere => isThere !== undefined)
}
