// Decides whether a transfer or a payment that vanished from a bridge was dropped together with its block, as in a
// reorg. A *route* is one direction of a bridge, and a *reading* is one poll of its transfers. Readings name no blocks,
// so the heads of the polled nodes bound the heights at which the transfer can have been.

import type { BlockRef } from '../../../api/observing/observation.ts'
import { required } from '../../../foundation/required.ts'
import { ancestry, headOfChain, recordedHeights } from '../../history/chain/blocks.ts'
import { chainContains } from '../../history/chain/chains.ts'
import { SPELL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelinesOf } from '../../history/nodes/timeline.ts'
import { isWithin } from '../../history/spans.ts'
import type { RouteRecord } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'

/**
 * Of the blocks that can have contained the transfer or payment, returns how many were permanently dropped when it
 * vanished. `shown` lasts from the first reading that had it to the first that no longer did.
 */
export function droppedWith(history: RunHistory, route: RouteRecord, shown: TimeSpan): 'all' | 'some' | 'none' {
  const side = history.record.testnet.name === route.from ? 'source' : 'destination'
  // A reading is over before the next one is requested.
  const readings = route.readings.flatMap(({ at, failure, [side]: node = '' }, index) =>
    failure ? [] : { node, from: at, to: route.readings[index + 1]?.at ?? Infinity },
  )
  const around = (at: number) => [readings.findLast(({ from }) => from < at), readings.find(({ from }) => from >= at)]
  // `before` is the last reading without the transfer, `first` and `last` are the first and the last reading with it,
  // and `after` is the first in which it is gone.
  const [before, first] = around(shown.from)
  const [last, after] = around(shown.to)
  if (!first || !last || !after) return 'none'
  const answersOf = (node: string) => timelinesOf(history).get(node)?.answers ?? []
  const answerAfter = ({ node, to }: typeof first) =>
    answersOf(node).find(({ at }) => at >= to) ?? answersOf(node).at(-1)
  const whenShown = answerAfter(first)
  const whenGone = answerAfter(after)
  if (!whenShown || !whenGone) return 'none'

  // `heads` are the heads that the polled node had while the transfer vanished. The span begins a little before the
  // reading `last`, because the API that was read may still have shown a branch that the node had already left.
  const vanishing = { from: Math.max(first.from, last.from - SPELL_MS), to: after.to }
  const heads = [
    ...answersOf(last.node).flatMap(({ at, chain }) => (isWithin([vanishing], at) ? headOfChain(chain) : [])),
    ...history
      .events('reorg')
      .flatMap(({ node, event }) => (node === last.node && isWithin([vanishing], event.at) ? event.from : [])),
  ]
  const later = new Map(ancestry(history, headOfChain(whenGone.chain)).map(({ height, hash }) => [height, hash]))
  const isRecorded = recordedHeights(later)
  // A block was dropped if it is neither on the node's later chain nor on the final chain. The second test rules out a
  // node that only lags: it lacks blocks too, but the final chain has those.
  const isDropped = ({ height, hash }: BlockRef): boolean =>
    (isRecorded(height) || height > whenGone.chain.height) &&
    [later, history.finalChain].every(chain => chain.get(height) !== hash)
  // The block of the transfer is not on `older`, a chain from before it appeared, and is not above `highest`.
  const older = before && answersOf(before.node).findLast(({ at }) => at <= before.from)?.chain
  const highest = Math.max(
    whenShown.chain.height,
    ...answersOf(first.node).flatMap(({ at, chain }) => (isWithin([first], at) ? chain.height : [])),
  )
  // For each dropped branch, `ancestor` is its newest block that has remained, and `lowest` its oldest dropped block.
  const forks = heads.filter(isDropped).map(head => {
    const branch = ancestry(history, head)
    const kept = branch.findIndex(block => !isDropped(block))
    return {
      ancestor: branch[kept],
      lowest: required(branch.at(kept < 0 ? -1 : kept - 1), 'the branch of block', head.hash),
    }
  })
  // If the ancestor was there before the transfer appeared, the transfer was in a later block, and all of those were
  // dropped. Otherwise it may have been in a dropped block, provided that one of them is low enough.
  if (forks.some(({ ancestor }) => older && ancestor && chainContains(history, older, ancestor))) return 'all'
  return forks.some(({ lowest }) => lowest.height <= highest) ? 'some' : 'none'
}
