// What a run with the fault `transactions` has achieved.
import type { Verdict } from '../../api/results/verdict.ts'
import { followDrafts } from '../../chaos/history/workload/drafts.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'

export const typesThatSucceeded = ({ exercised = [] }: Pick<Verdict, 'exercised'>): string[] =>
  exercised.flatMap(({ name, succeeded }) => (succeeded > 0 ? name : []))

export const labelsThatSucceeded = (record: RunRecord): number[] =>
  followDrafts(record).flatMap(({ draft, result }) => (result === 'succeeded' ? draft.label : []))
