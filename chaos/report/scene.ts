// What a failed run has kept of its nodes besides their logs, as the reports show it.

import type { ThreadDump } from '../../api/observing/thread-dump.ts'

/** The data of a failure are deleted after so many days. */
export const FAILURE_DATA_DAYS = 7

export interface ShownScene {
  readonly threads?: readonly ThreadDump[] | undefined
  /** The command that starts the testnet again with the data that it had at the failure. */
  readonly restore?: string | undefined
}

/** It follows that command, and fits into one line of the summary. */
export const RESTORE_NOTE = `starts the nodes again; the file has their keys; kept up to ${FAILURE_DATA_DAYS} days`
