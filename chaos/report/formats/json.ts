// Writes the results of a run, a suite or a search as JSON, and also the record of a run.

import { resultFormat } from '../../../api/results/format.ts'
import type { SearchReport } from '../../../api/results/search.ts'
import type { SuiteResult, Verdict } from '../../../api/results/verdict.ts'
import { printableJson } from '../../../foundation/text/printable.ts'
import type { RunRecord } from '../../journal/record.ts'
import { withSharedLists } from '../../journal/shared-lists.ts'

export const verdictJson = (verdict: Verdict | SuiteResult | SearchReport): string =>
  `${printableJson(JSON.stringify(resultFormat.stamp(verdict), null, 2))}\n`

/** Returns the text that `parseRunRecord` reads back. */
export const runJson = (record: RunRecord): string => `${JSON.stringify(withSharedLists(record))}\n`
