// The "scene" of a failure is what the run has kept of its nodes besides their logs: their stacks and their data.

import type { ThreadDump } from '../../../api/observing/thread-dump.ts'

export interface ShownScene {
  readonly threads?: readonly ThreadDump[] | undefined
  /** This command starts the testnet again with the data that it had at the failure. */
  readonly restore?: string | undefined
}

/** This note follows the command `restore`. It fits into one line of the summary. */
export const RESTORE_NOTE = 'starts the nodes again; the file has their keys'
