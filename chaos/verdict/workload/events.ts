// Compares the events that a node gave for a range of blocks with those of the transactions in these blocks. This is a
// part of the finding `reads`. The events are those that transactions emit, such as the logs of an EVM.

import { hashKey, shortHash } from '../../../api/values/hash.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { plural } from '../../../foundation/text/format.ts'
import { blockTreeOf, type TreeBlock } from '../../history/chain/block-tree.ts'
import { indexRangeOf, mayHaveHad } from '../../history/chain/branches.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { moment } from '../../history/wording.ts'
import { declaredEffects } from '../../history/workload/replay.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import { fails, type Statement } from '../answer.ts'
import { indexLimitText, indexWasLate, owesIndex } from './owed-index.ts'
import type { AnswerTally } from './tally.ts'

type Query = OperationOf<'events'>
type Events = readonly { readonly id: string; readonly event: string }[]

/**
 * Returns a function that gives the lists of events that are right for a block, or undefined if they are unknown. There
 * can be two lists, because two kinds of query exist. Trellis asks for the events that the results of blocks have
 * `shown`. The user's own workload asks for those that only its sends have `declared`.
 */
const expectedEventsOf = oncePerHistory(history => {
  const known = new Map<TreeBlock, Record<'shown' | 'declared', Events>>()
  const sources = new Set<'shown' | 'declared'>()
  for (const block of blockTreeOf(history).blocks) {
    const lists = { shown: [] as Events[number][], declared: [] as Events[number][] }
    if (block.results) known.set(block, lists)
    for (const result of block.results?.transactions ?? []) {
      const source = result.events?.length ? 'shown' : 'declared'
      const effects = source === 'shown' ? result : declaredEffects(history, block, result)
      if (!effects && !result.events && !result.changes) known.delete(block)
      for (const event of effects?.events ?? []) lists[source].push({ id: result.id, event })
      if (effects?.events?.length) sources.add(source)
    }
  }
  return (block: TreeBlock, height: number): Events[] | undefined => {
    const lists = known.get(block)
    // The block's branch skips this height, as with an empty slot, so it has no events there.
    if (block.height !== height) return [[]]
    return lists && (sources.size > 0 ? [...sources].map(source => lists[source]) : [[]])
  }
})

/** Returns the first place at which two lists differ, or -1. */
function firstDifference(expected: Events, seen: Events): number {
  const place = expected.findIndex(({ id, event }, index) => {
    const other = seen[index]
    return event !== other?.event || (id !== other.id && hashKey(id) !== hashKey(other.id))
  })
  return place < 0 && seen.length > expected.length ? expected.length : place
}

export const hasEvents = ({ outcome, events }: Query): boolean => outcome === 'ok' && events !== undefined

/** Judges one query of events. It judges each height by itself, because a reorg may come in the middle of an answer. */
export function judgeEvents(history: RunHistory, query: Query, tally: AnswerTally): void {
  const { node, fromHeight, toHeight, events = [] } = query
  if (!history.full.includes(node)) return void tally.cannotTell(query, 'light')
  const tree = blockTreeOf(history)
  const expectedAt = expectedEventsOf(history)
  const range = indexRangeOf(history, query)
  // The node can only have been on a branch that reaches this height.
  const reaching = range.isCertain && !range.wasSlowed ? range.low : 0
  const outside = events.find(({ height }) => height < fromHeight || height > toHeight)
  if (outside)
    return void tally.wrong(query, 'events', () =>
      fails(
        'proof',
        describeDifference(
          history,
          query,
          outside.height,
          [],
          events.filter(({ height }) => height === outside.height),
        ),
      ),
    )

  const byHeight = Map.groupBy(events, ({ height }) => height)
  const heights = new Set([...tree.between(fromHeight - 1, toHeight).map(it => it.height), ...byHeight.keys()])
  let hasAgreed = false
  let isSuspect = false
  for (const height of heights) {
    const seen = byHeight.get(height) ?? []
    const blocks = tree.at(height, reaching).filter(block => mayHaveHad(history, range, block))
    const lists = blocks.flatMap(block => expectedAt(block, height) ?? [undefined])
    if (lists.some(list => list && firstDifference(list, seen) < 0)) {
      hasAgreed = true
      continue
    }
    const [expected] = lists
    if (!expected || lists.includes(undefined)) continue
    // Other events are wrong, unless the node's head is unknown or they may be from a block that nobody saw.
    if (seen.length > 0 && range.isCertain && !(range.mayHaveUnseen && height > reaching))
      return void tally.wrong(query, 'events', () =>
        fails('proof', describeDifference(history, query, height, expected, seen)),
      )
    // Missing events are wrong only once the node has had its time to index the block.
    const owed = seen.length === 0 && blocks.find(block => owesIndex(history, query, block))
    const said = () => ({
      ...describeDifference(history, query, height, expected, seen),
      limit: indexLimitText(history),
    })
    if (owed) return void tally.wrong(query, 'no events', () => indexWasLate(history, query, owed, said()))
    isSuspect = true
  }
  if (isSuspect) tally.suspect(query, range.isCertain ? 'index' : 'restart')
  else if (hasAgreed) tally.counts.right++
  else tally.cannotTell(query, 'unread')
}

/** Describes the first event of a block in which the node's answer differs from the expected list. */
function describeDifference(
  history: RunHistory,
  query: Query,
  height: number,
  expected: Events,
  seen: Events,
): Statement {
  const { node, end, fromHeight, toHeight, events = [] } = query
  const place = firstDifference(expected, seen)
  const pair = [expected[place], seen[place]]
  const [right, wrong] = pair.map(it => (it ? `"${it.event}" of ${shortHash(it.id)}` : 'none'))
  const sends = pair.flatMap(it => (it && workloadOf(history).log.find(it.id)?.sends[0]) ?? [])
  const shown = events.filter(event => event === seen[place])
  const what = `wrong events for the blocks ${fromHeight} to ${toHeight} ${moment(history, end)}`
  return {
    text: `${node} gave ${what}: event ${place + 1} of block ${height} is ${wrong} instead of ${right}`,
    limit: 'the events of a range are those of the transactions in its blocks, in their order',
    evidence: [`the answer has ${plural(seen.length, 'event')} of block ${height} instead of ${expected.length}`],
    at: end,
    nodes: [node],
    operations: [...sends, { ...query, events: shown, omitted: events.length - shown.length }],
    symptom: 'wrong-events',
  }
}
