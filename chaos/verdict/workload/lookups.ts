// The finding `lookups`: every node finds the transactions of its blocks by their ids, and names the right block and
// result. A *lookup* asks a node for one transaction by its id, and a *miss* is a lookup that did not name the block of
// an executed transaction.

import { isCrash, stopSignalOf } from '../../../api/observing/node-exit.ts'
import { shortHash } from '../../../api/values/hash.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { percentText, plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { blockTreeOf, type TreeBlock } from '../../history/chain/block-tree.ts'
import { madeAfter } from '../../history/chain/blocks.ts'
import { indexRangeOf, isAboveHeads, mayHaveHad, wasOnBranch } from '../../history/chain/branches.ts'
import { indexWithinMs } from '../../history/chain/head-ranges.ts'
import { POLL_MS, SPELL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { moment } from '../../history/wording.ts'
import { blocksByKey, workloadOf } from '../../history/workload/workload.ts'
import type { ReadBlock, RecordedExecution } from '../../history/workload/workload-log.ts'
import type { NodeExit } from '../../journal/record.ts'
import { MAX_LAG_BLOCKS } from '../../model/chain/convergence.ts'
import { type Answer, type CheckResult, fails } from '../answer.ts'
import { judgeLookupErrors } from './errors.ts'
import { judgeImpliedExecutions } from './implied-executions.ts'
import { indexLimitText, indexWasLate, mayLackBlock, owesIndex, symptomOfMiss } from './owed-index.ts'
import { AnswerTally, operationsByKind, withoutQueries } from './tally.ts'

type Lookup = OperationOf<'lookup'>

/** The answers of one node for the transactions of one block. */
interface BlockAnswers {
  /** When the node was last asked for a transaction of the block that it found. */
  foundAt: number
  readonly misses: Lookup[]
}

/**
 * The end of a process that had just got a block, and so may not have written its index yet. `isClean` is true for a
 * shutdown, and false for a crash or a kill.
 */
interface LastMoment {
  readonly at: number
  readonly isClean: boolean
}

/** Returns the results of a block that has a recorded execution. */
const resultsOfBlock = ({ results, height }: TreeBlock): ReadBlock => required(results, 'the results of block', height)

const isAnswer = ({ outcome, found }: Lookup): boolean => outcome === 'ok' && found !== undefined

export function checkLookups(history: RunHistory): CheckResult {
  const { lookup: single = [], lookups: batches = [] } = operationsByKind(history)
  const { testnet, workload } = history.record
  const hasIndex = testnet.indexDepth !== 0
  // Lookups of transactions that are in no block do not test the index. The finding `transactions` uses them.
  const isInBlock = ({ id, found }: Lookup) => found === 'block' || workloadOf(history).log.find(id)?.executions[0]
  if (batches.length === 0 && !single.some(isInBlock))
    return withoutQueries(history, 'lookup', hasIndex && workload?.queries.includes('lookup'))
  const { log, onChain } = workloadOf(history)
  const tree = blockTreeOf(history)
  const tally = new AnswerTally(history)
  const byBlock = new Map<ReadBlock, Map<string, BlockAnswers>>()
  const answersOf = (node: string, block: ReadBlock): BlockAnswers =>
    byBlock.getOrInsertComputed(block, () => new Map()).getOrInsert(node, { foundAt: -Infinity, misses: [] })
  const countFound = ({ node, start }: Pick<Lookup, 'node' | 'start'>, block: ReadBlock, count: number): void => {
    const ofBlock = answersOf(node, block)
    ofBlock.foundAt = Math.max(ofBlock.foundAt, start)
    tally.counts.right += count
  }
  const countOffBranch = (lookup: Lookup, block: TreeBlock): void => {
    const crashedAt = findCrashAbove(history, lookup, block)
    tally.wrong(lookup, `branch ${crashedAt}`, () => offBranch(history, lookup, block, crashedAt))
  }

  for (const batch of batches) {
    const block = tree.find(batch.block)
    if (block?.results && batch.outcome === 'ok' && wasOnBranch(history, batch, block))
      countFound(batch, block.results, batch.count)
    else tally.cannotTell(batch, block?.results ? 'branch' : 'unread', batch.count)
  }
  // An error is the right answer about a block that the node never had.
  const isRightError = (lookup: Lookup): boolean => {
    const executions = isAnswer(lookup) ? [] : (log.find(lookup.id)?.executions ?? [])
    return executions.length > 0 && executions.every(({ block }) => mayLackBlock(history, lookup, block.height))
  }
  tally.countErrors(
    single.filter(lookup => !isRightError(lookup)),
    isAnswer,
  )
  for (const lookup of single.filter(isAnswer)) {
    const executions = log.find(lookup.id)?.executions ?? []
    if (lookup.found !== 'block') for (const { block } of executions) answersOf(lookup.node, block).misses.push(lookup)
    else {
      const named = findNamedBlocks(history, lookup, executions)
      const right = named.find(block => wasOnBranch(history, lookup, block))
      if (right) countFound(lookup, resultsOfBlock(right), 1)
      else if (!isMisplaced(history, lookup, named)) tally.suspect(lookup, named[0] ? 'branch' : 'unread')
      else if (named[0]) countOffBranch(lookup, named[0])
      else tally.wrong(lookup, 'place', () => misplaced(history, lookup, executions))
    }
  }
  judgeImpliedExecutions(history, tally)
  for (const [{ hash }, byNode] of byBlock)
    for (const [node, { foundAt, misses }] of byNode) {
      const block = tree.get(hash)
      const overdue = misses.filter(miss => owesIndex(history, miss, block))
      for (const [found, alike] of Map.groupBy(overdue, ({ found }) => found)) {
        const last = required(alike.at(-1), 'the last miss of node', node)
        const count = new Set(alike.map(({ id }) => id)).size
        // What the node had indexed before a wipe says nothing about its new index.
        const wipedAt = lastWipeBefore(history, node, last.start)
        const isNew = found === 'nowhere' && foundAt <= wipedAt
        const ended = isNew ? findEndAfter(history, node, block, wipedAt) : undefined
        const describe = () => notFound(history, last, block, count, ended)
        tally.wrong(last, `${found} ${ended?.at} ${foundAt > last.end}`, describe, count)
      }
      // The node has missed a transaction, but was still within its time to index it. The run waits for another lookup.
      if (overdue.length === 0 && onChain.has(hash) && hasIndex && misses.some(({ end }) => end >= foundAt))
        tally.suspect(firstSinceFaults(history, misses), 'index', 2 * indexWithinMs(testnet))
    }
  const { due = 0, made = 0 } = workload?.lookups ?? {}
  const share = percentText(Math.min(0.99, made / due))
  const remarks = made < due ? [`the nodes were asked for a sample of their transactions, ${share} on average`] : []
  const result = tally.result('lookup', indexLimitText(history), [...batches, ...single], hasIndex)
  return {
    ...result,
    answers: [...result.answers, ...judgeLookupErrors(history)],
    passTitle: made < due && `Transactions found in a sample of ${share}`,
    remarks: [...result.remarks, ...remarks, ...unreviewedBlocks(history, byBlock)],
  }
}

/** Returns a remark if restarted nodes were not asked again about all blocks that they had found before. */
function unreviewedBlocks(history: RunHistory, byBlock: ReadonlyMap<ReadBlock, Map<string, BlockAnswers>>): string[] {
  const kept = [...byBlock].filter(([{ hash }]) => workloadOf(history).onChain.has(hash))
  const counts = history.expected.flatMap(node => {
    const endedAt = timelineOf(history, node).processes.at(-2)?.answers.at(-1)?.at
    if (endedAt === undefined) return []
    const answers = kept.flatMap(([, byNode]) => byNode.get(node) ?? [])
    const old = answers.filter(({ foundAt, misses }) => Math.max(foundAt, misses.at(-1)?.start ?? 0) <= endedAt)
    return old.length > 0 ? `${old.length} of ${plural(answers.length, 'block')} on ${node}` : []
  })
  return counts.length > 0
    ? [`some transactions were not looked up again after the last restart: those in ${listed(counts)}`]
    : []
}

/**
 * Returns the miss from which the run waits for the index: the first one after the faults, or else the last one. If
 * each repeated lookup began the wait again, the run would never end.
 */
const firstSinceFaults = ({ faults }: RunHistory, misses: readonly Lookup[]): Lookup =>
  misses.find(({ start }) => faults && start > faults.to) ?? required(misses.at(-1), 'the last miss')

/**
 * Returns the blocks of the executions that the answer describes. If the same bytes were executed several times, the
 * node may name any of them.
 */
function findNamedBlocks(history: RunHistory, lookup: Lookup, executions: readonly RecordedExecution[]): TreeBlock[] {
  const { block: hash, height, succeeded } = lookup
  const tree = blockTreeOf(history)
  const named = executions.filter(({ block, result: { failure, receipt, changes } }) => {
    const isNamed =
      (hash === undefined || tree.find(hash)?.results === block) && (height ?? block.height) === block.height
    // A block that lists only ids does not say which of them failed.
    const mayHaveFailed = failure !== undefined || (receipt === undefined && !changes)
    return isNamed && (succeeded === undefined || (succeeded ? failure === undefined : mayHaveFailed))
  })
  return named.map(({ block }) => tree.get(block.hash))
}

/** Tells whether an answer is wrong, given that it names no block which the node was seen with. */
function isMisplaced(history: RunHistory, lookup: Lookup, named: readonly TreeBlock[]): boolean {
  const { node, block: hash, height } = lookup
  const tree = blockTreeOf(history)
  const range = indexRangeOf(history, lookup)
  // The node can only have been on a branch that reaches this height.
  const reaching = range.isCertain && !range.wasSlowed ? range.low : 0
  const isPossible = (block: TreeBlock): boolean => block.tip.height >= reaching && mayHaveHad(history, range, block)
  // The answer may be right if the node can have been on that block between two samples.
  if (!history.full.includes(node) || named.some(isPossible)) return false
  const block = hash === undefined ? undefined : tree.find(hash)
  // It names a known block by its hash. That is wrong if the block's results were read, and so can contradict it.
  if (block) return block.results !== undefined
  // Otherwise only the height can be judged. It is wrong if the node cannot have been that high, or if all blocks that
  // it can have had there were read.
  if (!range.isCertain || height === undefined) return false
  if (named.length > 0 && isAboveHeads(history, range, height)) return true
  if (range.mayHaveUnseen && height > reaching) return false
  const possible = tree.at(height).filter(isPossible)
  return height > range.high + 1 || (possible.length > 0 && possible.every(({ results }) => results))
}

/** Returns the answer on a lookup that describes a true execution, but in a block that is not on the node's chain. */
function offBranch(history: RunHistory, lookup: Lookup, block: TreeBlock, crashedAt: number | undefined): Answer {
  const { node, id, end } = lookup
  const head = required(indexRangeOf(history, lookup).heads.at(-1), 'the head of node', node)
  const place = `block ${block.height} (${shortHash(resultsOfBlock(block).readings[0].hash)})`
  const truth =
    block.height > head.height ? `its head was at height ${head.height}` : 'its chain had another block there'
  const cause = crashedAt === undefined ? '' : ' after a crash'
  return fails('proof', {
    text: `${node} said ${moment(history, end)} that ${shortHash(id)} is in ${place}, but ${truth}${cause}`,
    limit: `a node names only blocks of its chain, ${span(indexWithinMs(history.record.testnet))} after a change (\`promises.indexWithin\`)`,
    at: end,
    nodes: [node],
    operations: withSend(history, lookup),
    symptom: 'wrong-lookup',
    ...(crashedAt !== undefined && { symptom: 'found-above-head-after-crash', causedAt: crashedAt }),
  })
}

/** Returns when the node crashed, if the block is older than that crash and still above the node's head. */
function findCrashAbove(history: RunHistory, lookup: Lookup, block: TreeBlock): number | undefined {
  if (indexRangeOf(history, lookup).heads.some(head => head.height >= block.height)) return undefined
  const madeAt = madeAfter(blocksByKey(history).get(resultsOfBlock(block).hash))
  const exitsOfNode = history.record.exits?.filter(({ node, at }) => node === lookup.node && at < lookup.end) ?? []
  return exitsOfNode.find(exit => isUnclean(exit) && madeAt <= exit.at + SPELL_MS)?.at
}

const isUnclean = (exit: NodeExit): boolean => isCrash(exit) || !stopSignalOf(exit)

/** Returns the operations to show as evidence: the first send of the transaction, and the lookup. */
const withSend = (history: RunHistory, lookup: Lookup) => [
  ...(workloadOf(history).log.find(lookup.id)?.sends.slice(0, 1) ?? []),
  lookup,
]

/** Returns the failure of a lookup that named a wrong block or a wrong result. */
function misplaced(history: RunHistory, lookup: Lookup, executions: readonly RecordedExecution[]): Answer {
  const { node, id, end, height, block, succeeded } = lookup
  const placeText = (succeeded = true, height?: number, hash?: string): string =>
    [succeeded ? 'was executed' : 'failed', 'in block', height, hash && `(${shortHash(hash)})`]
      .filter(Boolean)
      .join(' ')
  const kept = executions.findLast(({ block }) => workloadOf(history).onChain.has(block.hash))
  const expected = kept
    ? placeText(kept.result.failure === undefined, kept.block.height, kept.block.readings[0].hash)
    : 'is in no block of the chain'
  const seen = `${shortHash(id)} ${placeText(succeeded, height, block)}`
  const text = `${node} said ${moment(history, end)} that ${seen}, but it ${expected}`
  return fails('proof', {
    text,
    limit: "a lookup names a block of the node's own chain that has the transaction, and the result in that block",
    at: end,
    nodes: [node],
    operations: withSend(history, lookup),
    symptom: 'wrong-lookup',
  })
}

/**
 * Returns the answer on `count` transactions of a block that the node did not find. `last` is its last miss, and
 * `ended` is the end of a process that may have lost them from the index.
 */
function notFound(history: RunHistory, last: Lookup, block: TreeBlock, count: number, ended?: LastMoment): Answer {
  const { node, id, end } = last
  const what = `${count} of ${plural(resultsOfBlock(block).transactions.length, 'transaction')} of its block ${block.height}`
  const cause = ended ? `, one of its last before ${ended.isClean ? 'a clean shutdown' : 'a crash'}` : ''
  return indexWasLate(history, last, block, {
    text: `${node} did not find ${what}${cause}, ${moment(history, end)}`,
    evidence: [`expected ${id} in block ${block.height}, seen ${last.found === 'pool' ? 'in the mempool' : 'nowhere'}`],
    operations: withSend(history, last),
    symptom: symptomOfMiss(last),
    ...(ended && { symptom: ended.isClean ? 'index-lost-at-shutdown' : 'index-lost-at-crash', causedAt: ended.at }),
  })
}

const lastWipeBefore = (history: RunHistory, node: string, at: number): number =>
  timelineOf(history, node).stops.findLast(({ data, to }) => data === 'lost' && to <= at)?.to ?? -Infinity

/**
 * Returns how a process of the node ended after `since`, while this block was among its newest. A crash takes
 * precedence over a shutdown.
 */
function findEndAfter(history: RunHistory, node: string, block: TreeBlock, since: number): LastMoment | undefined {
  const { height } = block
  const madeAt = madeAfter(blocksByKey(history).get(resultsOfBlock(block).hash))
  const { processes, stops } = timelineOf(history, node)
  let shutdown: LastMoment | undefined
  for (const [index, { answers, mayHaveLostData }] of processes.slice(1).entries()) {
    const before = required(processes[index]?.answers.at(-1), 'the last answer of a process of', node)
    const after = required(answers[0], 'the first answer of a process of', node)
    // If the node was wiped, its last answer says nothing about the blocks that it synced next. It may have crashed
    // again without an answer in between, so the head of the next process stands in.
    const newest = (mayHaveLostData ? after : before).chain.height
    if (after.at < since || height < newest - MAX_LAG_BLOCKS || height > after.chain.height + 1) continue
    const isBetween = (at: number): boolean => at >= Math.max(since, before.at - POLL_MS) && at <= after.at
    const exits = history.record.exits?.filter(exit => exit.node === node && isBetween(exit.at)) ?? []
    if (exits.length === 0 && !mayHaveLostData)
      return { at: stops.find(({ from }) => isBetween(from))?.from ?? before.at, isClean: false }
    // The next process may have synced many blocks before its first answer, so the block must also be older than the
    // exit.
    for (const exit of exits.filter(({ at }) => madeAt <= at + SPELL_MS)) {
      if (isUnclean(exit)) return { at: exit.at, isClean: false }
      shutdown ??= { at: exit.at, isClean: true }
    }
  }
  return shutdown
}
