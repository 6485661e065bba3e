// Reports which types of generated transactions a run has exercised. It does not change the result. A *draft* is one
// transaction or query that the generator has proposed.

import type { ExercisedType } from '../../api/results/verdict.ts'
import { generates } from '../faults/transactions/action.ts'
import type { RunHistory } from '../history/history.ts'
import { type FollowedDraft, followDrafts } from '../history/workload/drafts.ts'
import { isSent } from '../model/drafts.ts'

/** Returns an item for each type that the generator knows, or none if no fault has generated transactions. */
export function exercisedTypes({ record, windows }: RunHistory): ExercisedType[] {
  if (!windows.some(({ compiled }) => generates(compiled))) return []
  const byType = new Map<string, FollowedDraft[]>()
  for (const each of followDrafts(record))
    for (const type of new Set([each.draft.type, ...(each.alsoTypes ?? [])])) byType.getOrInsert(type, []).push(each)
  return (record.generator?.types ?? []).map(({ name, whyLeftOut }) => {
    const drafts = byType.get(name) ?? []
    const sent = drafts.filter(({ draft, node }) => isSent(draft) && node !== undefined).length
    const succeeded = drafts.filter(({ result }) => result === 'succeeded').length
    // A fork during the run can bring a type that was left out at its start.
    if (whyLeftOut !== undefined && succeeded === 0) return { name, sent: 0, succeeded, whyLeftOut }
    const usualError = findUsualError(drafts)
    return { name, sent, succeeded, ...(usualError !== undefined && { usualError }) }
  })
}

/** Returns the first of the most frequent errors. Those that differ only in words with digits are the same. */
function findUsualError(drafts: readonly FollowedDraft[]): string | undefined {
  const reasons = drafts.flatMap(({ reason }) => reason ?? [])
  const alike = Map.groupBy(reasons, reason => reason.replace(/\w*\d\w*/g, '#'))
  return [...alike.values()].sort((a, b) => b.length - a.length)[0]?.[0]
}
