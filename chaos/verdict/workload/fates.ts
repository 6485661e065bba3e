// Decides the *fate* of each transaction that a node accepted and that the results of the final chain do not list. The
// finding `transactions` counts the fates. A block is *unread* if the workload did not get its results.

import { mayForgetBlocks } from '../../../api/testnet/promises.ts'
import { hashKey } from '../../../api/values/hash.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { CLOCK_MS, INCLUDING_BLOCKS, REPEATS, RESPONDS_WITHIN_MS, SPELL_MS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import type { RunHistory } from '../../history/history.ts'
import { processEnds, timelineOf } from '../../history/nodes/timeline.ts'
import { oncePerHistory } from '../../history/once.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { TransactionFacts } from '../../history/workload/workload-log.ts'
import { observeMs } from '../../model/run-length.ts'
import {
  countBlocksIn,
  hadRoom,
  isDraining,
  type LossExcuse,
  lossExcuses,
  wasLongOverdue,
  wasOverdue,
} from './waiting.ts'

/**
 * What became of a missing transaction. A `LossExcuse` names a loss that the chain's promises allow. The other fates
 * are:
 * - `outbid`: a conflicting transaction was sent before this one was overdue, and was executed.
 * - `underpriced`: it waits in a mempool, and offers less than blocks now demand.
 * - `blocked`: it follows a transaction that was not executed, which has a fate of its own.
 * - `recent`: it was sent in the last moments of a run that had already been observed for long enough.
 * - `unclear`: it has no id, or may be in a block that was not read.
 * - `waiting`: its time for inclusion is not over yet.
 * - `overdue`: that time is over.
 * - `lost`: there is evidence, beyond its absence from the blocks, that it will not be included.
 */
export type Fate =
  LossExcuse | 'outbid' | 'underpriced' | 'blocked' | 'recent' | 'unclear' | 'waiting' | 'overdue' | 'lost'

export interface MissingTransaction {
  readonly transaction: TransactionFacts
  /** The accepted send by which the transaction is judged. */
  readonly send: OperationOf<'send'>
  readonly fate: Fate
  /** Whether a node's last answer after the faults had it in its mempool. */
  readonly isPooled: boolean
  /** Whether a node has shown it as executed and final. */
  readonly isFinal: boolean
  /** Whether it has waited for so long that a longer observation would show nothing new. */
  readonly isSettled: boolean
  /** The request that has taken its place. */
  readonly replacement: OperationOf<'send'> | undefined
}

/**
 * Returns the unread blocks that may have a transaction of the workload, and until when the chain was read. `holes` are
 * the unread blocks below the last one that was read.
 */
export const unreadPart = oncePerHistory(history => {
  const { chain, log } = workloadOf(history)
  const firstAt = log.sent[0]?.sends[0]?.start ?? Infinity
  const fromHeight = history.record.workload?.fromHeight ?? chain.find(({ results }) => results)?.height ?? 0
  const last = chain.findLast(({ results }) => results)
  // Only blocks since the first send matter, and never the genesis. The workload reads from `fromHeight` on, so a lower
  // block matters only if it came clearly after that send, which means that a reorg has replaced it.
  const unread = chain.filter(
    ({ results, height, seenAt }) =>
      !results && height > 0 && seenAt >= firstAt + (height < fromHeight ? SPELL_MS : -CLOCK_MS),
  )
  const holes = unread.filter(({ height }) => height < (last?.height ?? Infinity))
  // The newest blocks are always unread for a moment. Reading has fallen behind if one of them has waited for long.
  const isBehind = (unread[holes.length]?.seenAt ?? Infinity) < history.lastRoundAt - RESPONDS_WITHIN_MS
  return {
    unread,
    holes,
    /** A transaction that was sent until then may be in an unread block. */
    unclearUntil: isBehind || !last ? Infinity : (holes.at(-1)?.seenAt ?? -Infinity) + CLOCK_MS,
    readUntil: last && last !== chain.at(-1) ? last.seenAt : Math.max(history.lastRoundAt, last?.seenAt ?? 0),
  }
})

/** Tells whether the unread blocks since this time are only the newest. Their results may arrive in any order. */
export function isAboutToBeRead(history: RunHistory, since: number): boolean {
  const oldest = unreadPart(history).unread.find(({ seenAt }) => seenAt + CLOCK_MS >= since)
  return oldest !== undefined && oldest.seenAt >= history.lastRoundAt - RESPONDS_WITHIN_MS
}

