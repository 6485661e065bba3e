// The final chain as the workload has read it: which of its blocks have results, and when each appeared and became
// final. The time to compute this grows with the blocks and samples, but not with the operations. The *final chain* is
// the chain of the highest head at the end of the run.

import { hashKey } from '../../../api/values/hash.ts'
import { required } from '../../../foundation/required.ts'
import type { RunHistory } from '../history.ts'
import { oncePerHistory } from '../once.ts'
import type { ReadBlock, RecordedExecution, TransactionFacts, WorkloadLog } from './workload-log.ts'

/** A block of the final chain. Neither of its times is later than that of the next block. */
export interface FinalChainBlock {
  /** In the form of `hashKey`. */
  readonly hash: string
  readonly height: number
  /** The results of the block's transactions, or undefined if no node gave them. */
  readonly results: ReadBlock | undefined
  /** When a node first showed it. This is the time of inclusion of its transactions. */
  readonly seenAt: number
  /** When a node first showed it as final; Infinity if none did. */
  readonly finalAt: number
}

export interface WorkloadHistory {
  readonly log: Omit<WorkloadLog, 'extend'>
  /**
   * The blocks, oldest first, each the parent of the next. The chain begins before the workload did, with unread
   * blocks. Blocks that were read after the last sample extend it, as long as they do not fork.
   */
  readonly chain: readonly FinalChainBlock[]
  /** The same blocks by hash. */
  readonly onChain: ReadonlyMap<string, FinalChainBlock>
  /** Returns the transaction's executions on the final chain, including failed ones, the lowest first. */
  keptExecutions(transaction: TransactionFacts): readonly RecordedExecution[]
  /** Returns the transaction's successful executions on the final chain. */
  successes(transaction: TransactionFacts): readonly RecordedExecution[]
  /** Returns the first block of the final chain that has the transaction. */
  includedIn(transaction: TransactionFacts): FinalChainBlock | undefined
}

/** Returns the workload's view of a history, from which the checks of transactions and reads start. */
export const workloadOf = oncePerHistory((history): WorkloadHistory => {
  const log = history.observations.readWorkload()
  const chain = datedChain(history, log)
  const onChain = new Map(chain.map(block => [block.hash, block]))
  const isKept = ({ block }: RecordedExecution): boolean => onChain.has(block.hash)
  const keptExecutions = ({ executions }: TransactionFacts): readonly RecordedExecution[] =>
    executions.length === 1 && executions.every(isKept)
      ? executions
      : executions.filter(isKept).sort((a, b) => a.block.height - b.block.height)
  const successes = (transaction: TransactionFacts): readonly RecordedExecution[] =>
    keptExecutions(transaction).filter(({ result }) => result.failure === undefined)
  const includedIn = (transaction: TransactionFacts): FinalChainBlock | undefined => {
    const first = keptExecutions(transaction)[0]
    return first && onChain.get(first.block.hash)
  }
  return { log, chain, onChain, keptExecutions, successes, includedIn }
})

/** Returns what the events say about each block, by the `hashKey` of its hash. */
export const blocksByKey = oncePerHistory(
  ({ blocks }) => new Map(blocks.known.values().map(it => [hashKey(it.hash), it])),
)

/**
 * Returns the heights of the final chain by hash, newest first. The workload's readings fill in what samples and events
 * leave out.
 */
function linkChain({ finalChain, blocks }: RunHistory, log: WorkloadLog): Map<string, number> {
  const chain = new Map<string, number>()
  const [head] = finalChain.values()
  if (head === undefined) return chain
  const parents = new Map(blocks.parents.entries().map(([hash, parent]) => [hashKey(hash), hashKey(parent)]))
  const heights = new Map(blocks.heights.entries().map(([hash, height]) => [hashKey(hash), height]))
  const children = Map.groupBy(log.blocks.values(), ({ parent }) => parent)
  let hash: string | undefined = hashKey(head)
  // First climb from the head through the blocks that the workload has read since, for as long as they do not fork.
  for (let next = children.get(hash); next?.length === 1; next = children.get(hash)) {
    // A faulty node may name any parent, so the links can form a circle. Each link is therefore followed only once.
    children.delete(hash)
    hash = required(next[0], 'the child of block', hash).hash
  }
  // Then walk down through the parents.
  for (let height = Infinity; hash !== undefined && height > 0 && !chain.has(hash);) {
    const read = log.blocks.get(hash)
    height = Math.min(read?.height ?? heights.get(hash) ?? height, height - 1)
    chain.set(hash, height)
    hash = parents.get(hash) ?? read?.parent
  }
  return chain
}

/** Returns the blocks of the final chain, oldest first, with the times at which they were first seen and finalized. */
function datedChain(history: RunHistory, log: WorkloadLog): FinalChainBlock[] {
  const seen = new Map<string, number>()
  const final = new Map<string, number>()
  const note = (times: Map<string, number>, hash: string, at: number) =>
    times.set(hash, Math.min(at, times.get(hash) ?? at))
  for (const { hash, seenAt } of history.blocks.known.values()) note(seen, hash, seenAt)
  for (const { event } of history.events('finalized')) note(final, event.hash, event.at)
  for (const { digests, answeredAt } of history.rounds)
    for (const [node, { head, finalized }] of digests) {
      const at = required(answeredAt.get(node), 'the answer of node', node)
      note(seen, head.hash, at)
      note(final, finalized.hash, at)
    }
  // Samples and events spell a hash as the client does, so each time is also stored under its `hashKey`.
  for (const times of [seen, final]) for (const [hash, at] of [...times]) note(times, hashKey(hash), at)
  const isInstant = history.record.testnet.finality === 'instant'
  // A block was seen, and was final, no later than its descendants. So the earliest times are carried downwards.
  let seenAt = Infinity
  let finalAt = Infinity
  const newestFirst = [...linkChain(history, log)].map(([hash, height]) => {
    const results = log.blocks.get(hash)
    finalAt = Math.min(finalAt, final.get(hash) ?? Infinity)
    seenAt = Math.min(seenAt, finalAt, seen.get(hash) ?? Infinity, results?.readings[0].end ?? Infinity)
    return { hash, height, results, seenAt, finalAt: isInstant ? seenAt : finalAt }
  })
  return newestFirst.reverse()
}
