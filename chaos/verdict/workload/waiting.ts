// Decides how long a transaction may wait for a block, and which losses the chain's promises allow meanwhile. fates.ts
// uses this to judge missing transactions. A time is *calm* for a node while no fault affects it. *Fillers* are
// transactions that only fill blocks or the mempool.

import { type LossCause, mayHaveLeader } from '../../../api/testnet/promises.ts'
import { hashKey } from '../../../api/values/hash.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { isValidatorIn, validatorSetsIn } from '../../history/chain/validator-sets.ts'
import { INCLUDING_BLOCKS, REPEATS, RETURNS_WITHIN_MS, SPELL_MS } from '../../history/constants.ts'
import { followsWithinMs } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { processEnds, timelineOf } from '../../history/nodes/timeline.ts'
import { oncePerHistory } from '../../history/once.ts'
import { lastIndexUpTo, partsOutside, unionOf } from '../../history/spans.ts'
import { followDrafts } from '../../history/workload/drafts.ts'
import { type FinalChainBlock, workloadOf } from '../../history/workload/workload.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { LONGEST_OBSERVE_MS } from '../../model/run-length.ts'
import { healthOf } from '../health.ts'

export type LossExcuse = LossCause | 'offered-once'

/** Returns a function that derives something once for each node of a history. */
function oncePerNode<T>(derive: (history: RunHistory, node: string) => T): typeof derive {
  const derived = oncePerHistory(() => new Map<string, T>())
  return (history, node) => derived(history).getOrInsertComputed(node, () => derive(history, node))
}

const indexAt = (blocks: readonly { readonly seenAt: number }[], time: number): number =>
  lastIndexUpTo(blocks, ({ seenAt }) => seenAt, time)

/** Counts the blocks that appeared in a span. The blocks must be in the order of time. */
export const countBlocksIn = (blocks: readonly { readonly seenAt: number }[], { from, to }: TimeSpan): number =>
  indexAt(blocks, to) - indexAt(blocks, from)

/**
 * Returns the indexes in the final chain of the blocks that show a backlog. Such a block had no room for all filler
 * transactions, or has a transaction that had waited for `INCLUDING_BLOCKS`.
 */
const backlogBlocks = oncePerHistory((history): number[] => {
  const { log, chain, includedIn } = workloadOf(history)
  const oldest = new Map<FinalChainBlock | undefined, number>()
  for (const transaction of log.sent) {
    const block = includedIn(transaction)
    if (!oldest.has(block)) oldest.set(block, required(transaction.sends.at(-1), 'the last send of a transaction').end)
  }
  const full = new Set(history.record.fillings?.flatMap(it => (it.hasLeftSome ? indexAt(chain, it.at) : [])))
  return chain.flatMap((block, index) =>
    full.has(index) || index - indexAt(chain, oldest.get(block) ?? Infinity) >= INCLUDING_BLOCKS ? index : [],
  )
})

/** Tells whether the chain was still working off a backlog at this time. */
export function isDraining(history: RunHistory, at: number): boolean {
  const now = indexAt(workloadOf(history).chain, at)
  const all = backlogBlocks(history)
  return now - (all[lastIndexUpTo(all, index => index, now)] ?? -Infinity) < INCLUDING_BLOCKS
}

const producedBlocks = oncePerHistory(({ blocks }) => {
  const all = [...blocks.known.values()].filter(({ maker }) => maker).sort((a, b) => a.seenAt - b.seenAt)
  return { all, byMaker: Map.groupBy(all, ({ maker }) => maker) }
})

/**
 * Tells whether the chain had room in this time for a transaction that the node held. Some clients do not offer a
 * transaction twice, so one that a validator holds may wait for that validator's own block.
 */
export function hadRoom(history: RunHistory, node: string, time: TimeSpan): boolean {
  const { chain } = workloadOf(history)
  const { emptyBlocks, blockIntervalMs, blocks: schedule } = history.record.testnet
  // A chain without empty blocks stands still when it has nothing to include, so a long pause shows that it had room.
  const idleMs = time.to - Math.max(time.from, chain[indexAt(chain, time.to)]?.seenAt ?? Infinity)
  if (!emptyBlocks && idleMs >= INCLUDING_BLOCKS * blockIntervalMs) return true
  if (countBlocksIn(chain, time) < INCLUDING_BLOCKS || isDraining(history, time.to)) return false
  const { all, byMaker } = producedBlocks(history)
  const produced = byMaker.get(node) ?? []
  const mayBeValidator = validatorSetsIn(history, time).some(set => set.has(node))
  // A validator that has turns must have made several blocks itself. It has none under a leader. If the schedule is
  // unknown, it has turns only if it has made a block in this run.
  const hasTurns = schedule !== 'leader' && mayBeValidator && (schedule !== 'unknown' || produced.length > 0)
  return !hasTurns || countBlocksIn(all, time) === 0 || countBlocksIn(produced, time) >= REPEATS
}

