// Decides which blocks a node must have in its index, so that it has to find their transactions by id and serve their
// events. Such a block is *owed*. The findings `lookups` and `reads` use this.

import type { Operation, OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { buildsOn, type TreeBlock } from '../../history/chain/block-tree.ts'
import { headRangesOf, indexWithinMs } from '../../history/chain/head-ranges.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { oncePerHistory } from '../../history/once.ts'
import { lastIndexUpTo } from '../../history/spans.ts'
import { type Answer, missedLimit, type Statement } from '../answer.ts'
import { operationsByKind } from './tally.ts'

/** Tells whether the node had the block and was free to index it for `withinMs` before the query, and still kept it. */
export function owesIndex(
  history: RunHistory,
  { node, start, end }: Operation,
  block: TreeBlock,
  withinMs = indexWithinMs(history.record.testnet),
): boolean {
  const { indexDepth = Infinity, prunes } = history.record.testnet
  const { floor, low, high, isCertain, wasSlowed } = headRangesOf(history)(node, start - withinMs, end)
  if (!isCertain || wasSlowed || !buildsOn(floor, block) || high - block.height >= indexDepth) return false
  // `low` is the oldest state that `readLag` allows the node to serve. A chain that executes its blocks some heights
  // later cannot index them before that.
  if (block.height > low + 1) return false
  if (mayLackBlock(history, { node, end }, block.height)) return false
  if (!prunes) return true
  const { served, wipes } = holdingsOf(history)(node)
  // A node that prunes may have dropped the block. It had not if it served this block or an older one after the query,
  // without a wipe in between.
  const next = served[lastIndexUpTo(served, ({ start }) => start, end) + 1]
  return next !== undefined && next.height <= block.height && !wipes.some(at => at > end && at < next.start)
}

/** Tells whether the node had started from a snapshot above this height, or may have lost the block to damage. */
export const mayLackBlock = (
  history: RunHistory,
  { node, end }: Pick<Operation, 'node' | 'end'>,
  height: number,
): boolean => holdingsOf(history)(node).excused.some(excuse => excuse.at <= end && height <= excuse.height)

/** Returns the rule for an index, as the limit of a finding. */
export const indexLimitText = ({ record: { testnet } }: RunHistory): string =>
  `found within ${span(indexWithinMs(testnet))} (\`promises.indexWithin\`, \`promises.indexDepth\`)`

/** Returns the answer on a query that missed a block although it was owed. A late machine may account for that. */
export function indexWasLate(history: RunHistory, query: Operation, block: TreeBlock, said: Statement): Answer {
  const { node, start, end } = query
  const { answers } = timelineOf(history, node)
  const withinMs = indexWithinMs(history.record.testnet)
  const wasOwedSince = (at: number): boolean => at > start - withinMs || owesIndex(history, query, block, start - at)
  // This is a binary search for the first answer since which the node has had to index the block.
  const firstIndex = lastIndexUpTo(answers, ({ at }) => Number(wasOwedSince(at)), 0) + 1
  const first = required(answers[firstIndex], 'the answer of node', node)
  const from = Math.min(first.at, start - withinMs)
  const miss = { node, from, to: start, missedMs: start - withinMs - from }
  return missedLimit(history, miss, { ...said, at: end, premises: ['disk'] })
}

const holdingsOf = oncePerHistory(history => {
  const known = new Map<string, ReturnType<typeof findHoldings>>()
  return (node: string) => known.getOrInsertComputed(node, () => findHoldings(history, node))
})

/**
 * Returns what shows which blocks a node had. Each entry of `excused` says that from its time on, the node may lack the
 * blocks up to its height, because of a snapshot or damaged files. `served` gives, for the time of each of its answers,
 * the lowest block that it served from then until its next wipe.
 */
function findHoldings(history: RunHistory, node: string) {
  const { record, events } = history
  const { stops, damagedAt } = timelineOf(history, node)
  const wipes = stops.flatMap(({ data, from }) => (data === 'lost' ? from : []))
  const excused = [
    ...events('snapshot').flatMap(it => (it.node === node && it.event.state === 'installed' ? it.event : [])),
    ...[damagedAt, ...wipes.filter(at => at > damagedAt)].map(at => ({
      at,
      height: headRangesOf(history)(node, at, at).high,
    })),
  ]
  const { lookup = [], lookups = [] } = operationsByKind(history)
  const served = [
    ...(record.blockReadings ?? []),
    ...lookups,
    ...lookup.filter(({ found }) => found === 'block'),
    ...record.history.map(({ node, at, blocks }) => ({ node, start: at, height: blocks[0]?.height })),
  ]
    .filter(answer => answer.node === node)
    .map(({ start, height = Infinity }) => ({ start, height }))
    .sort((a, b) => a.start - b.start)
  for (let index = served.length - 2; index >= 0; index--) {
    const current = required(served[index], 'served block', index)
    const next = required(served[index + 1], 'served block', index + 1)
    if (!wipes.some(at => at >= current.start && at < next.start))
      current.height = Math.min(current.height, next.height)
  }
  return { excused, served, wipes }
}

/** Returns the symptom of a lookup that did not name the block of an executed transaction. */
export const symptomOfMiss = ({ found }: OperationOf<'lookup'>) =>
  found === 'pool' ? 'confirmed-in-mempool' : 'not-indexed'