/** Returns the blocks that a node has shown as final, but that the chain has dropped anyway. */
const droppedFinalBlocks = oncePerHistory((history): Set<string> => {
  const { log, onChain } = workloadOf(history)
  const shown = history.rounds.flatMap(({ digests }) => [...digests.values()].map(({ finalized }) => finalized.hash))
  const dropped = new Set([...new Set(shown)].map(hashKey).filter(hash => !onChain.has(hash)))
  // The ancestors of a final block were final too. The loop also visits the hashes that it adds.
  for (const hash of dropped) {
    const parent = log.blocks.get(hash)?.parent
    if (parent !== undefined && !onChain.has(parent)) dropped.add(parent)
  }
  return dropped
})

/**
 * Tells whether a node has shown the transaction as executed and final. Nothing that happens to a mempool can then
 * excuse its loss.
 */
function wasFinal(history: RunHistory, { sends, executions }: TransactionFacts): boolean {
  const { finality } = history.record.testnet
  if (mayForgetBlocks(history.record.testnet) || history.record.experiment.heal.lostBlocks > 0) return false
  if (finality === 'instant') return executions.length > 0 || sends.some(({ height }) => height !== undefined)
  return executions.some(({ block }) => droppedFinalBlocks(history).has(block.hash))
}

/**
 * Returns the time from which the chain could execute the transaction. That is when it was accepted, when a block that
 * was later reverted had it, or when its predecessor was executed, whichever came last. Returns Infinity if its
 * predecessor never was.
 */
function readyTime(history: RunHistory, { executions }: TransactionFacts, send: OperationOf<'send'>): number {
  const { log, keptExecutions, onChain } = workloadOf(history)
  const sentAt = executions.reduce((latest, { block }) => Math.max(latest, block.readings[0].end), send.end)
  const parent = send.follows === undefined ? undefined : log.find(send.follows)
  if (!parent || parent.sends.includes(send)) return sentAt
  // A failed execution may still have used its nonce.
  const used = keptExecutions(parent).find(({ result }) => result.failure === undefined || result.spends !== undefined)
  return used ? Math.max(sentAt, required(onChain.get(used.block.hash), 'block', used.block.hash).seenAt) : Infinity
}

/**
 * Tells whether the node has dropped the transaction by itself: a lookup at the process that had accepted it found it
 * nowhere, although it was in no block, no rival had been sent, and no fault had stopped the node.
 */
function wasDropped(history: RunHistory, transaction: TransactionFacts, send: OperationOf<'send'>): boolean {
  const { log, chain } = workloadOf(history)
  const { node, spends = '' } = send
  if (transaction.executions.length > 0 || !log.nodesShowingPools.has(node) || !history.nodeOf(node)) return false
  const from = readyTime(history, transaction, send)
  // The node may have passed it on to a peer, so the chain must first have had time and room to include it.
  const hadTime = (to: number): boolean =>
    to - from >= RESPONDS_WITHIN_MS && countBlocksIn(chain, { from, to }) >= REPEATS && !isDraining(history, to)
  const denial = transaction.denials?.find(it => it.node === node && hadTime(it.start))
  if (!denial) return false
  const rivals = [...(log.conflicts.get(spends) ?? [])].filter(it => it !== transaction)
  const timeline = timelineOf(history, node)
  const ends = [...processEnds(timeline), ...timeline.stops].filter(({ to }) => to >= send.start)
  const causes = [...rivals.map(({ sends }) => sends[0]?.start ?? -Infinity), ...ends.map(it => it.from - SPELL_MS)]
  return causes.every(at => at > denial.end)
}

/**
 * Returns the fate of a transaction that was accepted and is in no block that was read. The history must have faults.
 */
