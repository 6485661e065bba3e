// Joins each draft with its latest result. A draft is a transaction that a generator has proposed.

import type { DraftResult } from '../../../api/workload/generator-calls.ts'
import type { RecordedDraft, RunRecord } from '../../journal/record.ts'

/** A draft with its latest result. It has no `result` if it was still waiting when its fault ended. */
export type FollowedDraft = RecordedDraft & Partial<Omit<DraftResult, 'label'>>

/** Returns the drafts in the order in which they became due. */
export function followDrafts({
  drafts = [],
  draftResults = [],
}: Pick<RunRecord, 'drafts' | 'draftResults'>): FollowedDraft[] {
  const results = new Map<number, Omit<DraftResult, 'label'>>()
  for (const { label, ...result } of draftResults) results.set(label, { ...results.get(label), ...result })
  return drafts.map(recorded => ({ ...recorded, ...results.get(recorded.draft.label) }))
}

export const wasExecuted = ({ result }: FollowedDraft): boolean => result === 'succeeded' || result === 'failed'
