// Turns the drafts of a failed run into a written list.

import { labelsNeededBy } from '../../../api/draft-placeholders.ts'
import { followDrafts } from '../../history/drafts.ts'
import { lastIndexUpTo } from '../../history/spans.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { WrittenAction } from '../choices.ts'
import { writtenDrafts } from './action.ts'

/** A transaction that is sent so many block intervals before a block is seen is in that block. */
const LEAD_BLOCKS = 1.5

/**
 * Returns the fault that sends again what this one has sent until a time. Its list may be empty, or too long for a file.
 * The drafts of one block are due together, shortly before it. So they share a block again, and keep their place among the other faults.
 * A draft that is in no block, such as a query, counts for the next block that was seen after it. One that a partition has held up keeps its own time.
 */
export function recordedAsFault(record: RunRecord, name: string, until: number): WrittenAction {
  const startedAt = record.windows.find(({ fault }) => fault === name)?.injectedAt ?? 0
  const seenAt = new Map<number, number>()
  for (const { at, status } of record.samples) if (status) seenAt.getOrInsert(status.head.height, at)
  const blockTimes = [...seenAt.values()].sort((a, b) => a - b)
  const leadMs = LEAD_BLOCKS * record.testnet.blockIntervalMs
  const wasCut = (from: number, to: number): boolean =>
    record.windows.some(
      ({ sides, injectedAt, liftedAt }) => sides.length > 1 && (injectedAt ?? to) < to && (liftedAt ?? to) > from,
    )
  const dueAt = new Map<number, number>()
  const drafts = followDrafts(record)
    .filter(({ fault, at, result }) => fault === name && at <= until && result !== 'impossible')
    .map(({ at, draft, height = -1 }) => {
      const blockAt = seenAt.get(height) ?? blockTimes[lastIndexUpTo(blockTimes, time => time, at) + 1]
      const own = blockAt === undefined || wasCut(at, blockAt) ? at : Math.min(blockAt - leadMs, until)
      const due = Math.max(own, ...labelsNeededBy(draft).map(label => dueAt.get(label) ?? 0))
      dueAt.set(draft.label, due)
      return { atMs: Math.max(0, Math.round((due - startedAt) / 100) * 100), draft }
    })
  return { transactions: { drafts: writtenDrafts(drafts.sort((a, b) => a.atMs - b.atMs)) } }
}
