// Decides which failed operations a node had promised to serve. ../lasting-errors.ts judges them. An *operation* is one
// request of the workload: a send, a read, a query of events, or a lookup of a transaction by its id. A request is
// *owed* if the node had to serve it.

import { shortHash } from '../../../api/values/hash.ts'
import type { Operation, OperationOf } from '../../../api/workload/operations.ts'
import { median } from '../../../foundation/math/statistics.ts'
import { blockTreeOf } from '../../history/chain/block-tree.ts'
import { indexWithinMs } from '../../history/chain/head-ranges.ts'
import { POLL_MS } from '../../history/constants.ts'
import { respondsWithinMs } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { TransactionFacts } from '../../history/workload/workload-log.ts'
import type { Answer } from '../answer.ts'
import { judgeLastingErrors, type RequestKind } from '../lasting-errors.ts'
import { owesIndex } from './owed-index.ts'
import { operationsByKind } from './tally.ts'

interface Requests<O extends Operation> extends RequestKind {
  readonly requestOf: (operation: O) => string
  /** Tells whether the node had to serve an operation that it has failed. */
  readonly isOwed: (operation: O) => boolean
}

export const isAnswered = ({ outcome }: Operation): boolean => outcome === 'ok'

const ABOUT_FEE = /\bfees?\b|(?<!replacement.*)underpriced|gas ?price|FeeTooLow/i

/** Tells whether a node has refused a send because of its fee. Trellis chooses the fee, so the node is not at fault. */
export const offersTooLittle = ({ reason = '', isPoolFull }: OperationOf<'send'>): boolean =>
  !isPoolFull && ABOUT_FEE.test(reason)

/** Tells whether the chain answers such requests immediately, and not only when it has a block for them. */
export function isUsuallyPrompt(operations: readonly Operation[]): boolean {
  const answered = operations.filter(isAnswered)
  const waitsForBlock = answered.some(it => it.kind === 'send' && it.height !== undefined)
  return !waitsForBlock && (median(answered.map(({ start, end }) => end - start)) ?? Infinity) < POLL_MS
}

/**
 * Judges the errors of one kind of request. Operations that the user's own workload reports do not count, because their
 * node and times may be guesses.
 */
function judgeErrors<O extends Operation>(history: RunHistory, all: readonly O[], kind: Requests<O>): Answer[] {
  if (all.every(isAnswered)) return []
  const tries = all.flatMap(operation => {
    const { node, start, end, reason } = operation
    // A node that says that its mempool is full has served the send.
    const failed = !isAnswered(operation) && !(operation.kind === 'send' && operation.isPoolFull)
    if ('isReported' in operation || (failed && !kind.isOwed(operation))) return []
    return { node, start, end, request: kind.requestOf(operation), failed, reason, operation }
  })
  return judgeLastingErrors(history, tries, kind)
}

/**
 * Judges the errors of reads. Only a read of the newest state is owed, because no chain promises older states. Its key
 * must also be known to exist, from an answered read or a block, because an API may refuse a missing key.
 */
export function judgeReadErrors(history: RunHistory, reads: readonly OperationOf<'read'>[]): Answer[] {
  if (reads.every(isAnswered)) return []
  const knownSince = new Map<string, number>()
  const note = (key: string, at: number) => knownSince.set(key, Math.min(at, knownSince.get(key) ?? at))
  for (const read of reads) if (isAnswered(read)) note(read.key, read.end)
  for (const { readings, transactions } of workloadOf(history).log.blocks.values())
    for (const { id, changes } of transactions)
      for (const { key } of changes ?? workloadOf(history).log.get(id).sends[0]?.changes ?? [])
        note(key, readings[0].end)
  return judgeErrors(history, reads, {
    name: 'every read',
    nameOfMost: 'almost every read',
    needsNoIndex: true,
    requestOf: ({ key }) => `the read of ${key}`,
    isOwed: ({ key, height, start }) => height === undefined && start >= (knownSince.get(key) ?? Infinity),
  })
}

/** Returns the time that a node has for a query of its index. */
function indexLimitOf({ record: { testnet } }: RunHistory): Pick<RequestKind, 'within'> {
  const ms = indexWithinMs(testnet)
  return ms > respondsWithinMs(testnet) ? { within: { ms, field: 'promises.indexWithin' } } : {}
}

