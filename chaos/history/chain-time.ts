// The time that the clocks of a chain showed at a moment of its run.

import type { RunRecord } from '../journal/record.ts'

/** Returns the chain's time at this moment of the record. Both count milliseconds since 1970. */
export const chainTimeAt = (_record: RunRecord, at: number): number => at
