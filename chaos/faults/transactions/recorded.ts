// Turns the drafts of a failed run into a written list.

import { followDrafts } from '../../history/drafts.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { WrittenAction } from '../choices.ts'
import { writtenDrafts } from './action.ts'

/** Returns the fault that sends again what this one has sent until a time. Its list may be empty, or too long for a file. */
export function recordedAsFault(record: RunRecord, name: string, until: number): WrittenAction {
  const startedAt = record.windows.find(({ fault }) => fault === name)?.injectedAt ?? 0
  const drafts = followDrafts(record)
    .filter(({ fault, at, result }) => fault === name && at <= until && result !== 'impossible')
    .map(({ at, draft }) => ({ atMs: Math.max(0, Math.round((at - startedAt) / 100) * 100), draft }))
  return { transactions: { drafts: writtenDrafts(drafts) } }
}