/**
 * Tells whether the chain kept the last blocks that the node made during a cut, so that the cut delayed none of its
 * transactions.
 */
function hasProducedThrough(history: RunHistory, node: string, { from, to }: TimeSpan): boolean {
  const produced = producedBlocks(history).byMaker.get(node) ?? []
  const last = produced.slice(indexAt(produced, from) + 1, indexAt(produced, to) + 1).slice(-REPEATS)
  const kept = last.filter(({ hash }) => workloadOf(history).onChain.has(hashKey(hash)))
  // Under a leader that proves nothing, because the node may have forwarded its transactions to an old leader before it
  // took over.
  return kept.length === REPEATS && !mayHaveLeader(history.record.testnet)
}

/** Returns when a cut kept any of these nodes from the chain, or one was under a fault or had not yet recovered. */
function troubledSpans(history: RunHistory, nodes: readonly string[]): TimeSpan[] {
  const run = { from: history.injecting, to: history.lastRoundAt }
  const cuts = history.windows.flatMap(({ compiled, record, gone }) =>
    compiled.traits.splitsNetwork ? { from: record.plannedStart, to: gone } : [],
  )
  return unionOf([
    ...nodes.flatMap(node => partsOutside(required(healthOf(history).get(node), 'the health of node', node), run)),
    ...cuts.filter(cut => !nodes.every(node => hasProducedThrough(history, node, cut))),
  ])
}

/**
 * Returns the nodes that may have a transaction which was sent to this name. A user's program may name something other
 * than a node, such as a proxy, and any node may then have it.
 */
const receiversOf = ({ names }: RunHistory, name: string): readonly string[] => (names.includes(name) ? [name] : names)

const calmSpans = oncePerNode((history, node) =>
  partsOutside(troubledSpans(history, receiversOf(history, node)), { from: -Infinity, to: Infinity }),
)

/** Returns the parts of the calm spans that lie in a wait. */
function partsWithin(calm: readonly TimeSpan[], wait: TimeSpan): TimeSpan[] {
  const indexOf = (at: number): number => lastIndexUpTo(calm, ({ from }) => from, at)
  return calm
    .slice(indexOf(wait.from), indexOf(wait.to) + 1)
    .map(it => ({ from: Math.max(it.from, wait.from), to: Math.min(it.to, wait.to) }))
}

/** Tells whether a transaction that waited at the node for this time should have been in a block by its end. */
export function wasOverdue(history: RunHistory, node: string, wait: TimeSpan): boolean {
  const { testnet, experiment } = history.record
  return partsWithin(calmSpans(history, node), wait).some(time => {
    // If this calm time began after the wait did, a fault came first. Nodes may then have to gossip the transaction
    // again, so it gets all of `heal.within`.
    const leastMs = time.from > wait.from ? experiment.heal.withinMs : followsWithinMs(testnet)
    return time.to - time.from >= leastMs && hadRoom(history, node, time)
  })
}

/** Returns when any node was under a fault or had not yet recovered, and when nodes were stopped for good. */
const anyTrouble = oncePerHistory(history => {
  const ends = history.stops.flatMap(({ node, from }) => (history.stopped.has(node) ? { from, to: from + 1 } : []))
  return [...troubledSpans(history, history.expected), ...ends]
})

const commonCalm = oncePerHistory(history => partsOutside(anyTrouble(history), { from: -Infinity, to: Infinity }))

/** Tells whether a transaction was overdue for so long that no further wait can bring it back. */
export function wasLongOverdue(history: RunHistory, node: string, wait: TimeSpan): boolean {
  const { testnet, experiment } = history.record
  const leastMs = Math.max(RETURNS_WITHIN_MS, experiment.heal.withinMs, 2 * INCLUDING_BLOCKS * testnet.blockIntervalMs)
  // A node that makes no blocks itself, or may follow a leader, depends on the others, so all nodes must have been
  // calm.
  const isProducer = producedBlocks(history).byMaker.has(node) && !mayHaveLeader(testnet)
  const calm = partsWithin(isProducer ? calmSpans(history, node) : commonCalm(history), wait)
  return calm.some(time => time.to - time.from >= leastMs && hadRoom(history, node, time))
}

