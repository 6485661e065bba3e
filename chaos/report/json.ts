// A verdict or several, and the recorded run, as files.

import type { SearchReport } from '../../api/results/search.ts'
import type { Comparison, Verdict } from '../../api/results/verdict.ts'
import type { RunRecord } from '../journal/record.ts'
import { withSharedLists } from '../journal/shared-lists.ts'

export const verdictJson = (verdict: Verdict | Comparison | SearchReport): string =>
  `${JSON.stringify(verdict, null, 2)}\n`

/** What `parseRunRecord` reads back. */
export const runJson = (record: RunRecord): string => `${JSON.stringify(withSharedLists(record))}\n`