export function findFate(history: RunHistory, transaction: TransactionFacts): MissingTransaction {
  const { log, includedIn } = workloadOf(history)
  const { heal } = history.record.experiment
  const lookups = [...(transaction.absences?.values() ?? [])].filter(({ start }) => start >= faultSpanOf(history).to)
  const isPooled = lookups.some(({ found }) => found === 'pool')
  const isFinal = wasFinal(history, transaction)
  const accepted = transaction.sends.filter(({ outcome }) => outcome === 'ok')
  // A restart or an expiry is no excuse if a mempool still has the transaction. Nor is a restart if the node had
  // dropped it before.
  const excuseOf = (send: OperationOf<'send'>): LossExcuse | undefined =>
    lossExcuses(history, send, readyTime(history, transaction, send)).find(excuse =>
      excuse === 'restart' ? !(isPooled || wasDropped(history, transaction, send)) : excuse !== 'expiry' || !isPooled,
    )
  // If several nodes accepted it, each of them needs an excuse.
  const unexcused = accepted.find(send => isFinal || !excuseOf(send))
  const send = unexcused ?? required(accepted[0], 'the accepted send of a transaction')
  const readyAt = isFinal ? send.end : readyTime(history, transaction, send)
  const winner = send.spends === undefined ? undefined : winners(history).get(send.spends)
  // A rival that won is a *replacement* if it was sent because this transaction seemed lost, and so does not excuse the
  // loss. Trellis marks its own. A sender that asks the node for its next nonce replaces a transaction without knowing
  // it, so a rival also counts if it was first sent when this one was overdue.
  const replacement = winner?.sends.find(({ isReplacement, start }, index) =>
    isReplacement ? start > send.start : index === 0 && wasOverdue(history, send.node, { from: readyAt, to: start }),
  )
  const as = (fate: Fate, isSettled = false) => ({ transaction, send, fate, isPooled, isFinal, isSettled, replacement })

  if (winner && !replacement && !isFinal) return as('outbid')
  if (readyAt === Infinity) return as('blocked')
  if (!isFinal && lookups.some(({ isUnderpriced }) => isUnderpriced)) return as('underpriced')
  const excuse = unexcused ? undefined : excuseOf(send)
  if (excuse && heal.lostTransactions === undefined) return as(excuse)
  // If the replacement was executed before this one was overdue, this one may only have been slow.
  const isDoubtful = replacement && !excuse && !wasDropped(history, transaction, send)
  const replacedAt = (): number => required(winner && includedIn(winner), 'the block of a replacement').seenAt
  if (isDoubtful && !wasOverdue(history, send.node, { from: readyAt, to: replacedAt() })) return as('unclear')
  if (send.id === undefined || send.start <= unreadPart(history).unclearUntil) return as('unclear')
  if (replacement) return as('lost')
  // A long wait proves the loss, unless a mempool still has the transaction, a reverted block had it, or the user has
  // set a time limit of their own, which `fateByTime` applies.
  const mayReturn = isPooled || transaction.executions.length > 0 || heal.includedWithinMs !== undefined
  if (!mayReturn && wasLongOverdue(history, send.node, { from: readyAt, to: unreadPart(history).readUntil }))
    return as('lost', true)
  // Many APIs do not look into the mempool. So a lookup that found nothing counts only if this node has shown waiting
  // transactions at other times.
  const isForgotten = lookups.some(({ node }) => node === send.node && log.nodesShowingPools.has(node))
  return as(fateByTime(history, send, readyAt, !isPooled && (isFinal || isForgotten || excuse === 'restart')))
}

/**
 * Returns the transaction that the final chain executed, for each nonce or coin that several transactions have tried to
 * spend.
 */
const winners = oncePerHistory(history => {
  const { log, includedIn, successes } = workloadOf(history)
  const winnerOf = (rivals: TransactionFacts[]) =>
    rivals.find(it => successes(it).length > 0) ?? rivals.find(includedIn)
  return new Map(log.conflicts.entries().map(([spent, rivals]) => [spent, winnerOf([...rivals])]))
})

/**
 * Returns the fate of a transaction that nothing else explains, by how long it has waited. `isGone` means that there is
 * evidence that its node no longer has it.
 */
function fateByTime(history: RunHistory, send: OperationOf<'send'>, readyAt: number, isGone: boolean): Fate {
  const { record, deadline, ended } = history
  const { experiment, testnet, phases } = record
  const { includedWithinMs } = experiment.heal
  const wait = { from: Math.max(faultSpanOf(history).to, readyAt), to: unreadPart(history).readUntil }
  if (wait.to - Math.max(history.calm.from, send.end) >= (includedWithinMs ?? Infinity)) return 'overdue'
  const observedAt = (phases.find(({ phase }) => phase === 'observe')?.at ?? Infinity) + observeMs(experiment, testnet)
  // A transaction is young if it has waited for only a few seconds, or for only a few blocks.
  const isYoung =
    wait.to - send.end < RESPONDS_WITHIN_MS ||
    (ended - send.end < INCLUDING_BLOCKS * testnet.blockIntervalMs &&
      countBlocksIn(workloadOf(history).chain, wait) < INCLUDING_BLOCKS)
  if (isYoung && send.start > observedAt) return 'recent'
  if (wait.to - readyAt < RESPONDS_WITHIN_MS) return 'waiting'
  if (isGone && !isDraining(history, wait.to)) return 'lost'
  return includedWithinMs === undefined && ended >= deadline && hadRoom(history, send.node, wait)
    ? 'overdue'
    : 'waiting'
}