/** Returns the times in which each node's mempool was seen to be full. */
const fullPools = oncePerHistory(({ record, names }) => {
  const sends = (record.operations ?? []).filter(operation => operation.kind === 'send' && operation.isPoolFull)
  const generated = followDrafts(record).flatMap(({ node, poolFullAt: at }) =>
    node !== undefined && at !== undefined ? { node, start: at, end: at } : [],
  )
  // Fillers are sent to one node, which passes them on to all others. So if its mempool is full, all count as full.
  const filled = unionOf(
    (record.fillings ?? []).flatMap(({ at, isPoolFull }) => (isPoolFull ? { from: at, to: at + SPELL_MS } : [])),
  )
  return [
    ...[...sends, ...generated].map(({ node, start, end }) => ({ node, from: start, to: end + SPELL_MS })),
    ...names.flatMap(node => filled.map(time => ({ node, ...time }))),
  ]
})

/** Tells whether the node made no blocks for some of the run, and so depended on its peers and their mempools. */
const mayRelay = oncePerNode((history, node) => !isValidatorIn(history, node, { from: history.began, to: Infinity }))

/**
 * Returns, for each excuse that the chain's promises allow, the times in which it may have cost the node its waiting
 * transactions.
 */
const excusesAt = oncePerNode((history, name): [LossExcuse, TimeSpan[]][] => {
  const { testnet, experiment, timeJumps = [] } = history.record
  const { losesTransactionsOn: causes = ['restart'], offersTransactionsOnce } = testnet
  const nodes = receiversOf(history, name)
  const atReceivers = <T extends { node: string }>(all: readonly T[]): T[] =>
    all.filter(({ node }) => nodes.includes(node))
  const ends = nodes.flatMap(node => processEnds(timelineOf(history, node)))
  // Even a mempool on disk goes with a node that is wiped or never comes back.
  const forGood = atReceivers(history.stops).filter(({ data, to }) => data === 'lost' || to >= history.ended)
  const reorgs = atReceivers(history.events('reorg')).map(({ event: { at } }) => ({ from: at, to: at }))
  const relays = mayRelay(history, name)
  const isOnce = offersTransactionsOnce && experiment.heal.includedWithinMs === undefined
  // A jump of the time by an hour or more may expire transactions on any chain, because no run demands that a mempool
  // keeps one for that long. A chain that drops them sooner lists `expiry` in `losesTransactionsOn`.
  const jumps = timeJumps.flatMap(({ at, byMs }) => (byMs >= LONGEST_OBSERVE_MS ? { from: at, to: at } : []))
  const poolsFull = () => (relays ? fullPools(history) : atReceivers(fullPools(history)))
  // Some clients offer a transaction to their peers only once. A node that makes no blocks can lose it through a fault
  // on any node. A validator can still include it itself, unless its own process ends.
  const withoutOffer = () => (relays ? anyTrouble(history) : ends)
  const all: [LossExcuse, readonly TimeSpan[]][] = [
    ['restart', causes.includes('restart') ? [...ends, ...forGood] : forGood],
    ['full-mempool', causes.includes('full-mempool') ? poolsFull() : []],
    ['reorg', causes.includes('reorg') ? reorgs : []],
    ['expiry', [...(causes.includes('expiry') ? anyTrouble(history) : []), ...jumps]],
    ['offered-once', isOnce ? withoutOffer() : []],
  ]
  return all.map(([excuse, spans]) => [excuse, unionOf(spans.map(({ from, to }) => ({ from, to: to + 1 })))])
})

/** Tells whether the node may be left with a mempool full of transactions that its peers had no room for. */
export function mayStayFull(history: RunHistory, node: string): boolean {
  const { testnet, experiment } = history.record
  if (!testnet.losesTransactionsOn?.includes('full-mempool') || experiment.heal.includedWithinMs !== undefined)
    return false
  return mayRelay(history, node) && fullPools(history).some(full => full.node !== node)
}

/** Returns the excuses whose events occurred after the send began, and before the transaction was overdue. */
export function lossExcuses(history: RunHistory, { node, start }: OperationOf<'send'>, readyAt: number): LossExcuse[] {
  return excusesAt(history, node).flatMap(([excuse, spans]) => {
    const next = spans[lastIndexUpTo(spans, ({ to }) => to, start) + 1]
    return next && !wasOverdue(history, node, { from: readyAt, to: next.from }) ? excuse : []
  })
}
