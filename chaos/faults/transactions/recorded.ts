// Turns the drafts of a failed run into a written list.

import { labelsNeededBy } from '../../../api/draft-placeholders.ts'
import { followDrafts } from '../../history/drafts.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { WrittenAction } from '../choices.ts'
import { writtenDrafts } from './action.ts'

/** A transaction that is sent so many block intervals before a block is seen is in that block. */
const LEAD_BLOCKS = 1.5

/**
 * Returns the fault that sends again what this one has sent until a time. Its list may be empty, or too long for a file.
 * The drafts of one block are due together, shortly before it. So they share a block again, and keep their place among the other faults.
 */
export function recordedAsFault(record: RunRecord, name: string, until: number): WrittenAction {
  const startedAt = record.windows.find(({ fault }) => fault === name)?.injectedAt ?? 0
  const seenAt = new Map<number, number>()
  for (const { at, status } of record.samples) if (status) seenAt.getOrInsert(status.head.height, at)
  const dueAt = new Map<number, number>()
  const drafts = followDrafts(record)
    .filter(({ fault, at, result }) => fault === name && at <= until && result !== 'impossible')
    .map(({ at, draft, height }) => {
      const forBlock =
        height === undefined ? at : (seenAt.get(height) ?? at) - LEAD_BLOCKS * record.testnet.blockIntervalMs
      const due = Math.max(Math.min(forBlock, until), ...labelsNeededBy(draft).map(label => dueAt.get(label) ?? 0))
      dueAt.set(draft.label, due)
      return { atMs: Math.max(0, Math.round((due - startedAt) / 100) * 100), draft }
    })
  return { transactions: { drafts: writtenDrafts(drafts.sort((a, b) => a.atMs - b.atMs)) } }
}
