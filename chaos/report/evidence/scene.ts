// The "scene" of a failure is what the run has kept of its nodes besides their logs: their stacks and their data.

import type { ThreadDump } from '../../../api/observing/thread-dump.ts'

/** The data of a failure are deleted after this many days. */
export const FAILURE_DATA_DAYS = 7

export interface ShownScene {
  readonly threads?: readonly ThreadDump[] | undefined
  /** This command starts the testnet again with the data that it had at the failure. */
  readonly restore?: string | undefined
}

/** This note follows the command `restore`. It fits into one line of the summary. */
export const RESTORE_NOTE = `starts the nodes again; the file has their keys; kept up to ${FAILURE_DATA_DAYS} days`
