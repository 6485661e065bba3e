// A part of the finding `lookups`: finds lookups that missed a transaction of an *unread* block, which is one whose
// results the workload could not get. If results come from the node's index, one missing entry makes its whole block
// unreadable. But a transaction must have been executed if its successor was, such as the one with the next nonce.

import { shortHash } from '../../../api/values/hash.ts'
import { blockTreeOf } from '../../history/chain/block-tree.ts'
import { CLOCK_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { lastIndexUpTo } from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { ReadBlock, TransactionFacts } from '../../history/workload/workload-log.ts'
import { firstSendOf } from '../../history/workload/workload-log.ts'
import type { Statement } from '../answer.ts'
import { unreadPart } from './fates.ts'
import { indexWasLate, owesIndex, symptomOfMiss } from './owed-index.ts'
import type { AnswerTally } from './tally.ts'

/** Counts each such lookup as wrong in `tally`, if its node had to have indexed the block by then. */
export function judgeImpliedExecutions(history: RunHistory, tally: AnswerTally): void {
  const { holes } = unreadPart(history)
  const { log } = workloadOf(history)
  const tree = blockTreeOf(history)
  if (holes.length === 0) return
  const mayLoseIndex = history.record.testnet.knownBugs?.some(
    ({ symptom }) => symptom === 'index-lost-at-crash' || symptom === 'index-lost-at-shutdown',
  )
  for (const [{ sends, absences }, later] of findSuccessors(history)) {
    const [send] = sends
    // If the transaction has a rival, its successor may follow that one instead.
    if (send?.spends === undefined || log.conflicts.has(send.spends)) continue
    // The transaction is somewhere between `first`, the first unread block since its send, and `last`, the block of its
    // successor. The node must owe both.
    const hole = holes[lastIndexUpTo(holes, ({ seenAt }) => seenAt, send.start - CLOCK_MS) + 1]
    const first = hole && tree.find(hole.hash)
    const last = tree.get(later.hash)
    if (!first || first.height > last.height) continue
    for (const [node, lookup] of absences ?? []) {
      if (!owesIndex(history, lookup, first) || !owesIndex(history, lookup, last)) continue
      // A known bug may lose the newest part of the index at a restart. The transaction's block is unknown, so that
      // cannot be ruled out.
      if (mayLoseIndex && timelineOf(history, node).processes.length > 1) continue
      const missed = `${node} found ${shortHash(lookup.id)} in no block ${moment(history, lookup.end)}`
      const text = `${missed}, although its block ${last.height} has a transaction that follows it`
      const said: Statement = { text, operations: [send, lookup], symptom: symptomOfMiss(lookup) }
      tally.wrong(lookup, 'implied', () => indexWasLate(history, lookup, last, said))
    }
  }
}

/**
 * Returns the transactions that are in no read block of the final chain, each with a block that contains one of its
 * successors.
 */
function findSuccessors(history: RunHistory): Map<TransactionFacts, ReadBlock> {
  const { log, successes, includedIn } = workloadOf(history)
  const blocks = new Map<TransactionFacts, ReadBlock>()
  for (const transaction of log.sent.toReversed()) {
    const { follows } = firstSendOf(transaction)
    const parent = follows === undefined ? undefined : log.find(follows)
    const block = successes(transaction)[0]?.block ?? blocks.get(transaction)
    if (parent && block && !includedIn(parent)) blocks.set(parent, block)
  }
  return blocks
}