/** Judges the lookups of the transactions in the blocks that a node must index. */
export function judgeLookupErrors(history: RunHistory): Answer[] {
  const { lookup = [], lookups = [] } = operationsByKind(history)
  const { log } = workloadOf(history)
  const tree = blockTreeOf(history)
  // A lookup that was answered with "not found" must not end a streak of errors, because it does not show that the
  // index works.
  const telling = lookup.filter(it => !isAnswered(it) || it.found === 'block')
  return judgeErrors(history, [...telling, ...lookups], {
    name: 'every lookup',
    ...indexLimitOf(history),
    requestOf: it => (it.kind === 'lookup' ? `the lookup of ${shortHash(it.id)}` : `the lookups in ${it.block}`),
    isOwed: it => {
      const executions = (it.kind === 'lookup' && log.find(it.id)?.executions) || []
      return executions.some(({ block }) => owesIndex(history, it, tree.get(block.hash), 0))
    },
  })
}

/**
 * Judges the errors of queries of events. A query is owed if the node must index its blocks. Nodes may limit the width
 * of a range, so it must also be no wider than one that the node's group has answered.
 */
export function judgeEventErrors(history: RunHistory, queries: readonly OperationOf<'events'>[]): Answer[] {
  const tree = blockTreeOf(history)
  const groupOf = (node: string) => history.nodeOf(node)?.group
  const widest = new Map<string | undefined, number>()
  for (const { node, fromHeight, toHeight } of queries.filter(isAnswered))
    widest.set(groupOf(node), Math.max(toHeight - fromHeight, widest.get(groupOf(node)) ?? 0))
  return judgeErrors(history, queries, {
    name: 'every query of events',
    ...indexLimitOf(history),
    requestOf: ({ fromHeight, toHeight }) => `the query of the events in the blocks ${fromHeight} to ${toHeight}`,
    isOwed: query => {
      const { node, fromHeight, toHeight } = query
      const owes = (height: number) => tree.at(height).some(block => owesIndex(history, query, block, 0))
      return toHeight - fromHeight <= (widest.get(groupOf(node)) ?? 0) && owes(fromHeight) && owes(toHeight)
    },
  })
}

/**
 * Judges the errors of sends. A node rightly refuses a transaction that it may already have, one that conflicts with an
 * earlier one, and one whose predecessor is not in its blocks. If sends usually wait for a block, an error after a
 * second or more may only mean that the node gave up waiting.
 */
export function judgeSendErrors(history: RunHistory): Answer[] {
  const { log } = workloadOf(history)
  const tree = blockTreeOf(history)
  const { send: sends = [] } = operationsByKind(history)
  const mayWait = !sends.every(isAnswered) && !isUsuallyPrompt(sends)
  return judgeErrors(history, sends, {
    name: 'every send',
    needsNoIndex: true,
    requestOf: send => (blocksItsAccount(history, send) ? `the send that spends ${send.spends}` : 'every send'),
    isOwed: send => {
      const { id, spends, follows, outcome, start, end } = send
      if (offersTooLittle(send)) return false
      if (mayWait && outcome === 'unknown' && end - start >= POLL_MS) return false
      const transaction = id === undefined ? undefined : log.find(id)
      const rivals = spends === undefined ? undefined : log.conflicts.get(spends)
      if ([transaction, ...(rivals ?? [])].some(it => it && mayBeTaken(it, end))) return false
      const before = follows === undefined ? undefined : log.find(follows)?.executions
      return before?.some(({ block }) => owesIndex(history, send, tree.get(block.hash), 0)) ?? true
    },
  })
}

/**
 * Tells whether the node has refused the next transaction of an account that had worked, and never took one in its
 * place. Such refusals form a streak of their own, so that the sends of other accounts cannot hide a stuck one.
 */
function blocksItsAccount(history: RunHistory, send: OperationOf<'send'>): boolean {
  const { node, outcome, spends, follows, isReplacement } = send
  if (outcome !== 'failed' || spends === undefined || follows === undefined || isReplacement) return false
  const { log, successes } = workloadOf(history)
  const before = log.find(follows)
  const attempts = [...(log.conflicts.get(spends) ?? [])].flatMap(({ sends }) => sends)
  return !!before && successes(before).length > 0 && !attempts.some(it => it.node === node && isAnswered(it))
}

/** Tells whether some node may have taken the transaction by this time. */
const mayBeTaken = ({ sends, executions }: TransactionFacts, at: number): boolean =>
  sends.length === 0 || sends.some(send => send.start <= at && (isAnswered(send) || executions.length > 0))
