// Turns the generated transactions of a failed run into a written list, which a later run can send again. A *draft* is
// one transaction or query, and its *label* is the number by which other drafts refer to it.

import { labelsNeededBy } from '../../../api/workload/draft-placeholders.ts'
import { followDrafts } from '../../history/workload/drafts.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { WrittenAction } from '../choices.ts'
import { writtenDrafts } from './action.ts'
import { References } from './references.ts'

/** A transaction is assumed to get into a block if it is sent this many block intervals before the block is seen. */
const LEAD_BLOCKS = 1.5
/** About this many drafts are sent within one block. */
const NEAR_DRAFTS = 32

/**
 * Returns the fields of a fault that sends again what the named fault sent up to the time `until`. Its list may be
 * empty, or too long for a file.
 *
 * The drafts of one block are all due shortly before that block. So they share a block again, and keep their place
 * among the other faults. A draft that is in no block, such as a query, goes with the first block of the drafts right
 * after it. A draft that a partition has delayed keeps its own time.
 */
export function recordedAsFault(record: RunRecord, name: string, until: number): WrittenAction {
  const startedAt = record.windows.find(({ fault }) => fault === name)?.injectedAt ?? 0
  const seenAt = new Map<number, number>()
  for (const { at, status } of record.samples) if (status) seenAt.getOrInsert(status.head.height, at)
  const leadMs = LEAD_BLOCKS * record.testnet.blockIntervalMs
  const wasCut = (from: number, to: number): boolean =>
    record.windows.some(
      ({ sides, injectedAt, liftedAt }) => sides.length > 1 && (injectedAt ?? to) < to && (liftedAt ?? to) > from,
    )
  const dueAt = new Map<number, number>()
  const possible = followDrafts(record).filter(({ at, result }) => at <= until && result !== 'impossible')
  // Keep only the drafts whose references were all sent too. These may belong to another fault.
  const { complete } = new References(possible.map(({ draft }) => draft))
  const sent = possible.filter(({ fault, draft }) => fault === name && complete.has(draft.label))
  const drafts = sent.map(({ at, draft, height }, index) => {
    const later = sent.slice(index, index + NEAR_DRAFTS).flatMap(other => other.height ?? [])
    const blockAt = seenAt.get(height ?? Math.min(...later))
    const own = blockAt === undefined || wasCut(at, blockAt) ? at : Math.min(blockAt - leadMs, until)
    // A draft is never due before one that it refers to.
    const due = Math.max(own, ...labelsNeededBy(draft).map(label => dueAt.get(label) ?? 0))
    dueAt.set(draft.label, due)
    return { atMs: Math.max(0, Math.round((due - startedAt) / 100) * 100), draft }
  })
  return { transactions: { drafts: writtenDrafts(drafts.sort((a, b) => a.atMs - b.atMs)) } }
}
